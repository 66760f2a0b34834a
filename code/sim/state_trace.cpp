// Derives trace events from a node's step. Tested by sim/state_trace_test.cpp.
#include "sim/state_trace.hpp"

#include <algorithm>
#include <initializer_list>
#include <optional>
#include <utility>
#include <vector>

#include "base/text.hpp"
#include "raft/confchange/entry.hpp"
#include "rafttest/json.hpp"

namespace sim {

using base::text;
using raft::StateType;
using raftpb::Message;
using raftpb::MessageType;
using rafttest::quoted;

// The state of a node between two steps.
struct StateTrace::View {
  NodeId id = 0;
  raft::HardState hardState = {};
  StateType role = StateType::StateFollower;
  Index lastIndex = 0;
  raft::quorum::JointConfig voters = {};
  raftpb::Entries entries = {};  // entries that no Ready has included yet
  std::vector<Message> promises = {}, messages = {};  // not yet in a Ready either
  Index match = 0, next = 0;                          // a leader's own progress
};

namespace {

constexpr std::uint64_t kFirstLine =
    1'000'000;  // keeps all line numbers equally wide: see write()
constexpr std::array<std::string_view, 4> kRoles = {"StateFollower", "StateCandidate",
                                                    "StateLeader", "StatePreCandidate"};

// Builds a JSON object from values that are already encoded, and omits empty values.
std::string object(
    std::initializer_list<std::pair<std::string_view, std::string>> members) {
  std::string out;
  for (const auto& [key, value] : members) {
    if (!value.empty()) out += text(out.empty() ? "" : ",", quoted(key), ":", value);
  }
  return "{" + out + "}";
}

std::string idOf(NodeId id) {
  return rafttest::quoted(text(id));
}

std::string idsOf(const raft::quorum::MajorityConfig& voters) {
  std::string out;
  for (const NodeId id : voters) out += (out.empty() ? "" : ",") + idOf(id);
  return "[" + out + "]";
}

// A leader sends its whole commit index, even beyond the message's last entry. A follower
// commits only up to that entry, and the specification sends only that lower index.
Index commitOf(const Message& m) {
  return m.type == MessageType::MsgApp ? std::min(m.commit, m.index + m.entries.size())
                                       : m.commit;
}

std::string messageOf(const Message& m) {
  const bool isSnapshot = m.type == MessageType::MsgSnap;
  return object({
      {"type", rafttest::quoted(name(m.type))},
      {"term", text(m.term)},
      {"from", idOf(m.from)},
      {"to", idOf(m.to)},
      {"entries", text(isSnapshot ? m.snapshot->metadata.index : m.entries.size())},
      {"logTerm", text(m.logTerm)},
      {"index", text(m.index)},
      {"commit", text(commitOf(m))},
      {"vote", idOf(m.vote)},
      {"reject", m.reject ? "true" : "false"},
      {"rejectHint", text(m.rejectHint)},
  });
}

// Returns the event for sending a message type. The next enumerator is for receiving it.
std::optional<Event> sending(MessageType type) {
  switch (type) {
    case MessageType::MsgApp:
    case MessageType::MsgHeartbeat:
    case MessageType::MsgSnap:
      return Event::SendAppendEntriesRequest;
    case MessageType::MsgAppResp:
    case MessageType::MsgHeartbeatResp:
      return Event::SendAppendEntriesResponse;
    case MessageType::MsgVote:
      return Event::SendRequestVoteRequest;
    case MessageType::MsgVoteResp:
      return Event::SendRequestVoteResponse;
    default:
      return std::nullopt;  // the specification has no such message
  }
}

}  // namespace

StateTrace::StateTrace(Cluster& cluster, Paper paper)
    : cluster_(cluster), paper_(std::move(paper)) {
  for (NodeId id = 1; id <= cluster_.size(); ++id) {
    write(Event::InitState, viewOf(cluster_.raw(id)));
  }
}

StateTrace::View StateTrace::viewOf(const raft::RawNode& raw) {
  const raft::Status status = raw.status();
  raft::Ready rd = raw.readyWithoutAccept();
  View view{.id = raw.id(),
            .hardState = status.hardState,
            .role = status.softState.raftState,
            .lastIndex = raw.raftLog().lastIndex(),
            .voters = raw.members().voters,
            .entries = std::move(rd.entries)};
  for (Message& m : rd.messages) {
    if (m.type == MessageType::MsgStorageAppend) view.promises = std::move(m.responses);
    if (!raft::isLocalMsgTarget(m.to)) view.messages.push_back(std::move(m));
  }
  std::erase_if(view.promises,
                [](const Message& m) { return raft::isLocalMsgTarget(m.from); });
  const raft::tracker::ProgressMap progress = raw.progress();
  if (const auto own = progress.find(raw.id()); own != progress.end()) {
    view.match = own->second.match();
    view.next = own->second.next();
  }
  return view;
}

bool StateTrace::carryOut(const Op& op) {
  if (op.node == 0) return cluster_.carryOut(op);  // a network event
  const View was = cluster_.isUp(op.node) ? viewOf(cluster_.raw(op.node)) : View();
  std::optional<Message> arrived;
  if (op.what == What::Deliver) arrived = cluster_.arriving(op.node, op.number);
  if (!cluster_.carryOut(op)) return false;
  if (!cluster_.isUp(op.node)) return true;
  const View is = viewOf(cluster_.raw(op.node));
  if (op.what == What::Restart) {
    write(Event::InitState, is);
  } else if (op.what == What::Ready) {
    write(Event::Ready, is);
  } else {
    tell(was, arrived ? &*arrived : nullptr, is);
  }
  return true;
}

void StateTrace::tell(const View& was, const Message* arrived, const View& is) {
  if (arrived != nullptr) tellArrived(was, *arrived);
  const View then = tellRole(was, is);
  if (is.voters != was.voters) {
    write(Event::ApplyConfChange, then, {},
          object({{"cc", object({{"newconf", idsOf(is.voters.incoming)}})}}));
  }
  tellEntries(then, is);
  // Commit is traced even if the commit index did not move, so that the specification can
  // check that too. A removed leader does not recompute its commit index by itself.
  const bool acknowledged =
      arrived != nullptr && !arrived->reject && arrived->type == MessageType::MsgAppResp;
  const bool recounts = is.voters != was.voters && is.voters.contains(is.id);
  const bool commits = is.hardState.commit != was.hardState.commit;
  if (is.role == StateType::StateLeader && (acknowledged || recounts || commits)) {
    write(Event::Commit, is);
  }
  for (std::size_t n = was.promises.size(); n < is.promises.size(); ++n) {
    tellSent(is, is.promises[n]);
  }
  for (std::size_t n = was.messages.size(); n < is.messages.size(); ++n) {
    tellSent(is, is.messages[n]);
  }
}

void StateTrace::tellArrived(const View& was, const Message& m) {
  const auto sent = sending(m.type);
  if (!sent) return;
  write(static_cast<Event>(static_cast<std::uint8_t>(*sent) + 1), was, messageOf(m));
}

// Traces a role change, and returns the node's state just after it. No node steps down
// and campaigns in one step, because only MsgTimeoutNow could cause that.
StateTrace::View StateTrace::tellRole(const View& was, const View& is) {
  const bool isNewTerm = is.hardState.term != was.hardState.term;
  View then = was;
  if (is.role == was.role && !isNewTerm) return then;
  then.role = is.role;
  then.hardState.term = is.hardState.term;
  if (isNewTerm) then.hardState.vote = raft::kNone;
  switch (is.role) {
    case StateType::StateFollower:
      write(Event::BecomeFollower, then);
      break;
    case StateType::StateCandidate:
      then.hardState.vote = is.id;
      write(Event::BecomeCandidate, then);
      break;
    case StateType::StateLeader:
      write(Event::BecomeLeader, then);
      break;
    default:  // a pre-candidate has not changed its term yet
      break;
  }
  return then;
}

void StateTrace::tellEntries(const View& was, const View& is) {
  if (is.role != StateType::StateLeader) return;
  constexpr std::array<std::string_view, 4> kActions = {"AddNewServer", "RemoveServer",
                                                        "", "AddLearner"};
  for (const raftpb::Entry& entry : is.entries) {
    if (entry.index <= was.lastIndex) continue;
    const auto change = raft::confchange::changeIn(entry);
    if (!change) {
      write(Event::Replicate, was);
      continue;
    }
    std::string changes;
    for (const raftpb::ConfChangeSingle& each : change->changes) {
      const auto action = kActions.at(static_cast<std::size_t>(each.type));
      changes += (changes.empty() ? "" : ",") +
                 object({{"nid", idOf(each.nodeId)}, {"action", quoted(action)}});
    }
    write(Event::ChangeConf, was, {},
          object({{"cc", object({{"changes", "[" + changes + "]"}})}}));
  }
}

void StateTrace::tellSent(const View& is, const Message& m) {
  const auto event = sending(m.type);
  if (!event) return;
  std::string properties;
  if (m.type == MessageType::MsgApp) {
    properties = object({{"match", text(is.match)}, {"next", text(is.next)}});
  }
  write(*event, is, messageOf(m), properties);
}

// Uses the layout of zap, etcd's logger. etcd's validate.sh sorts the lines by the text
// after the second colon, so that field holds the line number.
void StateTrace::write(Event event, const View& view, const std::string& message,
                       const std::string& properties) {
  const raft::HardState& hardState = view.hardState;
  const std::string state = object({{"term", text(hardState.term)},
                                    {"vote", idOf(hardState.vote)},
                                    {"commit", text(hardState.commit)}});
  const std::string members =
      text("[", idsOf(view.voters.incoming), ",", idsOf(view.voters.outgoing), "]");
  paper_(object({
      {"level", quoted("debug")},
      {"ts", text(kFirstLine + lines_++)},
      {"msg", quoted("trace")},
      {"tag", quoted("trace")},
      {"event", object({{"name", quoted(kEvents[static_cast<std::size_t>(event)])},
                        {"nid", idOf(view.id)},
                        {"state", state},
                        {"role", quoted(kRoles[static_cast<std::size_t>(view.role)])},
                        {"log", text(view.lastIndex)},
                        {"conf", members},
                        {"msg", message},
                        {"prop", properties}})},
  }));
}

}  // namespace sim
