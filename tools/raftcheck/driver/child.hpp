// A child process with pipes for its three standard streams. It knows nothing of the
// protocol. The child leads its own process group, so that stopping it also stops the
// programs that a wrapper such as `go run` has started.
// Tested by tools/book/tests/raftcheck/test_processes.py.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

namespace raftcheck {

/// One thread at a time may use a Child. The guardian must be running.
class Child {
 public:
  /// Starts the command, and searches the PATH for it as a shell does.
  explicit Child(const std::vector<std::string>& command);
  Child(const Child&) = delete;
  Child& operator=(const Child&) = delete;
  ~Child() { kill(); }

  /// Returns the errno that prevented the start, or 0.
  int startError() const { return startError_; }

  /// Writes as much of `text` as the pipe accepts, and leaves the rest to `transfer`.
  void write(std::string text);

  /// Closes the child's standard input.
  void closeInput();

  /// Waits up to 100 ms for the pipes, and appends what has arrived to `output` and
  /// `errors`. Returns the time waited, without most of any suspension by Ctrl-Z.
  std::chrono::nanoseconds transfer(std::string& output, std::string& errors);

  /// Appends what is in the pipe of standard error, without waiting.
  void readErrors(std::string& errors);

  /// Returns whether standard output has reached its end.
  bool outputEnded() const { return output_ < 0; }

  /// Returns whether the process has ended.
  bool ended() const;

  /// Returns the bytes of memory that the largest of the process and its descendants has
  /// written. Reserved addresses and mapped files do not count.
  std::uint64_t usedBytes() const;

  /// Kills and reaps the whole process group. Returns the child's status in the format of
  /// waitpid.
  int kill();

 private:
  void writePending();

  pid_t pid_ = -1;
  int startError_ = 0;
  int status_ = 0;
  int input_ = -1, output_ = -1, errors_ = -1;
  std::string pending_;
};

}  // namespace raftcheck
