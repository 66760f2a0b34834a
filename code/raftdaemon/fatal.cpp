// Tested by raftdaemon/fatal_test.cpp.
#include "raftdaemon/fatal.hpp"

#if STAGE >= JOIN_ETCD
#include <pthread.h>
#include <sys/resource.h>

#endif
#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <exception>
#include <new>
#include <system_error>

#include "csp/machine.hpp"
#include "raftdaemon/log_output.hpp"
#include "rafthttp/format.hpp"

namespace raftdaemon {
namespace {

struct Remedy {
  int why;
  const char* remedy;
};

constexpr const char* kDiskSpace =
    "free some disk space and start again; no data is lost";
constexpr const char* kSize = "raise the file size limit (ulimit -f) and start again";
constexpr const char* kWrite =
    "give this user write access to the directory and its files";
constexpr const char* kMount =
    "check the disk, mount the file system read-write, and start again";
constexpr const char* kFiles = "allow more open files (ulimit -n) and start again";
constexpr const char* kMemory = "provide more memory and start again; no data is lost";
constexpr const char* kNewer = "use a newer release of this program; no data is lost";
constexpr const char* kThreads =
    "allow more threads (ulimit -u) or memory and start again; no data is lost";

#if STAGE >= JOIN_ETCD
constexpr const char* kSkipEntry =
    "restart each etcd with --snapshot-count 1 until it has saved a snapshot, and then "
    "move this member's directory aside and replace the member with a new one";

#endif
constexpr std::array kRemedies = {Remedy{ENOSPC, kDiskSpace}, Remedy{EDQUOT, kDiskSpace},
                                  Remedy{EFBIG, kSize},       Remedy{EACCES, kWrite},
                                  Remedy{EPERM, kWrite},      Remedy{EROFS, kMount},
                                  Remedy{EMFILE, kFiles},     Remedy{ENFILE, kFiles},
                                  Remedy{ENOMEM, kMemory},    Remedy{EAGAIN, kThreads}};

csp::Atomic<bool> hasTimestamps = false;

#if STAGE >= JOIN_ETCD
// The stack of a thread has the size of `ulimit -s`, or 2 MiB if that is unlimited. An
// entry with apply::kMaxNestedTxns transactions needs more.
void reserveStacks() {
  constexpr std::size_t kMinStackBytes = std::size_t{8} << 20U;
  rlimit limit{};
  if (::getrlimit(RLIMIT_STACK, &limit) == 0 && limit.rlim_cur < kMinStackBytes) {
    limit.rlim_cur = std::min<rlim_t>(kMinStackBytes, limit.rlim_max);
    ::setrlimit(RLIMIT_STACK, &limit);
  }
  pthread_attr_t attributes{};
  if (::pthread_getattr_default_np(&attributes) != 0) return;
  std::size_t bytes = 0;
  ::pthread_attr_getstacksize(&attributes, &bytes);
  ::pthread_attr_setstacksize(&attributes, std::max(bytes, kMinStackBytes));
  ::pthread_setattr_default_np(&attributes);
  ::pthread_attr_destroy(&attributes);
}

#endif
// Allocates nothing, because the failure may be a lack of memory.
[[noreturn]] void printAndExit(const char* what, const char* remedy, int status = 1) {
  std::array<char, 8192> line{};
  std::snprintf(line.data(), line.size(), "%s: %.6000s — %s",
                program_invocation_short_name, what, remedy);
  writeFatalLine(line.data(), hasTimestamps);
  std::_Exit(status);
}

}  // namespace

void fail(const std::string& what, const std::string& remedy) {
  printAndExit(what.c_str(), remedy.c_str());
}

void failPermanently(const std::string& what, const std::string& remedy) {
  printAndExit(what.c_str(), remedy.c_str(), kPermanentFailure);
}

void enableFailureTimestamps() {
  hasTimestamps = true;
}

std::string remedyFor(base::Error why, const std::string& otherwise) {
  if (rafthttp::isNewerFormat(why)) return kNewer;
#if STAGE >= JOIN_ETCD
  if (why == base::Errc::NestedTooDeep) return kSkipEntry;
#endif
  const auto isIt = [why](const Remedy& each) {
    return why == base::Error(each.why, std::generic_category());
  };
  const auto found = std::ranges::find_if(kRemedies, isIt);
  return found == kRemedies.end() ? otherwise : found->remedy;
}

bool isDiskFailure(base::Error why) {
  return why == std::errc::io_error || why == std::errc::bad_message;
}

std::string rejoinAdvice(bool isAlone) {
  const std::string replace =
      "replace the member: move the old directory aside, remove the member and add it "
      "again with an empty directory, and keep the old one until the cluster is known to "
      "have every write";
  if (!isAlone) return replace;
  return replace +
         "; if it is the only member, keep its directory and run `snapshot "
         "restore` on that directory or on a backup";
}

void installExhaustionHandlers() {
#if STAGE >= JOIN_ETCD
  reserveStacks();
#endif
  std::signal(SIGXFSZ, SIG_IGN);
  std::signal(SIGPIPE, SIG_IGN);
  std::set_new_handler([] { printAndExit("out of memory", kMemory); });
  static const std::terminate_handler before = std::get_terminate();
  std::set_terminate([] {
    try {
      if (const auto thrown = std::current_exception()) std::rethrow_exception(thrown);
    } catch (const std::system_error& error) {  // thrown if a thread cannot start
      if (error.code() == std::errc::resource_unavailable_try_again) {
        printAndExit("cannot create a thread", kThreads);
      }
    } catch (...) {  // a bug, which the previous handler reports
    }
    before();
  });
}

}  // namespace raftdaemon
