// The flag table: every flag of etcd 3.6, and what our programs do when it is set.
//
// The table also has the flags of etcd 3.3 to 3.5 that are still found in configuration
// files. raftdaemon/settings.hpp applies it to the command line, the environment and the
// configuration file, and the manual's list of flags is generated from its rows.
//
// etcd: AddFlags in server/embed/config.go. Tested by raftdaemon/settings_test.cpp.
#pragma once

#include <span>
#include <string_view>

namespace raftdaemon {

/// The kind of a flag's value. A boolean flag without a value means true. A duration has
/// a unit, but a configuration file may also give it as a number of nanoseconds. Only
/// implemented flags have the kind Number, because no other number is parsed.
enum class FlagType { Text, Boolean, Duration, Number };

/// What happens when a flag is set to a value that asks for a change of behaviour.
enum class Support {
  Implemented,  ///< It takes effect, or gets a warning from a program that lacks it.
  Ignored,      ///< The member starts and logs a warning.
  Rejected,     ///< The member does not start, because ignoring it would be unsafe.
};

/// The message for an operator who sets a flag that has no effect.
struct FlagAdvice {
  std::string_view reason;       ///< Why the flag has no effect.
  std::string_view remedy = {};  ///< What to do instead. Only rejected flags have one.
};

/// One row of the table.
struct EtcdFlag {
  std::string_view name;  ///< The name without its leading dashes.
  FlagType type;          ///< Whether the flag needs a value.
  Support support;        ///< What happens if the value is not one of `satisfied`.
  FlagAdvice advice;      ///< The text of the warning or error.

  /// The values that ask for what we do anyway, separated by "|". They are accepted
  /// without a warning.
  std::string_view satisfied = {};
};

/// Returns all rows of the table.
std::span<const EtcdFlag> etcdFlags();

/// Returns the row of the flag `name`, given without dashes, or null if etcd has no such
/// flag. An older name with the prefix "experimental-" finds the current flag.
const EtcdFlag* findEtcdFlag(std::string_view name);

}  // namespace raftdaemon
