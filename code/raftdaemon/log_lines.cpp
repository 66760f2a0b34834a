// Tested by raftdaemon/log_lines_test.cpp.
#include "raftdaemon/log_lines.hpp"

#include <algorithm>
#include <cstdio>
#include <ctime>
#include <utility>

#include "base/text.hpp"
#include "raftdaemon/log_output.hpp"

namespace raftdaemon {
namespace {

bool isOfWord(char c) {
  return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

// A client chooses a member's name, so the name could contain a newline.
bool isPrintable(const std::string& name) {
  return std::ranges::none_of(name, [](unsigned char c) { return c < ' '; });
}

}  // namespace

std::array<char, 32> formatTimestamp(std::chrono::system_clock::time_point now) {
  const auto since =
      std::chrono::floor<std::chrono::milliseconds>(now.time_since_epoch());
  const std::time_t seconds = since.count() / 1000;
  std::tm parts{};
  gmtime_r(&seconds, &parts);
  std::array<char, 32> text{};
  const auto end = std::strftime(text.data(), text.size(), "%Y-%m-%dT%H:%M:%S", &parts);
  std::snprintf(text.data() + end, text.size() - end, ".%03dZ",
                static_cast<int>(since.count() % 1000));
  return text;
}

std::string withNames(std::string_view line,
                      const std::vector<server::MemberInfo>& members) {
  std::string out;
  while (!line.empty()) {
    const auto isOther = [&](char c) { return isOfWord(c) != isOfWord(line.front()); };
    const auto end = std::ranges::find_if(line, isOther) - line.begin();
    const std::string_view word = line.substr(0, static_cast<std::size_t>(end));
    line.remove_prefix(word.size());
    out += word;
    for (const server::MemberInfo& member : members) {
      const bool isIt = word == raft::hex(member.id) || word == base::text(member.id);
      if (isIt && !member.name.empty() && isPrintable(member.name)) {
        out += " (" + member.name + ")";
        break;
      }
    }
  }
  return out;
}

void LogLines::knows(Members members) {
  const csp::MutexLock lock(lock_);
  members_ = std::move(members);
}

std::vector<server::MemberInfo> LogLines::members() const {
  const csp::MutexLock lock(lock_);
  return members_();
}

// Raft logs its configuration for every membership entry that it applies, including the
// old entries that a start replays. Only the result of the replay is of interest, so the
// line is held back until the first election or leader.
void LogLines::operator()(raft::Level level, const std::string& line) const {
  if (level < least_) return;
  const csp::MutexLock lock(lock_);
  if (least_ == raft::Level::Debug) return write(level, line);
  const auto has = [&line](const char* words) { return line.contains(words); };
  if (has(" switched to configuration ")) {
    const bool hasChanged = std::exchange(configuration_, line) != line;
    if (hasChanged && !isStarting_) write(level, line);
    return;
  }
  if (isStarting_ && (has(" is starting a new election ") || has(" elected leader "))) {
    isStarting_ = false;
    if (!configuration_.empty()) write(raft::Level::Info, configuration_);
  }
  write(level, line);
}

void LogLines::write(raft::Level level, const std::string& line) const {
  writeLogLine(level, withNames(line, members_()));
}

}  // namespace raftdaemon
