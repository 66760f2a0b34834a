// Tested by explore/explore_test.cpp.
#include "explore/schedule.hpp"

#include <charconv>

namespace explore {

std::string encodeSchedule(const std::vector<int>& choices) {
  std::string schedule;
  int defaults = 0;
  for (const int choice : choices) {
    if (choice == 0) {
      ++defaults;
      continue;
    }
    if (defaults > 0) schedule += std::to_string(defaults);
    schedule += static_cast<char>('a' + choice - 1);
    defaults = 0;
  }
  return schedule.empty() ? "0" : schedule;
}

std::optional<std::vector<int>> decodeSchedule(std::string_view schedule) {
  constexpr int kMaxDefaults = 1'000'000;
  std::vector<int> choices;
  while (!schedule.empty()) {
    if (schedule.front() >= 'a' && schedule.front() <= 'z') {
      choices.push_back(schedule.front() - 'a' + 1);
      schedule.remove_prefix(1);
      continue;
    }
    int defaults = -1;
    const auto [end, error] =
        std::from_chars(schedule.data(), schedule.data() + schedule.size(), defaults);
    if (error != std::errc() || defaults < 0 || defaults > kMaxDefaults)
      return std::nullopt;
    choices.insert(choices.end(), static_cast<std::size_t>(defaults), 0);
    schedule.remove_prefix(static_cast<std::size_t>(end - schedule.data()));
  }
  return choices;
}

}  // namespace explore
