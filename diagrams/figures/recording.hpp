// Recording: the JSON that an interactive figure is drawn from.
//
// A figure's program runs the book's code once for every position of the figure's
// controls, and records the resulting state. The page only looks up and draws states.
//
// Tested by the check `scenes`, which compares the output with diagrams/recordings.
#pragma once

#include <concepts>
#include <cstdio>
#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/check.hpp"
#include "base/text.hpp"

namespace figures {

/// A JSON value, stored as its text.
class Json {
 public:
  /// The members of an object, in order.
  using Members = std::initializer_list<std::pair<std::string_view, Json>>;

  template <base::Number T>
  Json(T number) : text_(base::text(number)) {}

  template <std::same_as<bool> T>
  Json(T flag) : text_(flag ? "true" : "false") {}

  Json(const char* words) : Json(std::string(words)) {}

  Json(const std::string& words) : text_(base::text("\"", words, "\"")) {
    RAFT_CHECK(words.find_first_of("\"\\\n") == words.npos, "no string needs escaping");
  }

  template <typename T>
  Json(const std::vector<T>& items) {
    for (const T& item : items) append(Json(item).text_);
    text_ = base::text("[", text_, "]");
  }

  /// Returns an object with these members.
  static Json object(Members members) {
    Json json;
    for (const auto& [name, value] : members) {
      json.append(base::text("\"", name, "\":", value.text_));
    }
    json.text_ = base::text("{", json.text_, "}");
    return json;
  }

  /// Returns the value without white space.
  const std::string& text() const { return text_; }

 private:
  Json() = default;
  void append(const std::string& item) { text_ += text_.empty() ? item : "," + item; }

  std::string text_;
};

/// A control of a figure. Its label is in the script that draws the figure.
struct Control {
  std::string name;
  std::vector<int> values;  ///< The values that the reader can choose, in order.
  int initial = 0;          ///< The value that is shown first, and in print.
};

/// One value for each control.
using Position = std::vector<int>;

/// Returns the numbers from `first` to `last`, inclusive.
inline std::vector<int> fromTo(int first, int last) {
  std::vector<int> numbers;
  for (int number = first; number <= last; ++number) numbers.push_back(number);
  return numbers;
}

/// Returns every combination of the controls' values.
inline std::vector<Position> positionsOf(const std::vector<Control>& controls) {
  std::vector<Position> positions(1);
  for (const Control& control : controls) {
    for (const Position& shorter : std::exchange(positions, {})) {
      for (const int value : control.values) {
        positions.emplace_back(shorter).push_back(value);
      }
    }
  }
  return positions;
}

/// Prints a recording: the controls, the facts that all states share, and on one line
/// each, the state that `run` returns for every position.
template <std::invocable<const Position&> Run>
void record(const std::vector<Control>& controls, const Json& shared, Run run) {
  std::vector<Json> described;
  for (const auto& [name, values, initial] : controls) {
    described.push_back(
        Json::object({{"name", name}, {"values", values}, {"initial", initial}}));
  }
  std::printf("{\"controls\":%s,\n\"shared\":%s,\n\"states\":{",
              Json(described).text().c_str(), shared.text().c_str());
  const char* separator = "";
  for (const Position& position : positionsOf(controls)) {
    std::printf("%s\n\"%s\":%s", std::exchange(separator, ","),
                Json(position).text().c_str(), run(position).text().c_str());
  }
  std::puts("\n}}");
}

}  // namespace figures
