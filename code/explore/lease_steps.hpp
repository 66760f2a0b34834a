// The lease model with variables that report each access, for printing or drawing a run.
//
// Tested by explore/lease_model_test.cpp.
#pragma once

#include <array>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "csp/machine.hpp"
#include "csp/observe.hpp"
#include "explore/decision.hpp"
#include "explore/lease_model.hpp"
#include "explore/scheduler.hpp"

namespace explore {

/// One read or write of a variable of the lease model.
struct Access {
  bool isByMain = false;  ///< Whether the program's first thread made the access.
  bool isWrite = false;
  bool isFlag = false;  ///< Whether the variable is `isLeader_` or `remaining_`.
  Seconds value = 0;

  bool operator==(const Access&) const = default;

  /// Returns the variable and its value, as in "isLeader = true".
  std::string assignment() const {
    if (isFlag) return value == 0 ? "isLeader = false" : "isLeader = true";
    return "remaining = " + std::to_string(value);
  }

  /// Describes the access, as in "reads isLeader = true".
  std::string text() const { return (isWrite ? "writes " : "reads ") + assignment(); }
};

/// Receives every access to a Reported variable, on the thread that made the access.
inline void (*onAccess)(const Access&) = nullptr;

/// An atomic variable that calls `onAccess` after each operation.
template <class T>
class Reported {
 public:
  explicit Reported(T value) : value_(value) {}

  /// Stores the value and reports the write.
  Reported& operator=(T value) {
    value_.store(value);
    report(true, value);
    return *this;
  }

  /// Loads the value and reports the read.
  operator T() const {
    const T value = value_.load();
    report(false, value);
    return value;
  }

 private:
  static void report(bool isWrite, T value) {
    onAccess({.isByMain = std::string_view(csp::threadName()) == "main",
              .isWrite = isWrite,
              .isFlag = std::is_same_v<T, bool>,
              .value = value});
  }

  csp::Atomic<T> value_;
};

using ReportedModel = LeaseModel<Reported<bool>, Reported<Seconds>>;  ///< See Reported.

/// A variant of requestDuringDemotion, with and without reports.
struct LeaseProgram {
  const char* name;
  void (*plain)();
  void (*reported)();
};

/// Returns the two programs of a variant.
template <Variant kVariant>
constexpr LeaseProgram leaseProgram(const char* name) {
  return {name, &requestDuringDemotion<kVariant>,
          &requestDuringDemotion<kVariant, ReportedModel>};
}

/// All variants, in the order of their enumerators.
inline constexpr std::array kLeasePrograms = {
    leaseProgram<Variant::Naive>("naive"), leaseProgram<Variant::Fixed>("fixed"),
    leaseProgram<Variant::Reelected>("reelected")};

/// The accesses of one run, and how the run ended.
struct LeaseRun {
  std::vector<Access> accesses;
  End end = End::Done;
};

/// Runs a program once with the given chooser.
inline LeaseRun runAndRecord(const LeaseProgram& program, Chooser& chooser) {
  static std::vector<Access> accesses;
  accesses.clear();
  accesses.reserve(16);  // memory that is allocated during a run does not outlive the run
  onAccess = [](const Access& access) { accesses.push_back(access); };
  const End end = scheduler().run(program.reported, chooser);
  return {accesses, end};
}

}  // namespace explore
