// Directed situations: the orders of events in which Raft's rules matter.
//
// Each situation is an attempt. If a node behaves differently from what the script
// expects, the rest is merely another fair schedule. Tested by detection_test.cpp.
#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "raftcheck/core/generators.hpp"
#include "raftcheck/core/noise.hpp"
#include "raftcheck/core/races.hpp"
#include "raftcheck/core/script.hpp"

namespace raftcheck::core {
namespace {

constexpr int kMaxDirectedRequests = 60;

class Situations : public Script {
 public:
  using Script::Script;

  void play() {
    if (isBasicRun(world_)) return playSome(dice_.pick({1, 2, 2, 3}));
    approachCompaction(*this);
    if (dice_.chance(50)) addNoise(*this);
    const bool startsWithRace = dice_.chance(world_.plan().tested.snapshots ? 75 : 55);
    if (startsWithRace && !playRace(*this)) return;
    playSome(startsWithRace ? dice_.pick({0, 1, 1, 2}) : dice_.pick({1, 2, 2, 3}));
    allowCrashes(0);
    if (dice_.chance(35) && !playRace(*this)) return;
    if (dice_.chance(10)) restartAll(everyone());
  }

 private:
  void playSome(int count) {
    struct Choice {
      int weight;
      void (Situations::*play)();
    };
    const bool isFive = world_.size() == 5;
    const std::array<Choice, 8> choices = {{
        {isFive ? 30 : 18, &Situations::rivalCandidates},
        {14, &Situations::figure8},
        {isFive ? 18 : 0, &Situations::staleAcknowledgement},
        {20, &Situations::bareMajority},
        {6, &Situations::deposedLeader},
        {3, &Situations::competingRequests},
        {world_.schedule().hasCopies ? 16 : 0, &Situations::retries},
        {30, &Situations::randomTerms},
    }};
    int total = 0;
    for (const Choice& choice : choices) total += choice.weight;
    const auto maxCalls = std::ssize(world_.clients().calls()) + kMaxDirectedRequests;
    for (int left = count; left > 0; --left) {
      if (std::ssize(world_.clients().calls()) > maxCalls) return;
      allowCrashes(dice_.chance(30) ? 4 : 0);
      const Choice* choice = choices.data();
      for (int at = dice_.below(total); at >= choice->weight; ++choice)
        at -= choice->weight;
      (this->*choice->play)();
      if (dice_.chance(25)) randomTerm();
    }
  }

  void sendWrites(int node, int count) {
    for (int i = 0; i < count; ++i) request(node, anyWrite());
  }

  // Two candidates ask for votes in one term. The second one must lose, whatever the
  // voters have seen or forgotten since they voted for the first.
  void rivalCandidates() {
    const std::vector<int> order = dice_.shuffled(everyone());
    const int first = order[0];
    const int second = order[1];
    const NodeSet voters = quorum(only(first), only(second));
    // The rivals must start with equal terms and logs.
    if (world_.messageCount() > 0 && establish(order[2]))
      serve(order[2], anyWrite(), everyone());
    lose(everyone(), everyone());
    if (dice_.chance(35)) {
      // The second candidate collects votes of an earlier term, which arrive late.
      campaign(second, everyone());
      pass(only(second), everyone());
      if (world_.size() == 5 && dice_.chance(50)) pass(only(order[2]), only(second));
      hold();
    }
    campaign(first, everyone());
    campaign(second, everyone());
    pass(only(first), voters);
    pass(voters, only(first));
    const std::int64_t key = anyKey();
    const bool writesEarly = dice_.chance(40);
    if (writesEarly) request(first, newWrite(key));
    if (dice_.chance(50)) {
      flush(first);
      pass(only(first), voters);
      pass(voters, only(first));
    }
    const NodeSet restarted =
        dice_.pick({0U, 0U, voters & ~only(first), voters & ~only(first), voters});
    restartAll(restarted);
    // The winner's heartbeat would end the rival's campaign.
    lose(only(first), only(second));
    pass(only(second),
         dice_.chance(80) ? others(only(first)) | restarted : others(voters));
    pass(everyone(), only(second));
    release(everyone(), only(second));
    // If both lead, each can commit a different entry through the voters that they share.
    if (!writesEarly) serve(first, newWrite(key), voters);
    serve(second, {.key = key}, others(only(first)));
    serve(second, newWrite(key), others(only(first)));
    serve(first, {.key = key}, voters);
  }

