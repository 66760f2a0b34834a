// Parts for tests that call services directly: one member without client ports, a store
// that is not replicated, and a collector for the member's log lines.
#pragma once

#include <gtest/gtest.h>

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "etcdserver/testing/members_test.hpp"
#include "etcdserver/testing/recorded_call_test.hpp"
#include "raft/confchange/entry.hpp"
#include "server/propose.hpp"
#include "server/testing/fake_peer_test.hpp"

namespace etcdserver::test {

struct SoloOptions {
  raftdaemon::Flags flags = {};
  // If set, member 9 at these URLs is a second voter, so that there is no leader until
  // the test calls follow().
  std::vector<std::string> urlsOfVoter9 = {};
  std::chrono::milliseconds electionTimeout = 200ms;  // if there is no second voter
  raft::Logger logger = {};
  bool isLearner = false;  // member 1 joins the cluster of member 9 as a learner
};

// Member 1 of cluster 7. The clock of its leases advances only when the test says so.
class SoloMember {
 public:
  explicit SoloMember(const SoloOptions& options = {})
      : flags(options.flags), server_(start(options)) {
    service.primary = &primary;
    if (options.isLearner) {
      receiveMembers(1, {{.id = 9, .peerUrls = options.urlsOfVoter9},
                         {.id = 1, .peerUrls = server.peer().urls, .isLearner = true}});
    }
    const bool isAlone = options.urlsOfVoter9.empty();
    EXPECT_TRUE(eventually([&] {
      const auto all = server.members();
      return isAlone ? !all.empty() && !all[0].clientUrls.empty() : all.size() == 2;
    }));
    if (flags.limits.isEtcdMember) server.confirmAllMembersAreUpdated();  // asks member 9
  }
  ~SoloMember() { server.stop(); }

  // Proposes the request and waits until it is applied. The member must lead.
  void write(pb::Request request) {
    const raftpb::Entry entry = entryOf(++requests_, std::move(request));
    const auto outcome = ::server::proposeAndWait(
        {}, server, store.applied, 100 + requests_, std::string(entry.data.view()));
    ASSERT_TRUE(outcome);
    EXPECT_FALSE(outcome->refusal);
  }
  void step(raftpb::Message m) {
    m.to = 1;
    std::ignore = server.process({}, std::move(m));
  }
  void follow() {
    EXPECT_TRUE(eventually([&] {
      step({.type = raftpb::MessageType::MsgHeartbeat, .from = 9, .term = 99});
      return server.lead() == 9;
    }));
  }
  // Appends and commits entries of the leader 9 that add members, from index `first` on.
  void receiveMembers(raft::Index first, const std::vector<::server::MemberInfo>& added) {
    using enum raftpb::ConfChangeType;
    raftpb::Message m{.type = raftpb::MessageType::MsgApp, .from = 9, .term = 99};
    m.index = m.commit = first - 1;
    m.logTerm = first > 1 ? 1 : 0;
    std::vector<raftpb::Entry> entries;
    for (const ::server::MemberInfo& each : added) {
      raftpb::Entry& entry =
          entries.emplace_back(raft::confchange::entryOf(raftpb::ConfChange{
              .type = each.isLearner ? ConfChangeAddLearnerNode : ConfChangeAddNode,
              .nodeId = each.id,
              .context = toJson(each)}));
      entry.term = 99;
      entry.index = ++m.commit;
    }
    m.entries = std::move(entries);
    step(std::move(m));
  }
  // Calls `answer` on this thread, and returns `client`.
  RecordingPtr serve(void (*answer)(const Service&, grpc::Call&), RecordingPtr client) {
    RecordedCall call(client);
    answer(service, call);
    EXPECT_TRUE(client->seen().status) << "the call must end";
    if (!client->seen().status) call.end({Code::Unknown, "no response"});
    return client;
  }
  // Starts to serve the routes of the Primary, and returns a client for them.
  std::unique_ptr<httplib::Client> listenForPeers() {
    listener_ = *rafthttp::Listener::open("http://127.0.0.1:0", std::move(routes_));
    return rafthttp::newClient(base::text("http://127.0.0.1:", listener_->port()), {});
  }

  raftdaemon::Flags flags;
  csp::Atomic<lease::Millis> leaseTime = 1'000'000;
  backend::Backend store;

