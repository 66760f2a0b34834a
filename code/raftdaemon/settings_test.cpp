// Flags and ETCD_ variables are never ignored silently.
#include "raftdaemon/settings.hpp"

#include <gmock/gmock.h>

#include <set>
#include <string>
#include <vector>

#include "base/text.hpp"
#include "raftdaemon/etcd_flags.hpp"
#include "raftdaemon/flag_table.hpp"
#if STAGE >= PLANTED_BUGS
#include "fs/memory_disk.hpp"
#include "raftdaemon/child_process_test.hpp"
#include "raftdaemon/restart.hpp"
#include "raftdaemon/scripted_peer_test.hpp"
#endif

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
                               {"enable-v2", "false"},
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
      checked({"--proxy=on", "--proxy=off"}, {{"ETCD_PROXY", "on"}});
  EXPECT_THAT(result.errors, IsEmpty());
  EXPECT_THAT(result.warnings,
              ElementsAre("ignoring ETCD_PROXY: --proxy takes precedence"));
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

#if STAGE >= PLANTED_BUGS
using namespace test;

// Whether a start takes its members from the --initial-* flags or from the directory.

class StoredCluster : public testing::Test {
 protected:
  StoredCluster() { flags_.dataDir = "d"; }

  // Gives the directory to member 1 of cluster 7.
  void store(const MemberList& members) { storeMember(disk_, {1, 7}, members); }

  void setFlags(const char* name, const char* urls, const char* state,
                const char* cluster) {
    flags_.name = name;
    flags_.listenPeerUrl = flags_.advertisePeerUrl = urls;
    flags_.initialClusterState = state;
    flags_.initialCluster = cluster;
  }

  // Returns the log lines and the settings, with the members sorted by name.
  std::string settings() {
    std::string out;
    const ClusterSettings found = clusterSettings(
        flags_, disk_,
        {.logger = [&out](raft::Level, const std::string& line) { out += line + "\n"; }});
    std::multiset<std::string> members;
    for (const server::MemberInfo& member : found.members) {
      members.insert(" " + member.name + "=" + member.peerUrls.front());
    }
    out += found.state + ":";
    for (const std::string& member : members) out += member;
    out += "; own:";
    for (const std::string& url : found.peerUrls) out += " " + url;
    return out;
  }

  std::string outcome() {
    return outcomeOf([this] { print(settings()); });
  }

  static constexpr const char* kIgnored =
      "ignoring the --initial-* flags: d already has the data of member 1\n";

  const WorkingFolder folder_;  // for the peers' sockets
  const server::MemberInfo one_ = published(memberAt(1, "one"));
  const server::MemberInfo two_ = published(memberAt(2, "two"));
  Flags flags_;
  fs::MemoryDisk disk_;
};

TEST_F(StoredCluster, TheFlagsApplyUnlessTheDirectoryHasAnIdentityAndALog) {
  setFlags("one", "unix:one", "new", "one=unix:one,three=unix:three");
  const std::string fromFlags = "new: one=unix:one three=unix:three; own: unix:one";
  EXPECT_EQ(settings(), fromFlags);
  store({one_, two_});
  ASSERT_FALSE(disk_.remove("identity"));
  EXPECT_EQ(settings(), fromFlags);
  disk_ = {};
  ASSERT_FALSE(server::saveIdentity(disk_, {1, 7}));
  EXPECT_EQ(settings(), fromFlags);
}

TEST_F(StoredCluster, TheFlagsOfTheFirstStartStillApplyUnlessTheMembersUrlsHaveChanged) {
  setFlags("one", "unix:one", "new", "one=unix:one");
  const MemberList founders =
      *server::initialCluster(flags_.initialCluster, flags_.initialClusterToken);
  storeMember(disk_, *server::identityOf("one", founders), {founders[0], two_});
  EXPECT_EQ(settings(), "new: one=unix:one; own: unix:one");
  flags_.advertisePeerUrl = "unix:one,unix:other";
  expectLike(settings(),
             "ignoring *\nexisting: one=unix:one two=unix:two; own: unix:one unix:other");
}

TEST_F(StoredCluster, StoredMembersReplaceTheFlagsAndUnknownListedPeersAreAdded) {
  store({one_, two_});
  const std::string all =
      "existing: one=unix:one three=unix:three two=unix:two; own: unix:one";
  const char* const listed = "one=unix:one,second=unix:two,three=unix:three";
  setFlags("one", "unix:one", "new", listed);
  EXPECT_EQ(settings(), kIgnored + all);
  setFlags("one", "unix:one", "existing", listed);
  EXPECT_EQ(settings(), all);
}

TEST_F(StoredCluster, AMalformedInitialClusterMattersOnlyAtTheFirstStart) {
  setFlags("one", "unix:one", "existing", "malformed");
  expectLike(outcome(), "exit 1: cannot parse --initial-cluster malformed — *");
  store({one_, two_});
  EXPECT_EQ(settings(), "existing: one=unix:one two=unix:two; own: unix:one");
}

TEST_F(StoredCluster, AWitnessThatHasJoinedMustRepeatTheStateExisting) {
  store({one_, two_});
  flags_.data = versionSuffixOf(Program::Witness);
  setFlags("one", "unix:one", "new", "one=unix:one");
  EXPECT_EQ(settings(), "new: one=unix:one; own: unix:one");
  flags_.initialClusterState = "existing";
  EXPECT_EQ(settings(), "existing: one=unix:one two=unix:two; own: unix:one");
}

