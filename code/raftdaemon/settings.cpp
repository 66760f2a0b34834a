// Applies the flag table to flags and variables. Tested by raftdaemon/settings_test.cpp.
#include "raftdaemon/settings.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <filesystem>
#include <system_error>
#include <utility>

#include "base/text.hpp"
#include "raftdaemon/config_file.hpp"
#include "raftdaemon/etcd_flags.hpp"
#include "raftdaemon/feature_gates.hpp"
#include "raftdaemon/flag_table.hpp"

namespace raftdaemon {
namespace {

constexpr std::string_view kVariablePrefix = "ETCD_";

// Returns whether the setting asks for what we do anyway. An empty text asks for the
// default.
bool isSatisfied(const Setting& setting) {
  std::string_view value = setting.value;
  if (value.empty()) return setting.flag->type != FlagType::Boolean;
  if (setting.flag->type == FlagType::Boolean) {
    if (const auto isTrue = booleanIn(value)) value = *isTrue ? "true" : "false";
  } else if (isListed(value, "Off|OFF|false|False|FALSE|no|No|NO|n|N")) {
    value = "off";  // YAML 1.1 reads `off` as a boolean, so tools change its spelling
  }
  return isListed(value, setting.flag->satisfied);
}

// Returns whether `path` is in `directory` and on the same disk, as etcd's default WAL
// directory, DATA/member/wal, usually is. Neither of them needs to exist.
bool isOnDiskOf(const std::string& path, const std::string& directory) {
  const auto resolved = [](const std::string& name) {
    std::error_code ignored;  // an error gives an empty path
    return std::filesystem::weakly_canonical(std::filesystem::absolute(name, ignored),
                                             ignored);
  };
  const std::filesystem::path inner = resolved(path), outer = resolved(directory);
  if (inner.empty() || outer.empty()) return false;
  if (!(inner / "").string().starts_with((outer / "").string())) return false;
  struct stat innerStatus {};
  struct stat outerStatus {};
  return ::stat(inner.c_str(), &innerStatus) != 0 ||
         ::stat(outer.c_str(), &outerStatus) != 0 ||
         innerStatus.st_dev == outerStatus.st_dev;
}

const EtcdFlag* flagOfVariable(const std::string& variable) {
  if (!variable.starts_with(kVariablePrefix)) return nullptr;
  std::string name;
  for (const char c : variable.substr(kVariablePrefix.size())) {
    const auto lower = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    name += c == '_' ? '-' : lower;
  }
  return environmentName(name) == variable ? findEtcdFlag(name) : nullptr;
}

// For a Service named etcd-client, Kubernetes gives every container of the namespace
// ETCD_CLIENT_SERVICE_HOST, and variables that start with ETCD_CLIENT_SERVICE_PORT or
// ETCD_CLIENT_PORT.
bool isFromKubernetes(const std::string& variable, const Variables& variables) {
  constexpr std::string_view kHost = "SERVICE_HOST";
  return std::ranges::any_of(variables, [&](const auto& other) {
    if (!other.first.ends_with(kHost)) return false;
    const std::string service = other.first.substr(0, other.first.size() - kHost.size());
    return variable == other.first || variable.starts_with(service + "SERVICE_PORT") ||
           variable.starts_with(service + "PORT");
  });
}

bool isFromCommandLine(const Setting& setting) {
  return setting.source.starts_with("--");
}

class SettingsChecker {
 public:
  explicit SettingsChecker(const HasFlag& hasFlag) : hasFlag_(hasFlag) {}

  void readArguments(const std::vector<std::string>& arguments);
  void readVariables(const Variables& variables);
  void readFile(bool keepsFlags);
  void warnAboutInheritedCluster();
  CheckedSettings finish();

 private:
  void forward(const Setting& setting, std::vector<std::string>& arguments) const;

