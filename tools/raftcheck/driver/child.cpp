#include "raftcheck/driver/child.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <fstream>
#include <mutex>
#include <set>
#include <utility>

#include "raftcheck/driver/guardian.hpp"

namespace raftcheck {
namespace {

constexpr std::chrono::milliseconds kPollInterval{100};

std::mutex childrenLock;
std::set<pid_t> children;  // Guarded by childrenLock. Each is reaped by its Child.

// A sandbox leaves an orphan outside the node's process group, and raftcheck adopts it.
// Unreaped orphans would count towards the user's limit on processes.
void reapOrphans(pid_t reaped) {
  const std::lock_guard lock(childrenLock);
  children.erase(reaped);
  for (;;) {
    siginfo_t info{};
    waitid(P_ALL, 0, &info, WEXITED | WNOHANG | WNOWAIT);
    if (info.si_pid == 0 || children.contains(info.si_pid)) return;
    waitpid(info.si_pid, nullptr, WNOHANG);
  }
}

void closeDescriptor(int& descriptor) {
  if (descriptor >= 0) close(std::exchange(descriptor, -1));
}

void readFrom(int& descriptor, std::string& text) {
  if (descriptor < 0) return;
  char buffer[1 << 16];  // the capacity of a pipe
  const ssize_t count = read(descriptor, buffer, sizeof buffer);
  if (count > 0) {
    text.append(buffer, static_cast<size_t>(count));
  } else if (count == 0 || (errno != EAGAIN && errno != EINTR)) {
    closeDescriptor(descriptor);
  }
}

// Unlike posix_spawn, vfork lets the child register with the guardian before the node
// runs, so there is no moment in which killing raftcheck would leave a node behind. The
// child shares our memory until exec, and reports a failure in `error`.
[[gnu::noinline]] pid_t spawn(char* const* words, const int* streams,
                              volatile int* error) {
  const pid_t pid = vfork();
  if (pid < 0) *error = errno;
  if (pid != 0) return pid;
  setsid();
  std::signal(SIGPIPE, SIG_DFL);
  if (guardian::watch(getpid()) && dup2(streams[0], 0) >= 0 && dup2(streams[1], 1) >= 0 &&
      dup2(streams[2], 2) >= 0) {
    execvp(words[0], words);
  }
  *error = errno;
  _exit(127);
}

std::uint64_t bytesUsedBy(const std::string& pid) {
  std::uint64_t bytes = 0;
  std::ifstream status("/proc/" + pid + "/status");
  for (std::string word; status >> word;) {
    std::uint64_t kib = 0;
    if ((word == "RssAnon:" || word == "VmSwap:") && status >> kib) bytes += 1024 * kib;
  }
  std::ifstream started("/proc/" + pid + "/task/" + pid + "/children");
  for (std::string child; started >> child;) bytes = std::max(bytes, bytesUsedBy(child));
  return bytes;
}

}  // namespace

Child::Child(const std::vector<std::string>& command) {
  int* const ours[] = {&input_, &output_, &errors_};
  int theirs[] = {-1, -1, -1};
  for (int stream = 0; stream < 3; ++stream) {
    int ends[2];
    if (pipe2(ends, O_CLOEXEC) != 0) {
      startError_ = errno;
      break;
    }
    if (stream == 0) std::swap(ends[0], ends[1]);
    *ours[stream] = ends[0];
    theirs[stream] = ends[1];
    fcntl(ends[0], F_SETFL, O_NONBLOCK);
  }
  if (startError_ == 0) {
    std::vector<char*> words;
    for (const std::string& word : command)
      words.push_back(const_cast<char*>(word.c_str()));
    words.push_back(nullptr);
    const std::lock_guard lock(childrenLock);
    pid_ = spawn(words.data(), theirs, &startError_);
    children.insert(pid_);
  }
  for (int& descriptor : theirs) closeDescriptor(descriptor);
}

void Child::write(std::string text) {
  pending_ = std::move(text);
  writePending();
}

void Child::writePending() {
  const ssize_t count = ::write(input_, pending_.data(), pending_.size());
  if (count >= 0) {
    pending_.erase(0, static_cast<size_t>(count));
  } else if (errno != EAGAIN && errno != EINTR) {
    closeInput();  // the child has exited, which its output will show
  }
}

void Child::closeInput() {
  pending_.clear();
  closeDescriptor(input_);
}

std::chrono::nanoseconds Child::transfer(std::string& output, std::string& errors) {
  pollfd pipes[] = {{pending_.empty() ? -1 : input_, POLLOUT, 0},
                    {output_, POLLIN, 0},
                    {errors_, POLLIN, 0}};
  const auto started = std::chrono::steady_clock::now();
  // No pipe will signal the exit that usually follows the end of the output.
  poll(pipes, 3, outputEnded() ? 1 : kPollInterval.count());
  if (pipes[0].revents != 0) writePending();
  if (pipes[1].revents != 0) readFrom(output_, output);
  if (pipes[2].revents != 0) readFrom(errors_, errors);
  return std::min<std::chrono::nanoseconds>(std::chrono::steady_clock::now() - started,
                                            2 * kPollInterval);
}

void Child::readErrors(std::string& errors) {
  readFrom(errors_, errors);
}

bool Child::ended() const {
  siginfo_t info{};
  return pid_ < 0 ||
         waitid(P_PID, static_cast<id_t>(pid_), &info, WEXITED | WNOHANG | WNOWAIT) !=
             0 ||
         info.si_pid != 0;
}

std::uint64_t Child::usedBytes() const {
  return bytesUsedBy(std::to_string(pid_));
}

int Child::kill() {
  if (pid_ > 0) {
    ::kill(-pid_, SIGKILL);
    guardian::forget(pid_);
    waitpid(pid_, &status_, 0);
    while (waitpid(-pid_, nullptr, 0) > 0) continue;
    reapOrphans(std::exchange(pid_, -1));
  }
  for (int* descriptor : {&input_, &output_, &errors_}) closeDescriptor(*descriptor);
  return status_;
}

}  // namespace raftcheck