TEST_F(StoredCluster, AnUnreadableLogIsNeverTreatedAsANewCluster) {
  store({one_, two_});
  ASSERT_FALSE(server::saveIdentity(disk_, {9, 7}));
  setFlags("one", "unix:one", "new", "one=unix:one");
  EXPECT_EQ(settings(), "existing: one=unix:one; own: unix:one");
}

TEST_F(StoredCluster, AMemberThatItsLogDoesNotListNeedsThePeersConfirmation) {
  store({two_});
  setFlags("one", "unix:one", "new", "one=unix:one");
  EXPECT_EQ(settings(), "new: one=unix:one; own: unix:one");
  const auto peer = startPeer({"unix:two", 7, {one_, two_}});
  EXPECT_EQ(settings(), "existing: two=unix:two; own: unix:one");
}

TEST_F(StoredCluster, AMemberIsRenamedOnlyWithTheStateExisting) {
  store({one_, two_});
  setFlags("new", "unix:one", "new", "new=unix:one");
  expectLike(outcome(),
             "exit 1: d belongs to another member, or to another cluster: it is the "
             "directory of one at unix:one — *; to rename this member, pass *");
  flags_.initialClusterState = "existing";
  EXPECT_EQ(settings(), "existing: one=unix:one two=unix:two; own: unix:one");
}

TEST_F(StoredCluster, ANewPeerUrlIsAcceptedOnlyIfThePeersHaveIt) {
  store({one_, two_});
  setFlags("one", "unix:moved", "existing", "one=unix:moved");
  expectLike(outcome(),
             "exit 1: d belongs to *first, with a PUT request to /members/1\n");
  flags_.data = versionSuffixOf(Program::Etcd);
  expectLike(outcome(), "exit 1: *`etcdctl member update 1 --peer-urls=unix:moved`\n");
  const auto peer = startPeer({"unix:two", 7, {memberAt(1, "moved"), two_}});
  EXPECT_EQ(settings(), "existing: one=unix:moved two=unix:two; own: unix:moved");
}

TEST_F(StoredCluster, TheOnlyMemberMovesWithAWarningAndKeepsItsStoredUrl) {
  store({one_});
  setFlags("one", "unix:moved", "existing", "one=unix:moved");
  EXPECT_EQ(settings(),
            "the member list still has the peer URL unix:one; update it to unix:moved "
            "before you add a member\n"
            "existing: one=unix:one; own: unix:moved unix:one");
  setFlags("new", "unix:moved", "existing", "new=unix:moved");
  expectLike(outcome(),
             "exit 1: d belongs to * replace the member*; only if it is the only member "
             "*, start it once with --force-new-cluster*");
}

// A member that is stopped right after its first start has no client URLs either.
TEST_F(StoredCluster, OnlyARestoredMemberThatIsAloneAndHasNotPublishedTakesAnyName) {
  const auto outcomeFor = [this](const MemberList& stored, bool isRestored) {
    disk_ = {};
    store(stored);
    EXPECT_TRUE(!isRestored || disk_.create("restored"));
    return outcome();
  };
  const server::MemberInfo unpublished = memberAt(1, "one");
  setFlags("new", "unix:moved", "existing", "new=unix:moved");
  expectLike(outcomeFor({unpublished}, true), "returned: *own: unix:moved unix:one\n");
  expectLike(outcomeFor({unpublished}, false), "exit 1: d belongs to another member*");
  expectLike(outcomeFor({one_}, true), "exit 1: d belongs to another member*");
  flags_.initialCluster += ",two=unix:two";
  expectLike(outcomeFor({unpublished}, true), "exit 1: d belongs to another member*");
}

// A member that has joined etcds publishes its name only in this form.
TEST_F(StoredCluster, TheOnlyMemberHasTheNameInAClusterEntry) {
  store({{.id = 1, .peerUrls = {"unix:one"}}});
  {
    EmptyApplication application;
    auto member = server::Member::open(disk_, 1, application, {.segmentSize = 4096});
    const std::string name = server::attributesEntry({1, "one", {"unix:api"}}, {3, 6}, 1);
    ASSERT_FALSE(member->write({.entries = {{.term = 2, .index = 6, .data = name}}}));
  }
  setFlags("new", "unix:moved", "existing", "new=unix:moved");
  expectLike(outcome(), "exit 1: *: it is the directory of one at unix:one — *");
  setFlags("one", "unix:moved", "existing", "one=unix:moved");
  expectLike(outcome(), "returned: *own: unix:moved unix:one\n");
}

TEST_F(StoredCluster, AMemberWithoutAStoredNameIsIdentifiedByItsUrl) {
  store({{.id = 1, .peerUrls = {"unix:one"}}, two_});
  setFlags("any", "unix:one", "new", "any=unix:one");
  expectLike(settings(), "ignoring *\nexisting: =unix:one two=unix:two; own: unix:one");
  setFlags("any", "unix:moved", "new", "any=unix:moved");
  expectLike(outcome(), "exit 1: *: it is the directory of 1 at unix:one — *");
}
#endif

}  // namespace
}  // namespace raftdaemon
