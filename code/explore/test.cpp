// Tested by explore/explore_test.cpp.
#include "explore/test.hpp"

#include <gtest/gtest-spi.h>

#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <string>

#include "explore/heap.hpp"
#include "explore/traced_replay.hpp"

namespace explore::test {
namespace {

using Clock = std::chrono::steady_clock;

constexpr Limits kLimits = {.preemptions = 2, .steps = 300'000};

struct SourceLocation {
  std::string file;
  int line = 0;
};

// Intercepts GoogleTest's failed expectations, and fails the run in which they occur.
class FailureInterceptor final : public testing::ScopedFakeTestPartResultReporter {
 public:
  // GoogleTest allocates some state at its first failure. A dummy failure makes that
  // happen now, on the ordinary heap, because the state must outlive the run.
  explicit FailureInterceptor(SourceLocation test)
      : ScopedFakeTestPartResultReporter(INTERCEPT_ONLY_CURRENT_THREAD, &unused_),
        location(std::move(test)) {
    ADD_FAILURE() << "a dummy failure, which is ignored: " << 1 << 1.5;
  }

  void ReportTestPartResult(const testing::TestPartResult& result) override {
    if (!result.failed() || !scheduler().isRunning()) return;
    const int before = allocateFor(kNoThread);
    if (result.file_name() != nullptr)
      location = {result.file_name(), result.line_number()};
    allocateFor(before);
    scheduler().failAtNextStep(result.message());
  }

  SourceLocation location;  // the failed expectation, or the test for any other failure

 private:
  testing::TestPartResultArray unused_;
};

const testing::TestInfo& runningTest() {
  return *testing::UnitTest::GetInstance()->current_test_info();
}

// Replays the schedule and prints its trace as one line, which tools/judge/tests.js
// parses.
void printTrace(void (*program)(), const SearchResult& result) {
  TracedReplay traced("In the order " + result.schedule, result.schedule);
  scheduler().run(program, traced);
  traced.noteFailure(result.failure);
  std::string trace = traced.json();
  for (char& c : trace) c = c == '\n' ? ' ' : c;
  std::printf("order: %s\n", trace.c_str());
}

// Prints the line that tools/book/lab/exploration/runs.py parses.
void printResult(const SearchResult& result, double seconds) {
  const testing::TestInfo& test = runningTest();
  std::printf(R"(explored: {"test": "%s.%s", "order": "%s", "preemptions": %d, )"
              R"("orders": %llu, "whole": %s, "seconds": %.3f})"
              "\n",
              test.test_suite_name(), test.name(), result.schedule.c_str(),
              result.preemptions, static_cast<unsigned long long>(result.runs),
              result.isComplete ? "true" : "false", seconds);
}

const char* environment(const char* name) {
  return std::getenv(name);  // before any thread is started
}

// Searches within kLimits, unless `./book explore` has set the environment variables.
SearchResult search(void (*program)()) {
  if (const char* const schedule = environment("EXPLORE_ORDER"))
    return replay(program, schedule);
  if (const char* const preemptions = environment("EXPLORE_PREEMPTIONS")) {
    const char* const seconds = environment("EXPLORE_SECONDS");
    const Clock::time_point start = Clock::now();
    const SearchResult result = explore::explore(
        program, {.preemptions = std::atoi(preemptions),
                  .seconds = seconds == nullptr ? 1e9 : std::atof(seconds)});
    const std::chrono::duration<double> time = Clock::now() - start;
    printResult(result, time.count());
    return result;
  }
  return explore::explore(program, kLimits);
}

}  // namespace

void checkSchedulesWith(void (*program)(), SearchResult (*search)(void (*program)())) {
  const testing::TestInfo& test = runningTest();
  SearchResult result;
  SourceLocation location;
  {
    const FailureInterceptor interceptor({test.file(), test.line()});
    result = search(program);
    const bool isReplay = environment("EXPLORE_ORDER") != nullptr;
    if (isReplay || !result.failure.empty()) printTrace(program, result);
    location = interceptor.location;
  }
  if (result.failure.empty()) return;
  GTEST_MESSAGE_AT_(location.file.c_str(), location.line, result.failure.c_str(),
                    testing::TestPartResult::kNonFatalFailure);
}

void checkSchedules(void (*program)()) {
  checkSchedulesWith(program, &search);
}

}  // namespace explore::test
