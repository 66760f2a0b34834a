// Both sides of each limit of the configuration file, and its precedence over flags.
#include <gtest/gtest.h>
#include <malloc.h>

#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "base/text.hpp"
#include "raftdaemon/child_process_test.hpp"
#include "raftdaemon/config_file.hpp"
#include "raftdaemon/settings.hpp"
#include "raftdaemon/yaml_tree.hpp"

namespace raftdaemon::test {
namespace {

std::string repeated(const std::string& text, std::size_t count) {
  std::string all;
  while (count-- > 0) all += text;
  return all;
}

// Returns the error of `text`, and checks that a tree has either an error or a root.
std::string yamlErrorOf(const std::string& text) {
  const YamlTree tree(text);
  EXPECT_EQ(tree.root == nullptr, !tree.error.empty());
  return tree.error;
}

TEST(YamlLimits, NestingEndsAtSixteenLevels) {
  for (const auto& [open, close] : {std::pair("[", "]"), std::pair("{a: ", "}")}) {
    expectLike(yamlErrorOf(repeated(open, 16) + "x" + repeated(close, 16)), "");
    expectLike(yamlErrorOf(repeated(open, 17) + "x" + repeated(close, 17)),
               "line 1: more than 16 levels of nesting — *");
  }
  expectLike(yamlErrorOf(repeated("? ", 17) + "x"), "line 1: more than 16 levels *");
}

TEST(YamlLimits, ATreeHasAtMostTenThousandNodesAndKeysOf256Bytes) {
  expectLike(yamlErrorOf(repeated("- x\n", 9'999)), "");
  expectLike(yamlErrorOf(repeated("- x\n", 10'000)),
             "line 10000: more than 10000 keys *");
  expectLike(yamlErrorOf(std::string(256, 'k') + ": x"), "");
  expectLike(yamlErrorOf(std::string(257, 'k') + ": x"), "line 1: a key is not a name *");
}

TEST(YamlLimits, AnErrorNamesItsLineAndLeavesNoTree) {
  const char* const cases[][2] = {
      {"a: 1\nb: c: d\n", "line 2: * — correct the YAML syntax in or before this line"},
      {"\ta: 1\n", "line 1: * — indent with spaces instead of tabs*"},
      {"a: [1,\n2", "line *: * — correct the YAML syntax *"},
      {"a: 1\n...\n%", "line *: * — correct the YAML syntax *"},
      {"a: 1\n---\n*x", "line 3: an alias has no anchor before it — *"},
      {"a: \xFF", "byte 3: * — save the file as UTF-8 text"},
      {"a: 1\n<<: text", "line 2: the value of << is not a mapping — *"},
      {"a:\n  <<:\n  - {}\n  - text", "line 4: the value of << is not a mapping — *"}};
  for (const auto& [text, error] : cases) expectLike(yamlErrorOf(text), error);
}

// libyaml allocates the parser's buffers and the text of the event that was rejected.
TEST(YamlLimits, ARejectedTextLeaksNoMemory) {
  constexpr std::size_t kScalarBytes = 20'000;
  const auto allocatedBytes = [] {
    return ::mallinfo2().uordblks + ::mallinfo2().hblkhd;
  };
  const std::string tooDeep = repeated("- ", 17) + std::string(kScalarBytes, 'x');
  const std::size_t before = allocatedBytes();
  for (int i = 0; i < 50; ++i) EXPECT_NE(yamlErrorOf(tooDeep), "");
  EXPECT_LT(allocatedBytes(), before + 25 * kScalarBytes);
}

// Returns the error, the warnings and the settings of a configuration file, as lines.
std::string contentOfConfig(const std::string& text) {
  const ConfigFile file = parseConfigFile(text, "c");
  std::string all = file.error + linesOf(file.warnings);
  for (const Setting& each : file.settings) {
    all += base::text(each.flag->name, "=", each.value, "\n");
  }
  return all;
}

TEST(ConfigValues, OnlyPlainScalarsAreConvertedAndAliasesAreResolved) {
  const char* const cases[][2] = {
      {"name: &n one\ndata-dir: *n", "data-dir=one\nname=one\n"},
      {"cors: &l [a, b]\nhost-whitelist: *l", "cors=a,b\nhost-whitelist=a,b\n"},
      {"<<: {name: one}", "name=one\n"},
      {"'<<': {name: one}", "ignoring << in c: *"},
      {"name: ~\ndata-dir: !!null x\ncors: 'null'", "cors=null\n"},
      {"~", "c has no settings, so the defaults apply\n"},
      {"peer-transport-security:", ""},
      {"max-wals: '1e3'", "max-wals=1e3\n"},
      {"max-wals: !!str 1e3", "max-wals=1e3\n"},
      {"max-wals: 1.5", "max-wals=1.5\n"},
      {"max-wals: 007", "max-wals=007\n"},
      {"max-wals: 1e3x", "max-wals=1e3x\n"},
      {"max-wals: 1e999", "max-wals=1e999\n"},
      {"max-wals: 9_007_199_254_740_992", "max-wals=9007199254740992\n"},
      {"max-wals: 1e16", "max-wals=1e16\n"},
      {"self-signed-cert-validity: 0", ""},
      {"self-signed-cert-validity: 2", "self-signed-cert-validity=2\n"},
      {"key-file: a\nclient-transport-security: {key-file: a}", "key-file=a\n"},
      {"auto-tls: x\npre-vote: x", "c: line 1: auto-tls is not a boolean value *"},
      {"cors: [[a]]", "c: line 1: cors has an item that is empty, nested *"},
      {"cors: [~]", "c: line 1: cors has an item that is empty, nested *"}};
  for (const auto& [text, content] : cases) expectLike(contentOfConfig(text), content);
}

TEST(ConfigValues, AValueHasAtMost128KiBAndAFileAtMostOneMiB) {
  const std::string longest(128U << 10U, 'x');
  EXPECT_EQ(parseConfigFile("cors: " + longest, "c").error, "");
  for (const std::string& tooLong : {longest + "x", "[" + longest + ", x]"}) {
    expectLike(parseConfigFile("cors: " + tooLong, "c").error, "* has over 128 KiB *");
  }
  const WorkingFolder folder;
  const std::string descriptors = filesIn("/proc/self/fdinfo");
  writeFile("c", std::string(1U << 20U, '#'));
  EXPECT_EQ(readConfigFile("c").error, "");
  writeFile("c", std::string((1U << 20U) + 1, '#'));
  expectLike(readConfigFile("c").error, "*: it is larger than 1 MiB — *");
  EXPECT_EQ(filesIn("/proc/self/fdinfo"), descriptors);
}

CheckedSettings loaded(const std::vector<std::string>& arguments) {
  return loadSettings(arguments, {}, [](std::string_view name) {
    return findEtcdFlag(name)->support == Support::Implemented && name != "feature-gates";
  });
}

TEST(ConfigPrecedence, AFileReplacesTheFlagsButNotTheOtherArguments) {
  const WorkingFolder folder;
  writeFile("c", "name: one\ntypo: 1");
  CheckedSettings settings = loaded({"--config-file=c", "--data-dir=d", "--help"});
  EXPECT_EQ(linesOf(settings.arguments), "--help\n--name=one\n");
  expectLike(linesOf(settings.warnings),
             "ignoring --data-dir: --config-file is set*\nignoring typo in c: *");
  EXPECT_EQ(settings.valueOf("config-file") + settings.valueOf("data-dir"), "c");
  EXPECT_EQ(loaded({"--config-file=c"}).warnings.size(), 1U);
  settings = loaded({"--config-file=", "--data-dir=d"});
  EXPECT_EQ(linesOf(settings.errors) + settings.valueOf("data-dir"), "d");
}

TEST(ConfigPrecedence, OnlyTheLogFormatSurvivesAnUnusableFile) {
  const WorkingFolder folder;
  const CheckedSettings settings =
      loaded({"--config-file=c", "--log-format=json", "--log-outputs=log", "--proxy=on"});
  ASSERT_EQ(settings.errors.size(), 1U);
  expectLike(settings.errors[0], "cannot read the configuration file c: No such file *");
  EXPECT_EQ(settings.valueOf("log-format") + settings.valueOf("log-outputs"), "json");
}

TEST(ConfigPrecedence, AWalDirectoryNeedsADataDirectoryOnTheSameDisk) {
  const WorkingFolder folder;
  writeFile("d/wal/file");
  EXPECT_EQ(linesOf(loaded({"--data-dir=d", "--wal-dir=d/wal"}).errors), "");
  EXPECT_EQ(linesOf(loaded({"--data-dir=d", "--wal-dir=d/new"}).errors), "");
  EXPECT_EQ(loaded({"--wal-dir=d/wal"}).errors.size(), 1U);
  EXPECT_EQ(loaded({"--data-dir=/", "--wal-dir=/proc"}).errors.size(), 1U);
  EXPECT_EQ(loaded({"--data-dir=d", "--discovery=d/wal"}).errors.size(), 1U);
}

TEST(ConfigPrecedence, AnUnknownFeatureGateListsTheKnownOnes) {
  expectLike(linesOf(loaded({"--feature-gates=Typo=true"}).errors),
             "* \"Typo\" — use one of AllAlpha, AllBeta, *");
  expectLike(linesOf(loaded({"--feature-gates=AllBeta=false"}).warnings),
             "ignoring the feature gate AllBeta=false: *");
}

}  // namespace
}  // namespace raftdaemon::test
