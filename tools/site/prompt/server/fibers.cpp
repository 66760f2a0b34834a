// WebAssembly cannot switch stacks in every browser. `wasm-opt --asyncify` therefore
// rewrites each function so that it can save its locals and return (unwind), and later
// restore them and continue (rewind). Locals whose address is taken are on a second stack
// in linear memory, which is switched by setting the stack pointer.
#include "fibers.hpp"

#include "base/check.hpp"

#define ASYNCIFY(name) __attribute__((import_module("asyncify"), import_name(name)))
ASYNCIFY("start_unwind") void startUnwind(void* buffer);
ASYNCIFY("stop_unwind") void stopUnwind();
ASYNCIFY("start_rewind") void startRewind(void* buffer);
ASYNCIFY("stop_rewind") void stopRewind();

asm(".globaltype __stack_pointer, i32");
#define GET_STACK(to) asm volatile("global.get __stack_pointer\nlocal.set %0" : "=r"(to))
#define SET_STACK(to) asm volatile("local.get %0\nglobal.set __stack_pointer" : : "r"(to))

extern "C" char __start_fiber_locals[], __stop_fiber_locals[];  // see prelude.hpp

namespace fiber {
namespace {

struct Stacks {
  static constexpr std::uint64_t kCanary = 0x5eed'5eed'5eed'5eed;

  std::array<char, 32U << 10U> unwound;  // Asyncify traps if it overflows
  std::uint64_t canary = kCanary;
  alignas(16) std::array<char, 128U << 10U> linear;  // grows down, towards the canary
};

const std::string kInitialLocals(__start_fiber_locals, __stop_fiber_locals);

}  // namespace

struct Fiber {
  Process& process;
  std::unique_ptr<std::function<void()>> body;  // null once it has returned
  std::unique_ptr<Stacks> stacks = std::make_unique_for_overwrite<Stacks>();
  std::array<char*, 2> unwound = {stacks->unwound.data(),  // Asyncify's cursor and limit
                                  std::to_address(stacks->unwound.end())};
  char* stackPointer = std::to_address(stacks->linear.end());
  std::string threadLocals = kInitialLocals;
  bool hasStarted = false;
  const void* sleepsOn = nullptr;
  Time sleepsUntil = {};
};

namespace {

Time clock = kOrigin;
std::deque<std::shared_ptr<Fiber>> ready;
std::vector<std::shared_ptr<Fiber>> asleep;  // the longest sleeper first
std::shared_ptr<Fiber> current;
bool isRewinding = false;

// Each sleep calls this function twice: to unwind, and at the end of the rewinding.
[[gnu::noinline]] void suspend(Fiber& fiber) {
  if (std::exchange(isRewinding, false)) return stopRewind();
  GET_STACK(fiber.stackPointer);
  startUnwind(fiber.unwound.data());
}

[[gnu::noinline]] void runBody(Fiber& fiber) {
  (*fiber.body)();
  *fiber.body = nullptr;  // the destructors of its captures may sleep
  fiber.body = nullptr;
}

// Asyncify does not rewrite a function that stops the unwinding.
[[gnu::noinline]] void switchTo(Fiber& fiber) {
  char* own = nullptr;
  GET_STACK(own);
  SET_STACK(fiber.stackPointer);
  isRewinding = fiber.hasStarted;
  fiber.hasStarted = true;
  if (isRewinding) startRewind(fiber.unwound.data());
  runBody(fiber);
  if (fiber.body) stopUnwind();  // otherwise it would check an earlier fiber's buffer
  SET_STACK(own);
}

void wakeIf(const auto& isMeant) {
  std::erase_if(asleep, [&](const std::shared_ptr<Fiber>& fiber) {
    if (!isMeant(*fiber)) return false;
    ready.push_back(fiber);
    return true;
  });
}

// Frees the stacks of dead processes. What they had on the heap stays allocated.
void removeDeadFibers() {
  const auto removeIfDead = [](const std::shared_ptr<Fiber>& fiber) {
    if (fiber->process.isAlive) return false;
    fiber->stacks = nullptr;
    std::ignore = fiber->body.release();
    return true;
  };
  std::erase_if(ready, removeIfDead);
  std::erase_if(asleep, removeIfDead);
}

void runNextFiber() {
  current = std::move(ready.front());
  ready.pop_front();
  clock +=
      std::chrono::microseconds(1);  // so that a loop that polls reaches its deadline
  std::ranges::copy(current->threadLocals, __start_fiber_locals);
  switchTo(*current);
  current->threadLocals.assign(__start_fiber_locals, __stop_fiber_locals);

  const std::shared_ptr<Fiber> last = std::move(current);
  RAFT_CHECK(last->stacks->canary == Stacks::kCanary, "a fiber's stack is large enough");
  if (!last->body) {
    last->stacks = nullptr;
    wakeAll(last.get());
  }
  if (!last->process.isAlive) removeDeadFibers();
}

}  // namespace

std::shared_ptr<Fiber> start(Process& process, std::function<void()> body) {
  RAFT_CHECK(process.isAlive, "only a living process starts a fiber");
  auto owned = std::make_unique<std::function<void()>>(std::move(body));
  return ready.emplace_back(std::make_shared<Fiber>(process, std::move(owned)));
}

void join(const Fiber& fiber) {
  while (fiber.body) sleep(&fiber);
}

Process& process() {
  return current->process;
}

void sleep(const void* address, Time until) {
  RAFT_CHECK(current != nullptr, "only a fiber can sleep");
  current->sleepsOn = address;
  current->sleepsUntil = until;
  asleep.push_back(current);
  suspend(*current);
}

void pause(std::chrono::nanoseconds duration) {
  sleep(nullptr, clock + duration);
}

void wakeOne(const void* address) {
  const auto first = std::ranges::find(asleep, address, &Fiber::sleepsOn);
  if (first == asleep.end()) return;
  ready.push_back(std::move(*first));
  asleep.erase(first);
}

void wakeAll(const void* address) {
  wakeIf([address](const Fiber& fiber) { return fiber.sleepsOn == address; });
}

void kill(Process& process) {
  process.isAlive = false;
  if (current && &current->process == &process) sleep(nullptr);  // never ends
  removeDeadFibers();
}

Time now() {
  return clock;
}

base::Random& random() {
  static base::Random only(0);
  return only;
}

void runUntil(Time until, const bool& shouldStop) {
  while (!shouldStop && clock < until) {
    Time next = until;
    for (const auto& fiber : asleep) next = std::min(next, fiber->sleepsUntil);
    if (ready.empty()) clock = std::max(clock, next);
    if (next <= clock)
      wakeIf([](const Fiber& each) { return each.sleepsUntil <= clock; });
    if (!ready.empty()) runNextFiber();
  }
}

}  // namespace fiber
