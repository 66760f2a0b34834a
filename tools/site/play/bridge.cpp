// The node in the page: a few C functions around the environment of rafttest.
//
// One cluster lives in an instance of this module. The page hands in pieces of a scenario
// file, as UTF-8 at the address that `room` gives, and reads the answer, JSON or text, at
// `answer`. Nothing here decides anything: directives go to rafttest::InteractionEnv,
// pictures come from rafttest::Trace, files are written by rafttest::rewrite, as in the
// terminal. What clients were told, rafttest::findContradiction judges.
//
// Tested by tools/site/play/tests, against the native program `scenario`.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/text.hpp"
#include "raft/describe.hpp"
#include "raftpb/describe.hpp"
#include "rafttest/datadriven.hpp"
#include "rafttest/directive.hpp"
#include "rafttest/interaction_env.hpp"
#include "rafttest/json.hpp"
#include "rafttest/label.hpp"
#include "rafttest/linearizable.hpp"
#include "rafttest/trace.hpp"

#define EXPORT(name) extern "C" __attribute__((export_name(#name)))

namespace {

using base::text;
using rafttest::EnvNode;
using rafttest::JsonObject;
using rafttest::UnderWay;

std::string inBrackets(const std::vector<std::string>& values) {
  std::string out;
  for (const std::string& value : values) out += (out.empty() ? "" : ",") + value;
  return "[" + out + "]";
}

std::string stateOf(const EnvNode& node) {
  if (!node.raw) return "down";
  const raft::StateType state = node.raw->status().softState.raftState;
  if (state == raft::StateType::StateLeader) return "leader";
  if (state == raft::StateType::StateCandidate) return "candidate";
  if (state == raft::StateType::StatePreCandidate) return "pre-candidate";
  return node.raw->members().learners.contains(node.raw->id()) ? "learner" : "follower";
}

// The log as it lies on the disk: terms for the strip, descriptions for whoever wants to
// read.
std::string logOf(const raft::MemoryStorage& disk) {
  const raft::Index first = disk.firstIndex();
  const raft::Index last = disk.lastIndex();
  std::vector<std::string> entries;
  if (last >= first) {
    for (const raftpb::Entry& e : *disk.entries(first, last + 1, UINT64_MAX)) {
      entries.push_back(
          JsonObject().add("term", e.term).add("text", raftpb::describeEntry(e)).text());
    }
  }
  return text("\"first\":", first, ",\"entries\":", inBrackets(entries));
}

std::string progressOf(const EnvNode& node) {
  std::vector<std::string> all;
  if (!node.raw) return inBrackets(all);
  for (const auto& [id, progress] : node.raw->progress()) {
    all.push_back(JsonObject()
                      .add("id", id)
                      .add("match", progress.match())
                      .add("next", progress.next())
                      .add("text", toString(progress))
                      .text());
  }
  return inBrackets(all);
}

// Which reads its application may answer, and how far it has to have applied for them.
std::string readsOf(const EnvNode& node) {
  std::vector<std::string> all;
  if (!node.raw) return inBrackets(all);
  for (const raft::ReadState& read : node.raw->readyWithoutAccept().readStates) {
    all.push_back(JsonObject()
                      .add("context", read.requestCtx.view())
                      .add("index", read.index)
                      .text());
  }
  return inBrackets(all);
}

// How a node stands; of one that is down, what its disk remembers.
raft::Status statusOf(const EnvNode& node) {
  if (node.raw) return node.raw->status();
  raft::Status status;
  status.hardState = node.storage->initialState().hardState;
  status.hardState.commit =
      std::max(status.hardState.commit, node.storage->firstIndex() - 1);
  status.applied = node.config.applied;
  return status;
}

// How much of the log on its disk is committed. The node may have committed entries that
// have yet to replace others there.
raft::Index committedOnDisk(const EnvNode& node) {
  const raft::MemoryStorage& disk = *node.storage;
  raft::Index index = std::min(statusOf(node).hardState.commit, disk.lastIndex());
  if (!node.raw) return index;
  const raft::Index sure =
      std::max(disk.initialState().hardState.commit, disk.firstIndex() - 1);
  for (; index > sure; --index) {
    if (node.raw->raftLog().matchTerm({.term = *disk.term(index), .index = index})) break;
  }
  return index;
}

std::string snapshotOf(const EnvNode& node) {
  const raft::Status status = statusOf(node);
  const std::string numbers = JsonObject()
                                  .add("id", node.config.id)
                                  .add("state", stateOf(node))
                                  .add("term", status.hardState.term)
                                  .add("vote", status.hardState.vote)
                                  .add("lead", status.softState.lead)
                                  .add("commit", status.hardState.commit)
                                  .add("committedOnDisk", committedOnDisk(node))
                                  .add("applied", status.applied)
                                  .text();
  return text(std::string_view(numbers).substr(0, numbers.size() - 1),
              ",\"ready\":", node.raw && node.raw->hasReady() ? "true" : "false",
              ",\"appends\":", node.appendWork.size(),
              ",\"applies\":", node.applyWork.size(), ",", logOf(*node.storage),
              ",\"progress\":", progressOf(node), ",\"reads\":", readsOf(node), "}");
}

// What the animated cluster shows of a node, as in diagrams/scenes/cards.hpp. Unlike a
// snapshot, a card has the log in memory, and can be read in the middle of a Ready.
std::string cardOf(const EnvNode& node) {
  const raft::MemoryStorage& disk = *node.storage;
  const raft::RaftLog* const log = node.raw ? &node.raw->raftLog() : nullptr;
  const raft::Index first = log ? log->firstIndex() : disk.firstIndex();
  const raft::Index last = log ? log->lastIndex() : disk.lastIndex();
  std::vector<raft::Term> terms;
  std::uint64_t unwritten = 0;
  for (raft::Index i = first; i <= last; ++i) {
    const auto stored = disk.term(i);
    terms.push_back(log ? *log->term(i) : *stored);
    if (!stored || *stored != terms.back()) ++unwritten;
  }
  const raft::HardState hardState = statusOf(node).hardState;
  return JsonObject()
      .add("id", node.config.id)
      .add("state", stateOf(node))
      .add("term", hardState.term)
      .add("log", terms)
      .add("first", first)
      .add("commit", hardState.commit)
      .add("unwritten", unwritten)
      .text();
}

// Listens like a trace, and notes behind each of the trace's events how nodes and
// messages stand then.
class Watcher final : public rafttest::Observer {
 public:
  void begins(const rafttest::Directive& d) override {
    trace_.begins(d);
    if (orders("picture:", d.source)) {
      items_.push_back("{\"clear\":true}");
      drawn_ = 0;
    }
    keepEvents();
  }
  void sent(const UnderWay& m) override {
    trace_.sent(m);
    keepEvents();
    items_.push_back(text("{\"sent\":", described(m), "}"));
  }
  void arrived(const UnderWay& m) override {
    trace_.arrived(m);
    gone(m, "");
  }
  void lost(const UnderWay& m) override {
    trace_.lost(m);
    gone(m, ",\"lost\":true");
  }
  void changed(const EnvNode& node) override {
    trace_.changed(node);
    keepEvents();
    look(node);
  }
  void worked(raft::NodeId id, const raftpb::Message& work) override {
    trace_.worked(id, work);
    keepEvents();
  }

