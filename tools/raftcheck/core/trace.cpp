// Writes a recorded run in the format that tools/drawing plays. A step becomes one event
// for its input, followed by events for what the node did. Tested by report_test.cpp.
#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/text.hpp"
#include "raftcheck/core/abridge.hpp"
#include "raftcheck/core/dice.hpp"
#include "raftcheck/core/node.hpp"
#include "raftcheck/core/protocol.hpp"
#include "raftcheck/core/report.hpp"
#include "raftcheck/core/story.hpp"

namespace raftcheck {
namespace {

using base::text;
using core::jsonString;

constexpr std::size_t kMaxTracedBodyBytes = 2'000;
constexpr std::size_t kMaxTracedPrintBytes = 4'000;
constexpr std::size_t kMaxTracedIdleSteps = 200;

std::string member(std::string_view name, std::string_view value) {
  return text(",\"", name, "\":", jsonString(value));
}

std::string bodyMember(std::string_view json) {
  return member("body", core::withoutOpaqueFields(json).substr(0, kMaxTracedBodyBytes));
}

void appendElement(std::string& list, std::string_view element,
                   std::string_view gap = "") {
  list += text(list.empty() ? "" : ",", gap, element);
}

std::string nodeList(core::NodeSet nodes) {
  std::string list;
  for (const int node : core::membersOf(nodes))
    appendElement(list, text("\"n", node, "\""));
  return text("[", list, "]");
}

class TraceWriter {
 public:
  explicit TraceWriter(const Recording& recording) : recording_(recording) {}

  std::string write(const TraceLinks& links) {
    std::string story;
    std::size_t next = 0;
    for (const core::StoryItem& item : core::tell(recording_)) {
      if (item.kind == core::StoryItem::Kind::Summary) {
        next = item.endStep;
        addSummary(item);
      }
      for (; next < item.endStep; ++next) addStep(next, item.endStep);
      if (item.kind == core::StoryItem::Kind::Ending) addEnding(item);
      previousEnd_ = item.endStep;
      appendElement(story, text(R"({"last":)", seq_, member("text", item.text), "}"),
                    "\n");
    }
    for (; next < recording_.steps.size() && story.empty(); ++next)
      addStep(next, next + 1);
    std::string lanes;
    for (int node = 0; node < recording_.schedule.nodes; ++node) {
      appendElement(lanes, text(R"({"id":"n)", node, R"(","kind":"node"})"));
    }
    for (const int client : clients_) {
      appendElement(lanes, text(R"({"id":"c)", client, R"(","kind":"client"})"));
    }
    const std::optional<Failure>& failure = recording_.failure;
    return text(R"({"title":)",
                jsonString(failure ? textOf(failure->rule).title : "No rule was broken"),
                failure ? failureMember(links) : "", ",\n\"lanes\":[", lanes,
                "],\n\"story\":[", story, "],\n\"events\":[", events_, "]}\n");
  }

 private:
  // What the player already knows about a node.
  struct Shown {
    std::optional<State> state = {};
    std::optional<Millis> wake = {};
  };

  void add(std::string_view kind, std::string_view lane, std::string_view members = {}) {
    appendElement(events_,
                  text(R"({"seq":)", ++seq_, R"(,"time":)", time_, member("kind", kind),
                       lane.empty() ? "" : member("lane", lane), members, "}"),
                  "\n");
  }

  void addEnding(const core::StoryItem& item) {
    const core::NodeSet minority = recording_.schedule.minority;
    const core::NodeSet majority = core::allOf(recording_.schedule.nodes) & ~minority;
    if (minority != 0) {
      add("partition", "",
          text(R"(,"groups":[)", nodeList(minority), ",", nodeList(majority), "]"));
    }
    add("note", "", member("text", item.text));
  }

  void addSummary(const core::StoryItem& item) {
    time_ = recording_.steps[item.endStep - 1].time;
    add("note", "", member("text", item.text));
    for (int node = 0; node < recording_.schedule.nodes; ++node) {
      for (std::size_t i = item.endStep; i-- > previousEnd_;) {
        if (recording_.steps[i].node != node) continue;
        addReport(recording_.steps[i]);
        break;
      }
    }
  }

  void addSend(const RecordedMessage& message, const std::string& id) {
    sent_.insert(id);
    add("send", message.from,
        text(member("to", message.to), member("id", id), member("text", message.type),
             bodyMember(message.body)));
  }

  void addInput(const RecordedStep& step) {
    const RecordedMessage& input = step.received;
    const std::string lane = core::nodeName(step.node);
    if (input.call >= 0) {
      const std::string id = text("q", seq_ + 1);
      requestIds_.try_emplace(input.call, id);
      noteClient(input.call);
      addSend(input, id);
      add("arrive", lane, member("id", id));
    } else if (input.id >= 0) {
      const std::string id = text("m", input.id);
      if (!sent_.contains(id)) addOmittedSend(input.id, id);
      add("arrive", lane, member("id", id));
    } else if (input.type == "tick") {
      add("timeout", lane);
    } else {
      if (step.crashesBefore) add("crash", lane);
      add(step.isRestart ? "restart" : "start", lane);
      shown_[static_cast<std::size_t>(step.node)] = {};
    }
  }