  // Figure 8 of the Raft paper: entries of an old term reach a majority, and a node with
  // a later last term may still overwrite them.
  void figure8() {
    const std::vector<int> order = dice_.shuffled(everyone());
    const int first = order[0];
    const int second = order[1];
    if (!establish(first)) return;
    // If a new leader appends a no-op, only a batch that ends before it is harmful.
    sendWrites(first, dice_.pick({1, 1, 1, 2, 3, 5, 9, 17, 33}));
    if (world_.size() == 5 && dice_.chance(50)) exchange(only(first) | only(order[2]));
    if (!elect(second, others(only(first)))) return;
    sendWrites(second, 1);
    const NodeSet voters = quorum(only(first), only(second));
    if (!elect(first, voters)) return;
    const bool stopsAtFirstStore = dice_.chance(50);
    NodeSet waiting = voters & ~only(first);
    for (int round = stopsAtFirstStore ? 40 : dice_.between(1, 5); round > 0; --round) {
      flush(first);
      for (const int voter : membersOf(waiting)) {
        const Records before = world_.records(voter);
        pass(only(first), only(voter));
        if (stopsAtFirstStore && world_.records(voter) != before) waiting &= ~only(voter);
      }
      pass(voters, only(first));
      if (waiting == 0 || !world_.plan().declared.persistence) round = std::min(round, 5);
      if (waiting == 0) break;
    }
    takeOver(second, only(first));
  }

  // A follower acknowledges entries that are then overwritten on their leader. When that
  // node leads again, the acknowledgement must not count for its new entries.
  void staleAcknowledgement() {
    const std::vector<int> order = dice_.shuffled(everyone());
    const int first = order[0];
    const NodeSet pair = only(first) | only(order[1]);
    if (!establish(first)) return;
    for (int i = dice_.between(4, 7); i > 0; --i) {
      sendWrites(first, 1);
      flush(first);
      pass(only(first), pair);
      if (i > 1 || dice_.chance(25)) pass(pair, only(first));
    }
    if (!elect(order[2], others(pair))) return;
    if (!serve(order[2], anyWrite(), others(only(order[1]))))
      exchange(others(only(order[1])));
    timeout(order[2]);
    exchange(others(only(order[1])));
    if (!elect(first, others(only(order[1])))) return;
    const bool arrivesEarly = dice_.chance(50);
    if (arrivesEarly) release(only(order[1]), only(first));
    sendWrites(first, dice_.pick({1, 2, 7}));
    if (!arrivesEarly) release(only(order[1]), only(first));
    flush(first);
    exchange(only(first) | only(order[3]));
    takeOver(order[4], only(first) | only(order[3]));
  }

  // A bare majority commits writes. Then late appends and crashes try to take the entries
  // away from its followers, and a node that never had them campaigns.
  void bareMajority() {
    const int first = dice_.oneOf(everyone());
    NodeSet group = quorum(only(first));
    if (dice_.chance(50)) {
      // Some followers start with entries that they will have to replace.
      const int earlier = dice_.oneOf(others(only(first)));
      if (establish(earlier)) sendWrites(earlier, dice_.pick({1, 2, 3, 6, 8}));
      if (!elect(first, others(only(earlier)))) return;
      if (dice_.chance(60)) serve(first, anyWrite(), others(only(earlier)));
      group = quorum(only(first) | only(earlier));
    } else if (!establish(first)) {
      return;
    }
    if (dice_.chance(50)) sendWrites(first, 1);
    flush(first);
    hold();
    if (dice_.chance(50)) allowCrashes(6);
    for (int i = dice_.between(1, 3); i > 0; --i) {
      const int call = request(first, anyWrite());
      if (dice_.chance(80)) {
        finish(call, first, group);
        continue;
      }
      // Only a heartbeat and its replies arrive, which may not count for the new entry.
      hold();
      timeout(first);
      pass(only(first), group);
      pass(group, only(first));
      break;
    }
    allowCrashes(0);
    if (dice_.chance(60)) release(only(first), group, 70);
    const NodeSet absent = dice_.chance(70) ? only(first) : dice_.someOf(group, 1);
    if (dice_.chance(50)) restartAll(group & ~absent);
    takeOver(dice_.oneOf(dice_.chance(70) ? others(group) : others(absent)), absent);
    if (dice_.chance(50)) serve(first, {.key = anyKey()}, only(first));
  }

  // A leader does not know that its successor has changed a key. It gets a read of that
  // key, and then acknowledgements from before the election.
  void deposedLeader() {
    const std::vector<int> order = dice_.shuffled(everyone());
    const NodeSet old = only(order[0]);
    const std::int64_t key = anyKey();
    if (!establish(order[0])) return;
    serve(order[0], newWrite(key), everyone());
    lose(everyone(), everyone());
    if (dice_.chance(50)) request(order[0], {.key = key});
    flush(order[0]);
    pass(old, everyone());
    hold();
    const NodeSet voters = quorum(only(order[1]), old);
    if (!elect(order[1], voters)) return;
    // The new leader may not know yet that the last write is committed.
    if (dice_.chance(50)) request(order[1], {.key = key});
    serve(order[1], newWrite(key), voters);
    lose(only(order[1]), old);
    const int call =
        request(order[0], dice_.chance(80) ? Request{.key = key} : newCas(key, 1));
    release(everyone(), old);
    finish(call, order[0], dice_.chance(50) ? everyone() : others(voters));
  }

  // Several requests for one key are in the log before any of them is applied.
  void competingRequests() {
    const int node = dice_.oneOf(everyone());
    const std::int64_t key = anyKey();
    if (!establish(node)) return;
    serve(node, newWrite(key), everyone());
    request(node, dice_.chance(50) ? newWrite(key) : newCas(key));
    if (dice_.chance(50)) request(node, {.key = key});
    serve(node, newCas(key, dice_.chance(70) ? 1 : 0), everyone());
    serve(node, {.key = key}, everyone());
  }

