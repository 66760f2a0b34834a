// Reads the flags and the feature gates of the corruption checks.
//
// etcd: AddFlags in server/embed/config.go. Tested by
// raftdaemon/corruption_flags_test.cpp.
#pragma once

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdint>
#include <string>

#include "raftdaemon/etcd_flags.hpp"
#include "raftdaemon/feature_gates.hpp"
#include "raftdaemon/flags.hpp"
#include "raftdaemon/log_lines.hpp"

namespace raftdaemon {

/// Registers a flag whose value is 0 or an interval, which is raised to at least 100 ms.
inline void addIntervalFlag(CLI::App& app, const char* flag, std::int64_t& millis) {
  app.add_option_function<std::string>(flag, [flag, &millis](const std::string& text) {
    if (text.empty()) return;
    if (isNegativeDuration(text))
      throw CLI::ValidationError(flag, "must not be negative");
    const auto parsed = millisIn(text);
    if (!parsed) {
      throw CLI::ValidationError(flag,
                                 "expected a duration with a unit, such as 5s or 1m30s");
    }
    millis = *parsed == 0 ? 0 : std::max<std::int64_t>(*parsed, 100);
  });
}

/// Registers the flags with `app`, which stores their values in `flags`.
inline void addCorruptionFlags(CLI::App& app, CorruptionFlags& flags) {
  flags.comparisonMillis = 60'000;
  addIntervalFlag(app, "--peer-comparison-interval", flags.comparisonMillis);
  addIntervalFlag(app, "--corrupt-check-time", flags.periodicMillis);
  addIntervalFlag(app, "--compact-hash-check-time", flags.compactMillis);
  app.add_flag("--experimental-initial-corrupt-check", flags.checksAtStart);
  app.add_flag("--experimental-compact-hash-check-enabled", flags.checksCompactions);
  // As in etcd, a repeated flag adds to the earlier gates.
  app.add_option("--feature-gates")->take_all()->each([&flags](const std::string& gates) {
    flags.featureGates += (flags.featureGates.empty() ? "" : ",") + gates;
  });
}

/// Switches on the checks that the feature gates ask for, and logs the gates that have no
/// effect. Throws CLI::ValidationError if a setting is invalid.
inline void applyFeatureGates(CorruptionFlags& flags, const LogLines& log) {
  std::string others = flags.featureGates;
  flags.checksAtStart |= takeAlphaGate(others, "InitialCorruptCheck");
  flags.checksCompactions |= takeAlphaGate(others, "CompactHashCheck");
  CheckedSettings result;
  checkFeatureGates(others, "--feature-gates", result);
  if (!result.errors.empty()) throw CLI::ValidationError(result.errors.front());
  for (const std::string& line : result.warnings) log(raft::Level::Warning, line);
  if (flags.checksCompactions && flags.compactMillis == 0) {
    throw CLI::ValidationError("--compact-hash-check-time", "must be greater than 0");
  }
}

}  // namespace raftdaemon
