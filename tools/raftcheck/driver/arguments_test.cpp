#include "raftcheck/driver/arguments.hpp"

#include <gmock/gmock.h>

#include "raftcheck/driver/embedded.hpp"

namespace raftcheck {
namespace {

using Words = std::vector<std::string>;

TEST(Arguments, TheCommandKeepsItsOwnOptions) {
  for (const Words& words : {Words{"--runs", "5", "--", "node", "--seed", "--help"},
                             Words{"--runs=5", "node", "--seed", "--help"}}) {
    const Arguments parsed = parseArguments(words);
    EXPECT_EQ(parsed.error, "");
    EXPECT_EQ(parsed.runs, 5U);
    EXPECT_EQ(parsed.operands, (Words{"node", "--seed", "--help"}));
  }
}

TEST(Arguments, MistakesAreNamed) {
  const std::pair<Words, std::string> cases[] = {
      {{"--rums", "5"}, "there is no option --rums"},
      {{"--runs", "--", "node"}, "--runs needs a value"},
      {{"--runs", "0"}, "--runs must be a whole number from 1"},
      {{"--runs", "1e3"}, "not 1e3"},
      {{"--seed", "-1"}, "not -1"},
      {{"--seed", "99999999999999999999"}, "--seed must be"},
      {{"--nodes", "4"}, "1, 3 or 5"},
      {{"--out", ""}, "--out needs a value"},
      {{"--json=yes"}, "--json takes no value"},
      {{"--until", "election"}, "the milestones are store, elections,"},
      {{"--replay", "file", "--seed", "1"}, "--seed cannot be combined with --replay"},
      {{"--assume-features"}, "requires --until"},
      {{"--new", "go"}, "a language and a directory"},
  };
  for (const auto& [words, error] : cases) {
    EXPECT_THAT(parseArguments(words).error, testing::HasSubstr(error));
  }
}

TEST(Arguments, TheHelpNamesEveryMilestone) {
  const std::string help(embeddedFiles().at("driver/help.txt"));
  for (std::string_view name : kMilestoneNames) {
    EXPECT_THAT(help, testing::HasSubstr(std::string(name)));
  }
}

}  // namespace
}  // namespace raftcheck
