// The simulated network: messages in flight, their delivery, and the transport's reports.
// Tested by sim/sim_test.cpp.
#include <algorithm>
#include <tuple>
#include <utility>

#include "base/check.hpp"
#include "base/text.hpp"
#include "raftpb/codec.hpp"
#include "sim/cluster.hpp"

namespace sim {

using base::text;
using raftpb::Message;
using raftpb::MessageType;

namespace {

constexpr std::uint64_t kLate = 200;  // Ops; a message that takes longer counts as late

// Encodes and decodes `m`, so that the receiver gets what a real network would deliver.
Message overTheWire(const Message& m) {
  Message read;
  RAFT_CHECK(!raftpb::unmarshal(raftpb::marshal(m), read), "a message can be read");
  return read;
}

}  // namespace

bool Cluster::isInside(const Message& m) {
  return m.from == m.to || raft::isLocalMsgTarget(m.from);
}

void Cluster::post(NodeId sender, Message m, std::uint64_t waitsFor) {
  if (m.to == 0 || m.to > size()) return;
  if (!isInside(m)) m = overTheWire(m);
  judge_.sent(m);
  if (m.type == MessageType::MsgSnap) sights_.saw(Sight::SnapshotSent);
  if (m.type == MessageType::MsgPreVote) sights_.saw(Sight::PreVoteAsked);
  if (m.type == MessageType::MsgVoteResp && m.reject) sights_.saw(Sight::VoteRefused);
  if (m.type == MessageType::MsgTimeoutNow) sights_.saw(Sight::TransferMade);
  std::deque<Letter>& inbox = node(m.to).inbox;
  inbox.push_back({std::move(m), sender, waitsFor, now_});
}

bool Cluster::isCut(const Message& m) const {
  return std::ranges::any_of(cuts_, [&m](std::uint64_t side) {
    return (side >> (m.from - 1) & 1U) != (side >> (m.to - 1) & 1U);
  });
}

// Messages between a node and its own threads are never reordered. If `place` holds such
// a message, the oldest such message is delivered instead.
std::size_t Cluster::turnOf(NodeId to, std::size_t place) const {
  const std::deque<Letter>& inbox = node(to).inbox;
  const auto inside = [](const Letter& each) { return isInside(each.message); };
  if (!inside(inbox[place])) return place;
  return static_cast<std::size_t>(std::ranges::find_if(inbox, inside) - inbox.begin());
}

std::optional<Message> Cluster::arriving(NodeId to, std::size_t place) const {
  if (!isUp(to) || place >= onTheWay(to)) return std::nullopt;
  const Letter& next = node(to).inbox[turnOf(to, place)];
  if (next.waitsFor > node(next.sender).written) return std::nullopt;
  if (isInside(next.message)) return next.message;
  const bool isAnswer = raft::isResponseMsg(next.message.type);
  if (isAnswer && !node(to).raw->hasProgress(next.message.from)) return std::nullopt;
  return isCut(next.message) ? std::nullopt : std::optional(next.message);
}

// A real transport never sends a message twice, and the server relies on that for a
// forwarded proposal: like etcd's leader, ours would append both copies.
bool Cluster::canRepeat([[maybe_unused]] const Message& m) const {
#if STAGE >= THREE_PROCESSES
  if (hasMembers() && m.type == MessageType::MsgProp) return false;
#endif
  return true;
}

bool Cluster::letter(NodeId to, std::size_t place, What what) {
  Node& own = node(to);
  if (place >= own.inbox.size()) return false;
  if (isInside(own.inbox[place].message) && what != What::Deliver) return false;
  place = turnOf(to, place);
  const auto at = own.inbox.begin() + static_cast<std::ptrdiff_t>(place);
  if (at->waitsFor > node(at->sender).written) return false;
  if (what == What::Repeat && !canRepeat(at->message)) what = What::Deliver;
  const std::string nth = scribe_ == nullptr ? "" : text(" nth=", place + 1);
  if (what == What::Lose) {
    say("deliver-msgs drop=(", to, ")", nth);
    sights_.saw(Sight::LetterLost);
    learn(*at, false);
    own.inbox.erase(at);
    return true;
  }
  say(what == What::Repeat ? "duplicate-msgs " : "deliver-msgs ", to, nth);
  if (place > 0) sights_.saw(Sight::LetterOvertaken);
  if (now_ - at->sentAt > kLate) sights_.saw(Sight::LetterLate);
  Letter taken = std::move(*at);
  own.inbox.erase(at);
  if (what == What::Repeat) {
    sights_.saw(Sight::LetterRepeated);
    own.inbox.push_back(taken);
  }
  const bool cut = !isInside(taken.message) && isCut(taken.message);
  if (cut) sights_.saw(Sight::LetterCutOff);
  learn(taken, own.raw && !cut);
  if (!own.raw || cut) return true;
#if STAGE >= THREE_PROCESSES
  if (own.process && !receive(taken)) return true;
#endif
  if (taken.message.term != 0 && taken.message.term < own.raw->term()) {
    sights_.saw(Sight::LetterOfOldTerm);
  }
  std::ignore = own.raw->step(std::move(taken.message));
  look(to);
  return true;
}

#if STAGE >= THREE_PROCESSES
// Rejects a message from a removed member, which then stops.
bool Cluster::isRefused(const Letter& letter) {
  const Message& m = letter.message;
  if (!node(m.to).process->memory().cluster.isIdRemoved(letter.sender)) return false;
  endTale("Node ", letter.sender, " was removed, and is told so.");
  if (isUp(letter.sender)) endProcess(letter.sender);
  return true;
}

#endif
// Records the result of a snapshot transfer, which the transport must report to Raft.
void Cluster::learn(const Letter& letter, bool arrived) {
  if (letter.message.type != MessageType::MsgSnap || !isUp(letter.sender)) return;
  node(letter.sender).snapshots.push_back({letter.message.to, arrived});
}

bool Cluster::report(NodeId id) {
  Node& own = node(id);
  if (own.snapshots.empty()) return false;
  const Sent sent = own.snapshots.front();
  own.snapshots.pop_front();
  say("report-snapshot ", id, " ", sent.to,
      sent.arrived ? " status=finish" : " status=failure");
  own.raw->reportSnapshot(sent.to, sent.arrived ? raft::SnapshotStatus::SnapshotFinish
                                                : raft::SnapshotStatus::SnapshotFailure);
  look(id);
  return true;
}

}  // namespace sim
