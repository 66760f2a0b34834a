// Chooses threads and hashes a run's history. Tested by explore/explore_test.cpp.
//
// Two schedules that differ only in the order of independent operations reach the same
// state. To detect that, each operation is hashed together with the history of its thread
// and of its object. The sum of these hashes, `historyHash_`, does not depend on the
// order of independent operations, so a chooser can abandon a run with a known sum.
#include "explore/scheduler.hpp"

#include <algorithm>
#include <cstdio>
#include <cstdlib>

#include "base/check.hpp"
#include "csp/observe.hpp"
#include "explore/heap.hpp"

namespace base {

// Under the explorer, a failed check ends the run instead of the process.
void checkFailed(const char* condition, const char* why, const char* file, int line) {
  if (explore::scheduler().isRunning()) explore::scheduler().fail(why);
  std::fprintf(stderr, "%s:%d: broken invariant: %s (%s)\n", file, line, why, condition);
  std::abort();
}

}  // namespace base

namespace explore {
namespace {

constexpr std::uint64_t kMaxSteps = 50'000;
constexpr int kMaxIdlePolls = 64;
constexpr std::array<const char*, kMaxThreads> kNames = {
    "main",     "thread 1", "thread 2", "thread 3",
    "thread 4", "thread 5", "thread 6", "thread 7"};

std::uint64_t mix(std::uint64_t x) {
  x = (x ^ (x >> 32U)) * 0xD6E8FEB86659FD93;
  return x ^ (x >> 32U);
}

std::uint64_t addressOf(const void* object) {
  return reinterpret_cast<std::uintptr_t>(object);
}

}  // namespace

SharedObject::~SharedObject() {
  if (scheduler().isRunning()) scheduler().recordWrite(*this);
  *const_cast<volatile std::uint32_t*>(&alive_) = 0;  // volatile keeps this store
}

End Scheduler::run(void (*program)(), Chooser& chooser) {
  reset(program, chooser);
  stackOf(0).rewind();
  allocateFor(0);
  switchContext(caller_, stackOf(0).saved);
  return end_;
}

void Scheduler::reset(void (*program)(), Chooser& chooser) {
  failure_.clear();
  isFailurePending_ = false;
  for (int thread = 0; thread < threadCount_; ++thread) {
    threads_[index(thread)] = {};
    threadExits_[index(thread)].written_ = threadExits_[index(thread)].read_ = 0;
  }
  singletons_ = {};
  clock_.written_ = clock_.read_ = 0;
  now_ = Time{0};
  totalSteps_ += steps_ + 1;
  historyHash_ = writes_ = steps_ = 0;
  idlePolls_ = 0;
  threadCount_ = liveThreads_ = 1;
  threads_[0].state = State::Ready;
  threads_[0].historyHash = 1;
  threads_[0].name = kNames[0];
  csp::nameThread(kNames[0]);
  current_ = 0;
  program_ = program;
  forgetAllocations();
  chooser_ = &chooser;
}

Stack& Scheduler::stackOf(int thread) {
  static std::array<Stack, kMaxThreads> stacks{
      Stack(&runThread), Stack(&runThread), Stack(&runThread), Stack(&runThread),
      Stack(&runThread), Stack(&runThread), Stack(&runThread), Stack(&runThread)};
  return stacks[index(thread)];
}

void Scheduler::runThread() {
  Scheduler& self = scheduler();
  if (self.current_ == 0) {
    self.program_();
  } else {
    Work* const work = self.current().work;
    work->run();
    delete work;
  }
  self.endThread();
}

void Scheduler::endThread() {
  SharedObject& threadExit = threadExits_[index(current_)];
  point(threadExit);
  recordWrite(threadExit);
  wakeAll(threadExit);
  current().state = State::Ended;
  if (!current().isDetached) --liveThreads_;
  if (liveThreads_ == 0) finish(End::Done);
  next(false, true);
}

void Scheduler::finish(End end) {
  end_ = end;
  chooser_ = nullptr;
  allocateFor(kNoThread);
  csp::nameThread("");
  resumeContext(caller_);
}

void Scheduler::fail(const std::string& why) {
  allocateFor(kNoThread);
  failure_ = why.c_str();  // copied to the ordinary heap, which outlives the run
  finish(End::Failed);
}

void Scheduler::failAtNextStep(const char* why) {
  if (isFailurePending_) return;
  const int before = allocateFor(kNoThread);
  failure_ = why;
  isFailurePending_ = true;
  allocateFor(before);
}

const char* Scheduler::nameOf(int thread) const {
  return thread == current_ ? csp::threadName() : threads_[index(thread)].name;
}

void Scheduler::point(const SharedObject& object) {
  if (!isRunning()) return;
  if (isFailurePending_) finish(End::Failed);
  if (++steps_ > kMaxSteps) fail("livelock: the run exceeds the step limit");
  next(true, false);
  if (object.alive_ != SharedObject::kAlive) fail("use after free of a shared object");
}

void Scheduler::hashOperation(std::uint64_t what) {
  current().historyHash = mix(current().historyHash * 31 + what);
  historyHash_ += current().historyHash;
}

void Scheduler::recordRead(SharedObject& object) {
  if (!isRunning()) return;
  hashOperation(addressOf(&object) ^ mix(object.written_));
  object.read_ += current().historyHash;
}

void Scheduler::recordWrite(SharedObject& object) {
  if (!isRunning()) return;
  hashOperation(addressOf(&object) ^ mix(object.written_ + object.read_ * 3 + 1));
  object.written_ = current().historyHash;
  object.read_ = 0;
  ++writes_;
  ++current().writes;
  idlePolls_ = 0;
}

// A thread that polls again sees the same values unless another thread has written.
bool Scheduler::hasUnseenWrites(const Thread& thread) const {
  return thread.writesSeen != writes_ - thread.writes;
}

bool Scheduler::isRunnable(const Thread& thread) const {
  return thread.state == State::Ready ||
         (thread.state == State::Polling && hasUnseenWrites(thread));
}

bool Scheduler::isTimeoutPending() const {
  return std::any_of(
      threads_.begin(), threads_.begin() + threadCount_,
      [](const Thread& t) { return t.state == State::Asleep && t.until != kNever; });
}

int Scheduler::listRunnable(bool mayStay, std::array<int, kMaxThreads + 1>& out) const {
  int count = 0;
  if (mayStay) out[index(count++)] = current_;
  for (int thread = 0; thread < threadCount_; ++thread) {
    if (mayStay && thread == current_) continue;
    if (isRunnable(threads_[index(thread)])) out[index(count++)] = thread;
  }
  return count;
}

std::uint64_t Scheduler::stateHash(bool isVoluntary, const int* ids, int count) const {
  std::uint64_t hash = historyHash_ + (isVoluntary ? 0 : index(current_) + 1);
  for (int i = 0; i < count; ++i) hash = mix(hash + index(ids[i]));
  for (int thread = 0; thread < threadCount_; ++thread) {
    const Thread& each = threads_[index(thread)];
    hash = hash * 4 + (hasUnseenWrites(each) ? 1 : 0) + (each.wasWoken ? 2 : 0);
  }
  return mix(hash);
}

// Advancing the clock is the last choice, and counts as a preemption if a thread can run.
void Scheduler::next(bool mayStay, bool isVoluntary) {
  std::array<int, kMaxThreads + 1> threads;
  while (true) {
    const int runnable = listRunnable(mayStay, threads);
    int count = runnable;
    if (isTimeoutPending()) threads[index(count++)] = kAdvanceClock;
    if (count == 0) {
      handleNoRunnableThread();
      continue;
    }
    int choice = 0;
    if (count > 1) {
      choice = chooser_->choose({.ways = count,
                                 .expected = isVoluntary ? std::max(runnable, 1) : 1,
                                 .past = stateHash(isVoluntary, threads.data(), count),
                                 .threads = threads.data()});
      if (choice == Chooser::kAbandon) finish(End::Abandoned);
    }
    if (threads[index(choice)] != kAdvanceClock) return switchTo(threads[index(choice)]);
    advanceClock();
    mayStay = isRunnable(current());
    isVoluntary = true;
  }
}

void Scheduler::switchTo(int thread) {
  Thread& chosen = threads_[index(thread)];
  if (chosen.state == State::Polling) chosen.state = State::Ready;
  if (thread == current_) return;
  current().name = csp::threadName();
  Stack& from = stackOf(current_);
  current_ = thread;
  csp::nameThread(chosen.name);
  allocateFor(thread);
  switchContext(from.saved, stackOf(thread).saved);
}

// Advances the clock to the earliest timeout, and wakes the threads that wait for it.
void Scheduler::advanceClock() {
  Time moment = kNever;
  for (const Thread& thread : threads_) {
    if (thread.state == State::Asleep) moment = std::min(moment, thread.until);
  }
  now_ = std::max(now_, moment);
  clock_.written_ = mix(clock_.written_ + clock_.read_ * 3 + 1 +
                        static_cast<std::uint64_t>(now_.count()));
  clock_.read_ = 0;
  historyHash_ += clock_.written_;
  ++writes_;
  for (Thread& thread : threads_) {
    if (thread.state == State::Asleep && thread.until <= now_)
      thread.state = State::Ready;
  }
}

// Called when no thread is runnable. Polling threads get another try, because their loops
// may be finite. If no thread is polling, the run has deadlocked.
void Scheduler::handleNoRunnableThread() {
  bool isAnyPolling = false;
  for (Thread& thread : threads_) {
    if (thread.state != State::Polling) continue;
    thread.state = State::Ready;
    isAnyPolling = true;
  }
  if (!isAnyPolling) fail("deadlock: " + describeBlockedThreads());
  if (++idlePolls_ > kMaxIdlePolls) fail("livelock: threads poll without progress");
}

std::string Scheduler::describeBlockedThreads() const {
  std::string text;
  for (int number = 0; number < threadCount_; ++number) {
    const Thread& thread = threads_[index(number)];
    if (thread.state != State::Asleep || thread.isDetached) continue;
    text += std::string(text.empty() ? "" : ", ") + nameOf(number) + " " + thread.why;
  }
  return text;
}

bool Scheduler::sleep(SharedObject& object, const char* why, Time until) {
  RAFT_CHECK(isRunning(), "a thread can block only during an explored run");
  recordWrite(object);
  Thread& self = current();
  self.state = State::Asleep;
  self.wasWoken = false;
  self.waitsFor = &object;
  self.why = why;
  self.until = until;
  next(false, true);
  self.until = kNever;
  hashOperation(self.wasWoken ? 1 : 0);
  if (object.alive_ != SharedObject::kAlive)
    fail("use after free: waiting on a freed object");
  return self.wasWoken;
}

void Scheduler::wakeAll(SharedObject& object) {
  for (Thread& thread : threads_) {
    if (thread.state != State::Asleep || thread.waitsFor != &object) continue;
    thread.state = State::Ready;
    thread.wasWoken = true;
  }
}

void Scheduler::wakeOne(SharedObject& object) {
  std::array<Thread*, kMaxThreads> sleepers;
  int count = 0;
  for (Thread& thread : threads_) {
    const bool sleeps = thread.state == State::Asleep && thread.waitsFor == &object;
    if (sleeps) sleepers[index(count++)] = &thread;
  }
  if (count == 0) return;
  Thread& chosen = *sleepers[index(chooseRandom(count))];
  chosen.state = State::Ready;
  chosen.wasWoken = true;
}

int Scheduler::chooseRandom(int count) {
  if (count < 2) return 0;
  const int choice = chooser_->choose(
      {.ways = count, .past = mix(historyHash_ + current().historyHash * 3 + 2)});
  if (choice == Chooser::kAbandon) finish(End::Abandoned);
  hashOperation(index(choice));
  return choice;
}

std::uint32_t Scheduler::roll(std::uint32_t limit) {
  static std::uint64_t rolls = 0;  // a plain TEST gets the same numbers in every process
  if (!isRunning()) return static_cast<std::uint32_t>(mix(mix(++rolls)) % limit);
  return limit - 1 - static_cast<std::uint32_t>(chooseRandom(static_cast<int>(limit)));
}

void Scheduler::yield() {
  if (!isRunning()) return;
  if (++steps_ > kMaxSteps) fail("livelock: the run exceeds the step limit");
  const bool isPolling = !hasUnseenWrites(current());
  current().writesSeen = writes_ - current().writes;
  if (isPolling) current().state = State::Polling;
  next(!isPolling, true);
}

bool Scheduler::runOthers() {
  if (!isRunning()) return false;
  if (++steps_ > kMaxSteps) fail("livelock: the run exceeds the step limit");
  current().writesSeen = writes_ - current().writes;
  current().state = State::Polling;
  next(false, true);
  return hasUnseenWrites(current());
}

int Scheduler::startThread(Work* work) {
  if (threadCount_ == kMaxThreads) fail("a program may have at most eight threads");
  const int number = threadCount_++;
  Thread& thread = threads_[index(number)];
  thread.state = State::Ready;
  thread.name = kNames[index(number)];
  thread.work = work;
  thread.historyHash = mix(current().historyHash + index(number));
  ++liveThreads_;
  stackOf(number).rewind();
  return number;
}

void Scheduler::join(int thread) {
  SharedObject& threadExit = threadExits_[index(thread)];
  point(threadExit);
  while (threads_[index(thread)].state != State::Ended) {
    sleep(threadExit, "waits for a thread's end");
  }
  recordRead(threadExit);
}

void Scheduler::detach(int thread) {
  Thread& detached = threads_[index(thread)];
  detached.isDetached = true;
  if (detached.state != State::Ended) --liveThreads_;
}

Time Scheduler::now() {
  point(clock_);
  recordRead(clock_);
  return now_;
}

void* Scheduler::singleton(const void* key, void* (*make)()) {
  for (Singleton& slot : singletons_) {
    if (slot.key == key) return slot.object;
    if (slot.key != nullptr) continue;
    slot = {.key = key, .object = make()};
    return slot.object;
  }
  fail("an explored program may have at most four singletons");
}

}  // namespace explore
