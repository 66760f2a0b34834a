// A new stack is entered once with ucontext. All later switches use _setjmp and _longjmp,
// which avoid the system calls of ucontext.
// Tested by explore/explore_test.cpp.
#include "explore/stack.hpp"

#include <sys/mman.h>
#include <ucontext.h>

#include <csetjmp>
#include <cstddef>

#include "base/check.hpp"

namespace explore {
namespace {

constexpr std::size_t kSize = std::size_t{512} * 1024;
constexpr std::size_t kGuard = 4096;  // a guard page, so that an overflow crashes

std::jmp_buf& registersIn(FiberContext& saved) {
  static_assert(sizeof(std::jmp_buf) <= sizeof(saved.registers));
  return *reinterpret_cast<std::jmp_buf*>(saved.registers.data());
}

Stack* starting = nullptr;  // the stack that is being prepared
ucontext_t preparer;

}  // namespace

void switchContext(FiberContext& from, FiberContext& to) {
  if (_setjmp(registersIn(from)) == 0) _longjmp(registersIn(to), 1);
}

void resumeContext(FiberContext& to) {
  _longjmp(registersIn(to), 1);
}

void Stack::rewind() {
  if (!isPrepared_) prepare();
  saved = top_;
}

void Stack::prepare() {
  void* const memory =
      mmap(nullptr, kSize, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  RAFT_CHECK(memory != MAP_FAILED, "there is memory for a stack");
  mprotect(memory, kGuard, PROT_NONE);

  ucontext_t context;
  getcontext(&context);
  context.uc_stack.ss_sp = memory;
  context.uc_stack.ss_size = kSize;
  context.uc_link = nullptr;
  makecontext(&context, &Stack::run, 0);
  starting = this;
  swapcontext(&preparer, &context);
  isPrepared_ = true;
}

// The first call only saves its registers in `top_`, and returns to `prepare`. Each later
// switch to `top_` returns from the same _setjmp, and runs the body.
void Stack::run() {
  Stack* const self = starting;
  if (_setjmp(registersIn(self->top_)) == 0) setcontext(&preparer);
  self->body_();
}

}  // namespace explore