  const HasFlag& hasFlag_;
  std::map<std::string_view, Setting> settings_;  // the one that counts, by flag name
  std::vector<std::string> otherArguments_;       // those that are not flags of etcd
  CheckedSettings result_;
};

// Appends a setting to the parser's arguments if the program implements it. After
// "--flag=", the parser would take the next argument as the value, so an empty value
// becomes an argument of its own.
void SettingsChecker::forward(const Setting& setting,
                              std::vector<std::string>& arguments) const {
  if (!hasFlag_(setting.flag->name)) return;
  arguments.push_back(base::text("--", setting.flag->name));
  if (setting.value.empty()) {
    arguments.emplace_back();
  } else {
    arguments.back() += "=" + setting.value;
  }
}

void SettingsChecker::readArguments(const std::vector<std::string>& arguments) {
  for (std::size_t i = 0; i < arguments.size(); ++i) {
    const std::size_t equals = arguments[i].find('=');
    const std::string name = arguments[i].substr(0, equals);
    const EtcdFlag* flag =
        name.starts_with("--") ? findEtcdFlag(name.substr(2)) : nullptr;
    if (flag == nullptr) {
      result_.arguments.push_back(arguments[i]);
      otherArguments_.push_back(arguments[i]);
      continue;
    }
    Setting setting{flag, name, "true"};
    if (equals != std::string::npos) {
      setting.value = arguments[i].substr(equals + 1);
    } else if (flag->type != FlagType::Boolean) {
      if (++i == arguments.size()) {
        result_.errors.push_back(name + " needs a value — see --help");
        return;
      }
      setting.value = arguments[i];
    }
    forward(setting, result_.arguments);
    settings_.insert_or_assign(flag->name, std::move(setting));
  }
}

void SettingsChecker::readVariables(const Variables& variables) {
  std::vector<std::string> forwarded;
  std::string injected;
  for (const auto& [name, value] : variables) {
    const EtcdFlag* flag = flagOfVariable(name);
    if (flag == nullptr && isFromKubernetes(name, variables)) {
      injected += base::text(injected.empty() ? "" : ", ", name);
    } else if (flag == nullptr) {
      result_.warnings.push_back(
          base::text("ignoring ", name, ": no flag has this name; check its spelling"));
    } else if (!value.empty()) {
      const auto [at, isNew] = settings_.emplace(flag->name, Setting{flag, name, value});
      if (isNew) {
        forward(at->second, forwarded);
        continue;
      }
      result_.warnings.push_back(
          base::text("ignoring ", name, ": ", at->second.source, " takes precedence"));
    }
  }
  if (!injected.empty()) {
    result_.warnings.push_back(
        base::text("ignoring ", injected, ": set by Kubernetes to describe a Service"));
  }
  result_.arguments.insert(result_.arguments.begin(), forwarded.begin(), forwarded.end());
}

// If the file cannot be used, the log format of the command line still applies to the
// error message.
void SettingsChecker::readFile(bool keepsFlags) {
  const auto named = settings_.find("config-file");
  if (named == settings_.end() || named->second.value.empty()) return;
  const Setting path = named->second;
  const ConfigFile file = readConfigFile(path.value);
  result_.arguments = otherArguments_;
  if (!file.error.empty()) {
    result_.errors.push_back(file.error);
    std::erase_if(settings_, [](const auto& each) { return each.first != "log-format"; });
    return;
  }
  std::string replaced;
  for (const auto& [name, setting] : std::exchange(settings_, {{named->first, path}})) {
    if (name == path.flag->name) continue;
    if (keepsFlags && isFromCommandLine(setting)) {
      forward(setting, result_.arguments);
      settings_.emplace(name, setting);
      continue;
    }
    replaced += base::text(replaced.empty() ? "" : ", ", setting.source);
  }
  if (!replaced.empty()) {
    result_.warnings.push_back(base::text("ignoring ", replaced, ": ", path.source,
                                          " is set, so only the file's settings apply"));
  }
  result_.warnings.insert(result_.warnings.end(), file.warnings.begin(),
                          file.warnings.end());
  for (const Setting& setting : file.settings) {
    const bool isNew = settings_.emplace(setting.flag->name, setting).second;
    if (isNew) forward(setting, result_.arguments);
  }
}

void SettingsChecker::warnAboutInheritedCluster() {
  const auto file = settings_.find("config-file");
  const bool hasFile = file != settings_.end() && !file->second.value.empty();
  if (hasFile && isFromCommandLine(file->second)) return;
  std::string sources;
  for (const char* name : {"name", "data-dir", "initial-advertise-peer-urls",
                           "initial-cluster", "initial-cluster-token"}) {
    const auto found = settings_.find(name);
    if (found == settings_.end() || isFromCommandLine(found->second)) continue;
    sources += base::text(sources.empty() ? "" : ", ", found->second.source);
  }
  if (sources.empty()) return;
  result_.warnings.push_back(
      base::text("the restore uses ", sources, hasFile ? " (from ETCD_CONFIG_FILE)" : "",
                 ", which etcdutl would ignore; a flag takes precedence"));
}

CheckedSettings SettingsChecker::finish() {
  for (const auto& [name, setting] : settings_) {
    result_.values.emplace(name, setting.value);
  }
  const std::string dataDir = result_.valueOf("data-dir");
  for (const auto& [name, setting] : settings_) {
    if (hasFlag_(name) || isSatisfied(setting)) continue;
    const auto& [reason, remedy] = setting.flag->advice;
    const bool isHarmless = name == "wal-dir" && isOnDiskOf(setting.value, dataDir);
    if (name == "feature-gates") {
      checkFeatureGates(setting.value, setting.source, result_);
    } else if (setting.flag->support == Support::Rejected && !isHarmless) {
      result_.errors.push_back(
          base::text(setting.source, " is not supported: ", reason, " — ", remedy));
    } else {
      result_.warnings.push_back(base::text("ignoring ", setting.source, ": ", reason));
    }
  }
  return std::move(result_);
}

}  // namespace

std::string CheckedSettings::valueOf(const std::string& name) const {
  const auto found = values.find(name);
  return found == values.end() ? "" : found->second;
}

Variables etcdVariables() {
  Variables variables;
  for (char** each = environ; *each != nullptr; ++each) {
    const std::string_view entry = *each;
    const std::size_t equals = entry.find('=');
    if (!entry.starts_with(kVariablePrefix) || equals == std::string_view::npos) continue;
    variables.emplace(entry.substr(0, equals), entry.substr(equals + 1));
  }
  return variables;
}

CheckedSettings checkSettings(const std::vector<std::string>& arguments,
                              const Variables& variables, const HasFlag& hasFlag) {
  SettingsChecker checker(hasFlag);
  checker.readArguments(arguments);
  checker.readVariables(variables);
  return checker.finish();
}

CheckedSettings loadSettings(const std::vector<std::string>& arguments,
                             const Variables& variables, const HasFlag& hasFlag) {
  SettingsChecker checker(hasFlag);
  checker.readArguments(arguments);
  checker.readVariables(variables);
  checker.readFile(/*keepsFlags=*/false);
  return checker.finish();
}

CheckedSettings loadRestoreSettings(const std::vector<std::string>& arguments,
                                    const Variables& variables, const HasFlag& hasFlag) {
  SettingsChecker checker(hasFlag);
  checker.readArguments(arguments);
  checker.readVariables(variables);
  checker.readFile(/*keepsFlags=*/true);
  checker.warnAboutInheritedCluster();
  return checker.finish();
}

}  // namespace raftdaemon
