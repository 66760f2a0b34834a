#include "raftcheck/core/races.hpp"

#include <algorithm>
#include <vector>

#include "raftcheck/core/chain.hpp"
#include "raftcheck/core/noise.hpp"

namespace raftcheck::core {
namespace {

// A node that compacts less often than this gets fewer runs with a compaction, so that
// its test does not take much longer.
constexpr int kAffordableEntries = 25;

class Race {
 public:
  explicit Race(Script& script) : script_(script) {}

  bool play() {
    if (dice_.chance(plan_.tested.snapshots ? 65 : 25)) return catchUp();
    const int kind = dice_.below(100);
    if (kind < 33) {
      splitElection();
    } else if (kind < (world_.size() == 5 ? 53 : 38)) {
      missedElection();
    } else if (kind < 78) {
      overlappingLeaders();
    } else {
      overtakenRead();
    }
    return true;
  }

  void approachCompaction() {
    if (!mayCompact() || !dice_.chance(25) || !script_.establish(leader_)) return;
    abandonWrite(all_);
    fill(all_, plan_.compactionEntries - dice_.between(2, 10));
  }

 private:
  bool mayCompact() {
    return plan_.tested.snapshots &&
           dice_.below(plan_.compactionEntries) < kAffordableEntries;
  }

  void fill(NodeSet group, int entries) {
    const int burst = std::clamp(entries / dice_.pick({3, 3, 4, 10}), 1, 12);
    commitLinks(script_, leader_, group, entries, burst);
  }

  // Fills the log so that its last entry is not yet committed when the leader compacts.
  // Only `listeners` receive that entry, and their acknowledgements are held.
  void fillWithOpenEnd(NodeSet group, NodeSet listeners, int entries) {
    const int burst = std::clamp(entries / 4, 1, 12);
    for (int sent = 0; sent <= entries && script_.leads(leader_); sent += burst + 1) {
      const std::size_t before = world_.durableBytes(leader_);
      script_.exchange(group);
      sendLinks(script_, leader_, burst);
      script_.flush(leader_);
      script_.pass(only(leader_), group | listeners);
      script_.request(leader_, script_.anyWrite());
      script_.pass(only(leader_), listeners);
      script_.pass(group, only(leader_));
      if (world_.durableBytes(leader_) < before) break;
    }
    script_.hold();
  }

  // Leaves a client that waits for the result of a request which has taken effect.
  void abandonWrite(NodeSet group) {
    if (!world_.schedule().hasCopies) return;
    script_.loseReplies(100);
    script_.request(leader_,
                    dice_.chance(70) ? script_.newWrite(key_) : script_.newCas(key_));
    script_.flush(leader_);
    script_.exchange(group);
    script_.loseReplies(0);
    script_.serve(leader_, script_.newCas(key_), group);
  }

  void heartbeat(NodeSet group, int deliveries = Script::kMaxDeliveries) {
    script_.timeout(leader_);
    script_.exchange(group, deliveries);
  }

  // Two nodes campaign while the last term's messages are still on their way, and the
  // voters restart between any two messages.
  void splitElection() {
    if (!script_.establish(leader_)) return;
    const NodeSet rivals = only(other_) | only(order_[2]);
    const int restartPercent = dice_.pick({0, 50, 100});
    script_.timeout(leader_);
    for (const int rival : membersOf(rivals)) script_.campaign(rival, all_);
    if (dice_.chance(50)) script_.pass(only(leader_), rivals);
    NodeSet winners = 0;
    for (int left = 8 * world_.size(); left > 0; --left) {
      if (dice_.chance(4)) script_.timeout(dice_.oneOf(all_));
      const int node = script_.deliverAny();
      if (node < 0) break;
      if (script_.wasElection()) {
        winners |= only(node);
        // The winner's heartbeat would end the rival's campaign.
        script_.lose(only(node), dice_.chance(50) ? all_ : rivals);
      } else if (world_.effects().messages() > 0 && !contains(rivals, node) &&
                 dice_.chance(restartPercent)) {
        script_.restart(node);
      }
    }
    for (const int node : membersOf(winners)) {
      script_.serve(node, {.key = key_}, all_ & ~winners);
      script_.serve(node, script_.newWrite(key_), all_ & ~winners);
    }
  }

