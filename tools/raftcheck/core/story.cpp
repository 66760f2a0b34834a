#include "raftcheck/core/story.hpp"

#include <algorithm>
#include <array>
#include <functional>
#include <map>
#include <optional>
#include <span>

#include "base/text.hpp"
#include "raftcheck/core/abridge.hpp"
#include "raftcheck/core/clients.hpp"
#include "raftcheck/core/dice.hpp"
#include "raftcheck/core/report.hpp"
#include "raftcheck/core/reports.hpp"

namespace raftcheck::core {
namespace {

using base::text;

constexpr std::size_t kMaxStoryEvents = 100;
constexpr std::size_t kMaxEndingEvents = 10;
constexpr std::size_t kMaxListedParts = 6;
constexpr int kMinQuotedArrivals = 10;

// Returns "a, b and c".
std::string listed(std::vector<std::string> parts) {
  if (parts.size() > kMaxListedParts) {
    parts[kMaxListedParts - 1] = text(parts.size() - kMaxListedParts + 1, " more");
    parts.resize(kMaxListedParts);
  }
  std::string out;
  for (std::size_t i = 0; i < parts.size(); ++i) {
    out += text(i == 0 ? "" : i + 1 == parts.size() ? " and " : ", ", parts[i]);
  }
  return out;
}

std::string namesOf(NodeSet nodes) {
  std::vector<std::string> names;
  for (const int node : membersOf(nodes)) names.push_back(nodeName(node));
  return listed(names);
}

// A node that does not report `compacted` stops reporting when it compacts.
bool showsSnapshot(const Recording& recording) {
  return recording.plan.declared.snapshots &&
         std::ranges::any_of(recording.steps, [](const RecordedStep& step) {
           return step.state ? step.state->compacted > 0 : step.wake.has_value();
         });
}

// Quotes the messages that arrive most often in these steps, because a node that retries
// on a timer may be stuck on a message that appears in no other event of the story.
std::string describeRepeats(std::span<const RecordedStep> steps) {
  struct Repeat {
    int arrivals = 0;
    NodeSet receivers = 0;
  };
  std::map<std::string, Repeat> byMessage;
  for (const RecordedStep& step : steps) {
    if (step.received.id < 0) continue;
    Repeat& repeat = byMessage[describeMessage(step.received.type, step.received.body)];
    ++repeat.arrivals;
    repeat.receivers |= only(step.node);
  }
  std::multimap<int, std::string, std::greater<>> ranked;
  for (const auto& [message, repeat] : byMessage) {
    if (repeat.arrivals < kMinQuotedArrivals) continue;
    ranked.emplace(repeat.arrivals,
                   text(message, " reaches ", namesOf(repeat.receivers)));
  }
  std::string out;
  std::size_t quoted = 0;
  for (const auto& [arrivals, what] : ranked) {
    if (quoted++ == kMaxListedParts) break;
    out += text(out.empty() ? " These messages repeat: " : "; ", what, " ", arrivals,
                " times");
  }
  return out.empty() ? out : out + ".";
}

class Storyteller {
 public:
  explicit Storyteller(const Recording& recording)
      : recording_(recording), steps_(recording.steps) {}

