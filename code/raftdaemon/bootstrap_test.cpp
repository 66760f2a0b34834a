// A member starts only if its flags, its directory and its peers agree on its identity.
#include "raftdaemon/bootstrap.hpp"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <tuple>
#include <vector>

#include "fs/memory_disk.hpp"
#include "fs/replace.hpp"
#include "raftdaemon/child_process_test.hpp"
#include "raftdaemon/scripted_peer_test.hpp"

namespace raftdaemon::test {
namespace {

constexpr const char* kAlone = "one=unix:one";
constexpr const char* kPair = "one=unix:one,two=unix:two";
constexpr server::Identity kAdded{.id = 0x44, .clusterId = 0x77};

// One start of the member "one", whose directory is called "d".
struct Start {
  Start(const char* cluster, const char* state)
      : members(*server::initialCluster(cluster, "token")),
        founder(*server::identityOf("one", members)) {
    flags.name = "one";
    flags.dataDir = "d";
    flags.listenPeerUrl = flags.advertisePeerUrl = "unix:one";
    flags.initialClusterState = state;
  }

  void store(const server::Identity& identity, bool hasLog) {
    EXPECT_FALSE(server::saveIdentity(disk, identity));
    if (hasLog) std::ignore = disk.create("0000000000000000-0000000000000000.wal");
  }

  void addPeer(const PeerScript& script) { peers.push_back(startPeer(script)); }

  // Prints the identity, and the term that the member reports to its peers afterwards.
  void resolve() {
    StartupListener listener(flags);
    // Whether a peer is logged as slow depends on the load of the machine.
    const auto logger = [](raft::Level, const std::string& line) {
      if (line.find("has not responded within") == std::string::npos) print(line);
    };
    const rafthttp::Config config{.urls = {"unix:one"}, .logger = logger};
    const server::Identity found =
        resolveIdentity(flags, disk, members, config, signal, listener);
    print(found == founder ? "founder"
                           : raft::hex(found.id) + " of " + raft::hex(found.clusterId));
    if (!reportedTerm().empty()) print("still reports term " + reportedTerm());
  }

  static std::string reportedTerm() {
    const auto response = rafthttp::newClient("unix:one", {})->Get("/members");
    return response ? response->get_header_value(server::kTermHeader) : "no response";
  }

