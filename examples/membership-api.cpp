// The example of the chapter membership-api: member 1 leads the voters 1, 2 and 3, and an
// operator brings in member 4. The handlers need a network, so the runs make the
// handlers' decisions themselves, and play the consequences with Raft's nodes.
#include <gtest/gtest.h>

#include <iomanip>

#include "members.hpp"
#include "rafthttp/peer_status.hpp"
#include "server/membership/reconfig.hpp"

namespace story {
namespace {

using namespace std::chrono_literals;

class Example : public testing::Test {
 protected:
  void start(const std::vector<NodeId>& learners = {}) {
    const raftpb::Snapshot first{
        .metadata = {{.voters = {1, 2, 3}, .learners = learners}, 1, 1}};
    for (const NodeId id : {1, 2, 3}) cluster_.join(id, first);
    cluster_.local(1, MsgHup);
    cluster_.settle({4});
  }

  void writeUpTo(Index last, const std::set<NodeId>& down) {
    raftpb::Entries entries;
    for (Index i = cluster_.lastIndex(1); i < last; ++i) entries.push_back({.data = "x"});
    cluster_.submit(1, entries);
    cluster_.settle(down);
  }

  // Member 3 is down. In each second, clients write 100 entries, and the learner
  // acknowledges 1,700, but never the newest ten. Returns the seconds without a commit.
  int promoteWhen(const std::function<bool(Index learner, Index leader)>& isReady) {
    start({4});
    writeUpTo(9500, {4});
    say("second  learner  leader  commit");
    int stalls = 0;
    for (Index second = 1; second <= 7; ++second) {
      const Index before = cluster_.committed(1);
      writeUpTo(9500 + 100 * second, {3, 4});
      cluster_.deliver({.type = MsgAppResp,
                        .to = 1,
                        .from = 4,
                        .term = cluster_[1].term(),
                        .index = std::min(1700 * second, match(1) - 10)});
      const Index commit = cluster_.committed(1);
      const bool promotes = !isPromoted() && isReady(match(4), match(1));
      stalls += commit == before;
      std::ostringstream line;
      line << std::setw(6) << second << std::setw(9) << match(4) << std::setw(8)
           << match(1) << std::setw(8) << commit;
      say(line.str(), promotes           ? "  promoted"
                      : !isPromoted()    ? "  rejected"
                      : commit == before ? "  no write commits"
                                         : "");
      if (promotes) cluster_.submit(1, {change({{ConfChangeAddNode, 4}})});
      cluster_.settle({3, 4});
    }
    return stalls;
  }

  Index match(NodeId id) { return cluster_.nodes.at(1).raw.progress().at(id).match(); }
  bool isPromoted() { return !cluster_.nodes.at(1).raw.progress().at(4).isLearner(); }

  Members cluster_;
};

// Member 3 runs for three seconds, is down for three, and so on.
TEST_F(Example, CrashLoop) {
  start();
  const raft::Logger silent = [](raft::Level, const std::string&) {};
  rafthttp::PeerStatus two(silent, 2), three(silent, 3);
  two.activate();
  two.since_ -= 1h;
  three.activate();
  const auto then = three.since_ - 5s;
  const bool isAccepted = server::keepsQuorum(
      {{.id = 1}, {.id = 2}, {.id = 3}}, ConfChangeAddNode, {.id = 4}, [&](NodeId id) {
        return id == 1 || (id != 4 && (id == 2 ? two : three).isActiveSince(then));
      });
  say("member 3 has just reconnected; member add: ",
      isAccepted ? "accepted" : "rejected");
  if (isAccepted) cluster_.submit(1, {change({{ConfChangeAddNode, 4}})});
  cluster_.settle({4});
  say("the voters are ", cluster_.voters(1));
  Row member{.label = "member 3"}, writes{.label = "write"};
  int commits = 0;
  for (int second = 0; second < 12; ++second) {
    const bool isUp = second % 6 < 3;
    writeUpTo(cluster_.lastIndex(1) + 1,
              isUp ? std::set<NodeId>{4} : std::set<NodeId>{3, 4});
    const bool hasCommitted = cluster_.committed(1) == cluster_.lastIndex(1);
    commits += hasCommitted;
    member.cells.push_back({.look = isUp ? "filled" : "absent"});
    writes.cells.push_back({.look = hasCommitted ? "good" : "bad"});
  }
  say("writes commit in ", commits, " of the next 12 seconds");
  if (isAccepted) {
    Story(1, 12, "second")
        .draw("writes", {member, writes},
              {.legend = {{.text = "running", .look = "filled"},
                          {.text = "down", .look = "absent"}}});
  }
  EXPECT_EQ(commits, 12) << "a quorum must not depend on a member that keeps crashing";
}

// The first two rules are mistakes, so their runs expect the harm.
TEST_F(Example, PromoteAtOnce) {  // shows harm
  EXPECT_EQ(promoteWhen([](Index learner, Index) { return learner > 0; }), 4);
}

TEST_F(Example, PromoteWhenEqual) {  // shows harm
  promoteWhen([](Index learner, Index leader) { return learner == leader; });
  EXPECT_FALSE(isPromoted());
}

TEST_F(Example, PromoteAtNineTenths) {
  EXPECT_EQ(
      promoteWhen([](Index learner, Index leader) { return learner >= 0.9 * leader; }),
      0);
  EXPECT_TRUE(isPromoted());
}

}  // namespace
}  // namespace story
