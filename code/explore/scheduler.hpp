// Scheduler: runs a program's threads one at a time, and lets a Chooser decide which
// thread continues before each operation of csp/machine.hpp.
//
// Each atomic, mutex, condition variable and thread exit has a SharedObject. A thread
// calls point() before it accesses a shared object, and other threads may run during that
// call. Between two such scheduling points, no other thread runs.
//
// The memory model is sequential consistency: every thread sees a write immediately. Bugs
// that need a weaker memory model are left to ThreadSanitizer.
//
// The clock does not advance while threads run. Advancing it is one more choice.
//
// Tested by explore/explore_test.cpp.
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <string>

#include "explore/decision.hpp"
#include "explore/stack.hpp"

namespace explore {

constexpr int kMaxThreads = 8;  ///< The most threads in one program.

/// In Decision::threads, the choice to advance the clock.
constexpr int kAdvanceClock = kMaxThreads;

/// The time since the start of the run.
using Time = std::chrono::nanoseconds;
constexpr Time kNever = Time::max();  ///< The deadline of a wait without a timeout.

/// The scheduler's record of one shared object.
class SharedObject {
 public:
  constexpr SharedObject() = default;
  ~SharedObject();
  SharedObject(const SharedObject&) = delete;
  SharedObject& operator=(const SharedObject&) = delete;

 private:
  friend class Scheduler;
  static constexpr std::uint32_t kAlive = 0x600DCAFE;

  std::uint32_t alive_ = kAlive;
  std::uint64_t written_ = 0;  // hash of the last write and its history
  std::uint64_t read_ = 0;     // sum of the hashes of the reads since that write
};

/// The function of a thread. The thread deletes this object when the function returns.
struct Work {
  virtual ~Work() = default;
  virtual void run() = 0;  ///< Called once, on the new thread.
};

/// How a run ended: it finished, the chooser abandoned it, or it failed.
enum class End { Done, Abandoned, Failed };

/// The single scheduler, which a program's threads call through csp/machine.hpp.
class Scheduler {
 public:
  /// Runs the program from its start, and lets `chooser` make every decision.
  End run(void (*program)(), Chooser& chooser);

  /// Returns the failure message of the last run, or "" if that run did not fail.
  const std::string& failure() const { return failure_; }

  /// Returns whether a run is in progress. Outside a run, operations are not scheduled.
  bool isRunning() const { return chooser_ != nullptr; }

  /// A scheduling point, at which other threads may run. Fails the run if one of them has
  /// destroyed `object`.
  void point(const SharedObject& object);

  void recordRead(SharedObject& object);   ///< Records a read by the current thread.
  void recordWrite(SharedObject& object);  ///< Records a write by the current thread.

  /// Blocks until another thread wakes `object`, and returns false on a timeout at
  /// `until`. `why` describes the wait in the message of a deadlock.
  bool sleep(SharedObject& object, const char* why, Time until = kNever);

  /// Wakes all threads that are blocked on `object`.
  void wakeAll(SharedObject& object);

  /// Wakes one thread that is blocked on `object`. The chooser picks the thread.
  void wakeOne(SharedObject& object);

  /// Lets other threads run. If no other thread has written since the caller's previous
  /// yield, the caller is polling, and is suspended until such a write.
  void yield();

  /// Lets other threads run until one of them writes. Returns false if no thread can run
  /// and no timeout is pending.
  bool runOthers();

  /// Returns a number below `limit`, which the chooser picks. The default is the highest.
  std::uint32_t roll(std::uint32_t limit);

  /// Starts a thread and returns its number, which is never 0.
  int startThread(Work* work);
  void join(int thread);    ///< Blocks until the thread has ended.
  void detach(int thread);  ///< Allows the run to end before the thread does.

  Time now();  ///< Returns the simulated time.

  /// Returns this run's singleton for `key`, which `make` creates on the first call.
  void* singleton(const void* key, void* (*make)());

  /// Ends the run as a failure with the message `why`.
  [[noreturn]] void fail(const std::string& why);

  /// Like `fail`, but returns to the caller, and ends the run at the next scheduling
  /// point. Only the message of the first call is kept.
  void failAtNextStep(const char* why);

  /// Names the most recently started thread. `name` must outlive the run.
  void nameNewest(const char* name) { threads_[index(threadCount_ - 1)].name = name; }

  /// Returns a thread's name.
  const char* nameOf(int thread) const;

  /// Returns the total number of steps in all runs.
  std::uint64_t totalSteps() const { return totalSteps_ + steps_; }

 private:
  enum class State : std::uint8_t { Absent, Ready, Polling, Asleep, Ended };

  struct Thread {
    State state = State::Absent;
    bool isDetached = false;
    bool wasWoken = false;
    const SharedObject* waitsFor = nullptr;
    const char* why = "";
    Time until = kNever;
    std::uint64_t historyHash = 0;
    std::uint64_t writes = 0;      // writes by this thread
    std::uint64_t writesSeen = 0;  // writes by other threads at its last yield
    const char* name = "";
    Work* work = nullptr;
  };

  struct Singleton {
    const void* key = nullptr;
    void* object = nullptr;
  };

  static constexpr std::size_t index(int thread) {
    return static_cast<std::size_t>(thread);
  }

  static void runThread();
  static Stack& stackOf(int thread);

  void reset(void (*program)(), Chooser& chooser);
  Thread& current() { return threads_[index(current_)]; }
  bool isRunnable(const Thread& thread) const;
  bool hasUnseenWrites(const Thread& thread) const;
  int listRunnable(bool mayStay, std::array<int, kMaxThreads + 1>& out) const;
  bool isTimeoutPending() const;
  void next(bool mayStay, bool isVoluntary);
  void switchTo(int thread);
  void advanceClock();
  void handleNoRunnableThread();
  std::string describeBlockedThreads() const;
  void endThread();
  void hashOperation(std::uint64_t what);
  int chooseRandom(int count);
  std::uint64_t stateHash(bool isVoluntary, const int* ids, int count) const;
  [[noreturn]] void finish(End end);

  std::array<Thread, kMaxThreads> threads_;
  std::array<SharedObject, kMaxThreads> threadExits_;
  std::array<Singleton, 4> singletons_;
  int threadCount_ = 0;
  int current_ = 0;
  int liveThreads_ = 0;  // running threads that are not detached
  void (*program_)() = nullptr;
  Chooser* chooser_ = nullptr;
  FiberContext caller_ = {};
  bool isFailurePending_ = false;
  End end_ = End::Done;
  std::string failure_;

  SharedObject clock_;
  Time now_{0};
  std::uint64_t historyHash_ = 0;  // sum of the hashes of all operations
  std::uint64_t writes_ = 0;       // writes by all threads
  std::uint64_t steps_ = 0;
  std::uint64_t totalSteps_ = 0;
  int idlePolls_ = 0;  // consecutive times that only polling threads could run
};

/// The instance that scheduler() returns.
inline Scheduler theScheduler;

/// Returns the single scheduler.
inline Scheduler& scheduler() {
  return theScheduler;
}

}  // namespace explore
