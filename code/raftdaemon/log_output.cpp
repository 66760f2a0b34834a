// Tested by raftdaemon/log_output_test.cpp.
#include "raftdaemon/log_output.hpp"

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <list>
#include <memory_resource>
#include <set>
#include <system_error>
#include <utility>

#include "base/endian.hpp"
#include "base/text.hpp"
#include "csp/thread_safety.hpp"
#include "raftdaemon/etcd_flags.hpp"
#include "raftdaemon/log_lines.hpp"

namespace raftdaemon {
namespace {

struct Severity {
  const char* text;
  const char* json;      // zap's name
  const char* priority;  // syslog's number, for the journal
};

constexpr Severity kFatalSeverity{"ERROR", "fatal", "2"};

Severity severityOf(raft::Level level) {
  switch (level) {
    case raft::Level::Debug:
      return {"DEBUG", "debug", "7"};
    case raft::Level::Info:
      return {"INFO ", "info", "6"};
    case raft::Level::Warning:
      return {"WARN ", "warn", "4"};
    case raft::Level::Failure:
      break;
  }
  return {"ERROR", "error", "3"};
}

// Returns the length of the UTF-8 sequence that starts `bytes`, or 0 if it is invalid.
// The ranges are those of RFC 3629, which exclude surrogates and overlong forms.
std::size_t utf8Length(std::string_view bytes) {
  const auto first = static_cast<unsigned char>(bytes[0]);
  if (first < 0x80) return 1;
  const std::size_t length = first < 0xE0 ? 2 : first < 0xF0 ? 3 : 4;
  if (first < 0xC2 || first > 0xF4 || bytes.size() < length) return 0;
  unsigned low = first == 0xE0 ? 0xA0 : first == 0xF0 ? 0x90 : 0x80;
  unsigned high = first == 0xED ? 0x9F : first == 0xF4 ? 0x8F : 0xBF;
  for (std::size_t i = 1; i < length; ++i, low = 0x80, high = 0xBF) {
    const auto byte = static_cast<unsigned char>(bytes[i]);
    if (byte < low || byte > high) return 0;
  }
  return length;
}

// The JSON library is not used here, because it needs the heap.
void appendJsonString(std::pmr::string& out, std::string_view bytes) {
  constexpr std::string_view kHexDigits = "0123456789abcdef";
  while (!bytes.empty()) {
    const auto first = static_cast<unsigned char>(bytes[0]);
    const std::size_t length = utf8Length(bytes);
    if (length == 0) {
      out += "\\ufffd";
    } else if (first < ' ') {
      out.append("\\u00").append({kHexDigits[first >> 4U], kHexDigits[first & 15U]});
    } else {
      if (first == '"' || first == '\\') out += '\\';
      out += bytes.substr(0, length);
    }
    bytes.remove_prefix(length == 0 ? 1 : length);
  }
}

void formatLogLine(std::pmr::string& out, const Severity& severity,
                   std::string_view message, bool isJson, bool hasTimestamp) {
  const auto time = formatTimestamp(std::chrono::system_clock::now());
  out.clear();
  if (isJson) {
    out.append(R"({"level":")").append(severity.json);
    out.append(R"(","ts":")").append(time.data()).append(R"(","msg":")");
    appendJsonString(out, message);
    out += "\"}\n";
    return;
  }
  if (hasTimestamp) out.append(time.data()).append(" ").append(severity.text).append(" ");
  out.append(message).append("\n");
}

// Sends one datagram of journald's native protocol. MESSAGE has the binary form, with a
// little-endian length, because the line may contain newlines.
bool sendToJournal(const std::string& path, const Severity& severity,
                   const std::pmr::string& line) {
  std::pmr::string datagram(line.get_allocator());
  datagram.reserve(line.size() + 256);
  datagram.append("PRIORITY=").append(severity.priority).append("\nSYSLOG_IDENTIFIER=");
  datagram.append(program_invocation_short_name).append("\nMESSAGE\n");
  datagram += base::littleEndian(line.size() - 1);  // without the newline
  datagram += line;
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  path.copy(address.sun_path, sizeof address.sun_path - 1);
  const int socket = ::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  if (socket < 0) return false;
  const ssize_t sent = ::sendto(socket, datagram.data(), datagram.size(), MSG_NOSIGNAL,
                                reinterpret_cast<sockaddr*>(&address), sizeof address);
  ::close(socket);
  return sent >= 0;
}

struct Destinations {
  bool hasStderr = true;
  bool hasStdout = false;
  std::string journalSocket;  // empty if the journal is not a destination
  std::list<LogFile> files;
};

csp::Atomic<bool> isLogJson = false;
csp::Atomic<bool> isLogKeptOnStderr = false;
csp::AnnotatedMutex logOutputLock;
Destinations logDestinations RAFT_GUARDED_BY(logOutputLock);

// True while this thread holds logOutputLock. If an allocation fails in that time, the
// fatal line must not wait for the lock.
thread_local bool isWritingLog = false;

// Returns whether the line must also go to standard error.
bool writeElsewhere(const Severity& severity, const std::pmr::string& line, bool isFatal)
    RAFT_REQUIRES(logOutputLock) {
  Destinations& to = logDestinations;
  bool isWritten = true;
  for (LogFile& file : to.files) isWritten &= file.append(line);
  if (to.hasStdout) isWritten &= writeLogBytes(STDOUT_FILENO, line);
  const bool hasJournal = !to.journalSocket.empty();
  if (hasJournal) isWritten &= sendToJournal(to.journalSocket, severity, line);
  return to.hasStderr || !isWritten || (isFatal && !to.hasStdout && !hasJournal);
}

void writeEverywhere(const Severity& severity, std::string_view message, bool isFatal,
                     bool hasTimestamp) {
  std::array<std::byte, 24U << 10U> stack;  // longer lines continue on the heap
  std::pmr::monotonic_buffer_resource memory(stack.data(), stack.size());
  std::pmr::string line(&memory);
  if (isWritingLog) {
    formatLogLine(line, severity, message, isLogJson, hasTimestamp);
    writeLogBytes(STDERR_FILENO, line);
    return;
  }
  const csp::MutexLock lock(logOutputLock);
  isWritingLog = true;
  formatLogLine(line, severity, message, isLogJson, true);
  if (writeElsewhere(severity, line, isFatal)) {
    if (!hasTimestamp) formatLogLine(line, severity, message, isLogJson, false);
    writeLogBytes(STDERR_FILENO, line);
  }
  isWritingLog = false;
}

}  // namespace

void useJsonLog(bool isJson) {
  isLogJson = isJson;
}

void keepLogOnStandardError() {
  isLogKeptOnStderr = true;
}

std::string openLogOutputs(const LogOutputs& outputs) {
  if (isLogKeptOnStderr) return {};
  Destinations opened;
  opened.hasStderr = outputs.names.empty();
  for (std::string name : std::set(outputs.names.begin(), outputs.names.end())) {
    if (name == "default" || name == "stderr") {
      opened.hasStderr = true;
    } else if (name == "stdout") {
      opened.hasStdout = true;
    } else if (name == "systemd/journal") {
      opened.journalSocket = outputs.journalSocket;
    } else {
      if (name.starts_with("file://")) name.erase(0, std::string_view("file://").size());
      const std::filesystem::path folder = std::filesystem::path(name).parent_path();
      std::error_code ignored;  // open() reports a missing directory
      if (outputs.rotation) std::filesystem::create_directories(folder, ignored);
      if (const auto error = opened.files.emplace_back(name, outputs.rotation).open()) {
        return base::text("cannot open the log file ", printable(name), ": ",
                          error.message(),
                          " — give --log-outputs a file that this user can write to, or "
                          "stderr");
      }
    }
  }
  const csp::MutexLock lock(logOutputLock);
  logDestinations = std::move(opened);
  return {};
}

void writeLogLine(raft::Level level, std::string_view message) {
  writeEverywhere(severityOf(level), message, false, true);
}

void writeFatalLine(std::string_view message, bool hasTimestamp) {
  writeEverywhere(kFatalSeverity, message, true, hasTimestamp);
}

}  // namespace raftdaemon