  const MemberList members;
  const server::Identity founder;
  Flags flags;
  fs::MemoryDisk disk;
  const csp::Channel<csp::Unit> signal = csp::Channel<csp::Unit>::make(1);
  std::vector<std::unique_ptr<rafthttp::Listener>> peers;
};

void expectStart(const char* cluster, const char* state, void (*prepare)(Start&),
                 const std::string& pattern) {
  expectLike(outcomeWithThreads([&] {
               Start start(cluster, state);
               prepare(start);
               start.resolve();
             }),
             pattern);
}

TEST(ResolveIdentity, AFounderComputesItsIdentityAtEachStart) {
  expectStart(
      kAlone, "new", [](Start&) {}, "returned: founder\n");
  const auto restart = [](Start& start) { start.store(start.founder, true); };
  expectStart(kAlone, "new", restart, "returned: founder\n");
}

TEST(ResolveIdentity, AFounderRejectsADirectoryWithAnotherIdentity) {
  const std::string error =
      "exit 1: d belongs to another member, or to another cluster — give another "
      "--data-dir, or the flags of its first start";
  expectStart(
      kAlone, "new", [](Start& s) { s.store(kAdded, false); }, error + "\n");
  expectStart(
      kAlone, "new", [](Start& s) { s.store(kAdded, true); },
      error + "; if the member was added*--initial-cluster-state existing\n");
}

TEST(ResolveIdentity, AnIdentityWithoutALogIsFatalOnlyForTheOnlyMember) {
  expectStart(
      kAlone, "new", [](Start& start) { start.store(start.founder, false); },
      "exit 65: d has lost its log, and the cluster has no other member — *");
  const auto withPeer = [](Start& start) {
    start.store(start.founder, false);
    start.addPeer({"unix:two", start.founder.clusterId, start.members});
  };
  expectStart(kPair, "new", withPeer, "returned: founder\n");
}

TEST(ResolveIdentity, AnUnreadableIdentityPreventsTheStart) {
  const auto damage = [](Start& start) {
    std::ignore = fs::replaceFile(start.disk, "identity", "damaged");
  };
  expectStart(kAlone, "new", damage, "exit 65: d/identity is damaged — *only member*");
  expectStart(kPair, "new", damage, "exit 65: d/identity is damaged — *every write\n");
  const auto newer = [](Start& start) {
    std::ignore = fs::replaceFile(start.disk, "identity", "raftkv.9 44 77");
  };
  expectStart(kAlone, "new", newer, "exit 1: d/identity: format 9 * — use a newer*");
}

TEST(ResolveIdentity, AStoredIdentityIsUsedUnlessOnlyOtherClustersRespond) {
  expectStart(
      kPair, "existing", [](Start& start) { start.store(kAdded, true); },
      "returned: 44 of 77\n");
  const auto otherCluster = [](Start& start) {
    start.store(kAdded, true);
    start.addPeer({"unix:two", 0x78, {memberAt(0x44, "one")}});
  };
  expectStart(kPair, "existing", otherCluster,
              "exit 1: d belongs to another member*replace the member*; only if *stop "
              "the members of the old cluster\n");
  const auto bothClusters = [](Start& start) {
    start.store(kAdded, true);
    start.addPeer({"unix:two", 0x78, {memberAt(0x44, "one")}});
    start.addPeer({"unix:three", 0x77, {memberAt(0x45, "one")}});
  };
  expectStart("one=unix:one,two=unix:two,three=unix:three", "existing", bothClusters,
              "returned: 44 of 77\n");
}

TEST(ResolveIdentity, AJoiningMemberRetriesUntilAPeerReportsItsId) {
  const auto slowPeer = [](Start& start) {
    static csp::Atomic<int> requests = 0;
    start.store({.id = 0x33, .clusterId = 0x77}, false);  // from a start that failed
    start.addPeer({.url = "unix:two",
                   .clusterId = 0x77,
                   .members = {memberAt(0x44, "one"), memberAt(2, "two")},
                   .isReady = [] { return ++requests > 1; }});
  };
  expectStart(kPair, "existing", slowPeer,
              "returned: waiting for a peer that lists this member\n44 of 77\n");
}

TEST(ResolveIdentity, AJoiningMemberRejectsTwoMembersWithOneUrl) {
  expectStart(
      "one=unix:one,two=unix:one", "existing", [](Start&) {},
      "exit 1: --initial-cluster has two members at unix:one — *");
}

TEST(ResolveIdentity, ASignalEndsTheWaitForPeers) {
  for (const char* state : {"new", "existing"}) {
    expectStart(
        kPair, state, [](Start& start) { start.signal.send({}); },
        state == std::string("new") ? "exit 0: " : "exit 0: waiting for a peer *");
  }
}

// Founders that start together decide from each other's terms that the cluster is new.
TEST(ResolveIdentity, AFounderReportsTermZeroOnlyWhileItWaitsForItsPeers) {
  const auto peerThatWaitsToo = [](Start& start) {
    static csp::Atomic<int> requests = 0;
    const auto isReady = [] {
      constexpr int kRequestsOfFirstAttempt = 3;
      if (++requests <= kRequestsOfFirstAttempt) return false;
      print("term " + Start::reportedTerm());
      return true;
    };
    start.addPeer({.url = "unix:two",
                   .clusterId = start.founder.clusterId,
                   .members = start.members,
                   .isReady = isReady});
  };
  expectStart(kPair, "new", peerThatWaitsToo, "returned: term 0\nterm 0\nfounder\n");
}

TEST(ResolveIdentity, AnEmptyDirectoryIsRejectedIfThePeersKnowBetter) {
  const auto added = [](Start& start) {
    start.addPeer({"unix:two", 0x77, {memberAt(0x44, "one")}});
  };
  expectStart(kPair, "new", added,
              "exit 1: this member was added to a cluster that is already running — *");
  const auto hasRun = [](Start& start) {
    const server::MemberInfo self = published(memberAt(start.founder.id, "one"));
    start.addPeer({"unix:two", start.founder.clusterId, {self}});
  };
  expectStart(kPair, "new", hasRun,
              "exit 65: one has been a member before, and d has no log — *every write\n");
}

TEST(ResolveIdentity, AFounderWithALogDoesNotAskItsPeersForItsId) {
  const auto restart = [](Start& start) {
    start.store(start.founder, true);
    start.addPeer({"unix:two", 0x77, {memberAt(0x44, "one")}});
  };
  expectStart(kPair, "new", restart, "returned: founder\n");
}

TEST(ResolveIdentity, AFounderWithALogMayHaveRunBefore) {
  const auto restart = [](Start& start) {
    start.store(start.founder, true);
    const server::MemberInfo self = published(memberAt(start.founder.id, "one"));
    start.addPeer({"unix:two", start.founder.clusterId, {self}});
  };
  expectStart(kPair, "new", restart, "returned: founder\n");
}

TEST(ResolveIdentity, ThePeersMustStoreDataThatThisProgramReads) {
  const auto raftetcd = [](Start& s) {
    s.addPeer({"unix:two", s.founder.clusterId, s.members, "3.6.0+raftetcd"});
  };
  expectStart(kPair, "new", raftetcd, "exit 1: the other members run a different*");
  const auto newest = [](Start& s) {
    s.addPeer({"unix:two", s.founder.clusterId, s.members, "3.6.0-reads.9+raftkv.2"});
  };
  expectStart(kPair, "new", newest, "returned: founder\n");
  const auto newer = [](Start& s) {
    s.addPeer({"unix:two", s.founder.clusterId, s.members, "3.6.0-reads.9+raftkv.9"});
  };
  expectStart(kPair, "new", newer,
              "exit 1: the other members have newer data: format 9*");
}

TEST(ResolveIdentity, ARestoredMemberMustBeFromTheSameRestoreAsItsPeers) {
  const auto restoredAgain = [](Start& start) {
    const server::MemberInfo two = memberAt(2, "two"), one = memberAt(0x44, "one");
    storeMember(start.disk, kAdded, {two, one});
    std::ignore = start.disk.create("restored");
    start.addPeer({"unix:two", 0x77, {two, published(one)}});
  };
  expectStart(kPair, "existing", restoredAgain, "exit 1: d was restored again, but *");
  const auto peersRestoredAgain = [](Start& start) {
    const server::MemberInfo two = memberAt(2, "two"), one = memberAt(0x44, "one");
    storeMember(start.disk, kAdded, {two, published(one)});
    std::ignore = start.disk.create("restored");
    start.addPeer({"unix:two", 0x77, {two, one}});
  };
  expectStart(kPair, "existing", peersRestoredAgain,
              "exit 1: d is from an earlier restore than the other members — *");
}

TEST(IdentityFromFlags, TheClusterMustListThisMemberWithItsAdvertisedUrls) {
  const struct {
    const char* cluster;
    const char* listen;
    const char* advertised;
    const char* outcome;
  } cases[] = {
      {"one=unix:a", "unix:x", "unix:a", "returned: "},
      {"one=unix:a,one=unix:b", "unix:x", "unix:a,unix:b", "returned: "},
      {"one=unix:a", "unix:a,unix:b", "unix:a,unix:b", "returned: "},
      {"one=unix:a", "unix:x", "unix:a,unix:b", "exit 1: * lacks a peer URL of one — *"},
      {"one=unix:a,one=unix:b", "unix:a", "unix:a",
       "exit 1: * has one at unix:b, but this member's peer URL is unix:a — *"},
      {"two=unix:a", "unix:a", "unix:a", "exit 1: --initial-cluster has no member one *"},
      {"one=unix:a,two=unix:a", "unix:a", "unix:a", "exit 1: * two members at unix:a *"},
      {"one", "unix:a", "unix:a", "exit 1: cannot parse --initial-cluster one — *"}};
  for (const auto& each : cases) {
    Flags flags;
    flags.name = "one";
    flags.initialCluster = each.cluster;
    flags.listenPeerUrl = each.listen;
    flags.advertisePeerUrl = each.advertised;
    const auto check = [&flags] {
      const auto members =
          readCluster(flags, server::initialCluster(flags.initialCluster, ""));
      identityFromFlags(flags, members, {.urls = ownPeerUrls(flags, members)});
    };
    expectLike(outcomeOf(check), each.outcome);
  }
}

TEST(InitialClusterText, IsNotBlamedForANameThatItCannotContain) {
  for (const std::string name : {"a,b", "a=b", ""}) {
    const Flags flags{.name = name, .initialCluster = name + "=unix:a"};
    const auto read = [&flags] {
      readCluster(flags, server::initialCluster(flags.initialCluster, ""));
    };
    expectLike(outcomeOf(read), "exit 1: the name \"" + name + "\" is empty or *");
  }
}

TEST(OwnPeerUrls, AreSortedAndSpelledAsInTheInitialCluster) {
  Flags flags;
  flags.name = "one";
  flags.advertisePeerUrl = "unix:z,http://0.0.0.0:1";
  MemberList members = {{.name = "one", .peerUrls = {"unix:y", "http://127.0.0.1:1"}}};
  EXPECT_EQ(linesOf(ownPeerUrls(flags, members)), "http://127.0.0.1:1\nunix:z\n");
  EXPECT_EQ(ownPeerUrl(flags, members), "http://127.0.0.1:1");
  members[0].name = "two";
  EXPECT_EQ(linesOf(ownPeerUrls(flags, members)), "http://0.0.0.0:1\nunix:z\n");
  flags.advertisePeerUrl = "";
  EXPECT_EQ(ownPeerUrl(flags, members), "");
}

TEST(HasRaftState, OnlyALogOrASnapshotCounts) {
  const std::string log = "0000000000000000-0000000000000000.wal";
  const std::string snapshot = "0000000000000000-0000000000000000.snap";
  for (const std::string& name : {std::string("identity"), log + ".tmp", log, snapshot}) {
    fs::MemoryDisk disk;
    ASSERT_TRUE(disk.create(name));
    EXPECT_EQ(hasRaftState(disk), name == log || name == snapshot) << name;
  }
}

TEST(PersistIdentity, ClaimsTheDirectoryAndWritesOnlyAChangedIdentity) {
  fs::MemoryDisk disk;
  persistIdentity({.id = 1, .clusterId = 2}, {}, disk);
  persistIdentity(kAdded, {}, disk);
  EXPECT_EQ(linesOf(*disk.names()), "identity\nproxy\nraftkv.owner\n");
  EXPECT_TRUE(*server::loadIdentity(disk) == kAdded);
  disk.afterEachChange([] { ADD_FAILURE() << "the identity was written again"; });
  persistIdentity(kAdded, {}, disk);
}

TEST(PersistIdentity, ExitsIfTheDiskFails) {
  const auto persist = [] {
    fs::MemoryDisk disk;
    disk.failNextSync();
    persistIdentity(kAdded, {.dataDir = "d"}, disk);
  };
  expectLike(outcomeOf(persist), "exit 1: d*: Input/output error — check the disk*\n");
}

}  // namespace
}  // namespace raftdaemon::test