  std::vector<StoryItem> run() {
    const auto nodes = static_cast<std::size_t>(recording_.schedule.nodes);
    // The first starts are worth telling only if the run failed in one of them.
    if (steps_.size() <= nodes && recording_.schedule.ending == Ending::None) {
      tellUntil(steps_.size(), nodes);
      return std::move(items_);
    }
    skipUntil(std::min(nodes, steps_.size()));
    const bool hasEnding =
        recording_.schedule.ending != Ending::None && recording_.endingStep;
    const std::size_t end = hasEnding ? *recording_.endingStep : steps_.size();
    tellUntil(end, kMaxStoryEvents / 2);
    tellEndOf(end, kMaxStoryEvents / 2);
    if (!hasEnding) return std::move(items_);
    const NodeSet minority = recording_.schedule.minority;
    items_.push_back(
        {minority == 0
             ? "From now on there are no faults."
             : text("From now on, ",
                    namesOf(allOf(recording_.schedule.nodes) & ~minority),
                    " have no faults, and cannot reach ", namesOf(minority), "."),
         end, StoryItem::Kind::Ending});
    // A store has no elections to show, and a cluster's refused requests would hide them.
    const bool isStore = recording_.plan.options.until == Milestone::Store;
    hidesRequests_ = !isStore;
    tellUntil(steps_.size(), isStore ? 1 : kMaxEndingEvents);
    tellEndOf(steps_.size(), recording_.omittedSteps > 0 ? 0
                             : isStore                   ? 1
                                                         : kMaxEndingEvents / 2);
    return std::move(items_);
  }

 private:
  // Returns whether a step has no effect that is worth telling.
  bool isIdle(std::size_t i) const {
    const RecordedStep& step = steps_[i];
    const std::optional<State>& known = states_[static_cast<std::size_t>(step.node)];
    if (step.crashes || (step.state && step.state != known) || i + 1 == steps_.size())
      return false;
    if (step.received.call < 0) return isSilentTick(step);
    const Call& call = recording_.calls[static_cast<std::size_t>(step.received.call)];
    return hidesRequests_ && call.refusals > 0 && step.sent.size() == 1;
  }

  static bool isSilentTick(const RecordedStep& step) {
    return step.received.from == "tester" && step.received.type == "tick" &&
           step.countedLines == 1;
  }

  void tellUntil(std::size_t end, std::size_t maxItems) {
    for (std::size_t told = 0; next_ < end && told < maxItems; ++next_) {
      if (isIdle(next_)) continue;
      std::string sentence = describe(steps_[next_]);
      items_.push_back({std::move(sentence), next_ + 1});
      remember(steps_[next_], items_.size());
      ++told;
    }
  }

  void skipUntil(std::size_t end) {
    for (; next_ < end; ++next_) remember(steps_[next_], 0);
  }

  // Tells the last events before `end`, after a summary of the events before them.
  void tellEndOf(std::size_t end, std::size_t maxItems) {
    std::size_t first = end;
    for (std::size_t told = 0; first > next_ && told < maxItems;) {
      --first;
      if (!isSilentTick(steps_[first])) ++told;
    }
    if (first > next_) summarize(first);
    tellUntil(end, end);
  }

  void summarize(std::size_t end) {
    std::map<std::string, int> counts;
    for (std::size_t i = next_; i < end; ++i) {
      for (const RecordedMessage& sent : steps_[i].sent) ++counts[excerpt(sent.type, 40)];
    }
    std::vector<std::string> parts;
    for (const auto& [type, count] : counts) parts.push_back(text(count, " ", type));
    std::string sentence =
        text("In the next ", end - next_, " steps, until ", steps_[end - 1].time,
             " ms, the nodes send ", parts.empty() ? "nothing" : listed(parts), ".");
    if (recording_.endingStep && next_ >= *recording_.endingStep)
      sentence += describeRepeats(std::span(steps_).subspan(next_, end - next_));
    skipUntil(end);
    for (int node = 0; node < recording_.schedule.nodes; ++node) {
      const std::optional<State>& state = states_[static_cast<std::size_t>(node)];
      if (!state) continue;
      sentence += text(" n", node, " is ", roleName(state->role), " in term ",
                       state->term, " with the log ", describeLog(*state),
                       " and commit index ", state->commit, ".");
    }
    items_.push_back({std::move(sentence), end, StoryItem::Kind::Summary});
  }

  void remember(const RecordedStep& step, std::size_t item) {
    const bool hasCompacted = recording_.plan.declared.snapshots && !step.crashes;
    if (step.state || hasCompacted)
      states_[static_cast<std::size_t>(step.node)] = step.state;
    if (step.received.id >= 0) ++deliveries_[step.received.id];
    for (const RecordedMessage& sent : step.sent) sentIn_[sent.id] = {item, sent.from};
  }

