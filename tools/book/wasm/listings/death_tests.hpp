// EXPECT_DEATH for a page, which cannot fork.
//
// A test's first run only announces its death statements. For each of them,
// tools/site/play/js/listings/tests.js then runs the test again, with the statement's
// number in DEATH_STATEMENT, and checks that the program aborts with the right message.
#pragma once

#include <gtest/gtest.h>

#include <cstdio>
#include <cstdlib>
#include <string>

namespace page {

/// Returns whether this run executes the death statement that the test has reached.
inline bool isChosen(const char* file, int line, const std::string& pattern) {
  static int reached = 0;
  const char* const chosen = std::getenv("DEATH_STATEMENT");
  if (chosen != nullptr && std::atoi(chosen) != reached++) return false;
  std::printf("death: %s:%d %s\n", file, line, pattern.c_str());
  std::fflush(stdout);
  return chosen != nullptr;
}

}  // namespace page

#define EXPECT_DEATH(statement, pattern)               \
  do {                                                 \
    if (page::isChosen(__FILE__, __LINE__, pattern)) { \
      statement;                                       \
      std::_Exit(0);                                   \
    }                                                  \
  } while (false)
