// Tests membership changes and their error texts, which must match etcd's.
#include "etcdserver/services/membership.hpp"

#include <gmock/gmock.h>

#include "etcdserver/testing/talk_test.hpp"
#include "etcdserverpb/cluster.hpp"
#include "etcdserverpb/downgrade.hpp"
#if STAGE >= PLANTED_BUGS
#include "etcdserver/peers/peer_routes.hpp"
#include "etcdserver/testing/solo_member_test.hpp"
#include "raftpb/codec.hpp"
#endif

namespace etcdserver {
namespace {

using namespace test;

// A loopback URL at which no server listens, because only root could open its port.
constexpr const char* kNowhere = "http://127.3.0.1:1";

// The member's disk is so slow that persisting a vote takes several ticks.
TEST(Cluster, SingleMemberLeadsWithoutAnElectionTimeout) {
  fs::MemoryDisk disk;
  disk.afterEachChange([] { (void)csp::after(10ms).recv(); });
  const server::Options options{.peer = {.id = 1, .clusterId = 7, .urls = {kNowhere}},
                                .members = {{.id = 1, .peerUrls = {kNowhere}}},
                                .heartbeatInterval = 2ms,
                                .electionTimeout = 1h};
  for (const raft::Term term : {2U, 3U}) {
    backend::Backend backend;
    const auto server = *server::Server::start(disk, options, backend);
    ASSERT_TRUE(eventually([&] { return server->lead() == 1; }));
    EXPECT_EQ(server->term(), term);
  }
}

TEST(Cluster, AddsUpdatesAndRemovesALearnerTwice) {
  Etcds etcds(1);
  const auto said = [&](const char* method, const auto& request) {
    return etcds.status(1, method, request).message;
  };
  EXPECT_EQ(said(kMemberAdd, pb::MemberAddRequest{{"http://\xc3\xa9:1"}}),
            "etcdserver: given member URLs are invalid");
  for (int round = 0; round < 2; ++round) {
    const pb::MemberAddRequest learner{{kNowhere}, true};
    const auto added = etcds.ask<pb::MemberAddResponse>(1, kMemberAdd, learner);
    const pb::MemberRequest it{added.member.id, {"http://127.3.0.1:2"}};
    EXPECT_EQ(added.members.size(), 2U);
    EXPECT_EQ(said(kMemberAdd, learner), "etcdserver: Peer URLs already exists");
    EXPECT_EQ(said(kMemberUpdate, it), "");
    EXPECT_EQ(said(kMemberAdd, learner),
              "etcdserver: too many learner members in cluster");
    EXPECT_THAT(said(kMemberPromote, it), testing::EndsWith("in sync with leader"));
    EXPECT_EQ(said(kMoveLeader, it), "etcdserver: bad leader transferee");
    EXPECT_EQ(said(kMemberRemove, it), "");
    EXPECT_EQ(said(kMemberRemove, it), "etcdserver: member not found");
  }
  const pb::MemberRequest last{1};
  EXPECT_EQ(said(kMemberPromote, last), "etcdserver: can only promote a learner member");
  EXPECT_THAT(said(kMemberRemove, last), testing::EndsWith("not enough started members"));
}

TEST(Cluster, OneOfTwoSimultaneousAdditionsFailsWithTheReason) {
  Etcds etcds(3, {.strictReconfigCheck = false}, false, 2s);
  for (const auto& [url, reason] :
       {std::pair(kNowhere, "etcdserver: Peer URLs already exists"),
        std::pair("http://127.3.0.1:2",
                  "etcdserver: too many learner members in cluster")}) {
    const NodeId leader = etcds.leader();
    const auto add = [&](NodeId id, const char* peerUrl) {
      return etcds.status(id, kMemberAdd, pb::MemberAddRequest{{peerUrl}, true}).message;
    };
    std::string other;
    csp::Thread racer([&] { other = add(leader % 3 + 1, kNowhere); });
    const std::string own = add((leader + 1) % 3 + 1, url);
    racer.join();
    EXPECT_THAT((std::vector{own, other}), testing::UnorderedElementsAre("", reason));
    const auto list = etcds.ask<pb::MemberListResponse>(leader, kMemberList,
                                                        pb::MemberListRequest{true});
    ASSERT_EQ(list.members.size(), 4U);
    const pb::MemberRequest added{list.members.back().id};
    ASSERT_EQ(etcds.status(leader, kMemberRemove, added), Status());
  }
}

TEST(Cluster, TransfersLeadershipAndProtectsItsQuorum) {
  Etcds etcds(3, {}, false, 2s);
  const NodeId first = etcds.leader();
  const NodeId next = first % 3 + 1;
  const pb::MoveLeaderRequest move{next};
  EXPECT_EQ(etcds.status(next, kMoveLeader, move).message, "etcdserver: not leader");
  ASSERT_EQ(etcds.status(first, kMoveLeader, move), Status());
  EXPECT_EQ(etcds.server(first).lead(), next);
  etcds.settle();

  etcds.kill(first);
  ASSERT_TRUE(eventually([&] { return !etcds.server(next).isActive(first); }));
  const Status unhealthy{Code::Unavailable, "etcdserver: unhealthy cluster"};
  EXPECT_EQ(etcds.status(next, kMemberAdd, pb::MemberAddRequest{{kNowhere}}), unhealthy);
  EXPECT_EQ(etcds.status(next, kMemberRemove, pb::MemberRequest{next}), unhealthy);
  EXPECT_EQ(etcds.status(next, kMemberRemove, pb::MemberRequest{first}), Status());
}

TEST(Cluster, LearnerServesOnlyRequestsThatAllowStaleData) {
  const auto serves = [](const char* method, bool serializable) {
    const pb::RangeRequest r{.key = "a", .serializable = serializable};
    return !refusalOfLearner({.method = method, .message = pb::marshal(r)});
  };
  EXPECT_TRUE(serves(kRange, true));
  EXPECT_TRUE(serves(kStatus, false));
  EXPECT_FALSE(serves(kRange, false));
  EXPECT_FALSE(serves(kPut, true));
  EXPECT_FALSE(serves(kLeaseKeepAlive, true));
}

TEST(Cluster, DowngradeIsRejectedWithTheReason) {
  Etcds etcds(1);
  const auto reason = [&](const char* version) {
    return etcds.status(1, kDowngrade, pb::DowngradeRequest{{}, version}).message;
  };
  EXPECT_EQ(reason("3"), "etcdserver: wrong downgrade target version format");
  EXPECT_EQ(reason("3.0"), "etcdserver: invalid downgrade target version");
  EXPECT_TRUE(reason("3.5.16").starts_with("raftetcd does not support downgrades"));
}

#if STAGE >= PLANTED_BUGS
// The responses and errors of the Cluster service, called directly.

// Describes the members after the first as "learner URL; " or "voter URL; ".
std::string membersAfterTheFirst(const std::vector<pb::Member>& members) {
  EXPECT_EQ(members.at(0).id, 1U);
  std::string text;
  for (std::size_t i = 1; i < members.size(); ++i) {
    text += base::text(members[i].isLearner ? "learner " : "voter ",
                       std::string(members[i].peerUrls.at(0)), "; ");
  }
  return text;
}

std::string membersListedFor(const RecordingPtr& client) {
  if (client->status() != Status()) return client->status().message;
  return membersAfterTheFirst(client->response<pb::MemberListResponse>().members);
}

RecordingPtr memberRequestFor(NodeId id, std::vector<pb::Text> urls = {},
                              const char* method = "") {
  return recordingOf(pb::marshal(pb::MemberRequest{id, std::move(urls)}), method);
}

TEST(MembershipCalls, RespondWithTheMembersAfterTheChange) {
  const server::test::FakePeer first("3.6.0");
  const server::test::FakePeer second("3.6.0");
  SoloMember member;
  const auto add = [&](const std::string& url, bool isLearner) {
    const pb::MemberAddRequest request{{url}, isLearner};
    return member.serve(answerMemberAdd, recordingOf(pb::marshal(request)))
        ->response<pb::MemberAddResponse>();
  };
  const pb::MemberAddResponse added = add(first.url(), true);
  const NodeId id = added.member.id;
  EXPECT_EQ(responseHeaderText(added.header), "7/1/0/2");
  EXPECT_EQ(membersAfterTheFirst(added.members), "learner " + first.url() + "; ");
  EXPECT_EQ(pb::marshal(added.member), pb::marshal(added.members.at(1)));
  const auto update = [&](NodeId whom, std::vector<pb::Text> urls) {
    return member.serve(answerMemberUpdate,
                        memberRequestFor(whom, std::move(urls), kMemberUpdate));
  };
  EXPECT_EQ(membersListedFor(update(id, {second.url()})),
            "learner " + second.url() + "; ");
  EXPECT_EQ(update(1, {second.url()})->status(),
            (Status{Code::FailedPrecondition, "etcdserver: Peer URLs already exists"}));
  EXPECT_EQ(update(id, {})->status(),
            (Status{Code::InvalidArgument, "etcdserver: given member URLs are invalid"}));
  EXPECT_EQ(membersListedFor(member.serve(answerMemberRemove, memberRequestFor(id))), "");
  EXPECT_EQ(membersAfterTheFirst(add(first.url(), false).members),
            "voter " + first.url() + "; ");
}

TEST(MembershipCalls, RejectUndecodableRequestsAndUnknownMembers) {
  SoloMember member;
  for (const auto answer : {answerMemberAdd, answerMemberRemove, answerMemberUpdate,
                            answerMemberPromote, answerMoveLeader, answerDowngrade}) {
    EXPECT_EQ(member.serve(answer, recordingOf(kUndecodable))->status().code,
              Code::Internal);
  }
  for (const auto answer :
       {answerMemberRemove, answerMemberUpdate, answerMemberPromote}) {
    EXPECT_EQ(member.serve(answer, memberRequestFor(5, {}, kMemberUpdate))->status(),
              (Status{Code::NotFound, "etcdserver: member not found"}));
  }
  EXPECT_EQ(member.serve(answerMoveLeader, memberRequestFor(5))->status(),
            (Status{Code::FailedPrecondition, "etcdserver: bad leader transferee"}));
  const RecordingPtr toItself = member.serve(answerMoveLeader, memberRequestFor(1));
  EXPECT_EQ(responseHeaderText(toItself->response<pb::EmptyResponse>().header),
            "7/1/0/2");
}

TEST(MembershipCalls, DecideNothingWithAViewThatMayBeStale) {
  SoloWithoutLeader member;
  for (const auto answer :
       {answerMemberAdd, answerMemberRemove, answerMemberUpdate, answerMemberPromote}) {
    EXPECT_EQ(member.serve(answer, expiredRecordingOf())->status(), kTimedOutStatus);
  }
}

TEST(MemberPromotion, OfALearnerThatNeverStartedNeedsTheStrictCheckToBeOff) {
  const server::test::FakePeer learner("3.6.0");
  SoloMember member({.electionTimeout = 1s});
  ASSERT_FALSE(
      member.server.changeMembers({}, raftpb::ConfChangeType::ConfChangeAddLearnerNode,
                                  {.id = 9, .peerUrls = {learner.url()}}));
  ASSERT_TRUE(eventually([&] {
    member.step({.type = raftpb::MessageType::MsgAppResp,
                 .from = 9,
                 .term = 2,
                 .index = member.server.applied()});
    return member.server.isReadyToPromote(9);
  }));
  EXPECT_EQ(membersListedFor(member.serve(answerMemberPromote, memberRequestFor(9))),
            "etcdserver: re-configuration failed due to not enough started members");
  const raftdaemon::Flags lenient{.strictReconfigCheck = false};
  const RecordingPtr client = memberRequestFor(9);
  answerMemberPromote({lenient, member.server, member.store, &member.primary},
                      *recordedCall(client));
  EXPECT_EQ(membersListedFor(client), "voter " + learner.url() + "; ");

  const RecordingPtr transfer = memberRequestFor(9);
  transfer->expire();
  EXPECT_NE(member.serve(answerMoveLeader, transfer)->status().code, Code::Ok)
      << "the new voter never campaigns";
}

// Member 1 follows a fake etcd, member 9, and knows the learner 8.
class PromotionAtAnEtcd : public testing::Test {
 protected:
  PromotionAtAnEtcd() {
    member_.receiveMembers(3,
                           {{.id = 8, .peerUrls = {learner_.url()}, .isLearner = true}});
    EXPECT_TRUE(eventually([&] {
      return member_.server.members().size() == 3 && isEtcd(member_.server, 9);
    }));
    reader_ = &member_;
  }
  ~PromotionAtAnEtcd() override {
    const csp::MutexLock locked(lock_);
    reader_ = nullptr;
  }

