// The example of the chapter cluster-members: members 1, 2 and 3 store a colour, and
// member 4 replaces member 3, which has lost its disk. A story has no HTTP, so it reads a
// peer's response to GET /members from that peer's Driver.
#include "drivers.hpp"
#include "server/membership/reconfig.hpp"

namespace story {
namespace {

using raftpb::ConfChangeType;
using server::MemberInfo;

enum class Reply { None, HasRun, NeverRan };
enum class Decision { Start, Retry, Exit };

namespace no_objection {
Decision decide(const std::vector<Reply>& replies) {
  if (std::ranges::count(replies, Reply::HasRun) > 0) return Decision::Exit;
  return Decision::Start;
}
}  // namespace no_objection

namespace majority {
Decision decide(const std::vector<Reply>& replies) {
  if (std::ranges::count(replies, Reply::HasRun) > 0) return Decision::Exit;
  const auto denials = std::ranges::count(replies, Reply::NeverRan);
  if (denials <= std::ssize(replies) / 2) return Decision::Retry;
  return Decision::Start;
}
}  // namespace majority

class Example : public Drivers<Colour> {
 protected:
  // Proposes a change at member 1, as Server::changeMembers does.
  void change(ConfChangeType type, const MemberInfo& member) {
    const std::string context = up_.at(1).cluster.contextOf(type, member);
    const raftpb::Entry entry = raft::confchange::entryOf(
        raftpb::ConfChange{.type = type, .nodeId = member.id, .context = context});
    EXPECT_FALSE(up_.at(1).node->step({.type = MsgProp, .entries = {entry}}));
    settle();
  }

  // Proposes member 3's client URLs, as Server::publish does, and then writes blue.
  void publishAndWrite() {
    MemberInfo member = memberAt(3, 3);
    member.clientUrls = {"http://10.0.0.3:2379"};
    change(ConfChangeUpdateNode, member);
    write(1, "blue");
  }

  bool write(NodeId id, const std::string& colour) {
    propose(id, colour);
    const bool isApplied = application(id).value == colour;
    say("a client writes ", colour, ": ", isApplied ? "success" : "timeout");
    return isApplied;
  }

  Reply ask(NodeId peer) {
    const auto has3Begun = [](const MemberInfo& member) {
      return member.id == 3 && (member.isPromoted || !member.clientUrls.empty());
    };
    const bool isUp = up_.contains(peer);
    const bool hasBegun =
        isUp && std::ranges::any_of(driver(peer).startedMembers(), has3Begun);
    say("  member ", peer, ": ",
        !isUp      ? "no response"
        : hasBegun ? "3 has run"
                   : "3 has never run");
    return !isUp ? Reply::None : hasBegun ? Reply::HasRun : Reply::NeverRan;
  }

  // Only member 1, which stays down, still has the evidence that member 3 has run.
  std::vector<Reply> askAfterPowerCut() {
    start();
    partitioned_ = 2;
    say("member 2 is partitioned; member 3 publishes its client URLs");
    publishAndWrite();
    up_.erase(1);
    loseDisk(3);
    partitioned_ = raft::kNone;
    say("power cut; member 2 returns, and member 3 asks with an empty disk");
    const std::vector replies{ask(1), ask(2)};
    EXPECT_EQ(replies, (std::vector{Reply::None, Reply::NeverRan}));
    restart(2);
    return replies;
  }

  // Makes the checks of a request handler at member 1.
  bool passesChecks(ConfChangeType type, const MemberInfo& member) {
    const server::Cluster& cluster = up_.at(1).cluster;
    const auto isActive = [this](NodeId id) { return up_.contains(id); };
    return cluster.allows({type, member.id}, cluster.contextOf(type, member)) &&
           server::keepsQuorum(cluster.members(), type, member, isActive);
  }

  void request(ConfChangeType type, const MemberInfo& member) {
    const bool passes = passesChecks(type, member);
    const std::string before = voters();
    if (passes) change(type, member);
    say(type == ConfChangeAddNode ? "add " : "remove ", member.id, ": ",
        !passes              ? "rejected"
        : voters() == before ? "timeout"
                             : "the voters are" + voters());
  }