  std::string describe(const RecordedStep& step) {
    std::string out = describeInput(step);
    std::vector<std::string> actions = describeChanges(step);
    describeSends(step, actions);
    if (!actions.empty()) out += text(" n", step.node, " ", listed(actions), ".");
    const std::optional<Failure>& failure = recording_.failure;
    if (failure && failure->rule == Rule::Crash && failure->step == next_)
      return text(out, " Your code crashes in this step.");
    if (failure && failure->rule == Rule::Misuse && failure->step == next_)
      return text(out, " The test stops in this step.");
    if (!step.crashes) return out;
    out += text(" Then n", step.node, " crashes");
    if (step.countedLines + 1 < step.output.size())
      out += ", before the rest of its step";
    return out + describeLoss(step) + ".";
  }

  static std::string describeLoss(const RecordedStep& step) {
    std::vector<std::string> keys;
    for (const std::string& key : step.lost)
      keys.push_back(text("\"", excerpt(key, 40), "\""));
    return keys.empty() ? "" : text(", and loses the unsynced ", listed(keys));
  }

  std::string describeInput(const RecordedStep& step) {
    const RecordedMessage& input = step.received;
    const std::string name = nodeName(step.node);
    if (input.call >= 0) {
      const Call& call = recording_.calls[static_cast<std::size_t>(input.call)];
      return text(input.from, call.start == next_ ? " sends a " : " repeats its ",
                  describeRequest(call.request), " to ", name, ".");
    }
    if (input.id >= 0) {
      const auto& [item, sender] = sentIn_[input.id];
      return text(name, " receives ", deliveries_[input.id] > 0 ? "another copy of " : "",
                  describeMessage(input.type, input.body), " from ", sender,
                  item > 0 && item < items_.size() ? text(", sent in event ", item) : "",
                  ".");
    }
    if (input.type == "tick") return text(name, "'s timer fires at ", step.time, " ms.");
    if (!step.isRestart) return name + " starts.";
    JsonDocument document;
    const std::string records =
        document.parse(input.body).empty() ? abridged(document.root()["records"]) : "";
    return text(name,
                step.crashesBefore ? text(" crashes", describeLoss(step), ". It") : "",
                " restarts with the records ", records, ".");
  }

  std::vector<std::string> describeChanges(const RecordedStep& step) const {
    std::vector<std::string> changes;
    if (!step.state) return changes;
    const State& now = *step.state;
    const State before = states_[static_cast<std::size_t>(step.node)].value_or(State());
    if (now.role != before.role || now.term != before.term || step.isRestart) {
      changes.push_back(text(step.isRestart ? "is " : "becomes ", roleName(now.role),
                             " in term ", now.term));
    }
    if (now.log != before.log || now.compacted != before.compacted)
      changes.push_back(text("now has the log ", describeLog(now)));
    if (now.commit != before.commit && !step.isRestart) {
      changes.push_back(text("sets its commit index to ", now.commit));
    }
    return changes;
  }

  void describeSends(const RecordedStep& step, std::vector<std::string>& actions) const {
    std::map<std::string, std::vector<std::string>> receivers;
    for (const RecordedMessage& sent : step.sent) {
      if (sent.id >= 0) {
        std::vector<std::string>& names = receivers[sent.type];
        if (std::ranges::count(names, sent.to) == 0) names.push_back(sent.to);
      } else if (isNews(sent)) {
        actions.push_back(describeReply(sent, step));
      }
    }
    for (const auto& [type, names] : receivers) {
      actions.push_back(text("sends ", excerpt(type, 40), " to ", listed(names)));
    }
  }

