// Comparing versions. Tested by rafthttp/ids_test.cpp.
#include "rafthttp/version.hpp"

#include <array>
#include <charconv>
#include <cstddef>

namespace rafthttp {

std::optional<Version> versionOf(std::string_view text) {
  std::array<int, 3> numbers{};
  const char* at = text.data();
  const char* const end = at + text.size();
  for (std::size_t i = 0; i < numbers.size(); ++i) {
    if (i > 0 && (at == end || *at++ != '.')) return std::nullopt;
    const auto [next, error] = std::from_chars(at, end, numbers[i]);
    if (error != std::errc() || numbers[i] < 0) return std::nullopt;
    at = next;
  }
  // A suffix, as in 3.7.0-rc.1, is ignored.
  if (at != end && *at != '-' && *at != '+') return std::nullopt;
  return Version{.major = numbers[0], .minor = numbers[1]};
}

Error checkVersionCompatibility(std::string_view server, std::string_view minCluster) {
  const auto theirs = versionOf(server);
  const auto theirOldest = versionOf(minCluster);
  const bool fits = theirs && theirOldest && *theirs >= *versionOf(kMinClusterVersion) &&
                    *theirOldest <= *versionOf(kVersion);
  return fits ? Error() : Errc::IncompatibleVersion;
}

}  // namespace rafthttp
