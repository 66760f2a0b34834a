// Tested by raftnet/http_server_test.cpp.
#include "raftnet/http_loop.hpp"

#include <poll.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <system_error>
#include <utility>

namespace raftnet {
namespace {

// A write to a connection that the client has closed must not end the process.
void blockSigpipe() {
  sigset_t signals;
  ::sigemptyset(&signals);
  ::sigaddset(&signals, SIGPIPE);
  ::pthread_sigmask(SIG_BLOCK, &signals, nullptr);
}

// Returns the milliseconds until the library must run again, or -1 if there is no limit.
int maxWaitOf(MHD_Daemon* library) {
  MHD_UNSIGNED_LONG_LONG millis = 0;
  return MHD_get_timeout(library, &millis) == MHD_YES ? static_cast<int>(millis) : -1;
}

}  // namespace

HttpLoop::~HttpLoop() {
  stop();
  if (wakeUp_ >= 0) ::close(wakeUp_);
}

bool HttpLoop::start(MHD_Daemon* library) {
  wakeUp_ = ::eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC);
  if (wakeUp_ < 0) return false;
  try {
    thread_ = csp::Thread([this, library] { run(library); });
  } catch (const std::system_error&) {
    return false;
  }
  return true;
}

// The lock covers the write, because the server may be destroyed once the task has run.
void HttpLoop::post(Task task) {
  const csp::MutexLock locked(lock_);
  tasks_.push_back(std::move(task));
  if (tasks_.size() == 1) ::eventfd_write(wakeUp_, 1);
}

void HttpLoop::stop() {
  if (!thread_.joinable()) return;
  post([this] { isStopped_ = true; });
  thread_.join();
}

std::vector<HttpLoop::Task> HttpLoop::takeTasks() {
  const csp::MutexLock locked(lock_);
  eventfd_t count = 0;
  if (!tasks_.empty()) ::eventfd_read(wakeUp_, &count);
  return std::exchange(tasks_, {});
}

void HttpLoop::run(MHD_Daemon* library) {
  blockSigpipe();
  const int sockets = MHD_get_daemon_info(library, MHD_DAEMON_INFO_EPOLL_FD)->epoll_fd;
  std::array<pollfd, 2> sources = {{{sockets, POLLIN, 0}, {wakeUp_, POLLIN, 0}}};
  while (!isStopped_) {
    MHD_run(library);
    ::poll(sources.data(), sources.size(), maxWaitOf(library));
    for (const Task& task : takeTasks()) task();
  }
}

}  // namespace raftnet
