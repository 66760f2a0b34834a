// Watchdog: fails a run in which the program crashes or never reaches a scheduling point.
//
// A faulty channel may follow a dangling pointer, or loop forever over a corrupt list.
// The explorer reports either case with its schedule, like any other failure.
//
// Tested by explore/explore_test.cpp.
#pragma once

namespace explore {

/// Detects crashes and endless loops from its construction to its destruction.
class Watchdog {
 public:
  Watchdog();
  ~Watchdog();
  Watchdog(const Watchdog&) = delete;
};

}  // namespace explore
