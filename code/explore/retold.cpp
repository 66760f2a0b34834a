// Tested by explore/explore_test.cpp.
#include "explore/retold.hpp"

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

std::vector<int> waysIn(const std::string& order) {
  const auto ways = waysOf(order);
  RAFT_CHECK(ways.has_value(), "a schedule consists of digits and lowercase letters");
  return *ways;
}

}  // namespace

Retold::Retold(std::string title, const std::string& order)
    : Recorder(std::move(title)), order_(waysIn(order)) {}

int Retold::choose(const Fork& fork) {
  const int way = order_.choose(fork);
  if (fork.who == nullptr || way < fork.expected) return way;
  const OrdinaryHeapScope ordinaryHeap;
  if (fork.who[way] == kTime) {
    note("", "time passes");
  } else {
    const std::string other = scheduler().nameOf(fork.who[way]);
    note(scheduler().nameOf(fork.who[0]), "is interrupted by " + other);
  }
  return way;
}

void Retold::on(const csp::Event& event) {
  const OrdinaryHeapScope ordinaryHeap;
  Recorder::on(event);
}

void Retold::ends(const std::string& failure) {
  const std::size_t end = failure.find_last_not_of('\n') + 1;
  const std::size_t begin = failure.substr(0, end).rfind('\n') + 1;
  note("", failure.substr(begin, end - begin));
}

}  // namespace explore