  // A request is repeated after a later one has changed its key: before the first copy is
  // applied, after it, or at another leader.
  void retries() {
    int node = dice_.oneOf(everyone());
    if (!establish(node)) return;
    const std::int64_t key = anyKey();
    serve(node, newWrite(key), everyone());
    const bool isApplied = dice_.chance(60);
    if (dice_.chance(65)) loseReplies(100);
    const int call = request(node, dice_.chance(50) ? newWrite(key) : newCas(key));
    if (isApplied) exchange(everyone());
    loseReplies(0);
    const int later = request(node, newCas(key));
    if (isApplied) finish(later, node, everyone());
    if (dice_.chance(50)) {
      // The entries reach the followers, which may not learn that they are committed.
      pass(only(node), everyone());
      if (dice_.chance(40)) restartAll(everyone());
      const int former = std::exchange(node, dice_.oneOf(others(only(node))));
      elect(node, others(only(former)));
    }
    repeat(node, call);
    serve(node, {.key = key}, everyone());
  }

  void randomTerms() {
    setDisorder(dice_.pick({0, 0, 15, 40}));
    loseReplies(dice_.pick({0, 0, 20}));
    for (int terms = dice_.between(3, 6); terms > 0; --terms) randomTerm();
    setDisorder(0);
    loseReplies(0);
  }

  // Some node campaigns, and as leader reaches some nodes with some of its messages.
  void randomTerm() {
    const int former = leader();
    const int node =
        dice_.chance(35) ? formerLeader() : dice_.oneOf(others(only(former)));
    const NodeSet unwanted = dice_.chance(70) ? only(former) : 0;
    const NodeSet voters = dice_.chance(75) ? quorum(only(node), unwanted) : everyone();
    if (!elect(node, voters)) return;
    for (int round = dice_.between(1, 3); round > 0; --round) {
      const NodeSet pair = only(node) | dice_.someOf(others(only(node)), 1);
      const NodeSet majority = quorum(only(node));
      const NodeSet group =
          dice_.pick({only(node), pair, voters, voters, majority, everyone()});
      for (int i = dice_.pick({0, 1, 1, 1, 2, 3, 6}); i > 0; --i)
        request(node, newRequest());
      if (dice_.chance(40)) repeatRecentRequest(node);
      if (dice_.chance(25)) release(everyone(), only(node), 60);
      flush(node);
      exchange(group, dice_.pick({1, 2, 3, 4, 6, 20, 20, 40, kMaxDeliveries}));
      if (dice_.chance(25)) release(only(node), group, 50);
      if (dice_.chance(70)) hold();
      if (dice_.chance(20)) askAnotherNode();
      if (dice_.chance(10)) release(everyone(), everyone(), 25);
      if (dice_.chance(12)) restartAll(dice_.chance(60) ? dice_.someOf(group, 1) : group);
    }
  }

  void repeatRecentRequest(int node) {
    const auto calls = static_cast<int>(world_.clients().calls().size());
    repeat(node, calls - 1 - dice_.below(8));
  }

  // A deposed leader may not know of its successor, and may get late replies.
  void askAnotherNode() {
    const int node = dice_.chance(75) ? formerLeader() : dice_.oneOf(everyone());
    request(node, dice_.chance(60) ? Request{.key = anyKey()} : newRequest());
    if (dice_.chance(50)) release(others(only(leader())), only(node), 70);
    exchange(only(node) | dice_.someOf(everyone(), 2));
  }
};

}  // namespace

int playSituations(World& world, std::uint64_t seed) {
  Situations situations(world, seed);
  situations.play();
  return situations.leader();
}

void readThroughEveryNode(World& world, std::uint64_t seed) {
  Script script(world, seed);
  const NodeSet everyone = script.everyone();
  const std::vector<int> order = script.dice().shuffled(everyone);
  const bool retries = !isBasicRun(world) && world.schedule().hasCopies;
  // A client may retry after a long time.
  if (retries && script.dice().chance(10))
    world.advance(world.now() + 60 * world.plan().pace);
  // A second try finds a node whose log was too short the first time.
  NodeSet visited = 0;
  for (std::size_t i = 0; i < 2 * order.size() - 1; ++i) {
    const int node = order[i % order.size()];
    if (contains(visited, node)) continue;
    const NodeSet former = visited == 0 ? 0 : only(script.leader());
    if (!script.elect(node, everyone & ~former)) continue;
    visited |= only(node);
    if (retries) retryOldRequest(script, node);
    script.exchange(everyone);
    script.readKeys(node,
                    script.quorum(only(node) | only(order[(i + 1) % order.size()])));
  }
  if (!world.plan().tested.persistence || !script.dice().chance(15)) return;
  script.restartAll(everyone);
  for (const int node : order) {
    if (!script.elect(node, everyone)) continue;
    if (retries) retryOldRequest(script, node);
    return script.readKeys(node, script.quorum(only(node)));
  }
}

}  // namespace raftcheck::core
