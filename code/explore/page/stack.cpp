// Fibers in a browser. WebAssembly cannot switch stacks by itself, but JavaScript can
// suspend one call and resume another, as tools/site/play/js/compiler/stacks.js does.
// Tested by tools/site/pages_test/exercises.mjs.
#include "explore/stack.hpp"

#include <cstddef>
#include <cstdlib>

extern "C" {
[[clang::import_module("stacks"), clang::import_name("change")]] void changeStack(
    int from, int to);
[[clang::import_module("stacks"), clang::import_name("leave")]] void leaveStack(int to);
[[clang::import_module("stacks"), clang::import_name("rewind")]] void rewindStack(
    int stack, void (*body)(), char* top);

[[clang::export_name("runOnStack")]] void runOnStack(void (*body)()) {
  body();
}
}

namespace explore {
namespace {

constexpr std::size_t kSize = std::size_t{256} * 1024;

struct Fiber {
  int stack = 0;        // the stack's ID in stacks.js; 0 is the initial stack
  char* top = nullptr;  // the initial stack pointer
};

Fiber& fiberAt(FiberContext& saved) {
  return *reinterpret_cast<Fiber*>(saved.registers.data());
}

int stacks = 0;

}  // namespace

void switchContext(FiberContext& from, FiberContext& to) {
  changeStack(fiberAt(from).stack, fiberAt(to).stack);
}

void resumeContext(FiberContext& to) {
  leaveStack(fiberAt(to).stack);
  std::abort();  // unreachable
}

void Stack::rewind() {
  if (!isPrepared_) prepare();
  saved = top_;
  rewindStack(fiberAt(top_).stack, body_, fiberAt(top_).top);
}

void Stack::prepare() {
  char* const memory = static_cast<char*>(std::malloc(kSize));
  if (memory == nullptr) std::abort();
  fiberAt(top_) = {.stack = ++stacks, .top = memory + kSize};
  isPrepared_ = true;
}

}  // namespace explore
