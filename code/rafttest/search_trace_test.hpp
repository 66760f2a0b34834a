// Search trace: the steps that the linearizability checker takes for one history.
//
// This header compiles the checker's source a second time, with a set of visited states
// that reports each insertion. The search inserts every state that it takes from its
// stack, so the insertions are its steps, and the checker itself needs no hook.
//
// Tested by rafttest/search_trace_test.cpp.
#pragma once

// These include every header of linearizable.cpp, so that no header is first read inside
// the namespace `observed`.
#include <algorithm>
#include <cstddef>
#include <limits>
#include <map>
#include <numeric>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

#include "rafttest/linearizable.hpp"

namespace rafttest {

/// One state that the search takes from its stack. The state's order is that of the
/// latest earlier step of depth `depth - 1`, followed by the operation `last`.
struct SearchStep {
  std::size_t depth = 0;  ///< The number of ordered operations; 0 starts a key's search.
  /// The operation that was ordered last, as a position among the key's operations after
  /// they have been pruned and sorted by call time. It is 0 if `depth` is 0.
  std::size_t last = 0;
  std::optional<std::string> value = {};  ///< The key's value after that operation.
  bool isRepeat = false;                  ///< The search has visited this state before.
};

/// The result of checking a history, and the steps that led to the result.
struct SearchTrace {
  bool isLinearizable = false;
  std::vector<SearchStep> steps = {};

  /// Returns the number of distinct states among the steps.
  std::size_t states() const {
    return static_cast<std::size_t>(
        std::ranges::count(steps, false, &SearchStep::isRepeat));
  }
};

/// Selects whether the search skips a state that it has visited before.
enum class Memoization { On, Off };

namespace {

// The arguments and the result of the call to traceSearch that runs on this thread.
thread_local Memoization currentMemoization = Memoization::On;
thread_local std::vector<SearchStep> currentSteps;

template <typename T>
concept SearchState = requires(T state) { state.behind; };

// Replaces the search's std::set<Place>.
template <typename State>
class ObservedSet {
 public:
  // As in std::set, `second` says whether the caller should treat the state as new.
  std::pair<std::nullptr_t, bool> insert(const State& state) {
    const bool isNew = states_.insert(state).second;
    const std::size_t depth = state.first + state.behind.size();
    // A state has one operation more than its parent, so the sums of their operations'
    // positions differ by the position of that operation.
    const std::size_t sum = std::accumulate(state.behind.begin(), state.behind.end(),
                                            state.first * (state.first - 1) / 2);
    sumsOnPath_.resize(depth);
    const std::size_t last = depth == 0 ? 0 : sum - sumsOnPath_.back();
    sumsOnPath_.push_back(sum);
    currentSteps.push_back({depth, last, state.value, !isNew});
    return {nullptr, isNew || currentMemoization == Memoization::Off};
  }

  std::size_t size() const { return states_.size(); }

 private:
  std::set<State> states_;
  std::vector<std::size_t> sumsOnPath_;
};

namespace observed {

// The included file finds this namespace before ::std. Only `set` differs.
namespace std {
using namespace ::std;
template <typename T>
using set = conditional_t<SearchState<T>, ObservedSet<T>, ::std::set<T>>;
}  // namespace std

#include "rafttest/linearizable.cpp"

}  // namespace observed
/// Checks `history` as findContradiction does, and returns every step of the search.
inline SearchTrace traceSearch(const std::vector<Operation>& history,
                               Memoization memoization = Memoization::On) {
  currentMemoization = memoization;
  const bool isLinearizable = !observed::rafttest::findContradiction(history);
  return {isLinearizable, std::exchange(currentSteps, {})};
}

}  // namespace
}  // namespace rafttest
