// Prints the same in every run.
#include <cstdio>
#include <deque>
#include <memory>
#include <string>

#include "fs/memory_disk.hpp"
#include "server/examples/notes.hpp"
#include "server/witness.hpp"

namespace {

using raftpb::Message;
using raftpb::MessageType;

struct Machine {
  // Delivers a message from node 1, the first leader.
  void receive(Message m) {
    m.to = id;
    m.from = m.term = 1;
    (void)node.step(m);
    work();
  }
  void append(raft::Index index, const char* note) {
    receive({.type = MessageType::MsgApp,
             .logTerm = index > 1 ? 1U : 0U,
             .index = index - 1,
             .entries = {{.term = 1, .index = index, .data = note}},
             .commit = index});
  }
  std::deque<Message> work() {
    std::deque<Message> sent;
    (void)carryOut(node, member, [&](const Message& m) { sent.push_back(m); });
    return sent;
  }

  raft::NodeId id;
  server::Application& application;
  server::Limits limits;
  fs::MemoryDisk disk = {};
  server::Member member = *server::Member::open(disk, id, application, limits);
  raft::RawNode node{member.config()};
};

void failOver(const char* third, server::Limits limits) {
  server::Notes notes;
  server::Witness nothing;
  Machine two{2, notes, {}};
  Machine three{3, nothing, limits};

  // Node 2 receives two entries, and is then disconnected.
  two.append(1, "red");
  two.append(2, "green");

  // Node 3 joins late. It receives node 1's snapshot, and then four entries.
  const raftpb::Snapshot database{
      .data = "red\ngreen\nblue\npink\n",
      .metadata = {.confState = {.voters = {1, 2, 3}}, .index = 4, .term = 1}};
  three.receive({.type = MessageType::MsgSnap,
                 .snapshot = std::make_shared<const raftpb::Snapshot>(database)});
  three.append(5, "grey");
  three.append(6, "gold");
  three.append(7, "white");
  three.append(8, "black");

  // Node 1 fails, and node 2 returns. Node 3 is elected and sends what node 2 lacks.
  std::printf("%s\n", third);
  (void)three.node.campaign();
  std::deque<Message> sent = three.work();
  for (; !sent.empty(); sent.pop_front()) {
    const Message m = sent.front();
    if (m.to == 1) continue;
    if (m.type == MessageType::MsgSnap) {
      std::printf("  sends a snapshot up to entry %d\n",
                  static_cast<int>(m.snapshot->metadata.index));
    }
    Machine& to = m.to == 2 ? two : three;
    (void)to.node.step(m);
    for (const Message& answer : to.work()) sent.push_back(answer);
  }
  std::string all = " " + notes.save();
  for (char& c : all) c = c == '\n' ? ' ' : c;
  all.pop_back();
  std::printf("  node 2 has:%s\n", all.c_str());
}

}  // namespace

int main() {
  failOver("a witness", server::Witness::limits());
  failOver("one that makes snapshots", {.snapshotCount = 3, .catchUpEntries = 0});
}
