// The server's epoll loop. Tested by grpc/server_test.cpp and grpc/floods_test.cpp.
#include "grpc/server.hpp"

#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/epoll.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <utility>
#include <vector>

#include "raftnet/deferred_wakeups.hpp"
#include "raftnet/sockets.hpp"

namespace grpc {
namespace {

constexpr std::uint64_t kListener = 0;  // epoll IDs that no connection uses
constexpr std::uint64_t kBell = 1;
constexpr std::chrono::milliseconds kSweep{100};  // the resolution of deadlines

// TCP keep-alive lets the kernel detect that a client's machine has disappeared.
void setUp(int socket) {
  const int yes = 1;
  const int seconds = 60;
  ::setsockopt(socket, IPPROTO_TCP, TCP_NODELAY, &yes, sizeof(yes));
  ::setsockopt(socket, SOL_SOCKET, SO_KEEPALIVE, &yes, sizeof(yes));
  ::setsockopt(socket, IPPROTO_TCP, TCP_KEEPIDLE, &seconds, sizeof(seconds));
}

}  // namespace

base::Result<std::unique_ptr<Server>> Server::open(const std::string& url,
                                                   Handlers handlers,
                                                   std::shared_ptr<Totals> totals,
                                                   const rafthttp::TlsInfo& tls) {
  std::unique_ptr<TlsContext> context;
  if (rafthttp::isTlsUrl(url)) {
    auto opened = TlsContext::open(tls);
    if (!opened) return opened.error();
    context = *std::move(opened);
    if (handlers.http2) context->preferHttp2();
  }
  const base::Result<int> socket = raftnet::listenAt(url);
  if (!socket) return socket.error();
  std::unique_ptr<Server> server(
      new Server(*socket, std::move(context), std::move(handlers), std::move(totals)));
  epoll_event bell{.events = EPOLLIN, .data = {.u64 = kBell}};
  if (::epoll_ctl(server->epoll_.get(), EPOLL_CTL_ADD, server->mailbox_->bell(), &bell) !=
      0) {
    return make_error_code(std::errc::too_many_files_open);
  }
  server->thread_ = csp::Thread([&self = *server] { self.run(); });
  return server;
}

Server::Server(int socket, std::unique_ptr<TlsContext> tls, Handlers handlers,
               std::shared_ptr<Totals> totals)
    : listener_(socket),
      tls_(std::move(tls)),
      handlers_(std::move(handlers)),
      totals_(std::move(totals)),
      epoll_(::epoll_create1(EPOLL_CLOEXEC)),
      last_(kBell) {
  ::fcntl(socket, F_SETFL, O_NONBLOCK);
}

Server::~Server() {
  isOver_ = true;
  mailbox_->ring();
  if (thread_.joinable()) thread_.join();
}

int Server::port() const {
  sockaddr_in6 address{};  // the port has the same offset in IPv4 and IPv6
  socklen_t size = sizeof(address);
  ::getsockname(listener_.fd(), reinterpret_cast<sockaddr*>(&address), &size);
  return ntohs(address.sin6_port);
}

void Server::run() {
  std::array<epoll_event, 256> events;
  csp::TimePoint due = {};
  for (bool isLast = false; !isLast;) {
    if (const auto now = csp::Clock::now(); now >= due) {
      sweep(now);
      due = now + kSweep;
    }
    const int count =
        ::epoll_wait(epoll_.get(), events.data(), events.size(), kSweep.count());
    isLast = isOver_;
    raftnet::DeferredWakeups wakeups;  // the calls of this turn form one batch
    for (auto event = events.begin(); event < events.begin() + std::max(count, 0);
         ++event) {
      const Name name = event->data.u64;
      if (name == kListener) accept();
      if (name == kBell) deliver();
      const auto found = connections_.find(name);
      if (found == connections_.end()) continue;
      touched_.insert(name);
      if (!found->second.read()) connections_.erase(found);
      wakeups.flushIfOverdue();
    }
    wakeups.flush();
    for (const Name name : std::exchange(touched_, {})) {
      const auto found = connections_.find(name);
      if (found == connections_.end() || found->second.write(epoll_.get())) continue;
      connections_.erase(found);
    }
  }
  connections_.clear();
}

// At a limit, epoll would report the waiting client again immediately. The server
// therefore ignores the listener until the next sweep.
void Server::accept() {
  while (connections_.size() < totals_->maxConnections) {
    if (acceptOne()) continue;
    if (errno == EAGAIN) return;
    break;
  }
  isAcceptPaused_ = true;
  listener_.watch(epoll_.get(), kListener, false);
}

bool Server::acceptOne() {
  const int socket = ::accept4(listener_.fd(), nullptr, nullptr, SOCK_CLOEXEC);
  if (socket < 0) return false;
  setUp(socket);
  const Name name = ++last_;
  const std::shared_ptr<Account> account(
      new Account{.totals = totals_, .connection = name});
  connections_.try_emplace(name, socket, tls_.get(), account, mailbox_, handlers_);
  touched_.insert(name);
  return true;
}

// Replaces one idle connection for each client that is waiting, the longest idle first.
void Server::evictIdle(csp::TimePoint now) {
  const auto isClientWaiting = [this] {
    pollfd listener{.fd = listener_.fd(), .events = POLLIN, .revents = 0};
    return ::poll(&listener, 1, 0) > 0;
  };
  std::vector<std::pair<csp::TimePoint, Name>> idle;
  for (const auto& [name, connection] : connections_) {
    const csp::TimePoint at = connection.evictableAt();
    if (at <= now) idle.emplace_back(at, name);
  }
  std::ranges::sort(idle);
  for (const auto& [at, name] : idle) {
    if (!isClientWaiting()) return;
    if (!connections_.at(name).evict(epoll_.get())) continue;
    connections_.erase(name);
    acceptOne();
  }
  if (isClientWaiting()) handlers_.closeIdleHttp();
}

void Server::deliver() {
  for (Letter& letter : mailbox_->take()) {
    const auto found = connections_.find(letter.charge.account()->connection);
    if (found == connections_.end()) continue;
    touched_.insert(found->first);
    found->second.deliver(std::move(letter));
  }
  if (isDrainRequested_ && !isDraining_) drainConnections(csp::Clock::now());
}

void Server::sweep(csp::TimePoint now) {
  listener_.watch(epoll_.get(), kListener, !isDraining_);
  if (isDraining_) drainConnections(now);
  for (auto i = connections_.begin(); i != connections_.end();) {
    const bool stays = i->second.expire(now) && i->second.write(epoll_.get());
    i = stays ? std::next(i) : connections_.erase(i);
  }
  if (std::exchange(isAcceptPaused_, false)) evictIdle(now);
  const auto stalls = [now](const auto& each) { return each.second.stalls(now); };
  while (totals_->isFull()) {
    const auto worst = std::ranges::max_element(connections_, {}, stalls);
    if (worst == connections_.end() || stalls(*worst) == 0) break;
    connections_.erase(worst);
  }
}

}  // namespace grpc
