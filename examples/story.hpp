// What a story records for its chapter: output, diagrams, and the values in listings.
// docs/contributing/stories.rst explains how to write a story, and pictures.rst explains
// the fields of a diagram. Tested by tools/book/tests/scenes/test_stories.py.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/text.hpp"

namespace story {

using base::text;
using Index = std::uint64_t;

/// A named value in the note of a row. `Story` fills in `was` if the value has changed.
struct Fact {
  std::string text, value, was;
};

struct Cell {
  std::string text;
  std::optional<std::uint64_t> term;
  std::string look;
  Index span = 1;
  bool changed = false;

  bool operator==(const Cell&) const = default;
};

/// A pointer `at` an index, or a range `from` one index `to` another. A guide or an arrow
/// also names two `rows`, counted from 1.
struct Mark {
  std::optional<double> at, from, to;
  std::string text, look;
  std::vector<int> rows;
  std::string value, was;
};

struct Row {
  std::string title, label, state;
  Index from = 1;
  std::vector<Cell> cells;
  std::optional<Index> commit;
  std::vector<Mark> above, below;
  std::vector<Fact> note;
  bool isEvent = false;  ///< The row is no state, so it is never marked as changed.

  /// Returns a copy of the row with more facts in its note.
  Row with(const std::vector<Fact>& facts) const;
  /// Returns a copy of the row that starts a group with this heading.
  Row under(const std::string& heading) const;
};

struct Extras {
  std::vector<Mark> guides, arrows;
  std::vector<Cell> legend;
};

/// A line whose values a listing shows. The recorder reads these fields from the story's
/// source, so they must be literals. `text` is a piece of one line of `file`. Each
/// `{expression}` of `show` is evaluated after that line, or before it if `before` is
/// set.
struct Line {
  std::string name, file, text, show;
  bool before = false;
};

/// Records what `line` showed when it last ran, or `earlier` runs before that. Returns
/// the recorded text. A test of `Example` must not call it, because an attempt or a
/// reader's code lacks the line.
std::string values(const Line& line, const std::string& label, std::size_t earlier = 0);

/// Prints one line of the example's output. Any thread may call it.
void sayLine(const std::string& line);
void say(const auto&... parts) {
  sayLine(text(parts...));
}

/// The intervals and instants of one thread or node.
struct Lane {
  std::string title, label;
  std::vector<Mark> bars, events, above, below;
};

/// Records a diagram of lanes on a common time axis.
void drawLanes(const std::string& name, const std::vector<Lane>& lanes,
               const Extras& extras = {}, const std::string& axis = "time",
               const std::vector<double>& ticks = {});

/// Draws diagrams that share the indexes `first` to `last`, at most twelve.
class Story {
 public:
  Story(Index first, Index last, std::string axis = "index");

  /// Records a diagram, and marks how each row differs from the last row with its label.
  void draw(const std::string& name, std::vector<Row> rows, const Extras& extras = {});
  /// Replaces all the rows with which `draw` compares, for example after a branch.
  void startFrom(const std::vector<Row>& rows);

 private:
  Index first_, last_;
  std::string axis_;
  std::map<std::string, Row> previous_;
};

template <typename T>
Fact fact(const std::string& name, const T& value) {
  if constexpr (std::same_as<T, bool>) {
    return {name, value ? "true" : "false"};
  } else {
    return {name, text(value)};
  }
}

/// Returns a pointer to an index, which shows its name and its value.
inline Mark pointer(const std::string& name, Index index) {
  return {.at = index, .text = name, .value = text(index)};
}

/// Returns an entry's ID in the book's notation, such as 4/t3.
inline std::string entryId(Index index, std::uint64_t term) {
  return text(index, "/t", term);
}

/// Returns a row with one cell for each of the consecutive `entries`.
Row entriesRow(const std::string& label, const auto& entries) {
  Row row{.label = label};
  for (const auto& entry : entries) {
    if (row.cells.empty()) row.from = entry.index;
    row.cells.push_back({.term = entry.term});
  }
  return row;
}

}  // namespace story