  // Some nodes miss an election, and learn of the new term only from its appends. They
  // may then restart, and get the delayed messages of the old leader.
  void missedElection() {
    if (!script_.establish(leader_)) return;
    const NodeSet voters = script_.quorum(only(other_), only(leader_));
    const NodeSet bystanders = all_ & ~voters & ~only(leader_);
    const NodeSet witnesses = script_.quorum(only(other_) | bystanders, only(leader_));
    sendLinks(script_, leader_, dice_.between(1, 3));
    script_.flush(leader_);
    if (!script_.elect(other_, voters)) return;
    script_.serve(other_, script_.newWrite(key_), witnesses);
    if (dice_.chance(70)) script_.restartAll(witnesses & ~only(other_));
    script_.release(only(leader_), witnesses);
    if (script_.elect(leader_, all_ & ~only(other_))) script_.readKeys(leader_, all_);
  }

  // A rival's request for votes arrives at any time after the leader's last heartbeat,
  // whose replies may be late. The old leader's side then gets reads.
  void overlappingLeaders() {
    if (!script_.establish(leader_)) return;
    const NodeSet loyal = all_ & ~only(other_);
    const NodeSet voters = script_.quorum(only(other_), only(leader_));
    const NodeSet oldSide = all_ & ~voters;
    script_.serve(leader_, script_.newWrite(key_), all_);
    // A leader that checks its quorum would not survive one jump to the rival's timeout.
    for (int i = 0; i < 4 && world_.wake(other_) > world_.now() + plan_.pace / 2; ++i) {
      world_.advance(world_.now() + plan_.pace / 2);
      heartbeat(loyal);
    }
    script_.timeout(other_);
    const Effects campaign = world_.effects();
    if (dice_.chance(35)) script_.mute(voters);
    heartbeat(loyal);
    // A read that enters the log must not reach the voters, or the rival cannot win.
    if (dice_.chance(50)) {
      script_.request(leader_, {.key = key_});
      script_.exchange(world_.effects().stored ? oldSide : loyal);
    }
    script_.mute(0);
    const int endMessage = world_.messageCount();
    if (dice_.chance(35)) script_.restartAll(voters & loyal);
    const int anyPercent = dice_.below(150);
    const int closePercent = dice_.between(70, 105);
    const int percent = dice_.pick({0, anyPercent, closePercent});
    world_.advance(world_.now() + plan_.pace * percent / 100);
    for (int i = campaign.firstMessage; i < campaign.endMessage; ++i) {
      if (contains(voters, world_.message(i).to)) script_.deliver(i);
    }
    script_.exchange(voters);
    if (script_.leader() != other_ && !script_.elect(other_, voters)) return;
    script_.serve(other_, script_.newWrite(key_), voters);
    if (dice_.chance(30)) heartbeat(oldSide);
    readAtStaleNode(script_, dice_.chance(70) ? leader_ : dice_.oneOf(oldSide), key_,
                    loyal, endMessage);
    // The answers of a minority, however many, must not confirm the old leader.
    script_.exchange(oldSide);
    heartbeat(oldSide);
    readAtStaleNode(script_, leader_, key_, oldSide, world_.messageCount());
    if (dice_.chance(50)) script_.exchange(all_);
  }

  // A write overtakes the messages of a read. The next read goes to a follower that
  // lacks the write, or to a new leader that has not applied it.
  void overtakenRead() {
    if (!script_.establish(leader_)) return;
    script_.serve(leader_, script_.newWrite(key_), all_);
    script_.request(other_, {.key = key_});
    script_.pass(only(other_), all_);
    script_.exchange(all_ & ~only(other_));
    const int endMessage = world_.messageCount();
    if (dice_.chance(30)) script_.restart(other_);
    if (dice_.chance(50)) heartbeat(all_);
    const bool takesOver = dice_.chance(50);
    const int write = script_.request(leader_, script_.newWrite(key_));
    script_.flush(leader_);
    script_.exchange(takesOver ? all_ : all_ & ~only(other_), Script::kMaxDeliveries,
                     [&] { return script_.hasResult(write); });
    if (takesOver && dice_.chance(30)) script_.restartAll(all_);
    if (takesOver) script_.elect(other_, all_);
    script_.hold();
    readAtStaleNode(script_, other_, key_, all_, endMessage);
    for (int left = 8 * world_.size(); left > 0; --left) script_.deliverAny();
  }

