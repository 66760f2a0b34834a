// The scheduler and the clock: threads are fibers on one WebAssembly thread.
//
// A fiber runs until it sleeps. When all fibers sleep, the clock jumps to the next
// deadline. Tested by tests/cluster.test.mjs, like the rest of this folder.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <memory>

#include "base/random.hpp"

namespace fiber {

using Time = std::chrono::steady_clock::time_point;  // fibers.cpp simulates this clock

/// The time at which the simulation starts. The server uses Time() for "long ago".
inline constexpr Time kOrigin{std::chrono::hours(1)};

/// A group of fibers that end together without running a destructor, as after SIGKILL.
struct Process {
  bool isAlive = true;
  std::map<const void*, void*> singletons;  ///< The objects of csp::theOnly.
};

struct Fiber;

/// Starts a fiber in `process`. It does not run before the caller sleeps.
std::shared_ptr<Fiber> start(Process& process, std::function<void()> body);
void join(const Fiber& fiber);  ///< Sleeps until `fiber` has ended.
Process& process();             ///< Returns the process of the calling fiber.

/// Sleeps until wake() is called with `address`, or until the time `until`.
void sleep(const void* address, Time until = Time::max());
void pause(std::chrono::nanoseconds duration);  ///< Sleeps for `duration`.
void wakeOne(const void* address);              ///< Wakes the longest sleeper.
void wakeAll(const void* address);

/// Ends all fibers of `process`. Does not return if the caller is one of them.
void kill(Process& process);

Time now();
base::Random& random();  ///< Returns the source of all randomness in the simulation.

/// Runs fibers until the time `until`, or until one of them sets `shouldStop`.
void runUntil(Time until, const bool& shouldStop);

}  // namespace fiber
