// load: a load generator for raftkv. Each client sends its next put as soon as it has the
// response to the previous one.
//
//   load CLIENTS SECONDS URL...          URLs of raftkv's clients; clients share them
//
// It prints the throughput and the latencies.
#include <sys/epoll.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <cstdio>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/random.hpp"
#include "base/text.hpp"
#include "bench/load_generator.hpp"
#include "csp/machine.hpp"
#include "raftnet/sockets.hpp"

namespace {

using Clock = csp::Clock;

constexpr std::uint32_t kKeys = 100'000;
constexpr std::size_t kValueSize = 256;
constexpr std::chrono::milliseconds kRetry{100};

// A client that sends a put, waits for the response, and repeats.
class Client {
 public:
  Client(std::string url, int epoll) : url_(std::move(url)), epoll_(epoll) {}

  // Returns false if the member is unreachable.
  bool put(base::Random& dice) {
    static const std::string rest =
        base::text(" HTTP/1.1\r\nHost: load\r\nContent-Length: ", kValueSize, "\r\n\r\n",
                   std::string(kValueSize, 'x'));
    if (socket_ < 0 && !connect()) return false;
    const std::string request = base::text("PUT /kv/", dice.below(kKeys), rest);
    start_ = Clock::now();
    const bool isSent = ::write(socket_, request.data(), request.size()) > 0;
    if (!isSent) hangUp();
    return isSent;
  }

  // Reads from the socket, and returns whether the response is complete.
  bool receive() {
    std::array<char, 1024> part;
    const ssize_t size = ::read(socket_, part.data(), part.size());
    if (size > 0) answer_.append(part.data(), static_cast<std::size_t>(size));
    return size <= 0 || answer_.find("\r\n\r\n") != std::string::npos;
  }

  // Returns the latency, or nothing if the put failed.
  std::optional<Clock::duration> finish() {
    const bool isDone = std::exchange(answer_, {}).starts_with("HTTP/1.1 204");
    if (isDone) return Clock::now() - start_;
    hangUp();  // part of the response may still be unread
    return std::nullopt;
  }

 private:
  bool connect() {
    const auto socket = raftnet::connectTo(url_);
    if (!socket) return false;
    socket_ = *socket;
    epoll_event when{.events = EPOLLIN, .data = {.ptr = this}};
    return ::epoll_ctl(epoll_, EPOLL_CTL_ADD, socket_, &when) == 0;
  }

  void hangUp() { ::close(std::exchange(socket_, -1)); }

  std::string url_;
  int epoll_;
  int socket_ = -1;
  std::string answer_;
  Clock::time_point start_;
};

void print(bench::Results& results, int clients, int seconds) {
  std::printf("%d clients: %zu puts a second, %zu failed\n", clients,
              results.latencies.size() / static_cast<std::size_t>(seconds),
              results.failed);
  std::printf("half took %.2f ms, 90%% %.2f ms, 99%% %.2f ms, the slowest %.2f ms\n",
              results.percentile(50), results.percentile(90), results.percentile(99),
              results.percentile(100));
}

}  // namespace

int main(int argc, char** argv) {
  const int count = argc > 3 ? bench::numberIn(argv[1]) : 0;
  const int seconds = argc > 3 ? bench::numberIn(argv[2]) : 0;
  if (count <= 0 || seconds <= 0) bench::fail("usage: load CLIENTS SECONDS URL...", 2);
  std::signal(SIGPIPE, SIG_IGN);  // a member may be killed while we write to it
  raftnet::raiseOpenFileLimit();
  const int epoll = ::epoll_create1(0);
  base::Random dice(1);
  std::vector<Client> clients;
  clients.reserve(static_cast<std::size_t>(count));  // epoll holds their addresses
  for (int i = 0; i < count; ++i) clients.emplace_back(argv[3 + i % (argc - 3)], epoll);

  std::vector<Client*> idle;  // clients that wait to reconnect
  for (Client& client : clients) idle.push_back(&client);
  bench::Results results;
  std::array<epoll_event, 64> events;
  const auto end = Clock::now() + std::chrono::seconds(seconds);
  for (auto retry = Clock::now(); Clock::now() < end;) {
    if (Clock::now() >= retry) {
      std::erase_if(idle, [&](Client* client) { return client->put(dice); });
      retry = Clock::now() + kRetry;
    }
    const int ready = ::epoll_wait(epoll, events.data(), events.size(), 10);
    for (int i = 0; i < ready; ++i) {
      auto& client = *static_cast<Client*>(events[static_cast<std::size_t>(i)].data.ptr);
      if (!client.receive()) continue;
      if (const auto time = client.finish()) {
        results.latencies.push_back(*time);
      } else {
        ++results.failed;
      }
      if (!client.put(dice)) idle.push_back(&client);
    }
  }
  if (results.latencies.empty()) bench::fail("no put succeeded; check the URLs");
  print(results, count, seconds);
}