 private:
  std::unique_ptr<::server::Server> start(const SoloOptions& solo) {
    const std::vector<std::string> urls = {"http://127.0.0.1:0"};  // never connected to
    ::server::Options options{.peer = {.id = 1, .clusterId = 7, .urls = urls},
                              .members = {{.id = 1, .name = "one", .peerUrls = urls}},
                              .clientUrls = {"http://client1"},
                              .heartbeatInterval = 2ms,
                              .electionTimeout = solo.electionTimeout,
                              .limits = flags.limits,
                              .hasElectionTimer = false};
    options.peer.logger = solo.logger;
    options.limits.segmentSize = 65'536;
    if (solo.urlsOfVoter9.empty()) {
      options.readIndexRetry = 10ms;  // the first read comes before the election
    } else {
      // Member 9 is added first. If member 1 were the only voter for a moment, it would
      // campaign, and could forget the leader that follow() has announced.
      options.members.insert(
          options.members.begin(),
          {.id = 9, .peerUrls = solo.urlsOfVoter9, .clientUrls = {"http://client9"}});
      options.electionTimeout = 1h;
    }
    if (solo.isLearner) options.members.clear();
    return *::server::Server::start(disk_, options, store);
  }

  fs::MemoryDisk disk_;
  const std::unique_ptr<::server::Server> server_;
  std::unique_ptr<httplib::Server> routes_ = rafthttp::newServer({});
  raftpb::Index requests_ = 0;

 public:
  ::server::Server& server = *server_;
  Service service{flags, server, store};
  Primary primary{service, *routes_, [this] { return leaseTime.load(); }};

 private:
  std::unique_ptr<rafthttp::Listener> listener_;  // stops before the Primary does
};

struct SilentVoter {
  const server::test::FakePeer voter{"3.6.0"};
};

// A member whose only peer never votes.
struct SoloWithoutLeader : SilentVoter, SoloMember {
  explicit SoloWithoutLeader(const raftdaemon::Flags& itsFlags = {},
                             raft::Logger logger = {})
      : SoloMember({.flags = itsFlags,
                    .urlsOfVoter9 = {voter.url()},
                    .logger = std::move(logger)}) {}
};

// A service whose destructor requires that the member has stopped.
template <class Part>
class SoloPart : public Part {
 public:
  template <class... More>
  explicit SoloPart(SoloMember& member, More... more)
      : Part(member.service, std::move(more)...), member_(member) {}
  ~SoloPart() { member_.server.stop(); }

 private:
  SoloMember& member_;
};

// A store to which the test applies entries itself.
struct UnreplicatedStore {
  apply::Outcome run(pb::InternalRaftRequest entry) {
    entry.header.id = ++index;
    const auto applied = backend.applied.add(index);
    backend.apply({.term = 1, .index = index, .data = pb::marshal(entry)});
    return *applied.recv();
  }
  pb::Response write(pb::Request request) {
    apply::Outcome outcome = run({.request = std::move(request)});
    EXPECT_FALSE(outcome.refusal) << outcome.refusal.message();
    return std::move(outcome.response);
  }

  backend::Backend backend;
  raft::Index index = 0;
};

// Starts a compaction that continues only when the test calls compactSlice().
inline void startStalledCompaction(backend::Backend& store) {
  store.read([](apply::State& state) {
    state.kv.deferRemoval(true);
    EXPECT_FALSE(state.kv.compact(state.kv.currentRev()));
  });
}

// Collects the log lines of a member, which must be destroyed before this object.
class CollectedLines {
 public:
  raft::Logger logger() {
    return [this](raft::Level, const std::string& line) {
      const csp::MutexLock locked(lock_);
      lines_ += line + '\n';
    };
  }
  std::string text() const {
    const csp::MutexLock locked(lock_);
    return lines_;
  }

 private:
  mutable csp::AnnotatedMutex lock_;
  std::string lines_ RAFT_GUARDED_BY(lock_);
};

// Adds `peer` as the learner 9, and waits until it has reported its version.
inline void addReportingLearner(server::Server& member,
                                const server::test::FakePeer& peer) {
  ASSERT_FALSE(member.changeMembers(
      {}, raftpb::ConfChangeType::ConfChangeAddLearnerNode,
      {.id = 9, .peerUrls = {peer.url()}, .clientUrls = {peer.url()}}));
  member.confirmAllMembersAreUpdated();  // usually saves the wait for the next survey
  ASSERT_TRUE(
      eventually([&] { return member.versions().peers.at(0).reported.has_value(); }));
}

inline const Status kTimedOutStatus{Code::Unavailable, "etcdserver: request timed out"};
inline const Status kNoLeaderStatus{Code::Unavailable, "etcdserver: no leader"};
inline const Status kStoppedStatus{Code::Unavailable, "etcdserver: server stopped"};

// Formats a header as "cluster/member/revision/term".
inline std::string responseHeaderText(const pb::ResponseHeader& h) {
  return base::text(h.clusterId, "/", h.memberId, "/", h.revision, "/", h.raftTerm);
}

inline std::string statusAndBody(const httplib::Result& result) {
  return result ? base::text(result->status, " ", result->body) : "no response";
}

}  // namespace etcdserver::test
