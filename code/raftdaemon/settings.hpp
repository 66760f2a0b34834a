// Settings: flags, ETCD_ variables and the configuration file, checked against the flag
// table.
//
// A variable or a key is treated like its flag, and no setting is dropped silently: it
// takes effect, asks for what we do anyway, gets a warning, or prevents the start.
// Messages never contain a value, because a value may be a password.
//
// etcd: SetFlagsFromEnv in pkg/flags/flag.go. Tested by raftdaemon/settings_test.cpp.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace raftdaemon {

/// Maps the names of environment variables to their values.
using Variables = std::map<std::string, std::string>;

/// Returns whether this program implements a flag, whose name is given without dashes.
using HasFlag = std::function<bool(std::string_view name)>;

/// The result of checkSettings().
struct CheckedSettings {
  /// The arguments for the program's own parser: the settings that it implements, and
  /// any argument that is not a flag of etcd.
  std::vector<std::string> arguments = {};
  std::vector<std::string> warnings = {};  ///< Lines about settings without effect.
  std::vector<std::string> errors = {};    ///< Reasons not to start, each with a remedy.

  /// The value of each flag that is set, by the flag's name without dashes.
  std::map<std::string, std::string> values = {};

  /// Returns the value of the flag `name`, or an empty text if the flag is not set.
  std::string valueOf(const std::string& name) const;
};

/// Returns the variables of this process whose names start with ETCD_.
Variables etcdVariables();

/// Decides what happens to each setting. Long flags in `arguments` must have two dashes.
/// A flag takes precedence over its variable, and an empty variable counts as unset.
CheckedSettings checkSettings(const std::vector<std::string>& arguments,
                              const Variables& variables, const HasFlag& hasFlag);

/// Like checkSettings, but if --config-file or its variable names a file, the settings of
/// that file replace all others, as in etcd. A warning lists the replaced settings.
CheckedSettings loadSettings(const std::vector<std::string>& arguments,
                             const Variables& variables, const HasFlag& hasFlag);

/// Like loadSettings, but for `snapshot restore`, whose flags take precedence over the
/// file. etcdutl reads no variables, so a warning lists those that shape the new cluster.
CheckedSettings loadRestoreSettings(const std::vector<std::string>& arguments,
                                    const Variables& variables, const HasFlag& hasFlag);

}  // namespace raftdaemon
