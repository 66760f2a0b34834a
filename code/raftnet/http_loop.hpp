// HttpLoop: the I/O thread of an HTTP server.
//
// GNU libmicrohttpd can start its own thread, but that thread can stall. It reads epoll
// events in batches of 128, and after a full batch it waits for another event before it
// serves any connection. This loop does the waiting, so the library never blocks.
//
// Tested by raftnet/http_server_test.cpp.
#pragma once

#include <microhttpd.h>

#include <functional>
#include <vector>

#include "csp/machine.hpp"
#include "csp/thread_safety.hpp"

namespace raftnet {

/// Runs a daemon of the library that was started with MHD_USE_EPOLL.
class HttpLoop {
 public:
  using Task = std::function<void()>;

  ~HttpLoop();

  /// Starts the thread. Returns false if the system has no thread or descriptor left.
  [[nodiscard]] bool start(MHD_Daemon* library);

  /// Runs `task` on the loop's thread, and then the library. Any thread may call it.
  void post(Task task);

  /// Runs the tasks that were already posted, and joins the thread.
  void stop();

 private:
  void run(MHD_Daemon* library);
  std::vector<Task> takeTasks();

  int wakeUp_ = -1;         // an eventfd, which is readable while there are tasks
  bool isStopped_ = false;  // used only by the loop's thread
  csp::AnnotatedMutex lock_;
  std::vector<Task> tasks_ RAFT_GUARDED_BY(lock_);
  csp::Thread thread_;
};

}  // namespace raftnet
