// A signal handler that prints a backtrace and then lets the signal end the program. It
// is preloaded into a reader's programs, and compiled into graded programs.
// tools/judge/terminal/place.mjs parses its output.
#include <execinfo.h>
#include <link.h>
#include <signal.h>
#include <stdio.h>
#include <ucontext.h>
#include <unistd.h>

#include <array>
#include <cstddef>
#include <cstdint>

namespace {

constexpr int kFrames = 64;
constexpr std::uintptr_t kNullPageBytes = 4096;

std::uintptr_t base = 0;  // the program's load address
pid_t testProcess = 0;
// The handler needs its own stack, because the crash may be a stack overflow.
alignas(16) std::array<char, 256 * 1024> signalStack;

int firstObject(dl_phdr_info* info, std::size_t, void*) {
  base = info->dlpi_addr;
  return 1;  // the program itself comes first
}

std::uintptr_t programCounter([[maybe_unused]] void* context) {
#if defined(__x86_64__)
  const auto& registers = static_cast<ucontext_t*>(context)->uc_mcontext.gregs;
  return static_cast<std::uintptr_t>(registers[REG_RIP]);
#elif defined(__aarch64__)
  return static_cast<ucontext_t*>(context)->uc_mcontext.pc;
#else
  return 0;
#endif
}

void onSignal(int number, siginfo_t* info, void* context) {
  // The output of a death test's child process is part of that test's result.
  if (getpid() != testProcess) return static_cast<void>(raise(number));
  const auto address = reinterpret_cast<std::uintptr_t>(info->si_addr);
  if (number == SIGSEGV && info->si_code == SEGV_MAPERR && address < kNullPageBytes) {
    dprintf(STDERR_FILENO, "\nnull pointer dereference\n");
  }
  const std::uintptr_t at = programCounter(context);
  std::array<void*, kFrames> frames{};
  const int count = backtrace(frames.data(), kFrames);
  dprintf(STDERR_FILENO, "\ncrashed at");
  for (int i = 0; i < count; ++i) {
    const auto frame =
        reinterpret_cast<std::uintptr_t>(frames[static_cast<std::size_t>(i)]);
    // A caller's frame holds the return address, which is just after the call.
    dprintf(STDERR_FILENO, " %zx", frame - base - (frame == at ? 0 : 1));
  }
  dprintf(STDERR_FILENO, "\n");
  raise(number);  // SA_RESETHAND has restored the default action
}

[[gnu::constructor]] void installHandler() {
  testProcess = getpid();
  dl_iterate_phdr(firstObject, nullptr);
  std::array<void*, 1> first{};
  backtrace(first.data(), 1);  // loads the unwinder, which is unsafe in a handler
  stack_t stack{};
  stack.ss_sp = signalStack.data();
  stack.ss_size = signalStack.size();
  sigaltstack(&stack, nullptr);
  struct sigaction action {};
  action.sa_sigaction = onSignal;
  action.sa_flags = SA_SIGINFO | SA_ONSTACK | static_cast<int>(SA_RESETHAND);
  // The checker sends SIGUSR2, which dumps no core, if a test uses too much memory.
  for (const int number : {SIGSEGV, SIGABRT, SIGFPE, SIGILL, SIGTRAP, SIGBUS, SIGUSR2}) {
    sigaction(number, &action, nullptr);
  }
}

}  // namespace
