// The configuration file, as people and programs write it.
#include "raftdaemon/config_file.hpp"

#include <gmock/gmock.h>
#include <malloc.h>
#include <unistd.h>

#include <cstddef>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/text.hpp"
#include "raftdaemon/flags.hpp"
#include "raftdaemon/settings.hpp"
#if STAGE >= PLANTED_BUGS
#include "raftdaemon/child_process_test.hpp"
#include "raftdaemon/yaml_tree.hpp"
#endif

namespace raftdaemon {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using FlagValues = std::map<std::string, std::string>;

FlagValues flagsInFile(const std::string& text) {
  const ConfigFile file = parseConfigFile(text, "etcd.yml");
  EXPECT_EQ(file.error, "");
  FlagValues values;
  for (const Setting& each : file.settings) values.emplace(each.flag->name, each.value);
  return values;
}

class TemporaryConfig {
 public:
  explicit TemporaryConfig(const std::string& text) { std::ofstream(path) << text; }
  TemporaryConfig(const TemporaryConfig&) = delete;
  ~TemporaryConfig() { std::remove(path.c_str()); }

  const std::string path = base::text(testing::TempDir(), "config-", ::getpid(), ".yml");
};

TEST(ConfigFile, SectionsAndListsBecomeFlags) {
  EXPECT_EQ(flagsInFile(R"(
data-dir:
cors: ''
cipher-suites: [A, B]
client-transport-security:
  cert-file: c.crt
  client-cert-auth: yes
  allowed-cn: []
  allowed-hostname: [a, b]
peer-transport-security:
  cert-file: p.crt
  client-cert-file: pc.crt
  auto-tls: Off
  skip-client-san-verification: true
  allowed-cn:
    - one
    - two
socket-options: {reuse-port: true}
discovery-config: {client: {endpoints: [e]}}
)"),
            (FlagValues{{"cipher-suites", "A,B"},
                        {"cert-file", "c.crt"},
                        {"client-cert-auth", "true"},
                        {"client-cert-allowed-hostname", "a,b"},
                        {"peer-cert-file", "p.crt"},
                        {"peer-client-cert-file", "pc.crt"},
                        {"peer-auto-tls", "false"},
                        {"peer-skip-client-san-verification", "true"},
                        {"peer-cert-allowed-cn", "one,two"},
                        {"socket-reuse-port", "true"},
                        {"discovery-endpoints", "e"}}));
}

TEST(ConfigFile, EveryFlagOfTheTableIsAKey) {
  for (const EtcdFlag& flag : etcdFlags()) {
    if (flag.name == "config-file") continue;
    const std::string name(flag.name);
    EXPECT_EQ(flagsInFile(name + ": true"), (FlagValues{{name, "true"}}));
  }
}

TEST(ConfigFile, NumbersAndDurationsGetTheSyntaxOfFlags) {
  EXPECT_EQ(flagsInFile("experimental-watch-progress-notify-interval: 5000000000\n"
                        "grpc-keepalive-timeout: 20s\ncorrupt-check-time: 0\n"
                        "quota-backend-bytes: 8.589934592e+09\nsnapshot-count: 10_000\n"
                        "name: 1e3\nproxy: off\ninitial-cluster: >\n  a=1,\n  b=2\n"),
            (FlagValues{{"watch-progress-notify-interval", "5000000000ns"},
                        {"grpc-keepalive-timeout", "20s"},
                        {"corrupt-check-time", "0"},
                        {"quota-backend-bytes", "8589934592"},
                        {"snapshot-count", "10000"},
                        {"name", "1e3"},
                        {"proxy", "off"},
                        {"initial-cluster", "a=1, b=2"}}));
}

TEST(ConfigFile, NumbersAndEmptyTextsHaveTheirMeaningInEtcd) {
  for (const std::string eight : {"08", "010", "0_10", "0x8", "+8", "+0.8e1", "8."}) {
    EXPECT_EQ(flagsInFile("max-learners: " + eight + "\ncorrupt-check-time: " + eight +
                          "\nauto-compaction-retention: " + eight),
              (FlagValues{{"max-learners", "8"},
                          {"corrupt-check-time", "8ns"},
                          {"auto-compaction-retention", "8"}}))
        << eight;
  }
  EXPECT_EQ(flagsInFile("initial-cluster-token: ''\nauth-token: ''\ndata-dir: 010"),
            (FlagValues{
                {"initial-cluster-token", ""}, {"auth-token", ""}, {"data-dir", "010"}}));
  EXPECT_EQ(flagsInFile("initial-cluster-token:\nauth-token: ~"), FlagValues());
}

TEST(ConfigFile, ANoBreakSpaceIsNamedOnlyIfItIsTheCause) {
  const auto parse = [](const char* text) { return parseConfigFile(text, "etcd.yml"); };
  EXPECT_THAT(parse("name: a\ndata-dir:\u00A0d\ncors: b").error,
              HasSubstr("line 2: a no-break space"));
  EXPECT_THAT(parse("name:\u00A0a").error, HasSubstr("line 1: a no-break space"));
  EXPECT_THAT(parse("socket-options:\n\u00A0reuse-port: true").warnings,
              testing::Contains(HasSubstr("line 2: a no-break space")));
  EXPECT_THAT(parse("#\u00A0\nname: 'a").error, HasSubstr("correct the YAML syntax"));
  EXPECT_THAT(parse("name: a\u00A0b").warnings, IsEmpty());
}

TEST(ConfigFile, EncodingsAndStylesGiveTheSameFlags) {
  const std::string plain = "name: one\nmax-wals: 5\n";
  std::string little = "\xFF\xFE", big = "\xFE\xFF";
  for (const char c : plain) {
    little += {c, '\0'};
    big += {'\0', c};
  }
  for (const std::string& text : std::vector<std::string>{
           plain, little, big, "\xEF\xBB\xBF" + plain, "---\n" + plain + "---\n",
           "name: one\r\nmax-wals: 5", "Name:\tone  # first\nMAX-WALS: '5'\n",
           "{\n\t\"name\":\"one\",\n\t\"max-wals\": 5\n}",
           "<<: [{name: one}, {name: two, max-wals: 4}]\nmax-wals: 5"}) {
    EXPECT_EQ(flagsInFile(text), (FlagValues{{"name", "one"}, {"max-wals", "5"}}));
    EXPECT_THAT(parseConfigFile(text, "etcd.yml").warnings, IsEmpty()) << text;
  }
  EXPECT_EQ(flagsInFile("client-transport-security: &tls {key-file: k}\n"
                        "peer-transport-security: *tls"),
            (FlagValues{{"key-file", "k"}, {"peer-key-file", "k"}}));
}

TEST(ConfigFile, TagsThatAToolAddsChangeNothing) {
  EXPECT_EQ(flagsInFile("client-transport-security: &tls {key-file: k}\n"
                        "peer-transport-security:\n  !!merge <<: *tls\n"
                        "corrupt-check-time: !!int '5'\nmax-learners: !!float '2.0'"),
            (FlagValues{{"key-file", "k"},
                        {"peer-key-file", "k"},
                        {"corrupt-check-time", "5ns"},
                        {"max-learners", "2"}}));
}

TEST(ConfigFile, ProxyMayBeOffInEverySpellingOfYaml) {
  const auto errorsOf = [](const std::string& value) {
    const TemporaryConfig file("proxy: " + value);
    const auto hasFlag = [](std::string_view name) { return name == "config-file"; };
    return loadSettings({"--config-file", file.path}, {}, hasFlag).errors;
  };
  for (const char* off : {"off", "OFF", "false", "False", "'false'", "no", "n"}) {
    EXPECT_THAT(errorsOf(off), IsEmpty()) << off;
  }
  for (const char* on : {"on", "true", "yes", "readonly"}) {
    EXPECT_THAT(errorsOf(on), ElementsAre(HasSubstr("is not supported"))) << on;
  }
}

TEST(ConfigFile, PartsWithoutEffectGetAWarning) {
  const std::pair<const char*, const char*> cases[] = {
      {"", "etcd.yml has no settings"},
      {"# name: one\n", "etcd.yml has no settings"},
      {"datadir: s3cret", "ignoring datadir in etcd.yml: no setting has this name"},
      {"config-file: other.yml", "ignoring config-file in"},
      {"\"a\\nb\": 1", "ignoring a?b in"},
      {"peer-transport-security: {crt: s3cret}", "ignoring peer-transport-security.crt"},
      {"name: a\nname: b", "line 2: name is repeated"},
      {"name: a\n---\nname: b", "line 3: only the first YAML document"}};
  for (const auto& [text, warning] : cases) {
    const ConfigFile file = parseConfigFile(text, "etcd.yml");
    EXPECT_THAT(file.warnings, ElementsAre(HasSubstr(warning)));
    EXPECT_THAT(file.warnings, testing::Each(testing::Not(HasSubstr("s3cret"))));
  }
  EXPECT_EQ(flagsInFile("name: a\nname: b"), (FlagValues{{"name", "b"}}));
}

TEST(ConfigFile, AnUnusableFileGivesOneLineWithARemedy) {
  std::string aliases = "big: &big " + std::string(100'000, 'x') + "\ncors: [";
  std::string merges = "a: &a {a: 1, b: 1, c: 1, d: 1, e: 1}\nb: {<<: [";
  for (int i = 0; i < 3000; ++i) {
    aliases += "*big,";
    merges += "*a,";
  }
  const std::pair<std::string, const char*> cases[] = {
      {"socket-options:\n\treuse-port: true", "spaces instead of tabs"},
      {"name: 'one\n", "correct the YAML syntax"},
      {std::string("n\0a\0", 4), "save the file as UTF-8"},
      {"name: caf\xE9\n", "save the file as UTF-8"},
      {"ETCD_NAME=one\nETCD_DATA_DIR=d\n", "is not a YAML mapping"},
      {"cors: *nothing", "an alias has no anchor"},
      {"cors: &self [*self]", "an alias has no anchor"},
      {"name: {{ host }}", "a key is not a name"},
      {"name:\n  first: one", "line 2: name cannot have keys"},
      {"name: \"a\\0b\"", "zero byte"},
      {"auto-tls: maybe", "write true or false"},
      {"peer-transport-security: true", "is a section"},
      {"peer-transport-security: {allowed-cn: ['']}", "one value per item"},
      {"peer-transport-security: {allowed-cn: ['a,b']}", "one value per item"},
      {"key-file: a\nclient-transport-security: {key-file: b}", "contradicts"},
      {"a: " + std::string(500'000, '['), "levels of nesting"},
      {aliases + "]", "over 128 KiB"},
      {merges + "]}", "more than 10000 keys and values"}};
  for (const auto& [text, cause] : cases) {
    const ConfigFile file = parseConfigFile(text, "etcd.yml");
    EXPECT_THAT(file.error, testing::AllOf(testing::StartsWith("etcd.yml"),
                                           HasSubstr(cause), HasSubstr(" — ")));
    EXPECT_EQ(file.error.find('\n'), std::string::npos);
    EXPECT_TRUE(file.settings.empty());
  }
  EXPECT_THAT(readConfigFile("no/such.yml").error, HasSubstr("No such file"));
  EXPECT_THAT(readConfigFile(".").error, HasSubstr("Is a directory"));
  const TemporaryConfig huge(std::string(2U << 20U, '#'));
  EXPECT_THAT(readConfigFile(huge.path).error, HasSubstr("larger than 1 MiB"));
}

TEST(ConfigFile, KeysAreRejectedLikeTheirFlags) {
  const TemporaryConfig file(
      "discovery-srv: a\nclient-transport-security: {allowed-cn: [a]}");
  const CheckedSettings settings = loadSettings({}, {{"ETCD_CONFIG_FILE", file.path}},
                                                [](std::string_view) { return false; });
  EXPECT_THAT(settings.errors,
              ElementsAre(HasSubstr(".allowed-cn in " + file.path + " is not supported"),
                          HasSubstr("discovery-srv in " + file.path + " is not")));
}

TEST(ConfigFile, ReplacesAllFlagsAndVariables) {
  const TemporaryConfig file("name: one\nstrict-reconfig-check: false\n");
  std::vector<std::string> words = {"raftkv", "--name=two", "--force-new-cluster",
                                    "--config-file", file.path};
  std::vector<char*> argv;
  for (std::string& word : words) argv.push_back(word.data());
  ::setenv("ETCD_INITIAL_CLUSTER_TOKEN", "other", 1);
  testing::internal::CaptureStderr();
  const Flags flags = parseFlags(static_cast<int>(argv.size()), argv.data());
  EXPECT_THAT(testing::internal::GetCapturedStderr(),
              HasSubstr("ignoring --force-new-cluster, ETCD_INITIAL_CLUSTER_TOKEN, "
                        "--name: --config-file is set"));
  ::unsetenv("ETCD_INITIAL_CLUSTER_TOKEN");
  EXPECT_EQ(flags.name, "one");
  EXPECT_FALSE(flags.strictReconfigCheck);
  EXPECT_EQ(flags.initialClusterToken, "etcd-cluster");
}

#if STAGE >= PLANTED_BUGS
using namespace test;

// Both sides of each limit of the configuration file, and its precedence over flags.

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
#endif

}  // namespace
}  // namespace raftdaemon
