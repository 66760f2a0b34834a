// Flags and ETCD_ variables are never ignored silently.
#include "raftdaemon/settings.hpp"

#include <gmock/gmock.h>

#include <set>
#include <string>
#include <vector>

#include "base/text.hpp"
#include "raftdaemon/etcd_flags.hpp"
#include "raftdaemon/flag_table.hpp"

namespace raftdaemon {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::StartsWith;

CheckedSettings checked(const std::vector<std::string>& arguments,
                        const Variables& variables = {}) {
  return checkSettings(arguments, variables, [](std::string_view name) {
    return findEtcdFlag(name)->support == Support::Implemented && name != "feature-gates";
  });
}

// All messages about one setting, given as a flag and then as a variable.
std::vector<CheckedSettings> checkedBothWays(std::string_view name,
                                             const std::string& value) {
  return {checked({base::text("--", name, "=", value)}),
          checked({}, {{environmentName(name), value}})};
}

TEST(FlagTable, HasOneRowPerFlagAndARemedyForEachRejection) {
  std::set<std::string_view> names;
  for (const EtcdFlag& flag : etcdFlags()) {
    EXPECT_TRUE(names.insert(flag.name).second) << flag.name;
    EXPECT_NE(flag.advice.reason, "") << flag.name;
    EXPECT_EQ(flag.advice.remedy.empty(), flag.support != Support::Rejected) << flag.name;
  }
  EXPECT_THAT(std::string(remedyForFlag("--discovery-srv=a")),
              HasSubstr("--initial-cluster"));
  EXPECT_EQ(remedyForFlag("--name"), "");
}

TEST(Settings, EveryFlagAndVariableIsForwardedOrReportedWithoutItsValue) {
  for (const EtcdFlag& flag : etcdFlags()) {
    if (flag.name == "feature-gates") continue;  // its value is checked per gate
    SCOPED_TRACE(std::string(flag.name));
    std::string source = base::text("--", flag.name);
    for (const CheckedSettings& result : checkedBothWays(flag.name, "s3cret")) {
      EXPECT_EQ(result.arguments.size(), flag.support == Support::Implemented ? 1U : 0U);
      EXPECT_EQ(result.warnings.size(), flag.support == Support::Ignored ? 1U : 0U);
      EXPECT_EQ(result.errors.size(), flag.support == Support::Rejected ? 1U : 0U);
      for (const auto& lines : {result.warnings, result.errors}) {
        for (const std::string& line : lines) {
          EXPECT_THAT(line, HasSubstr(source));
          EXPECT_THAT(line, testing::Not(HasSubstr("s3cret")));
        }
      }
      source = environmentName(flag.name);
    }
  }
}

TEST(Settings, ThatAffectSecurityOrDataPreventTheStart) {
  const Variables unsafe = {{"ca-file", "ca.crt"},
                            {"wal-dir", "wal"},
                            {"proxy", "on"},
                            {"force-new-cluster", "True"},
                            {"discovery-srv", "example.com"}};
  for (const auto& [name, value] : unsafe) {
    for (const CheckedSettings& result : checkedBothWays(name, value)) {
      EXPECT_THAT(result.errors, ElementsAre(HasSubstr(" is not supported: "))) << name;
    }
  }
}

TEST(Settings, ThatAskForWhatWeDoAreAcceptedSilently) {
  const Variables satisfied = {{"auto-compaction-retention", "0"},
                               {"auto-compaction-mode", "revision"},
                               {"force-new-cluster", "false"},
                               {"unsafe-no-fsync", "0"},
                               {"proxy", "off"},
                               {"log-outputs", "default"},
                               {"wal-dir", ""}};
  for (const auto& [name, value] : satisfied) {
    for (const CheckedSettings& result : checkedBothWays(name, value)) {
      EXPECT_THAT(result.errors, IsEmpty()) << name;
      EXPECT_THAT(result.warnings, IsEmpty()) << name;
    }
  }
}

TEST(Settings, FeatureGatesAreCheckedOneByOne) {
  const auto gates = [](const char* list) { return checked({"--feature-gates", list}); };
  CheckedSettings result =
      gates(" InitialCorruptCheck = T,,LeaseCheckpoint=true,CompactHashCheck=false");
  EXPECT_THAT(result.errors, IsEmpty());
  EXPECT_THAT(result.warnings, ElementsAre(HasSubstr("gate InitialCorruptCheck=true: ")));
  EXPECT_THAT(gates("AllAlpha=true,AllAlpha=false").warnings, IsEmpty());
  EXPECT_THAT(gates("initialcorruptcheck=true").errors,
              ElementsAre(HasSubstr("unknown feature gate \"initialcorruptcheck\"")));
  for (const char* list : {"AllBeta", "AllBeta=", "AllBeta=yes"}) {
    EXPECT_THAT(gates(list).errors, ElementsAre(HasSubstr("write AllBeta=true or")));
  }
}

TEST(Settings, AWalDirectoryIsAcceptedOnlyInsideTheDataDirectory) {
  const auto errors = [](const char* wal) {
    return checked({"--data-dir=no/such/", "--wal-dir", wal}).errors;
  };
  for (const char* wal : {"no/such", "./no/such/member/wal", "no/such/wal/"}) {
    EXPECT_THAT(errors(wal), IsEmpty()) << wal;
  }
  for (const char* wal : {"no/such-wal", "no/such/../wal", "no", "/no/such"}) {
    EXPECT_THAT(errors(wal), ElementsAre(HasSubstr("is not supported"))) << wal;
  }
}

// Typical variables of Debian's unit, of Bitnami's chart and of test environments.
TEST(Settings, OfCommonInstallationsDoNotPreventTheStart) {
  const Variables variables = {
      {"ETCD_NAME", "host"},
      {"ETCD_DATA_DIR", "/var/lib/etcd/default"},
      {"ETCD_WAL_DIR", "/var/lib/etcd/default/member/wal"},
      {"ETCD_AUTH_TOKEN", "jwt,priv-key=jwt-token.pem,sign-method=RS256,ttl=10m"},
      {"ETCD_ROOT_PASSWORD", "s3cret"},
      {"ETCD_ON_K8S", "yes"},
      {"ETCD_CIPHER_SUITES", ""},
      {"ETCD_DISCOVERY_FALLBACK", "proxy"},
      {"ETCD_PROXY", "off"},
      {"ETCD_ENABLE_V2", "true"},
      {"ETCD_LOGGER", "capnslog"},
      {"ETCD_MAX_WALS", "5"},
      {"ETCD_UNSAFE_NO_FSYNC", "true"},
      {"ETCD_UNSUPPORTED_ARCH", "arm64"}};
  EXPECT_THAT(checked({"--v=2"}, variables).errors, IsEmpty());
}

TEST(Settings, OnlyATextFlagConsumesTheNextArgument) {
  const CheckedSettings result = checked(
      {"--max-wals", "5", "--enable-pprof", "--name", "a", "--cert-file=", "--typo"});
  EXPECT_THAT(result.arguments, ElementsAre("--name=a", "--cert-file", "", "--typo"));
  EXPECT_EQ(result.warnings.size(), 2U);
  EXPECT_THAT(checked({"--wal-dir"}).errors, ElementsAre(HasSubstr("needs a value")));
}

TEST(Settings, TheLastFlagOverridesEarlierFlagsAndTheVariable) {
  const CheckedSettings result =
      checked({"--force-new-cluster", "--force-new-cluster=false"},
              {{"ETCD_FORCE_NEW_CLUSTER", "true"}});
  EXPECT_THAT(result.errors, IsEmpty());
  EXPECT_THAT(result.warnings, ElementsAre("ignoring ETCD_FORCE_NEW_CLUSTER: "
                                           "--force-new-cluster takes precedence"));
}

TEST(Settings, AnExperimentalNameSetsTheCurrentFlag) {
  EXPECT_THAT(checked({}, {{"ETCD_EXPERIMENTAL_MAX_LEARNERS", "2"}}).arguments,
              ElementsAre("--max-learners=2"));
}

TEST(Settings, UnknownVariablesGetAWarningWithoutTheirValue) {
  const CheckedSettings result = checked({}, {{"ETCD_DATADIR", "s3cret"},
                                              {"ETCD_DISCOVERY_PORT", "tcp://a:1"},
                                              {"ETCD_DISCOVERY_SERVICE_HOST", "a"},
                                              {"ETCD_PORT_2379_TCP_ADDR", "a"},
                                              {"ETCD_SERVICE_HOST", "a"},
                                              {"ETCD_SERVICE_PORT", "2379"},
                                              {"ETCD_name", "a"}});
  EXPECT_THAT(result.errors, IsEmpty());
  EXPECT_THAT(result.arguments, IsEmpty());
  EXPECT_THAT(
      result.warnings,
      ElementsAre("ignoring ETCD_DATADIR: no flag has this name; check its spelling",
                  StartsWith("ignoring ETCD_name: no flag"),
                  "ignoring ETCD_DISCOVERY_PORT, ETCD_DISCOVERY_SERVICE_HOST, "
                  "ETCD_PORT_2379_TCP_ADDR, ETCD_SERVICE_HOST, ETCD_SERVICE_PORT: "
                  "set by Kubernetes to describe a Service"));
}

}  // namespace
}  // namespace raftdaemon