  // Notes a node's state, if it is not as it was.
  void look(const EnvNode& node) {
    keep("node", snapshotOf(node), known_[node.config.id]);
  }

  std::string take() { return inBrackets(std::exchange(items_, {})); }

  rafttest::InteractionEnv env{this};

 private:
  // A comment line that orders a new picture, and nothing else.
  static bool orders(std::string_view order, std::string_view source) {
    while (!source.empty()) {
      const std::size_t end = std::min(source.find('\n'), source.size());
      std::string_view line = rafttest::trimmed(source.substr(0, end));
      source.remove_prefix(std::min(end + 1, source.size()));
      if (!line.starts_with('#')) continue;
      line.remove_prefix(std::min(line.find_first_not_of('#'), line.size()));
      if (rafttest::trimmed(line) == order) return true;
    }
    return false;
  }

  static std::string described(const UnderWay& m) {
    return JsonObject()
        .add("number", m.number)
        .add("from", raftpb::describeTarget(m.message.from))
        .add("to", m.message.to)
        .add("type", name(m.message.type))
        .add("label", rafttest::label(m.message))
        .add("text", raftpb::describeMessage(m.message))
        .text();
  }

  void gone(const UnderWay& m, std::string_view how) {
    keepEvents();
    items_.push_back(text("{\"gone\":", m.number, how, "}"));
  }

  // The cards follow the first new event, so that no event is ahead of them.
  void keepEvents() {
    if (drawn_ == trace_.events().size()) keepCards();
    for (; drawn_ < trace_.events().size(); ++drawn_) {
      items_.push_back(text("{\"event\":", trace_.events()[drawn_], "}"));
      keepCards();
    }
  }

  void keepCards() {
    for (const auto& node : env.nodes()) {
      keep("card", cardOf(*node), cards_[node->config.id]);
    }
  }

