// Replaces csp/thread_safety.hpp in the exercises of a page, which runs a single thread
// and has no std::mutex. It declares only what code that never waits needs.
#pragma once

#define RAFT_GUARDED_BY(mutex)
#define RAFT_REQUIRES(...)

namespace csp {

class AnnotatedMutex {
 public:
  AnnotatedMutex() {}  // not trivial, so that clang does not report an unused field
};

class MutexLock {
 public:
  explicit MutexLock(AnnotatedMutex& /*mutex*/) {}
  MutexLock(const MutexLock&) = delete;
};

}  // namespace csp