  // A client ignores the replies that follow its result.
  bool isNews(const RecordedMessage& reply) const {
    if (reply.call < 0) return true;
    const Call& call = recording_.calls[static_cast<std::size_t>(reply.call)];
    return call.result == Call::Result::None || call.end >= next_;
  }

  std::string describeReply(const RecordedMessage& reply,
                            const RecordedStep& step) const {
    std::string what = excerpt(reply.type, 40);
    JsonDocument document;
    if (document.parse(reply.body).empty()) {
      const Json detail = document.root()[reply.type == "error" ? "code" : "value"];
      if (reply.type == "error" || reply.type == "read_ok") {
        what += " " + excerpt(detail.text(), 20);
      }
    }
    const std::string request =
        reply.call < 0 || reply.call == step.received.call
            ? ""
            : "'s " + describeRequest(
                          recording_.calls[static_cast<std::size_t>(reply.call)].request);
    return text("answers ", reply.to, request, " with ", what,
                reply.isLost ? " (this reply is lost)" : "");
  }

  const Recording& recording_;
  const std::vector<RecordedStep>& steps_;
  std::size_t next_ = 0;
  bool hidesRequests_ = false;
  std::vector<StoryItem> items_;
  std::array<std::optional<State>, kMaxNodes> states_;
  std::map<int, std::pair<std::size_t, std::string>> sentIn_;  // The item and the sender.
  std::map<int, int> deliveries_;
};

// Returns whether the reports show one leader throughout the second half of the ending.
bool keepsLeader(const Recording& recording) {
  if (!recording.endingStep || recording.schedule.ending != Ending::Calm) return false;
  const std::vector<RecordedStep>& steps = recording.steps;
  const std::size_t middle = (*recording.endingStep + steps.size()) / 2;
  bool hasLeader = false;
  for (std::size_t i = middle; i < steps.size(); ++i) {
    const std::optional<State>& state = steps[i].state;
    if (!state || state->term != steps[middle].state->term) return false;
    hasLeader = hasLeader || state->role == State::Role::Leader;
  }
  return hasLeader;
}

// Returns a rule's advice for a user whose service and state reports are raftcheck's own.
std::string goLabAdviceFor(Rule rule) {
  switch (rule) {
    case Rule::Determinism:
      return "Your Raft may be correct, but --go-lab does not support one that depends "
             "on "
             "files, the network or the process ID. An untested Go can also cause this.";
    case Rule::Linearizability:
      return "Send an entry on applyCh only when it is committed, and let Start return "
             "false only if it has appended nothing. A write can also be lost by a "
             "mistake in elections or replication.";
    case Rule::Progress:
      return "A leader must retry with earlier entries after a rejection, commit an "
             "entry "
             "of its term once a majority holds it, and send that entry on applyCh.";
    case Rule::BoundedStorage:
      return "Snapshot must shorten the log and save it, on followers too.";
    case Rule::StateMachineSafety:
    case Rule::CommitWithinLog:
    case Rule::LeaderCompleteness:
    case Rule::LogMatching:
    case Rule::EntriesKept:
    case Rule::LogsConverge:
      return text(
          textOf(rule).advice,
          " If the logs in this story are not your Raft's logs, --go-lab has "
          "misread your struct, and your Raft may be correct; use --ignore-state.");
    default:
      return std::string(textOf(rule).advice);
  }
}

// Breaks `sentence` at spaces. The first line starts with `label`; others are indented.
std::string wrapped(std::string_view label, std::string_view sentence) {
  constexpr std::size_t kMaxColumns = 100;
  const std::size_t width = kMaxColumns - label.size();
  std::string out(label);
  while (sentence.size() > width) {
    std::size_t space = sentence.rfind(' ', width);
    if (space == std::string_view::npos) space = sentence.find(' ');
    if (space == std::string_view::npos) break;
    out += text(sentence.substr(0, space), "\n", std::string(label.size(), ' '));
    sentence.remove_prefix(space + 1);
  }
  return text(out, sentence, "\n");
}

}  // namespace

std::vector<StoryItem> tell(const Recording& recording) {
  return Storyteller(recording).run();
}

std::string adviceFor(const Recording& recording) {
  const Rule rule = recording.failure->rule;
  const bool isGoLab = recording.isGoLab;
  std::string advice = isGoLab ? goLabAdviceFor(rule) : std::string(textOf(rule).advice);
  if (isProtocolError(rule) || rule == Rule::Declaration) return advice;
  if (recording.plan.options.until == Milestone::Store && recording.schedule.nodes == 1) {
    return std::string(textOf(Rule::Answers).advice);
  }
  if (rule == Rule::Progress && !keepsLeader(recording)) {
    advice = text(
        "If no leader is elected, check that election timeouts are random, that a node "
        "clears its vote when the term rises, and that ",
        isGoLab ? "a failed election is repeated" : "every `done` names the next `wake`",
        "; see the chapter \"", textOf(Rule::StableLeader).chapterTitle, "\". ", advice);
  }
  // Shrinking has removed the crashes and copies that the failure does not need.
  const auto isRepeated = [](const Call& call) { return call.copies > 1; };
  if (rule == Rule::Linearizability && std::ranges::any_of(recording.calls, isRepeated)) {
    advice =
        "Detect a repeated request when you apply it: keep each client's last `msg_id` "
        "and result in the state machine of every node. " +
        advice;
  }
  if (std::ranges::any_of(recording.steps, &RecordedStep::isRestart)) {
    advice = text(isGoLab ? "Save" : "Store and sync",
                  " the term, the vote and the log before you send a message that "
                  "depends on them, and load them in ",
                  isGoLab ? "Make. " : "`init`. ", advice);
  }
  if (rule != Rule::BoundedStorage && rule != Rule::ElectionSafety &&
      showsSnapshot(recording)) {
    advice = text(
        isGoLab ? "Save a snapshot, its last index and term, and the shortened log "
                  "together. "
                : "A snapshot holds its last index and term, the keys, and each client's "
                  "last result; store it in the same sync as the shortened log. ",
        "A late snapshot or append must not undo later entries, and a lost snapshot "
        "must be sent again. ",
        advice);
  }
  if (!isGoLab && !recording.plan.hasReports && recording.schedule.nodes > 1) {
    advice += " If the node reports its `state`, a failure appears closer to its cause.";
  }
  return advice;
}

}  // namespace raftcheck::core