  void keep(std::string_view key, std::string now, std::string& known) {
    if (known == now) return;
    known = std::move(now);
    items_.push_back(text("{\"", key, "\":", known, "}"));
  }

  rafttest::Trace trace_;
  std::size_t drawn_ = 0;
  std::map<raft::NodeId, std::string> known_;
  std::map<raft::NodeId, std::string> cards_;
  std::vector<std::string> items_;
};

std::unique_ptr<Watcher> session;
std::string in;
std::string out;
std::string trace;  // of the file that was rewritten last

// What `play` has played. It outlives a node that stops the module: see broken.cpp.
std::vector<std::string> told;
rafttest::Directive playing;

// What a directive said, and everything that happened.
std::string described(const rafttest::Directive& d, std::string_view said) {
  return text("{\"source\":", rafttest::quoted(d.source),
              ",\"cmd\":", rafttest::quoted(d.cmd), ",\"said\":", rafttest::quoted(said),
              ",\"items\":", session->take(), "}");
}

// Plays one directive; a complaint, or nothing.
std::string played(rafttest::Directive d) {
  playing = std::move(d);
  const std::string said = session->env.handle(playing);
  for (const auto& node : session->env.nodes()) session->look(*node);
  told.push_back(described(playing, said));
  return playing.complaint;
}

std::string allPlayed(const std::string& complaint) {
  return text("{\"directives\":", inBrackets(told),
              ",\"complaint\":", rafttest::quoted(complaint), "}");
}

// A request as its client saw it: `put latest value=4 call=17 end=29`. Without an end it
// was never answered; without a value there was none.
rafttest::Operation operationIn(rafttest::Directive& d) {
  const std::vector<std::string> keys = d.bareKeys();
  if ((d.cmd != "put" && d.cmd != "get") || keys.size() != 1) {
    d.complain("not a request; write put|get KEY value=V call=N end=N");
    return {};
  }
  rafttest::Operation operation{.isWrite = d.cmd == "put", .key = keys.front()};
  if (d.find("value")) operation.value = d.textOf("value", "");
  operation.call = d.numberOf("call", 0);
  operation.end = d.numberOf("end", rafttest::Operation::kNever);
  return operation;
}

}  // namespace

/// Where to write so many bytes of input.
EXPORT(room) char* room(std::size_t size) {
  in.assign(size, '\0');
  return in.data();
}

EXPORT(answer) const char* answer() {
  return out.data();
}
EXPORT(answerSize) std::size_t answerSize() {
  return out.size();
}

/// A new cluster, without nodes.
EXPORT(begin) void begin() {
  session = std::make_unique<Watcher>();
}

/// Plays the input on the cluster, up to the first complaint.
EXPORT(play) void play() {
  const rafttest::Script script = rafttest::parse("scene", in);
  told.clear();
  std::string complaint = script.complaint;
  for (const rafttest::Directive& d : script.directives) {
    if (complaint.empty()) complaint = played(d);
  }
  out = allPlayed(complaint);
}

/// Plays the input on a cluster of its own; the answer is the file with what was said,
/// or, if this is false, a complaint.
EXPORT(rewrite) bool rewrite() {
  rafttest::Trace events;
  rafttest::InteractionEnv env(&events);
  const rafttest::Report report =
      rafttest::rewrite(rafttest::parse("scene", in),
                        [&](rafttest::Directive& d) { return env.handle(d); });
  trace = events.json();
  out = report.failure.empty() ? report.text : report.failure;
  return report.failure.empty();
}

/// The trace of the last `rewrite`, as `scenario --trace` writes it.
EXPORT(traced) void traced() {
  out = trace;
}

/// Judges what clients were told, a request a line. The answer is the key for which no
/// order explains it all, or nothing; or, if this is false, a complaint.
EXPORT(judge) bool judge() {
  std::vector<rafttest::Operation> history;
  std::string_view rest = in;
  for (int line = 1; !rest.empty(); ++line) {
    const std::size_t end = std::min(rest.find('\n'), rest.size());
    const std::string_view source = rafttest::trimmed(rest.substr(0, end));
    rest.remove_prefix(std::min(end + 1, rest.size()));
    if (source.empty()) continue;
    rafttest::ParsedLine parsed = rafttest::parseLine(source);
    rafttest::Directive d{.file = "history",
                          .line = line,
                          .cmd = std::move(parsed.cmd),
                          .args = std::move(parsed.args)};
    if (!parsed.mistake.empty()) d.complain(parsed.mistake);
    history.push_back(operationIn(d));
    out = d.complaint;
    if (!out.empty()) return false;
  }
  out = rafttest::findContradiction(history).value_or("");
  return true;
}
