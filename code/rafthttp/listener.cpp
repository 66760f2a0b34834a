// The thread that accepts connections. Tested by rafthttp/handler_test.cpp.
#include "rafthttp/listener.hpp"

#include <sys/socket.h>

#include <cerrno>
#include <functional>
#include <utility>

#include "rafthttp/httplib_versions.hpp"
#include "rafthttp/urls.hpp"

namespace rafthttp {
namespace {

// The library's default is SO_REUSEPORT, with which two processes could bind the same
// port and each receive half of the connections.
void reuseAddress(int socket) {
  const int yes = 1;
  setsockopt(socket, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof(yes));
}

constexpr int kBacklog = 1024;  // pending connections; the library's default is 5

// Wraps a server's task queue to detect when the server stops accepting connections. The
// library calls shutdown() at once, but returns from listening only after the last
// connection has ended, and a stream may never end.
class Watched final : public httplib::TaskQueue {
 public:
  Watched(httplib::TaskQueue* threads, std::function<void()> over)
      : threads_(threads), over_(std::move(over)) {}

  EnqueueResult enqueue(std::function<void()> serve) override {
    return threads_->enqueue(std::move(serve));
  }
  void shutdown() override {
    over_();
    threads_->shutdown();
  }

 private:
  const std::unique_ptr<httplib::TaskQueue> threads_;
  const std::function<void()> over_;
};

// The library takes the path of a unix socket as the host, and then ignores the port.
base::Result<Address> prepareToBind(const std::string& url, httplib::Server& server) {
  if (const auto path = socketPathOf(url)) {
    if (const Error error = removeStaleSocket(*path)) return error;
    server.set_address_family(AF_UNIX);
    return Address{.host = *path, .port = 1};
  }
  const auto address = addressOf(url);
  if (!address) return make_error_code(std::errc::invalid_argument);
  return Address{.host = hostToBind(address->host), .port = address->port};
}

}  // namespace

base::Result<std::unique_ptr<Listener>> Listener::open(
    const std::string& url, std::unique_ptr<httplib::Server> server) {
  const base::Result<Address> address = prepareToBind(url, *server);
  if (!address) return address.error();
  int socket = -1;
  server->set_socket_options([&socket](int made) {
    reuseAddress(made);
    socket = made;
  });
  errno = 0;
  int port = address->port;
  if (port == 0) {
    port = server->bind_to_any_port(address->host);
  } else if (!server->bind_to_port(address->host, port)) {
    port = -1;
  }
  if (port < 0) {
    const int why = errno != 0 ? errno : EADDRNOTAVAIL;
    return Error(why, std::generic_category());
  }
  ::listen(socket, kBacklog);
  return std::unique_ptr<Listener>(new Listener(std::move(server), port));
}

Listener::Listener(std::unique_ptr<httplib::Server> server, int port)
    : server_(std::move(server)), port_(port), thread_([this] { listen(); }) {}

void Listener::listen() {
  const auto over = [this] {
    ended_.send(Error(errno, std::generic_category()));  // accept() has set it
    isOver_ = true;
  };
  server_->new_task_queue = [over, threads = server_->new_task_queue] {
    return new Watched(threads(), over);
  };
  server_->listen_after_bind();
}

Listener::~Listener() {
  while (!server_->is_running() && !isOver_) csp::yield();  // an early stop() is ignored
  if (!isOver_) server_->stop();  // otherwise the descriptor may have been reused
  thread_.join();
}

}  // namespace rafthttp