  // A follower falls far behind, if possible behind a snapshot, and is disturbed while it
  // catches up. It may hold conflicting entries, or more entries than its leader knows.
  bool catchUp() {
    const int usual = dice_.chance(5) ? 70 : dice_.pick({3, 6, 12, 20});
    const int entries = mayCompact() ? plan_.compactionEntries + 2 : usual;
    if (dice_.chance(35)) {
      if (!script_.establish(other_)) return true;
      sendLinks(script_, other_, dice_.pick({1, 3, entries + 6, entries + 6}));
      if (!script_.elect(leader_, all_ & ~only(other_))) return true;
    } else if (!script_.establish(leader_)) {
      return true;
    }
    const NodeSet ahead = script_.quorum(only(leader_), only(other_));
    abandonWrite(ahead);
    for (int round = dice_.pick({1, 1, 1, 2}); round > 0; --round) {
      leaveBehind(ahead, entries);
      script_.setDisorder(dice_.pick({0, 0, 30}));
      for (int left = dice_.pick({0, 1, 1, 1, 2, 3}); left > 0; --left)
        disturbCatchUp(ahead);
      script_.setDisorder(0);
    }
    if (dice_.chance(25)) return false;
    if (dice_.chance(60)) {
      // The follower becomes the only witness of new entries, and must keep them.
      const NodeSet witnesses = script_.quorum(only(leader_) | only(other_), ahead);
      heartbeat(witnesses);
      for (int left = dice_.between(1, 2); left > 0; --left) {
        deliverOldMessages(script_, other_, dice_.pick({0, 3, 6}));
        commitLinks(script_, leader_, witnesses, 1, 1);
      }
      deliverOldMessages(script_, other_, dice_.pick({0, 3, 6}));
      if (dice_.chance(40)) script_.restart(other_);
    }
    script_.takeOver(dice_.oneOf(all_ & ~only(leader_)), only(leader_));
    return true;
  }

  void leaveBehind(NodeSet ahead, int entries) {
    if (dice_.chance(40))
      return fillWithOpenEnd(ahead, dice_.chance(70) ? all_ & ~ahead : 0, entries);
    script_.mute(only(other_));
    fill(dice_.chance(15) ? ahead | only(other_) : ahead, entries);
    script_.mute(0);
    if (dice_.chance(60)) heartbeat(ahead);
  }

  void disturbCatchUp(NodeSet ahead) {
    const NodeSet behind = all_ & ~ahead;
    script_.timeout(leader_);
    if (dice_.chance(85)) script_.pass(only(leader_), behind);
    script_.exchange(only(leader_) | behind, dice_.pick({0, 0, 0, 1, 2, 4, 20}));
    script_.hold();
    if (dice_.chance(40)) deliverOldMessages(script_, other_, 4);
    if (dice_.chance(50)) script_.release(behind, only(leader_));
    if (dice_.chance(20)) deliverOldMessages(script_, dice_.oneOf(ahead), 4);
    script_.hold();
    if (dice_.chance(30))
      script_.restartAll(dice_.pick({behind, behind, behind, only(leader_), all_}));
    if (dice_.chance(25)) {
      const NodeSet majority = script_.quorum(only(leader_));
      sendLinks(script_, leader_, 1);
      script_.exchange(dice_.pick({only(leader_), ahead, majority}));
    }
    if (dice_.chance(20)) {
      const int node = dice_.oneOf(all_ & ~only(leader_));
      if (script_.elect(node, all_ & ~only(leader_))) leader_ = node;
    }
    if (!script_.leads(leader_)) script_.elect(leader_, ahead);
  }

  Script& script_;
  World& world_ = script_.world();
  const Plan& plan_ = world_.plan();
  Dice& dice_ = script_.dice();
  const NodeSet all_ = script_.everyone();
  const std::int64_t key_ = script_.anyKey();
  const std::vector<int> order_ = dice_.shuffled(all_);
  int leader_ = order_[0];
  const int other_ = order_[1];  // The rival, the reader, or the follower that lags.
};

}  // namespace

bool playRace(Script& script) {
  // Whatever came before may have left nodes too far behind to win an election.
  if (script.leads(script.leader())) {
    script.flush(script.leader());
    script.exchange(script.everyone());
  }
  return Race(script).play();
}

void approachCompaction(Script& script) {
  Race(script).approachCompaction();
}

}  // namespace raftcheck::core