  std::string voters() {
    std::string all;
    for (const MemberInfo& member : up_.at(1).cluster.members())
      all += text(" ", member.id);
    return all;
  }
};

// The mistake is the starting process's, so this run expects the harm.
TEST_F(Example, NoObjection) {  // shows harm
  ASSERT_EQ(no_objection::decide(askAfterPowerCut()), Decision::Start);
  found(3);
  passTicks(50);
  say("member 3 starts; member ", driver(3).lead(), " is elected");
  say("a client reads the colour: ", application(2).value);
  EXPECT_EQ(driver(3).lead(), 2U);
  EXPECT_EQ(application(2).value, "none");
}

TEST_F(Example, WaitForBoth) {
  ASSERT_EQ(majority::decide(askAfterPowerCut()), Decision::Retry);
  say("member 3 waits; member 1 returns, and member 3 asks again");
  restart(1);
  ASSERT_EQ(majority::decide({ask(1), ask(2)}), Decision::Exit);
  passTicks(50);
  say("member 3 exits; member ", driver(2).lead(), " is elected");
  say("a client reads the colour: ", application(2).value);
  EXPECT_EQ(application(2).value, "blue");
}

TEST_F(Example, AddFirst) {
  start();
  loseDisk(3);
  request(ConfChangeAddNode, memberAt(4, 44));  // a mistyped address
  const bool isWritable = write(1, "green");
  request(ConfChangeRemoveNode, memberAt(3, 3));
  EXPECT_TRUE(isWritable) << "an accepted change must leave a quorum";
  EXPECT_EQ(voters(), " 1 2") << "the removal must be accepted";
}

TEST_F(Example, TwoOperators) {
  start();
  loseDisk(3);
  request(ConfChangeRemoveNode, memberAt(3, 3));
  const MemberInfo ann = memberAt(4, 4), ben = memberAt(5, 4);
  EXPECT_TRUE(passesChecks(ConfChangeAddNode, ann) &&
              passesChecks(ConfChangeAddNode, ben));
  say("both additions pass the checks");
  for (const MemberInfo& member : {ann, ben}) {
    change(ConfChangeAddNode, member);
    say("entry ", commit(1), " adds ", member.id, ": the voters are", voters());
  }
  EXPECT_TRUE(write(1, "green")) << "one machine must not become two voters";
  EXPECT_EQ(voters(), " 1 2 4") << "the first addition must take effect";
}

TEST_F(Example, OldCopy) {
  start();
  up_.at(1).node->transferLeader(3);
  settle();
  partitioned_ = 3;
  propose(3, "pink");
  const Index pink = lastIndex(3);
  base::Random random(1);
  fs::MemoryDisk copy = disks_[3].powerCut(random);
  say("the copy: term ", driver(3).term(), ", and pink as the uncommitted entry ", pink);
  passTicks(50);
  partitioned_ = raft::kNone;
  passTicks(2);
  say("member ", driver(3).lead(), " leads in term ", driver(3).term(),
      "; member 3 acknowledges its empty entry ", lastIndex(3));
  EXPECT_EQ(lastIndex(3), pink);
  up_.erase(3);
  disks_[3] = std::move(copy);
  restart(3);
  passTicks(1);
  say("member 3 starts from the copy, and gets a heartbeat with commit ", commit(1));
  if (const auto& evidence = up_.at(3).lossEvidence) {
    const std::size_t comma = evidence->find(',') + 1;
    say("member 3 stops: ", evidence->substr(0, comma));
    say(" ", evidence->substr(comma));
  } else {
    say("member 1 has the colour ", application(1).value, ", but member 3 has ",
        application(3).value);
  }
  EXPECT_NE(application(3).value, "pink") << "an uncommitted entry must not be applied";
  EXPECT_TRUE(up_.at(3).lossEvidence) << "member 3 must notice that it lost an entry";
}

TEST_F(Example, Whole) {
  EXPECT_EQ(majority::decide({Reply::NeverRan, Reply::NeverRan}), Decision::Start);
  start();
  publishAndWrite();
  loseDisk(3);
  say("member 3 asks with an empty disk");
  ASSERT_EQ(majority::decide({ask(1), ask(2)}), Decision::Exit);
  request(ConfChangeAddNode, memberAt(4, 4));
  request(ConfChangeRemoveNode, memberAt(3, 3));
  request(ConfChangeAddNode, memberAt(4, 4));
  EXPECT_EQ(voters(), " 1 2 4");
  restart(4);
  passTicks(2);
  say("member 4 starts with an empty disk, and receives ", application(4).value);
  EXPECT_EQ(application(4).value, "blue");
  up_.erase(1);
  passTicks(50);
  say("member 1 fails; member ", driver(4).lead(), " is elected");
  EXPECT_TRUE(write(4, "green"));
}

}  // namespace
}  // namespace story
