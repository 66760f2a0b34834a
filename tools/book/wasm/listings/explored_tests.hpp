// Runs ordinary tests under the explorer, because a page has no threads.
//
// The tests were written for real threads, and would fail if a 30-second timeout could
// expire at any step. The search therefore tries only schedules without a preemption.
#pragma once

#include <memory>
#include <optional>
#include <type_traits>
#include <utility>

#include "explore/test.hpp"

namespace page {

inline explore::SearchResult search(void (*program)()) {
  return explore::explore(program, {.preemptions = 0, .steps = 5000});
}

/// The part of std::future that the tests use.
template <class T>
class Future {
 public:
  template <class Function>
  explicit Future(Function function)
      : thread_("caller", [result = result_, function] {
          if constexpr (std::is_void_v<T>) {
            function();
          } else {
            *result = function();
          }
        }) {}

  T get() {
    thread_.join();
    if constexpr (!std::is_void_v<T>) return std::move(**result_);
  }

 private:
  using Result = std::optional<std::conditional_t<std::is_void_v<T>, bool, T>>;

  std::shared_ptr<Result> result_ = std::make_shared<Result>();
  explore::Thread thread_;
};

template <class Function>
Future<std::invoke_result_t<Function>> async(Function function) {
  return Future<std::invoke_result_t<Function>>(std::move(function));
}

}  // namespace page

#define EXPLORED_TEST(suite, name, fixture)                                  \
  struct suite##name##Program : fixture {                                    \
    void TestBody() override;                                                \
    void play() {                                                            \
      SetUp();                                                               \
      TestBody();                                                            \
      TearDown();                                                            \
    }                                                                        \
  };                                                                         \
  GTEST_TEST(suite, name) {                                                  \
    explore::test::checkSchedulesWith([] { suite##name##Program().play(); }, \
                                      page::search);                         \
  }                                                                          \
  void suite##name##Program::TestBody()

#undef TEST
#undef TEST_F
#define TEST(suite, name) EXPLORED_TEST(suite, name, testing::Test)
#define TEST_F(fixture, name) EXPLORED_TEST(fixture, name, fixture)
