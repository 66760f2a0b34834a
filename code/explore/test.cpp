// Tested by explore/explore_test.cpp.
#include "explore/test.hpp"

#include <gtest/gtest-spi.h>

#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <string>

#include "explore/heap.hpp"
#include "explore/retold.hpp"

namespace explore::test {
namespace {

using Clock = std::chrono::steady_clock;

constexpr Limits kLimits = {.preemptions = 2, .steps = 300'000};

struct Place {
  std::string file;
  int line = 0;
};

// Intercepts GoogleTest's failed expectations, and fails the run in which they occur.
class FailureInterceptor final : public testing::ScopedFakeTestPartResultReporter {
 public:
  // GoogleTest allocates some state at its first failure. A dummy failure makes that
  // happen now, on the ordinary heap, because the state must outlive the run.
  explicit FailureInterceptor(Place test)
      : ScopedFakeTestPartResultReporter(INTERCEPT_ONLY_CURRENT_THREAD, &unused_),
        place(std::move(test)) {
    ADD_FAILURE() << "a dummy failure, which is ignored: " << 1 << 1.5;
  }

  void ReportTestPartResult(const testing::TestPartResult& result) override {
    if (!result.failed() || !scheduler().isRunning()) return;
    const int before = allocateFor(kNoThread);
    if (result.file_name() != nullptr) place = {result.file_name(), result.line_number()};
    allocateFor(before);
    scheduler().failAtNextStep(result.message());
  }

  Place place;  // the failed expectation, or the test for any other failure

 private:
  testing::TestPartResultArray unused_;
};

const testing::TestInfo& runningTest() {
  return *testing::UnitTest::GetInstance()->current_test_info();
}

// Replays the schedule and prints its trace as one line, which tools/judge/tests.js
// parses.
void printTrace(void (*program)(), const Verdict& verdict) {
  Retold retold("In the order " + verdict.order, verdict.order);
  scheduler().run(program, retold);
  retold.ends(verdict.failure);
  std::string trace = retold.json();
  for (char& c : trace) c = c == '\n' ? ' ' : c;
  std::printf("order: %s\n", trace.c_str());
}

// Prints the line that tools/book/lab/exploration/runs.py parses.
void printResult(const Verdict& verdict, double seconds) {
  const testing::TestInfo& test = runningTest();
  std::printf(R"(explored: {"test": "%s.%s", "order": "%s", "preemptions": %d, )"
              R"("orders": %llu, "whole": %s, "seconds": %.3f})"
              "\n",
              test.test_suite_name(), test.name(), verdict.order.c_str(),
              verdict.preemptions, static_cast<unsigned long long>(verdict.orders),
              verdict.isWhole ? "true" : "false", seconds);
}

const char* environment(const char* name) {
  return std::getenv(name);  // before any thread is started
}

// Searches within kLimits, unless `./book explore` has set the environment variables.
Verdict search(void (*program)()) {
  if (const char* const order = environment("EXPLORE_ORDER"))
    return replay(program, order);
  if (const char* const preemptions = environment("EXPLORE_PREEMPTIONS")) {
    const char* const seconds = environment("EXPLORE_SECONDS");
    const Clock::time_point start = Clock::now();
    const Verdict verdict = explore::explore(
        program, {.preemptions = std::atoi(preemptions),
                  .seconds = seconds == nullptr ? 1e9 : std::atof(seconds)});
    const std::chrono::duration<double> time = Clock::now() - start;
    printResult(verdict, time.count());
    return verdict;
  }
  return explore::explore(program, kLimits);
}

}  // namespace

void judge(void (*program)(), Verdict (*search)(void (*program)())) {
  const testing::TestInfo& test = runningTest();
  Verdict verdict;
  Place place;
  {
    const FailureInterceptor interceptor({test.file(), test.line()});
    verdict = search(program);
    const bool isReplay = environment("EXPLORE_ORDER") != nullptr;
    if (isReplay || !verdict.failure.empty()) printTrace(program, verdict);
    place = interceptor.place;
  }
  if (verdict.failure.empty()) return;
  GTEST_MESSAGE_AT_(place.file.c_str(), place.line, verdict.failure.c_str(),
                    testing::TestPartResult::kNonFatalFailure);
}

void everyOrder(void (*program)()) {
  judge(program, &search);
}

}  // namespace explore::test
