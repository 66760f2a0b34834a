// Macros for GoogleTest tests that run under the explorer.
//
//   EXPLORE(Channel, HandsOverWhatWasSent) {
//     const auto channel = csp::Channel<int>::make();
//     explore::Thread sender("sender", [&] { channel.send(7); });
//     EXPECT_EQ(channel.recv(), 7);
//   }
//
// The body runs once for each schedule that the explorer tries; see explore.hpp. The
// first failing schedule fails the test, and is printed step by step. Tests need no
// timeouts, because the explorer detects a deadlock immediately.
//
// Tested by explore/explore_test.cpp.
#pragma once

#include <gtest/gtest.h>

#include "csp/wait_until.hpp"
#include "explore/explore.hpp"
#include "explore/thread.hpp"

namespace explore {

namespace test {

/// Explores the program, and fails the running test if a schedule fails. The search stops
/// after 300,000 steps, even if untried schedules remain.
void checkSchedules(void (*program)());

/// Like checkSchedules, but with `search` as the search strategy.
void checkSchedulesWith(void (*program)(), SearchResult (*search)(void (*program)()));

/// The fixture of a test that has none.
struct NoFixture {};

/// The empty handler, for a select case that needs no action.
inline const auto nothing = [] {};

}  // namespace test
}  // namespace explore

/// Declares a test that runs under the explorer.
#define EXPLORE(suite, name) EXPLORE_WITH(suite, name, ::explore::test::NoFixture)

/// Like EXPLORE, but the body is a member of `fixture`, which is constructed for each
/// run.
#define EXPLORE_F(fixture, name) EXPLORE_WITH(fixture, name, fixture)

/// The common implementation of EXPLORE and EXPLORE_F.
#define EXPLORE_WITH(suite, name, fixture)                                \
  struct suite##name##Program : fixture {                                 \
    void play();                                                          \
  };                                                                      \
  TEST(suite, name) {                                                     \
    explore::test::checkSchedules([] { suite##name##Program().play(); }); \
  }                                                                       \
  void suite##name##Program::play()
