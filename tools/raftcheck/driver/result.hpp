// Prints the result of a test, as text or as JSON.
// Tested by tools/book/tests/raftcheck/test_failures.py.
#pragma once

#include <string>

#include "raftcheck/core/check.hpp"
#include "raftcheck/driver/arguments.hpp"
#include "raftcheck/driver/files.hpp"

namespace raftcheck {

/// A finished test.
struct TestResult {
  Verdict verdict = {};
  FailureFiles files = {};  ///< Empty unless a failure was saved.
  std::string replayCommand = {};
};

/// Returns 0 for a pass, 1 for a violation and 2 for a protocol error.
int exitStatusOf(const Verdict& verdict);

/// Prints the result. A protocol error goes to standard error, also with --json.
void printResult(const Arguments& arguments, const TestResult& result);

/// Prints a line that starts with "raftcheck: " to standard error.
void printError(const std::string& message);

}  // namespace raftcheck
