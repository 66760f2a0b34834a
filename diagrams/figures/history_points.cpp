// Records, for every choice of linearization points in the example history, the resulting
// order and the first read in that order that the checker rejects.
#include <map>
#include <string>
#include <vector>

#include "rafttest/histories_test.hpp"
#include "recording.hpp"

namespace {

using figures::Json;
using rafttest::Operation;
using rafttest::test::example;
using rafttest::test::History;
using rafttest::test::kNever;

// The points that the reader can choose for each operation, as times after its call. No
// two operations share a point, so every choice gives one order.
const std::vector<std::vector<std::uint64_t>> kOffsets = {
    {2, 7, 12}, {2, 7, 12}, {1, 21, 36, kNever}, {3, 8, 13}, {2, 7, 12}};

Json described(const History& history) {
  std::vector<Json> operations;
  for (const Operation& operation : history) {
    std::vector<std::uint64_t> points;
    for (const std::uint64_t offset : kOffsets[operations.size()]) {
      if (offset != kNever) points.push_back(operation.call + offset);
    }
    const bool isAnswered = operation.end != kNever;
    operations.push_back(Json::object({{"isWrite", operation.isWrite},
                                       {"value", *operation.value},
                                       {"call", operation.call},
                                       {"end", isAnswered ? operation.end : 0},
                                       {"isAnswered", isAnswered},
                                       {"points", points}}));
  }
  return operations;
}

// The checker receives each operation as an interval of length 0 at its point, which
// leaves only the reader's order. `wrong` is -1 if that order is legal.
Json stateAt(const figures::Position& at) {
  const History history = example(at.back() == 1);
  std::map<std::uint64_t, std::size_t> byPoint;
  for (std::size_t i = 0; i < history.size(); ++i) {
    const std::uint64_t offset = kOffsets[i][static_cast<std::size_t>(at[i])];
    if (offset == kNever) continue;
    const std::uint64_t point = history[i].call + offset;
    RAFT_CHECK(point <= history[i].end, "a point lies inside its interval");
    RAFT_CHECK(!byPoint.contains(point), "no two operations share a point");
    byPoint[point] = i;
  }
  History prefix;
  std::vector<std::size_t> order;
  int wrong = -1;
  std::string held;  // the key's value at the wrong read
  for (const auto& [point, i] : byPoint) {
    order.push_back(i);
    if (wrong >= 0) continue;
    prefix.push_back(history[i]);
    prefix.back().call = prefix.back().end = point;
    if (rafttest::findContradiction(prefix)) wrong = static_cast<int>(i);
    if (history[i].isWrite) held = *history[i].value;
  }
  return Json::object({{"order", order}, {"wrong", wrong}, {"held", held}});
}

}  // namespace

int main() {
  std::vector<figures::Control> controls;
  for (const auto& offsets : kOffsets) {
    const std::string name(1, static_cast<char>('A' + controls.size()));
    controls.push_back(
        {name, figures::fromTo(0, static_cast<int>(offsets.size()) - 1), 1});
  }
  controls.push_back({"late", {0, 1}, 0});
  const std::vector<Json> histories = {described(example(false)),
                                       described(example(true))};
  figures::record(controls, Json::object({{"histories", histories}}), stateAt);
}
