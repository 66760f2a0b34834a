// Tested by explore/explore_test.cpp.
#include "explore/traced_replay.hpp"

#include "base/check.hpp"
#include "explore/heap.hpp"
#include "explore/scheduler.hpp"

namespace explore {
namespace {

// Selects the ordinary heap for one scope, so that its allocations outlive the run.
class OrdinaryHeapScope {
 public:
  OrdinaryHeapScope() : owner_(allocateFor(kNoThread)) {}
  ~OrdinaryHeapScope() { allocateFor(owner_); }
  OrdinaryHeapScope(const OrdinaryHeapScope&) = delete;

 private:
  const int owner_;
};

std::vector<int> decodeValidSchedule(const std::string& schedule) {
  const auto choices = decodeSchedule(schedule);
  RAFT_CHECK(choices.has_value(), "a schedule consists of digits and lowercase letters");
  return *choices;
}

}  // namespace

TracedReplay::TracedReplay(std::string title, const std::string& schedule)
    : Recorder(std::move(title)), replay_(decodeValidSchedule(schedule)) {}

int TracedReplay::choose(const Decision& decision) {
  const int choice = replay_.choose(decision);
  if (decision.threads == nullptr || choice < decision.expected) return choice;
  const OrdinaryHeapScope ordinaryHeap;
  if (decision.threads[choice] == kAdvanceClock) {
    note("", "time passes");
  } else {
    const std::string other = scheduler().nameOf(decision.threads[choice]);
    note(scheduler().nameOf(decision.threads[0]), "is interrupted by " + other);
  }
  return choice;
}

void TracedReplay::on(const csp::Event& event) {
  const OrdinaryHeapScope ordinaryHeap;
  Recorder::on(event);
}

void TracedReplay::noteFailure(const std::string& failure) {
  const std::size_t end = failure.find_last_not_of('\n') + 1;
  const std::size_t begin = failure.substr(0, end).rfind('\n') + 1;
  note("", failure.substr(begin, end - begin));
}

}  // namespace explore
