// raftcheck's core as a WebAssembly module, for the steps of "Raft in an evening".
//
// The nodes are other instances with memories of their own, so the reader's code can
// neither damage nor stop the tester. The other side is js/evening/tester.js.
#include <array>
#include <cstdlib>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/check.hpp"
#include "raftcheck/core/check.hpp"
#include "raftcheck/core/report.hpp"

// The texts that the page holds, in the order of TEXTS in tester.js.
enum class Text { Argument, Output, Accident, Printed };
enum class StepEnd { Done, Crashed, Endless };

extern "C" {
[[clang::import_module("page"), clang::import_name("size")]] std::size_t textSize(Text);
[[clang::import_module("page"), clang::import_name("copy")]] void copyText(Text,
                                                                           char* to);
[[clang::import_module("page"), clang::import_name("restart")]] void restartNode(
    int node);
[[clang::import_module("page"), clang::import_name("step")]] StepEnd stepNode(
    int node, const char* line, std::size_t size);
[[clang::import_module("page"), clang::import_name("shrinking")]] bool keepShrinking(
    std::size_t events);
[[clang::import_module("page"), clang::import_name("failed")]] void reportTrace(
    const char* json, std::size_t size);
}

namespace raftcheck {
namespace {

std::string textFromPage(Text which) {
  std::string text(textSize(which), '\0');
  copyText(which, text.data());
  return text;
}

class PageNode final : public Node {
 public:
  explicit PageNode(int index) : index_(index) {}

  void start(bool mayReset) override {
    if (!mayReset || end_ != StepEnd::Done) restartNode(index_);
  }

  void write(std::string_view line) override {
    end_ = stepNode(index_, line.data(), line.size());
    output_ = textFromPage(Text::Output);
    unread_ = output_;
  }

  Reading read() override {
    if (end_ != StepEnd::Done) {
      return {.accident = textFromPage(Text::Accident),
              .isRepeatable = end_ == StepEnd::Crashed};
    }
    std::string_view line = unread_.substr(0, unread_.find('\n'));
    unread_.remove_prefix(line.size() + 1);
    return {.line = std::string(line)};
  }

  Leftovers finishStep(bool /*isRecorded*/) override {
    return {.printed = textFromPage(Text::Printed)};
  }

 private:
  int index_;
  StepEnd end_ = StepEnd::Done;
  std::string output_;
  std::string_view unread_;  // The glue ends every output with `done` and a newline.
};

class PageCluster final : public Cluster {
 public:
  Node& node(int index) override { return nodes_[static_cast<std::size_t>(index)]; }

 private:
  std::array<PageNode, kMaxNodes> nodes_{PageNode(0), PageNode(1), PageNode(2),
                                         PageNode(3), PageNode(4)};
};

PageCluster cluster;
Plan plan;

// Returns true if there is no failure. Otherwise gives the page the shrunk run.
bool passes(std::optional<Failure> failure) {
  if (!failure) return true;
  Failure shrunk = shrink(cluster, plan, std::move(*failure), keepShrinking);
  const std::string trace = traceOf(confirm(cluster, plan, shrunk));
  reportTrace(trace.data(), trace.size());
  return false;
}

bool prepareFor(const Options& options) {
  Preparation preparation = prepare(cluster, options);
  plan = preparation.plan;
  return passes(std::move(preparation.failure));
}

}  // namespace

extern "C" {

// Replays the saved schedule that is the argument.
[[clang::export_name("replay")]] bool replaySaved() {
  std::string error;
  const std::optional<Schedule> schedule =
      loadSchedule(textFromPage(Text::Argument), error);
  RAFT_CHECK(schedule.has_value(), "a schedule of the book is valid");
  return prepareFor(schedule->options) &&
         passes(replay(cluster, plan, *schedule).failure);
}

// Prepares `runSeed` for the milestone that is the argument.
[[clang::export_name("prepare")]] bool prepareMilestone() {
  return prepareFor({.until = milestoneNamed(textFromPage(Text::Argument))});
}

[[clang::export_name("runSeed")]] bool runOneSeed(unsigned seed) {
  return passes(runSeed(cluster, plan, seed).failure);
}
}

}  // namespace raftcheck

int main() {
  std::_Exit(0);  // Skips the destructors, because the page calls the exports afterwards.
}
