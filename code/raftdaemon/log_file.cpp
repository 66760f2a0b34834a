// Tested by raftdaemon/log_output_test.cpp.
#include "raftdaemon/log_file.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <cerrno>
#include <chrono>
#include <cstddef>
#include <cstdio>
#include <filesystem>
#include <functional>
#include <system_error>
#include <tuple>
#include <utility>
#include <vector>

#include "raftdaemon/etcd_flags.hpp"
#include "raftdaemon/log_lines.hpp"
#include "raftdaemon/yaml_tree.hpp"

namespace raftdaemon {
namespace {

using LogClock = std::chrono::system_clock;

// Returns the name that lumberjack gives to etcd.log when it rotates it at `time`:
// etcd-2026-12-23T03-04-05.678.log. Such names sort by their time.
std::string backupName(const std::filesystem::path& file, LogClock::time_point time) {
  std::string stamp = formatTimestamp(time).data();
  stamp.pop_back();  // the "Z"
  std::ranges::replace(stamp, ':', '-');
  return file.stem().string() + "-" + stamp + file.extension().string();
}

// Deletes only files whose names differ from a backup's name in the digits of the time.
void deleteOldBackups(const std::filesystem::path& file, const LogRotation& rotation) {
  const std::string stem = file.stem().string();
  const std::string example = backupName(file, LogClock::now());
  const std::string extension = file.extension().string();
  const auto isAlike = [](unsigned char a, unsigned char b) {
    return a == b || (std::isdigit(a) != 0 && std::isdigit(b) != 0);
  };
  const std::filesystem::path folder = file.has_parent_path() ? file.parent_path() : ".";
  std::vector<std::string> names;
  std::error_code error;  // a file that cannot be listed or deleted is kept
  for (std::filesystem::directory_iterator each(folder, error), end; each != end;
       each.increment(error)) {
    std::string name = each->path().filename().string();
    if (name.starts_with(stem) && name.ends_with(extension) &&
        std::ranges::equal(name, example, isAlike)) {
      names.push_back(std::move(name));
    }
  }
  std::ranges::sort(names, std::greater());
  constexpr std::uint64_t kMaxDays = 10'000;  // keeps the time after 1970
  const std::chrono::days maxAge(std::min(rotation.maxAgeDays, kMaxDays));
  const std::string oldest = backupName(file, LogClock::now() - maxAge);
  for (std::size_t i = 0; i < names.size(); ++i) {
    const bool isTooMany = rotation.maxBackups != 0 && i >= rotation.maxBackups;
    const bool isTooOld = rotation.maxAgeDays != 0 && names[i] < oldest;
    if (isTooMany || isTooOld) std::filesystem::remove(folder / names[i], error);
  }
}

}  // namespace

std::optional<LogRotation> logRotationIn(const std::string& json) {
  const YamlTree tree(json);
  if (!tree.root || tree.root->kind != YamlNode::Kind::Mapping) return std::nullopt;
  LogRotation rotation;
  for (const auto& [key, node] : tree.root->entries) {
    if (node->kind == YamlNode::Kind::Null) continue;
    const std::string& text = node->text;
    if (key == "compress" || key == "localtime") {
      if (text != "true" && text != "false") return std::nullopt;
      if (text == "true") rotation.wantsOtherFormat = true;
      continue;
    }
    if (key != "maxsize" && key != "maxage" && key != "maxbackups") continue;
    const std::optional<std::int64_t> given = integerIn(text);
    if (!given || (key == "maxsize" && *given < 0)) return std::nullopt;
    const auto number =
        static_cast<std::uint64_t>(std::clamp<std::int64_t>(*given, 0, 999'999'999));
    if (key == "maxsize" && number != 0) rotation.maxBytes = number << 20U;
    if (key == "maxage") rotation.maxAgeDays = number;
    if (key == "maxbackups") rotation.maxBackups = number;
  }
  return rotation;
}

bool writeLogBytes(int descriptor, std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t written = ::write(descriptor, bytes.data(), bytes.size());
    if (written < 0 && errno == EINTR) continue;
    if (written <= 0) return false;
    bytes.remove_prefix(static_cast<std::size_t>(written));
  }
  return true;
}

LogFile::LogFile(std::string path, std::optional<LogRotation> rotation)
    : path_(std::move(path)), rotation_(rotation) {}

LogFile::~LogFile() {
  if (descriptor_ >= 0) ::close(descriptor_);
}

base::Error LogFile::open() {
  const int opened =
      ::open(path_.c_str(), O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0644);
  if (opened < 0) return {errno, std::generic_category()};
  if (descriptor_ >= 0) ::close(descriptor_);
  descriptor_ = opened;
  return {};
}

bool LogFile::append(std::string_view line) {
  struct stat opened {};
  struct stat named {};
  if (::fstat(descriptor_, &opened) == 0 && S_ISREG(opened.st_mode)) {
    const auto size = static_cast<std::uint64_t>(opened.st_size);
    const bool isMoved = ::stat(path_.c_str(), &named) != 0 ||
                         named.st_ino != opened.st_ino || named.st_dev != opened.st_dev;
    if (isMoved) {
      std::ignore = open();  // the line then goes to the moved file
    } else if (rotation_ && size > 0 && size + line.size() > rotation_->maxBytes) {
      rotate();
    }
  }
  return writeLogBytes(descriptor_, line);
}

void LogFile::rotate() {
  const std::filesystem::path file(path_);
  std::error_code error;
  if (std::filesystem::is_symlink(file, error)) return;  // such as /dev/stdout
  auto time = LogClock::now();
  while (std::filesystem::exists(file.parent_path() / backupName(file, time), error)) {
    time += std::chrono::milliseconds(1);
  }
  std::filesystem::rename(file, file.parent_path() / backupName(file, time), error);
  if (error || open()) return;  // the open file keeps growing, and no line is lost
  deleteOldBackups(file, *rotation_);
}

}  // namespace raftdaemon
