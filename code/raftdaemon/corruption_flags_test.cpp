// Tests every spelling of the settings for the corruption checks.
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "raftdaemon/flags.hpp"

namespace raftdaemon {
namespace {

CorruptionFlags corruptionFlagsOf(std::vector<std::string> words,
                                  Program program = Program::Etcd) {
  words.insert(words.begin(), "raftetcd");
  std::vector<char*> argv;
  for (std::string& word : words) argv.push_back(word.data());
  return parseFlags(static_cast<int>(argv.size()), argv.data(),
                    {.data = versionSuffixOf(program)})
      .corruption;
}

TEST(CorruptionFlags, ByDefaultOnlyTheComparisonWithoutAnAlarmRuns) {
  const CorruptionFlags flags = corruptionFlagsOf({});
  EXPECT_EQ(flags.comparisonMillis, 60'000);
  EXPECT_EQ(flags.periodicMillis, 0);
  EXPECT_FALSE(flags.checksAtStart || flags.checksCompactions);
}

TEST(CorruptionFlags, IntervalsHaveTheirOldAndNewNames) {
  for (const std::string prefix : {"--", "-", "--experimental-"}) {
    const CorruptionFlags flags = corruptionFlagsOf(
        {prefix + "corrupt-check-time", "1m30s", prefix + "compact-hash-check-time=2s"});
    EXPECT_EQ(flags.periodicMillis, 90'000) << prefix;
    EXPECT_EQ(flags.compactMillis, 2000) << prefix;
  }
  EXPECT_EQ(corruptionFlagsOf({"--peer-comparison-interval=0s"}).comparisonMillis, 0);
  EXPECT_EQ(corruptionFlagsOf({"--peer-comparison-interval="}).comparisonMillis, 60'000);
  EXPECT_EQ(corruptionFlagsOf({"--corrupt-check-time=5us"}).periodicMillis, 100);
}

TEST(CorruptionFlags, AGateOrItsOlderFlagSwitchesACheckOn) {
  using Checks = std::pair<bool, bool>;
  const std::pair<const char*, Checks> cases[] = {
      {"--experimental-initial-corrupt-check", {true, false}},
      {"--experimental-initial-corrupt-check=F", {false, false}},
      {"--experimental-compact-hash-check-enabled=True", {false, true}},
      {"--feature-gates= InitialCorruptCheck = T,,LeaseCheckpoint=true", {true, false}},
      {"--feature-gates=InitialCorruptCheck=1,CompactHashCheck=true", {true, true}},
      {"--feature-gates=CompactHashCheck=true,CompactHashCheck=false", {false, false}},
      {"--feature-gates=AllAlpha=true", {true, true}},
      {"--feature-gates=InitialCorruptCheck=false,AllAlpha=true", {false, true}},
  };
  for (const auto& [argument, checks] : cases) {
    const CorruptionFlags flags = corruptionFlagsOf({argument});
    EXPECT_EQ(Checks(flags.checksAtStart, flags.checksCompactions), checks) << argument;
  }
}

TEST(CorruptionFlags, OtherProgramsRunNoCheck) {
  const CorruptionFlags flags =
      corruptionFlagsOf({"--feature-gates=InitialCorruptCheck=true"}, Program::Kv);
  EXPECT_FALSE(flags.checksAtStart);
  EXPECT_EQ(flags.comparisonMillis, 0);
}

TEST(CorruptionFlagsDeathTest, InvalidSettingsPreventTheStart) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  const std::pair<std::vector<std::string>, const char*> cases[] = {
      {{"--corrupt-check-time=5"}, "expected a duration"},
      {{"--peer-comparison-interval=-1s"}, "must not be negative"},
      {{"--feature-gates=InitialCorruptCheck"}, "has no boolean value"},
      {{"--feature-gates=Typo=true"}, "unknown feature gate"},
      {{"--feature-gates=CompactHashCheck=true", "--compact-hash-check-time=0"},
       "must be greater than 0"},
  };
  for (const auto& [arguments, message] : cases) {
    EXPECT_EXIT(corruptionFlagsOf(arguments), testing::ExitedWithCode(1), message);
  }
}

}  // namespace
}  // namespace raftdaemon
