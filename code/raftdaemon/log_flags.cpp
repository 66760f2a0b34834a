// Tested by raftdaemon/log_output_test.cpp.
#include "raftdaemon/log_flags.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include "raftdaemon/etcd_flags.hpp"
#include "raftdaemon/log_output.hpp"

namespace raftdaemon {

std::vector<std::string> logOutputsIn(const CheckedSettings& settings) {
  constexpr std::string_view kScheme = "file://";  // etcd's logger takes such URLs too
  std::vector<std::string> names = urlsIn(withoutBlanks(settings.valueOf("log-outputs")));
  for (std::string& name : names) {
    if (name.starts_with("file:///")) name.erase(0, kScheme.size());
  }
  return names;
}

void openLog(CheckedSettings& settings) {
  LogOutputs outputs{.names = logOutputsIn(settings)};
  if (booleanIn(settings.valueOf("enable-log-rotation")).value_or(false)) {
    const std::string json = settings.valueOf("log-rotation-config-json");
    outputs.rotation = logRotationIn(json.empty() ? "{}" : json);
    const auto isStream = [](const std::string& name) {
      return isListed(name, "default|stderr|stdout|systemd/journal");
    };
    if (!outputs.rotation) {
      settings.errors.emplace_back(
          "--log-rotation-config-json is malformed — write an object such as "
          R"({"maxsize": 100, "maxage": 0, "maxbackups": 0})");
    } else if (std::ranges::all_of(outputs.names, isStream)) {
      settings.warnings.emplace_back(
          "ignoring --enable-log-rotation: --log-outputs has no file");
    } else if (outputs.rotation->wantsOtherFormat) {
      settings.warnings.emplace_back(
          "ignoring compress and localtime in --log-rotation-config-json: rotated files "
          "are not compressed, and their names have the time in UTC");
    }
  }
  std::string error = openLogOutputs(outputs);
  if (!error.empty()) settings.errors.push_back(std::move(error));
}

}  // namespace raftdaemon
