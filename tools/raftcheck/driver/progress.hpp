// One line of progress on standard error, if standard error is a terminal.
#pragma once

#include <unistd.h>

#include <chrono>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <string>
#include <string_view>

#include "raftcheck/driver/text.hpp"

namespace raftcheck {

/// The destructor erases the line.
class ProgressLine {
 public:
  ProgressLine() {
    const char* terminal = std::getenv("TERM");
    isShown_ = isatty(STDERR_FILENO) && terminal && std::string_view(terminal) != "dumb";
  }
  ProgressLine(const ProgressLine&) = delete;
  ProgressLine& operator=(const ProgressLine&) = delete;
  ~ProgressLine() { show(""); }

  /// Replaces the line's text.
  void show(const std::string& text) {
    if (isShown_) std::fprintf(stderr, "\r%s\x1b[K", text.c_str());
    shownAt_ = std::chrono::steady_clock::now();
  }

  /// Replaces the text, unless the last change was less than 100 ms ago.
  void update(const std::string& text) {
    if (std::chrono::steady_clock::now() - shownAt_ >= kInterval) show(text);
  }

  /// Updates the line with a bar.
  void updateBar(std::uint64_t done, std::uint64_t runs) {
    const std::size_t filled = kWidth * done / runs;
    update("[" + std::string(filled, '#') + std::string(kWidth - filled, '.') + "] " +
           withCommas(done) + " of " + withCommas(runs) + " runs");
  }

 private:
  static constexpr std::chrono::milliseconds kInterval{100};
  static constexpr std::size_t kWidth = 24;

  bool isShown_ = false;
  std::chrono::steady_clock::time_point shownAt_;
};

}  // namespace raftcheck
