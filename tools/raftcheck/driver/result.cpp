#include "raftcheck/driver/result.hpp"

#include <algorithm>
#include <cstdio>
#include <utility>
#include <vector>

#include "raftcheck/core/json.hpp"
#include "raftcheck/core/report.hpp"
#include "raftcheck/core/story.hpp"
#include "raftcheck/driver/go_lab.hpp"
#include "raftcheck/driver/text.hpp"

namespace raftcheck {
namespace {

constexpr std::size_t kMaxPrintedLines = 20;
constexpr std::size_t kMaxPrintedLineBytes = 300;

// Every line passes through here, so no control character reaches the terminal.
void printLine(const std::string& line, std::FILE* stream = stdout) {
  std::fprintf(stream, "%s\n", printable(line).c_str());
}

std::string countOf(std::uint64_t count, const std::string& noun,
                    const char* plural = "s") {
  return withCommas(count) + " " + noun + (count == 1 ? "" : plural);
}

std::vector<std::string> untestedIn(const Arguments& arguments, const Plan& plan) {
  return arguments.goLab.empty() ? untested(plan) : untestedInGoLab(plan);
}

void printPass(const Arguments& arguments, const Verdict& verdict) {
  if (arguments.action == Arguments::Action::Replay) {
    printLine(
        "Passed: the saved schedule breaks no rule. Now test again without --replay.");
    return;
  }
  const Statistics& total = verdict.statistics;
  const std::optional<Milestone> until = verdict.plan.options.until;
  const std::string what = until ? " the milestone " + std::string(nameOf(*until)) : "";
  printLine("Passed" + what + ": " + countOf(total.runs, "run") + " with " +
            countOf(total.steps, "step") + ", " + countOf(total.crashes, "crash", "es") +
            " and " + countOf(total.requests, "request") + ".");
  for (const std::string& sentence : untestedIn(arguments, verdict.plan)) {
    printLine(sentence);
  }
}

void printProtocolError(const Recording& recording) {
  const Failure& failure = *recording.failure;
  std::string message = failure.message;
  if (failure.rule == Rule::Determinism) {
    message.append(message.ends_with('.') ? " " : ". ")
        .append(core::adviceFor(recording));
  }
  printError(message);
  const std::vector<std::string> lines = lastLines(failure.printed, kMaxPrintedLines);
  if (!lines.empty()) printLine("Its standard error ended with:", stderr);
  for (const std::string& line : lines) {
    printLine("  | " + shortened(line, kMaxPrintedLineBytes), stderr);
  }
}

// Returns whether a node's process ended in a way that was shrunk to a story.
bool endsProcess(const Failure& failure) {
  return failure.rule == Rule::Crash ||
         (failure.rule == Rule::Misuse && !failure.isAccident);
}

// If a process ended, the message and what the node printed go to standard error.
void printStory(const Recording& recording) {
  const Failure& failure = *recording.failure;
  const std::string text = describeFailure(recording);
  for (std::size_t start = 0, end; start < text.size(); start = end + 1) {
    end = std::min(text.find('\n', start), text.size());
    const std::string line = text.substr(start, end - start);
    if (endsProcess(failure) && line == failure.message) {
      printProtocolError(recording);
    } else {
      printLine(line);
    }
  }
  printLine("");
}

void printNextSteps(const TestResult& result) {
  const Failure& failure = *result.verdict.failed->failure;
  const std::string title(textOf(failure.rule).chapterTitle);
  const std::string address = addressOfPage(textOf(failure.rule).chapter);
  if (!isProtocolError(failure.rule)) {
    printLine("Read:    " +
              (address.empty() ? "\"" + title + "\" in Raft, Step by Step" : address));
  }
  if (result.files.page.empty()) return;
  printLine("Watch:   " + result.files.page);
  printLine("Replay:  " + result.replayCommand);
  const auto node = static_cast<std::size_t>(failure.node < 0 ? 0 : failure.node);
  if (node < result.files.inputs.size() && !result.files.inputs[node].empty()) {
    const std::string program =
        result.files.node.empty() ? "your node" : shellWords({result.files.node});
    printLine("Debug:   run " + program + " with " +
              shellWords({result.files.inputs[node].back()}) + " as its standard input;");
    printLine("         the other nodes' inputs are beside that file");
  }
}

std::string jsonText(std::string_view text) {
  return core::jsonString(printable(text));
}

std::string jsonList(const std::vector<std::string>& texts) {
  std::string json;
  for (const std::string& text : texts)
    json += (json.empty() ? "" : ", ") + jsonText(text);
  return "[" + json + "]";
}

// The values are JSON already.
std::string jsonObject(const std::vector<std::pair<const char*, std::string>>& fields) {
  std::string json;
  for (const auto& [name, value] : fields) {
    json += (json.empty() ? "" : ", ") + jsonText(name) + ": " + value;
  }
  return "{" + json + "}";
}

std::string jsonOfFailure(const TestResult& result) {
  if (!result.verdict.failed) return "null";
  const Recording& recording = *result.verdict.failed;
  const Failure& failure = *recording.failure;
  const RuleText& rule = textOf(failure.rule);
  auto ifSaved = [&](const std::string& text) {
    return result.files.page.empty() ? "null" : jsonText(text);
  };
  std::vector<std::string> inputs;
  for (const auto& paths : result.files.inputs) {
    inputs.insert(inputs.end(), paths.begin(), paths.end());
  }
  return jsonObject({
      {"rule", jsonText(rule.id)},
      {"statement", jsonText(rule.statement)},
      {"message", jsonText(failure.message)},
      {"printed", jsonList(lastLines(failure.printed, kMaxPrintedLines))},
      {"seed", std::to_string(recording.schedule.seed)},
      {"events", std::to_string(recording.schedule.events.size())},
      {"story", jsonList(storyOf(recording))},
      {"chapter", jsonText(rule.chapter)},
      {"replay", ifSaved(result.replayCommand)},
      {"page", ifSaved(result.files.page)},
      {"schedule", ifSaved(result.files.schedule)},
      {"trace", ifSaved(result.files.trace)},
      {"inputs", jsonList(inputs)},
  });
}

std::string jsonOf(const Arguments& arguments, const TestResult& result) {
  constexpr const char* kResults[] = {"pass", "violation", "error"};
  const Verdict& verdict = result.verdict;
  const std::optional<Milestone> until = verdict.plan.options.until;
  return jsonObject({
      {"result", jsonText(kResults[exitStatusOf(verdict)])},
      {"milestone", until ? jsonText(nameOf(*until)) : "null"},
      {"runs", std::to_string(verdict.statistics.runs)},
      {"steps", std::to_string(verdict.statistics.steps)},
      {"crashes", std::to_string(verdict.statistics.crashes)},
      {"requests", std::to_string(verdict.statistics.requests)},
      {"results", std::to_string(verdict.statistics.results)},
      {"undecided", std::to_string(verdict.statistics.undecided)},
      {"untested", jsonList(untestedIn(arguments, verdict.plan))},
      {"failure", jsonOfFailure(result)},
  });
}

}  // namespace

int exitStatusOf(const Verdict& verdict) {
  if (!verdict.failed) return 0;
  return isProtocolError(verdict.failed->failure->rule) ? 2 : 1;
}

void printResult(const Arguments& arguments, const TestResult& result) {
  const std::optional<Recording>& failed = result.verdict.failed;
  const bool isError = failed && isProtocolError(failed->failure->rule);
  const bool hasErrorStory = isError && endsProcess(*failed->failure) &&
                             !failed->schedule.events.empty() && !arguments.isJson;
  if (isError && !hasErrorStory) printProtocolError(*failed);
  if (arguments.isJson) {
    printLine(jsonOf(arguments, result));
  } else if (!failed) {
    printPass(arguments, result.verdict);
  } else {
    if (!isError || hasErrorStory) printStory(*failed);
    printNextSteps(result);
  }
}

void printError(const std::string& message) {
  std::fflush(stdout);
  printLine("raftcheck: " + message, stderr);
}

}  // namespace raftcheck
