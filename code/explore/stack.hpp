// Stack: the stack of one explored thread, a fiber. A fiber can be suspended and resumed,
// so many fibers take turns on one operating-system thread.
//
// A switch needs no system call. A stack can also be restarted at any moment, which
// discards its frames without running destructors; the explorer abandons a run that way.
//
// Tested by explore/explore_test.cpp.
#pragma once

#include <array>
#include <cstddef>

namespace explore {

/// The saved registers with which a fiber is resumed.
struct FiberContext {
  alignas(16) std::array<std::byte, 512> registers;
};

/// Saves the current context in `from`, and resumes `to`. Returns when another fiber
/// resumes `from`.
void switchContext(FiberContext& from, FiberContext& to);

/// Resumes `to` without saving the current context.
[[noreturn]] void resumeContext(FiberContext& to);

/// A stack and the function that runs on it.
class Stack {
 public:
  /// `body` must not return.
  explicit Stack(void (*body)()) : body_(body) {}
  Stack(const Stack&) = delete;

  /// The context in which the fiber was suspended, or its start.
  FiberContext saved = {};

  /// Resets the stack, so that the next switch to `saved` runs the body from its start.
  void rewind();

 private:
  static void run();
  void prepare();

  void (*const body_)();
  FiberContext top_ = {};
  bool isPrepared_ = false;
};

}  // namespace explore