  void addRoutes(httplib::Server& routes) {
    routes.Post("/raft", [this](const httplib::Request& request, httplib::Response& out) {
      out.status = 204;
      raftpb::Message m;
      const csp::MutexLock locked(lock_);
      if (raftpb::unmarshal(request.body, m) || reader_ == nullptr) return;
      if (m.type != raftpb::MessageType::MsgReadIndex) return;
      reader_.load()->step({.type = raftpb::MessageType::MsgReadIndexResp,
                            .from = 9,
                            .term = 99,
                            .index = 3,
                            .entries = m.entries});
    });
    routes.Post("/members/promote/8",
                [](const httplib::Request& request, httplib::Response& out) {
                  if (request.get_header_value("Authorization") == "root") return;
                  rafthttp::answer(out, 500, "permission denied");
                });
  }

  csp::AnnotatedMutex lock_;  // keeps the member alive while the etcd responds to it
  csp::Atomic<SoloMember*> reader_ = nullptr;
  const server::test::FakePeer learner_{"3.6.17"};
  const server::test::FakePeer etcd_{"3.6.17",
                                     [this](auto& routes) { addRoutes(routes); }};
  SoloMember member_{
      {.flags = {.limits = {.isEtcdMember = true}}, .urlsOfVoter9 = {etcd_.url()}}};
};

TEST_F(PromotionAtAnEtcd, IsForwardedWithTheTokenOfTheClient) {
  EXPECT_THAT(membersListedFor(member_.serve(answerMemberPromote, memberRequestFor(8))),
              testing::EndsWith("rejected the forwarded request: permission denied"));
  const RecordingPtr root = memberRequestFor(8);
  root->request.credentials.token = "root";
  EXPECT_THAT(membersListedFor(member_.serve(answerMemberPromote, root)),
              testing::EndsWith("voter " + etcd_.url() + "; "));
}

TEST(MembershipDowngrade, ChecksTheTargetVersionAsEtcdDoes) {
  SoloMember member;
  const auto statusFor = [&](const char* version, pb::DowngradeAction action = {}) {
    const pb::DowngradeRequest request{action, version};
    return member.serve(answerDowngrade, recordingOf(pb::marshal(request)))->status();
  };
  for (const char* version : {"", "3", "3.", ".5", "3-5", "3.5x", "3.x", "v3.5", "3..5",
                              "99999999999.5", "3.99999999999"}) {
    EXPECT_EQ(statusFor(version),
              (Status{Code::InvalidArgument,
                      "etcdserver: wrong downgrade target version format"}))
        << version;
  }
  for (const char* version : {"3.4", "3.6", "3.7.0", "2.5"}) {
    EXPECT_EQ(
        statusFor(version, pb::DowngradeAction::Enable),
        (Status{Code::InvalidArgument, "etcdserver: invalid downgrade target version"}))
        << version;
  }
  EXPECT_EQ(statusFor("3.5").code, Code::FailedPrecondition);
  EXPECT_EQ(statusFor("", pb::DowngradeAction::Cancel), statusFor("3.5"));
}

TEST(MembershipDowngrade, IsValidatedAgainstTheClusterVersionBesideAnEtcd) {
  const server::test::FakePeer etcd("3.7.4");
  SoloMember member({.flags = {.limits = {.isEtcdMember = true}}});
  addReportingLearner(member.server, etcd);
  ASSERT_TRUE(eventually([&] {
    EXPECT_FALSE(member.server.propose({}, server::versionEntry(server::kNewestEtcd, 1)));
    return member.server.versions().cluster == server::kNewestEtcd;
  }));
  const auto ask = [&](const char* version, pb::DowngradeAction action = {}) {
    const pb::DowngradeRequest request{action, version};
    return member.serve(answerDowngrade, recordingOf(pb::marshal(request)));
  };
  EXPECT_EQ(ask("3.6")->response<pb::DowngradeResponse>().version, "3.7");
  EXPECT_EQ(ask("3.5")->status().message, "etcdserver: invalid downgrade target version");
  for (const auto action : {pb::DowngradeAction::Enable, pb::DowngradeAction::Cancel}) {
    EXPECT_THAT(ask("3.6", action)->status().message,
                testing::EndsWith("to a member that runs etcd"));
  }
  const std::string enable = std::string("\xb2\x51\x09\x08\x01\x12\x05") + "3.6.0";
  ASSERT_FALSE(member.server.propose({}, enable));
  EXPECT_TRUE(eventually([&] {  // the cluster version drops to 3.6 at some time
    return ask("3.5")->status().message ==
               "etcdserver: cluster has a downgrade job in progress" ||
           ask("3.6")->status().message ==
               "etcdserver: cluster has a downgrade job in progress";
  }));
}

TEST(MembershipLearner, ServesASnapshotButNoUndecodableRange) {
  EXPECT_FALSE(refusalOfLearner({.method = kSnapshot}));
  EXPECT_EQ(
      refusalOfLearner({.method = kRange, .message = kUndecodable}),
      (Status{Code::FailedPrecondition, "etcdserver: rpc not supported for learner"}));
}
#endif

}  // namespace
}  // namespace etcdserver
