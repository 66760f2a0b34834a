// Encodes a schedule, the list of choices of a run, as a short string, and replays it.
//
// Most choices are the default, 0. A number counts consecutive default choices, and a
// letter is another choice: "12a3b" means twelve defaults, choice 1, three defaults,
// choice 2, and defaults from then on.
//
// Tested by explore/explore_test.cpp.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "explore/fork.hpp"

namespace explore {

/// Encodes the choices as a schedule string.
std::string orderOf(const std::vector<int>& ways);

/// Decodes a schedule string, or returns nothing if the string is malformed.
std::optional<std::vector<int>> waysOf(std::string_view order);

/// A chooser that repeats the given choices, and then always takes the default.
class Replay final : public Chooser {
 public:
  explicit Replay(std::vector<int> ways) : ways_(std::move(ways)) {}

  int choose(const Fork& fork) override {
    const int way = depth_ < ways_.size() ? ways_[depth_] : 0;
    ++depth_;
    return way < fork.ways ? way : 0;
  }

 private:
  const std::vector<int> ways_;
  std::size_t depth_ = 0;
};

}  // namespace explore
