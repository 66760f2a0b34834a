// EXPECT_DEATH for a page, which cannot fork.
//
// A test's first run only records its death statements in GoogleTest's report, which the
// reader's debug output cannot disturb. For each statement,
// tools/site/play/js/listings/tests.js then runs the test again, with the statement's
// number in DEATH_STATEMENT, and checks that the program aborts with the right message.
#pragma once

#include <gtest/gtest.h>

#include <cstdlib>
#include <string>

namespace page {

/// Returns whether this run executes the death statement that the test has reached.
inline bool isChosen(const char* file, int line, const std::string& pattern) {
  static int reached = 0;
  const std::string number = std::to_string(reached++);
  const std::string place = std::string(file) + ":" + std::to_string(line);
  testing::Test::RecordProperty("death" + number, place + " " + pattern);
  const char* const chosen = std::getenv("DEATH_STATEMENT");
  return chosen != nullptr && chosen == number;
}

}  // namespace page

#define EXPECT_DEATH(statement, pattern)               \
  do {                                                 \
    if (page::isChosen(__FILE__, __LINE__, pattern)) { \
      statement;                                       \
      std::_Exit(0);                                   \
    }                                                  \
  } while (false)
