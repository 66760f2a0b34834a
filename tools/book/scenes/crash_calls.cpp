// Makes a story print the addresses on its stack when it crashes. example.py finds
// their lines.
#include <execinfo.h>
#include <signal.h>
#include <stdio.h>
#include <unistd.h>

namespace crash_calls {

void print(int signal) {
  void* calls[64];
  const int count = backtrace(calls, 64);
  for (int i = 0; i < count; ++i) {
    // A return address belongs to the instruction after the call.
    dprintf(STDOUT_FILENO, "CALL %p\n", static_cast<char*>(calls[i]) - 1);
  }
  raise(signal);
}

const bool kInstalled = [] {
  static char spare[1 << 17];  // an endless recursion uses up the ordinary stack
  const stack_t stack{.ss_sp = spare, .ss_size = sizeof spare};
  sigaltstack(&stack, nullptr);
  struct sigaction action {};
  action.sa_handler = print;
  action.sa_flags = SA_ONSTACK | SA_RESETHAND;
  for (const int signal : {SIGABRT, SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGTRAP}) {
    sigaction(signal, &action, nullptr);
  }
  return true;
}();

}  // namespace crash_calls
