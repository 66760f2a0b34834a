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

#include "explore/decision.hpp"

namespace explore {

/// Encodes the choices as a schedule string.
std::string encodeSchedule(const std::vector<int>& choices);

/// Decodes a schedule string, or returns nothing if the string is malformed.
std::optional<std::vector<int>> decodeSchedule(std::string_view schedule);

/// A chooser that repeats the given choices, and then always takes the default.
class Replay final : public Chooser {
 public:
  explicit Replay(std::vector<int> choices) : choices_(std::move(choices)) {}

  int choose(const Decision& decision) override {
    const int choice = depth_ < choices_.size() ? choices_[depth_] : 0;
    ++depth_;
    return choice < decision.ways ? choice : 0;
  }

 private:
  const std::vector<int> choices_;
  std::size_t depth_ = 0;
};

}  // namespace explore

// Saved answers to the exercise "The failure that passes on replay" define the two
// functions under their former names. Only a macro can rename a definition.
#define orderOf encodeSchedule  ///< See encodeSchedule.
#define waysOf decodeSchedule   ///< See decodeSchedule.
