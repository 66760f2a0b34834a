// Prints the same in every run.
#include <cstdio>

#include "fs/memory_disk.hpp"
#include "server/examples/notes.hpp"
#include "server/storage/member.hpp"

namespace {

using raftpb::Message;
using raftpb::MessageType;

// A member with its Raft node. For each message to the node `to`, it prints the message's
// last index and the last index on its own disk at that moment.
class TracedMember {
 public:
  TracedMember(const char* name, raft::NodeId id, raft::NodeId to)
      : name_(name),
        to_(to),
        member_(*server::Member::open(disk_, id, notes_)),
        node_(member_.config()) {
    node_.bootstrap({{.id = 1}, {.id = 2}, {.id = 3}});
    work(false);
  }
  void receive(Message m) { (void)node_.step(std::move(m)); }
  void campaign() { (void)node_.campaign(); }
  void propose(const char* note) { (void)node_.propose(note); }

  void work(bool shouldPrint = true) {
    (void)carryOut(node_, member_, [&](const Message& m) {
      if (!shouldPrint || m.to != to_) return;
      const raft::Index last = m.entries.empty() ? m.index : m.entries.back().index;
      const raft::Index disk = member_.config().storage->lastIndex();
      std::printf("%s: %s %d, and its disk has %d\n", name_,
                  m.type == MessageType::MsgApp ? "sends" : "acknowledges",
                  static_cast<int>(last), static_cast<int>(disk));
    });
  }

 private:
  const char* name_;
  raft::NodeId to_;
  fs::MemoryDisk disk_;
  server::Notes notes_;
  server::Member member_;
  raft::RawNode node_;
};

}  // namespace

int main() {
  TracedMember leader("the leader", 1, 2);
  leader.campaign();
  leader.work(false);
  leader.receive({.type = MessageType::MsgVoteResp, .to = 1, .from = 2, .term = 2});
  leader.work(false);  // entry 4 is the new leader's empty entry
  leader.receive(
      {.type = MessageType::MsgAppResp, .to = 1, .from = 2, .term = 2, .index = 4});
  leader.work(false);
  leader.propose("bread");
  leader.propose("milk");
  leader.work();

  TracedMember follower("the follower", 2, 1);
  Message m{.type = MessageType::MsgApp, .to = 2, .from = 1, .term = 2};
  for (const raft::Index next : {4U, 5U, 6U}) {
    m.index = next - 1;
    m.logTerm = next == 4 ? 1 : 2;
    m.entries = {{.term = 2, .index = next}};
    follower.receive(m);
  }
  follower.work();
}
