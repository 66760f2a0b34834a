// Replaces examples/story.cpp in a page, which prints a run and draws nothing.
// tools/site/play/js/listings/repair.js reads the output.
#pragma once

#include <gtest/gtest.h>

#include <cstdio>
#include <cstdlib>
#include <sstream>
#include <stdexcept>

#include "story.hpp"

namespace story {

void sayLine(const std::string& text) {
  std::istringstream lines(text + "\n");
  for (std::string line; std::getline(lines, line);) {
    std::printf("[ SAY ] %s\n", line.c_str());
  }
  std::fflush(stdout);  // the reader's code may abort
}

Row Row::with(const std::vector<Fact>&) const {
  return *this;
}
Row Row::under(const std::string&) const {
  return *this;
}
Story::Story(Index, Index, std::string) {}
void Story::startFrom(const std::vector<Row>&) {}
void Story::draw(const std::string&, std::vector<Row>, const Extras&) {}
void drawLanes(const std::string&, const std::vector<Lane>&, const Extras&,
               const std::string&, const std::vector<double>&) {}

/// A page has no exceptions, so example.py replaces each `throw` by a call of this
/// function.
[[noreturn]] void stop(const auto& exception, const char* file, int line) {
  if constexpr (requires { exception.what(); }) {
    ADD_FAILURE_AT(file, line) << exception.what();
    std::puts("[ STOPPED ]");
  }
  std::exit(1);
}

}  // namespace story

#undef EXPECT_THROW
#undef ASSERT_THROW
#define EXPECT_THROW(statement, type) ADD_FAILURE() << "A page has no exceptions. "
#define ASSERT_THROW EXPECT_THROW
