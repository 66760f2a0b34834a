// Fatal errors: one line that names the cause and the remedy, and then an exit.
//
// An operator may follow the remedy at once, so a remedy must never risk data. For
// example, no remedy suggests an old copy of a data directory, which lacks the member's
// later votes and entries.
//
// Tested by raftdaemon/fatal_test.cpp and `./book test --only cluster`.
#pragma once

#include <string>

#include "base/error.hpp"

namespace raftdaemon {

/// Prints `what` and `remedy`, and exits with status 1. No destructors run, because other
/// threads may still be using the objects.
[[noreturn]] void fail(const std::string& what, const std::string& remedy);

/// The exit status for a failure that a restart cannot fix (EX_DATAERR in sysexits.h).
/// The systemd unit lists it in RestartPreventExitStatus.
inline constexpr int kPermanentFailure = 65;

/// Like fail, but exits with kPermanentFailure instead of 1.
[[noreturn]] void failPermanently(const std::string& what, const std::string& remedy);

/// Makes later fatal errors start with a timestamp, like the lines of the log.
void enableFailureTimestamps();

/// Returns the remedy for `why` if it is an exhausted resource, a missing permission or a
/// newer data format. Returns `otherwise` for any other error.
std::string remedyFor(base::Error why, const std::string& otherwise);

/// Returns whether `why`, the error of a file operation, means that the disk has failed.
/// After any other such error the stored data is intact, or a start finds the damage.
bool isDiskFailure(base::Error why);

/// Returns the remedy for a member whose data is lost or damaged. `isAlone` says whether
/// it appears to be the cluster's only member.
std::string rejoinAdvice(bool isAlone);

/// Makes the process fail with a remedy when it cannot allocate memory or start a thread.
/// Also ignores SIGPIPE and SIGXFSZ, so that the system calls return errors instead.
void installExhaustionHandlers();

}  // namespace raftdaemon