namespace raftcheck {

std::vector<std::string> storyOf(const Recording& recording) {
  std::vector<std::string> lines;
  for (core::StoryItem& item : core::tell(recording))
    lines.push_back(std::move(item.text));
  return lines;
}

std::string describeFailure(const Recording& recording) {
  const RuleText& rule = textOf(recording.failure->rule);
  std::string out =
      core::wrapped("", base::text(rule.title, ". ", rule.statement)) + "\n";
  const std::vector<std::string> story = storyOf(recording);
  for (std::size_t i = 0; i < story.size(); ++i) {
    out += core::wrapped(base::text(i < 9 ? "  " : " ", i + 1, ". "), story[i]);
  }
  if (!story.empty()) {
    if (recording.schedule.nodes > 1 && story.size() > 1) {
      out +=
          "Messages whose arrival is not listed were lost or are still on their way.\n";
    }
    out += "\n";
  }
  out += recording.failure->message + "\n";
  const std::string advice = core::adviceFor(recording);
  if (!advice.empty()) out += "\n" + core::wrapped("", advice);
  return out;
}

std::vector<std::string> inputsOf(const Recording& recording, int node) {
  std::vector<std::string> lives;
  for (const RecordedStep& step : recording.steps) {
    if (step.node != node) continue;
    if (lives.empty() || step.isRestart) lives.emplace_back();
    lives.back() += step.input + "\n";
  }
  return lives;
}

}  // namespace raftcheck
