// Data formats: how members mark the data that they persist, and how they announce which
// formats they can read.
//
//   1   the format of the first raftkv, which has no mark
//   2   the same data, preceded by the mark "raftkv.2 "
//
// Entries, a snapshot's state and a log's metadata begin with the mark. The file
// `identity` would get a mark if its format changed. Add a row here for each new format.
//
// A member's version string says which formats it reads and which format its log has:
//
//   3.6.0+raftkv              reads only format 1
//   3.6.0-reads.2+raftkv      reads format 2, but its log still has only format 1
//   3.6.0-reads.2+raftkv.2    its log has format 2
//
// Tested by rafthttp/format_test.cpp.
#pragma once

#include <string>
#include <string_view>

#include "rafthttp/error.hpp"

namespace rafthttp {

/// The newest format that this program reads and writes. All older formats work too.
inline constexpr unsigned kNewestFormat = 2;

/// Returns the mark of `format`, which is empty for format 1.
std::string markOf(unsigned format);
/// Returns the format that the mark of `text` names, or 1 if there is no mark.
unsigned formatOf(std::string_view text);
/// Returns `text` without its mark.
std::string_view contentOf(std::string_view text);
/// Returns the error for data whose `format` is too new for this program.
Error newerFormat(unsigned format);
/// Returns whether `why` was created by newerFormat().
inline bool isNewerFormat(Error why) {
  return why && why == newerFormat(static_cast<unsigned>(why.value()));
}

/// The newest format that a member reads, and the format of its log. Both are 0 for a
/// member that reads no application data, such as a witness.
struct Formats {
  unsigned reads = 0;
  unsigned has = 0;

  bool operator==(const Formats&) const = default;
};

/// Parses the formats in a version string.
Formats formatsIn(std::string_view version);

/// Returns `version`, changed to say that the member reads kNewestFormat and that its log
/// has format `has`.
std::string withFormats(std::string_view version, unsigned has);

/// Returns the oldest version that may communicate with a member of version `said`. From
/// format 2 on, programs that predate formats cannot parse the result, so they reject the
/// member.
std::string minClusterVersion(std::string_view said);

/// Like checkVersionCompatibility, but also checks that each member can read the format
/// of the other member's log.
Error checkFormats(std::string_view ours, std::string_view theirs,
                   std::string_view minCluster);

}  // namespace rafthttp
