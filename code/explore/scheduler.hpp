// Scheduler: runs a program's threads one at a time, and lets a Chooser decide which
// thread continues before each operation of csp/machine.hpp.
//
// Each shared object has a Thing: an atomic, a mutex, a condition variable, or the end of
// a thread. A thread calls point() before it accesses a shared object, and other threads
// may run during that call. Between two such scheduling points, no other thread runs.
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

#include "explore/fork.hpp"
#include "explore/stack.hpp"

namespace explore {

constexpr int kMostThreads = 8;      ///< The most threads in one program.
constexpr int kTime = kMostThreads;  ///< In Fork::who, the choice to advance the clock.

/// The time since the start of the run.
using Time = std::chrono::nanoseconds;
constexpr Time kNever = Time::max();  ///< The deadline of a wait without a timeout.

/// The scheduler's record of one shared object.
class Thing {
 public:
  constexpr Thing() = default;
  ~Thing();
  Thing(const Thing&) = delete;
  Thing& operator=(const Thing&) = delete;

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
enum class End { Done, Enough, Failed };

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
  /// destroyed `thing`.
  void point(const Thing& thing);

  void read(Thing& thing);   ///< Records a read by the current thread.
  void wrote(Thing& thing);  ///< Records a write by the current thread.

  /// Blocks until another thread wakes `thing`, and returns false on a timeout at
  /// `until`. `why` describes the wait in the message of a deadlock.
  bool sleep(Thing& thing, const char* why, Time until = kNever);
  void wakeAll(Thing& thing);  ///< Wakes all threads that are blocked on `thing`.
  void wakeOne(Thing& thing);  ///< Wakes one such thread, which the chooser picks.

  /// Lets other threads run. If no other thread has written since the caller's previous
  /// yield, the caller is polling, and is suspended until such a write.
  void yield();

  /// Lets other threads run until one of them writes. Returns false if no thread can run
  /// and no timeout is pending.
  bool othersGoOn();

  /// Returns a number below `limit`, which the chooser picks. The default is the highest.
  std::uint32_t roll(std::uint32_t limit);

  /// Starts a thread and returns its number, which is never 0.
  int begin(Work* work);
  void join(int thread);    ///< Blocks until the thread has ended.
  void detach(int thread);  ///< Allows the run to end before the thread does.

  Time now();  ///< Returns the simulated time.

  /// Returns this run's singleton for `key`, which `make` creates on the first call.
  void* only(const void* key, void* (*make)());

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
  std::uint64_t allSteps() const { return allSteps_ + steps_; }

 private:
  enum class State : std::uint8_t { Absent, Ready, Polling, Asleep, Ended };

  struct Thread {
    State state = State::Absent;
    bool isDetached = false;
    bool wasWoken = false;
    const Thing* waitsFor = nullptr;
    const char* why = "";
    Time until = kNever;
    std::uint64_t past = 0;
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
  int ways(bool mayStay, std::array<int, kMostThreads + 1>& who) const;
  bool isTimeoutPending() const;
  void next(bool mayStay, bool isExpected);
  void switchTo(int thread);
  void passTime();
  void stuck();
  std::string describeBlockedThreads() const;
  void endThread();
  void happened(std::uint64_t what);
  int chooseRandom(int ways);
  std::uint64_t pastOf(bool isExpected, const int* who, int count) const;
  [[noreturn]] void finish(End end);

  std::array<Thread, kMostThreads> threads_;
  std::array<Thing, kMostThreads> ends_;
  std::array<Singleton, 4> singletons_;
  int threadCount_ = 0;
  int current_ = 0;
  int liveThreads_ = 0;  // running threads that are not detached
  void (*program_)() = nullptr;
  Chooser* chooser_ = nullptr;
  Place caller_ = {};
  bool isFailurePending_ = false;
  End end_ = End::Done;
  std::string failure_;

  Thing clock_;
  Time now_{0};
  std::uint64_t past_ = 0;    // sum of the hashes of all operations
  std::uint64_t writes_ = 0;  // writes by all threads
  std::uint64_t steps_ = 0;
  std::uint64_t allSteps_ = 0;
  int idlePolls_ = 0;  // consecutive times that only polling threads could run
};

/// The instance that scheduler() returns.
inline Scheduler theScheduler;

/// Returns the single scheduler.
inline Scheduler& scheduler() {
  return theScheduler;
}

}  // namespace explore
