// Marks the changes between diagrams, and prints each record as one line of JSON.
#include "story.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <nlohmann/json.hpp>
#include <stdexcept>
#include <utility>

namespace story {

using Json = nlohmann::json;

template <typename T>
static Json orNull(const std::optional<T>& value) {
  return value ? Json(*value) : Json();
}

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Fact, text, value, was)

static void to_json(Json& out, const Cell& c) {
  out = {{"text", c.text},
         {"term", orNull(c.term)},
         {"look", c.look},
         {"changed", c.changed}};
  if (c.span != 1) out["span"] = c.span;
  if (c.text.empty() && !c.term && c.look.empty() && c.span == 1) out = "";  // a gap
}

static void to_json(Json& out, const Mark& m) {
  out = {{"at", orNull(m.at)}, {"from", orNull(m.from)},
         {"to", orNull(m.to)}, {"text", m.text},
         {"look", m.look},     {"rows", m.rows},
         {"value", m.value},   {"was", m.was}};
}

static void to_json(Json& out, const Row& r) {
  out = {{"title", r.title}, {"label", r.label}, {"state", r.state},
         {"from", r.from},   {"cells", r.cells}, {"commit", orNull(r.commit)},
         {"above", r.above}, {"below", r.below}, {"note", r.note}};
}

static void to_json(Json& out, const Lane& l) {
  out = {{"title", l.title},   {"label", l.label}, {"bars", l.bars},
         {"events", l.events}, {"above", l.above}, {"below", l.below}};
}

void sayLine(const std::string& line) {
  std::puts(line.c_str());
}

static void record(const char* kind, const Json& json) {
  say(kind, " ", json.dump(-1, ' ', false, Json::error_handler_t::replace));
}

static void recordPicture(const std::string& name, Json picture, const Extras& extras) {
  picture.update(
      {{"guides", extras.guides}, {"arrows", extras.arrows}, {"legend", extras.legend}});
  record("PICTURE", Json::array({name, picture}));
}

// The recorder inserts a call of this function in each function that has an attempt.
// STORY_ATTEMPT has the names of the chosen attempts, separated by spaces.
bool isAttempt(const char* name) {
  const char* chosen = std::getenv("STORY_ATTEMPT");
  return chosen != nullptr &&
         text(" ", chosen, " ").find(text(" ", name, " ")) != std::string::npos;
}

static std::map<std::string, std::vector<std::string>> executions;

// The recorder inserts a call of this function at each Line.
void executed(const char* name, const std::string& shown) {
  executions[name].push_back(shown);
}

std::string values(const Line& line, const std::string& label, std::size_t earlier) {
  const auto& all = executions[line.name];
  if (earlier >= all.size()) {
    throw std::logic_error(
        text("the line ", line.name, " ran only ", all.size(), " times"));
  }
  const std::string& shown = all[all.size() - 1 - earlier];
  record("VALUES", Json{line.name, line.text, label, shown});
  return shown;
}

Row Row::with(const std::vector<Fact>& facts) const {
  Row row = *this;
  row.note.insert(row.note.end(), facts.begin(), facts.end());
  return row;
}

Row Row::under(const std::string& heading) const {
  Row row = *this;
  row.title = heading;
  return row;
}

static void markValues(auto& now, const auto& before) {
  for (auto& one : now) {
    for (const auto& old : before) {
      if (old.text == one.text && old.value != one.value) one.was = old.value;
    }
  }
}

static void markChanges(Row& row, Row before) {
  markValues(row.note, before.note);
  markValues(row.above, before.above);
  markValues(row.below, before.below);
  std::map<Index, Cell> old;
  for (const Cell& cell : before.cells) {
    old[std::exchange(before.from, before.from + cell.span)] = cell;
  }
  Index index = row.from;
  for (Cell& cell : row.cells) {
    cell.changed = cell != old[std::exchange(index, index + cell.span)];
  }
}

Story::Story(Index first, Index last, std::string axis)
    : first_(first), last_(last), axis_(std::move(axis)) {}

void Story::startFrom(const std::vector<Row>& rows) {
  previous_.clear();
  for (const Row& row : rows) previous_[row.label] = row;
}

void Story::draw(const std::string& name, std::vector<Row> rows, const Extras& extras) {
  for (Row& row : rows) {
    if (row.isEvent) continue;
    Row& previous = previous_.try_emplace(row.label, row).first->second;
    markChanges(row, std::exchange(previous, row));
  }
  recordPicture(
      name,
      {{"kind", "cells"}, {"axis", axis_}, {"indexes", {first_, last_}}, {"row", rows}},
      extras);
}

void drawLanes(const std::string& name, const std::vector<Lane>& lanes,
               const Extras& extras, const std::string& axis,
               const std::vector<double>& ticks) {
  recordPicture(name,
                {{"kind", "lanes"}, {"axis", axis}, {"ticks", ticks}, {"row", lanes}},
                extras);
}

// Replaces GoogleTest's printer, so that all other output is the example's.
struct FailureRecorder : testing::EmptyTestEventListener {
  void OnTestPartResult(const testing::TestPartResult& result) override {
    if (!result.failed()) return;
    const char* file = result.file_name();
    const std::string place = file ? text(file, ":", result.line_number(), ": ") : "";
    record("FAILURE", place + result.message());
  }
};

}  // namespace story

int main(int argc, char** argv) {
  std::setvbuf(stdout, nullptr, _IOLBF, 0);  // an attempt may abort
  testing::InitGoogleTest(&argc, argv);
  auto& listeners = testing::UnitTest::GetInstance()->listeners();
  delete listeners.Release(listeners.default_result_printer());
  listeners.Append(new story::FailureRecorder);
  // An attempt may leave threads blocked, so no static object may be destroyed.
  std::_Exit(RUN_ALL_TESTS());
}