  // The message was sent in a step that a summary stands for.
  void addOmittedSend(int message, const std::string& id) {
    for (const RecordedStep& step : recording_.steps) {
      for (const RecordedMessage& sent : step.sent) {
        if (sent.id == message) return addSend(sent, id);
      }
    }
  }

  void noteClient(int call) {
    clients_.insert(recording_.calls[static_cast<std::size_t>(call)].client);
  }

  void addStep(std::size_t index, std::size_t itemEnd) {
    const RecordedStep& step = recording_.steps[index];
    const std::string lane = core::nodeName(step.node);
    time_ = step.time;
    // An item may start with the idle ticks of a node that polls.
    const bool isIdle = index + 1 < itemEnd && step.received.type == "tick";
    if (isIdle && (step.printed.empty() || ++idleSteps_ > kMaxTracedIdleSteps)) return;
    addInput(step);
    std::vector<std::pair<const RecordedMessage*, std::string>> replies;
    auto sent = step.sent.begin();
    for (std::size_t i = 0; i < step.countedLines; ++i) {
      core::Output output;
      core::parseOutput(document_, step.output[i], step.node, recording_.schedule.nodes,
                        output);
      if (output.kind == core::Output::Kind::Store && !core::isOpaque(output.key)) {
        add("store", lane,
            text(R"(,"key":")", output.key, "\"", bodyMember(output.json)));
      } else if (output.kind == core::Output::Kind::Sync) {
        add("sync", lane);
      } else if (output.kind == core::Output::Kind::Message) {
        addSend(*sent, text("m", sent->id));
        ++sent;
      } else if (output.kind == core::Output::Kind::Reply) {
        clients_.insert(output.to);
        replies.emplace_back(&*sent, text("r", seq_ + 1));
        addSend(*sent++, replies.back().second);
      }
    }
    if (!step.printed.empty()) {
      add("print", lane, member("text", step.printed.substr(0, kMaxTracedPrintBytes)));
    }
    if (step.crashes) {
      add("crash", lane);
    } else if (step.countedLines == step.output.size() && !step.output.empty()) {
      addReport(step);
    }
    for (const auto& [reply, id] : replies) {
      add(reply->isLost ? "drop" : "arrive", reply->isLost ? lane : reply->to,
          member("id", id));
    }
  }

  void addReport(const RecordedStep& step) {
    Shown& shown = shown_[static_cast<std::size_t>(step.node)];
    const std::string lane = core::nodeName(step.node);
    const std::optional<State>& now = step.state;
    const std::optional<State>& old = shown.state;
    if (!now && old) add("state", lane);
    if (now && (!old || old->role != now->role || old->term != now->term)) {
      add("state", lane,
          text(member("state", core::roleName(now->role)), R"(,"term":)", now->term));
    }
    if (now && (!old || old->log != now->log || old->commit != now->commit ||
                old->compacted != now->compacted)) {
      std::string terms;
      for (const std::int64_t term : now->log) appendElement(terms, text(term));
      const std::string snapshot =
          now->compacted == 0
              ? ""
              : text(R"(,"first":)", now->compacted + 1, R"(,"snapshot":true)");
      add("log", lane,
          text(R"(,"log":[)", terms, R"(],"commit":)", now->commit, snapshot));
    }
    if (shown.wake != step.wake) {
      add("timer", lane, text(R"(,"wake":)", step.wake ? text(*step.wake) : "null"));
    }
    shown = {step.state, step.wake};
  }

  std::string failureMember(const TraceLinks& links) const {
    const Failure& failure = *recording_.failure;
    const RuleText& rule = textOf(failure.rule);
    std::string requests;
    for (const int call : failure.calls) {
      const auto id = requestIds_.find(call);
      if (id != requestIds_.end()) appendElement(requests, jsonString(id->second));
    }
    return text(
        ",\n\"failure\":{\"rule\":", jsonString(rule.id),
        member("statement", rule.statement), member("detail", failure.message),
        member("advice", core::adviceFor(recording_)), R"(,"nodes":)",
        nodeList(failure.nodes | (failure.node < 0 ? 0 : core::only(failure.node))),
        R"(,"requests":[)", requests, R"(],"chapter":{"title":)",
        jsonString(rule.chapterTitle), member("page", rule.chapter),
        links.chapterUrl.empty() ? "" : member("url", links.chapterUrl), "}",
        links.replay.empty() ? "" : member("replay", links.replay), R"(,"seed":)",
        recording_.schedule.seed, "}");
  }

  const Recording& recording_;
  core::JsonDocument document_;
  std::string events_;
  int seq_ = 0;
  Millis time_ = 0;
  std::size_t previousEnd_ = 0;
  std::size_t idleSteps_ = 0;
  std::array<Shown, kMaxNodes> shown_;
  std::set<int> clients_;
  std::set<std::string> sent_;
  std::map<int, std::string> requestIds_;
};

}  // namespace

std::string traceOf(const Recording& recording, const TraceLinks& links) {
  return TraceWriter(recording).write(links);
}

}  // namespace raftcheck
