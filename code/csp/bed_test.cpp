// Threads that sleep at once. It is the process's choice, so it is tried in one of its
// own.
#include <gtest/gtest.h>

#include <cstdlib>

#include "csp/select.hpp"

namespace {

[[noreturn]] void playPingPong() {
  csp::Bed::useAlways();
  const auto ping = csp::Channel<int>::make(0), pong = csp::Channel<int>::make(0);
  csp::Thread other([&] {
    while (const auto ball = ping.recv()) pong.send(*ball + 1);
  });
  int ball = 0;
  while (ball < 2000) {
    csp::select(csp::send(ping, ball, [] {}),
                csp::recv(pong, [&](int back) { ball = back; }));
  }
  ping.close();
  other.join();
  std::_Exit(csp::Bed() ? 0 : 1);
}

TEST(Bed, NoWakeIsLost) {
  EXPECT_FALSE(csp::Bed());
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  EXPECT_EXIT(playPingPong(), testing::ExitedWithCode(0), "");
}

}  // namespace
