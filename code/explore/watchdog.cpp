// The signal handlers run on their own stack, and leave through longjmp. That is allowed
// for a signal that the program itself causes. The timer's handler jumps only if a thread
// is stuck between two operations, where it is not changing the explorer's state.
// Tested by explore/explore_test.cpp.
#include "explore/watchdog.hpp"

#include <sys/time.h>

#include <array>
#include <csignal>
#include <cstdint>

#include "explore/scheduler.hpp"

namespace explore {
namespace {

constexpr int kSeconds = 1;
std::array<char, 65536> stack;
std::uint64_t stepsBefore = 0;

void onCrash(int signal) {
  if (scheduler().isRunning()) scheduler().fail("the program crashes");
  std::signal(signal, SIG_DFL);
  std::raise(signal);
}

// Called after each second of CPU time. A run normally takes far less, so an unchanged
// step count means that the program loops without reaching a scheduling point.
void checkProgress(int) {
  if (!scheduler().isRunning()) return;
  const std::uint64_t steps = scheduler().totalSteps();
  if (steps == stepsBefore) scheduler().fail("the program is in an endless loop");
  stepsBefore = steps;
}

void handle(int signal, void (*handler)(int)) {
  struct sigaction action = {};
  action.sa_handler = handler;
  action.sa_flags = SA_ONSTACK | SA_NODEFER | SA_RESTART;
  sigaction(signal, &action, nullptr);
}

void setTimer(int seconds) {
  const itimerval every = {.it_interval = {.tv_sec = seconds, .tv_usec = 0},
                           .it_value = {.tv_sec = seconds, .tv_usec = 0}};
  setitimer(ITIMER_VIRTUAL, &every, nullptr);
}

}  // namespace

Watchdog::Watchdog() {
  stack_t own = {};
  own.ss_sp = stack.data();
  own.ss_size = stack.size();
  sigaltstack(&own, nullptr);
  for (const int signal : {SIGSEGV, SIGBUS, SIGFPE, SIGABRT}) handle(signal, &onCrash);
  handle(SIGVTALRM, &checkProgress);
  setTimer(kSeconds);
}

Watchdog::~Watchdog() {
  setTimer(0);
  for (const int signal : {SIGSEGV, SIGBUS, SIGFPE, SIGABRT, SIGVTALRM}) {
    std::signal(signal, SIG_DFL);
  }
}

}  // namespace explore
