// Tested by etcdserver/services/auto_compactor_test.cpp.
#include "raftdaemon/compaction_flags.hpp"

#include <algorithm>
#include <charconv>
#include <cstdint>

#include "base/text.hpp"
#include "raftdaemon/etcd_flags.hpp"

namespace raftdaemon {

RetentionProblem setAutoCompaction(std::string_view mode, std::string_view retention,
                                   Flags& flags) {
  constexpr std::int64_t kMillisPerHour = 3'600'000;
  constexpr int kMaxYears = 100;  // a longer period would overflow the clock
  constexpr int kMaxHours = kMaxYears * 365 * 24;
  flags.autoCompactionMillis = flags.autoCompactionRevisions = 0;
  if (retention.empty()) return {};
  if (retention.starts_with('+')) retention.remove_prefix(1);
  std::int64_t count = 0;
  const char* const last = retention.data() + retention.size();
  const auto [end, error] = std::from_chars(retention.data(), last, count);
  if (error == std::errc() && end == last && count >= 0) {
    if (mode == "revision") {
      flags.autoCompactionRevisions = count;
    } else {
      flags.autoCompactionMillis =
          std::min<std::int64_t>(count, kMaxHours) * kMillisPerHour;
    }
    return {};
  }
  if (isNegativeDuration(retention)) return {.error = "must not be negative"};
  const auto millis = millisIn(retention, kMaxYears);
  if (!millis) {
    return {.error = mode == "revision"
                         ? "expected a number of revisions, such as 1000"
                         : "expected a number of hours, or a duration such as 30m"};
  }
  if (*millis == 0) return {};
  // etcd starts in this case too, and keeps one revision for each nanosecond.
  if (mode == "revision") {
    return {.warning = base::text("ignoring --auto-compaction-retention: ", retention,
                                  " is a duration, but --auto-compaction-mode is "
                                  "revision; give a number, or use the mode periodic")};
  }
  flags.autoCompactionMillis = *millis;
  return {};
}

}  // namespace raftdaemon
