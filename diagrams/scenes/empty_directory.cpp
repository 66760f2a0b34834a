// One of three members restarts with an empty data directory and its old member ID. The
// member then votes for a candidate that lacks an entry that the member had acknowledged.
#include <deque>
#include <map>
#include <optional>
#include <string>

#include "fs/memory_disk.hpp"
#include "raft_words.hpp"
#include "server/examples/notes.hpp"
#include "server/storage/member.hpp"
#include "strips.hpp"

namespace {

using raft::NodeId;

// Three members whose messages either arrive in order or are lost.
class Three {
 public:
  explicit Three(scenes::Strips& play) : play_(play) {
    for (const NodeId id : {1U, 2U, 3U}) start(id);
    campaign(1);
    deliver();
    isDrawn_ = true;
    for (const NodeId id : {1U, 2U, 3U}) {
      play_.watch(std::to_string(id), [this, id] { return cardOf(at(id)); });
    }
    for (const NodeId id : {1U, 2U, 3U}) drawLog(id);
  }

  void start(NodeId id) {
    One& one = at(id);
    one.member.emplace(*server::Member::open(one.disk, id, one.notes));
    one.node.emplace(one.member->config());
    if (one.member->isNew()) one.node->bootstrap({{.id = 1}, {.id = 2}, {.id = 3}});
    work(id);
  }
  void crash(NodeId id) {
    at(id).node.reset();
    play_.crash(std::to_string(id));
  }
  void comeBackWithNothing(NodeId id) {
    at(id).member.reset();
    at(id).disk = {};
    at(id).notes = {};
    start(id);
    play_.restart(std::to_string(id));
    drawLog(id);
  }
  void propose(NodeId id, const std::string& note) {
    (void)at(id).node->propose(note);
    play_.note(std::to_string(id), base::text("proposes ", note, " as entry ",
                                              at(id).node->raftLog().lastIndex()));
    work(id);
  }
  void campaign(NodeId id) {
    (void)at(id).node->campaign();
    work(id);
  }

  // Delivers all messages in flight and their responses, but drops those for node `lost`.
  void deliver(NodeId lost = raft::kNone) {
    while (!letters_.empty()) {
      const auto [m, letter] = letters_.front();
      letters_.pop_front();
      if (m.to == lost || !at(m.to).node) {
        if (isDrawn_) play_.lose(std::to_string(m.from), letter);
        continue;
      }
      (void)at(m.to).node->step(m);
      if (isDrawn_) play_.arrive(letter);
      work(m.to);
    }
  }
  void drawLog(NodeId id) {
    const One& one = at(id);
    const raft::Index committed = one.node ? one.node->status().hardState.commit : 0;
    play_.log(std::to_string(id), *one.member->config().storage, committed);
  }

 private:
  struct One {
    fs::MemoryDisk disk;
    server::Notes notes;
    std::optional<server::Member> member;
    std::optional<raft::RawNode> node;
  };
  struct Sent {
    raftpb::Message message;
    scenes::Strips::Letter letter;
  };

  static std::string cardOf(const One& one) {
    const auto storage = one.member->config().storage;
    if (!one.node) return scenes::crashedCard(storage);
    const raft::Status status = one.node->status();
    return scenes::card(scenes::roleName(status.softState.raftState),
                        status.hardState.term, one.node->raftLog(), *storage);
  }

  One& at(NodeId id) { return members_[id]; }
  void work(NodeId id) {
    const raft::Status now = at(id).node->status();
    const bool leads = now.softState.raftState == raft::StateType::StateLeader;
    if (isDrawn_ && leads && leader_ != id) {
      play_.state(std::to_string(id), "leader", now.hardState.term);
    }
    if (leads) leader_ = id;
    (void)carryOut(*at(id).node, *at(id).member, [this](const raftpb::Message& m) {
      const bool isNews = m.type == raftpb::MessageType::MsgApp && m.entries.empty();
      if (isDrawn_ && isNews) return;  // omits commit updates to shorten the picture
      Sent sent{.message = m, .letter = {}};
      if (isDrawn_) {
        sent.letter =
            play_.post(std::to_string(m.from), std::to_string(m.to), scenes::words(m));
      }
      letters_.push_back(std::move(sent));
    });
  }

  scenes::Strips& play_;
  std::map<NodeId, One> members_;
  std::deque<Sent> letters_;
  NodeId leader_ = raft::kNone;
  bool isDrawn_ = false;
};

}  // namespace

int main() {
  scenes::Strips play("A member restarts with an empty data directory",
                      {{"1", "node 1", "leader"},
                       {"2", "node 2", "follower"},
                       {"3", "node 3", "follower"}});
  Three three(play);
  three.propose(1, "blue");
  three.deliver(3);
  play.note("1", "reports success to the client");
  three.drawLog(1);
  three.drawLog(2);
  three.crash(2);
  three.comeBackWithNothing(2);
  play.note("2", "empty data directory, same member ID");
  three.crash(1);
  three.campaign(3);
  three.deliver();
  three.drawLog(3);
  three.drawLog(2);
  play.note("3", "commits a different entry 5; blue is lost");
  play.print();
}
