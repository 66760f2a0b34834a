// Moves bytes between a socket and its protocol. Tested by grpc/server_test.cpp.
#include "grpc/connection.hpp"

#include <poll.h>
#include <sys/socket.h>

#include <array>
#include <utility>

#include "raftnet/client_socket.hpp"
#include "raftnet/connection_table.hpp"

namespace grpc {

Connection::Connection(int socket, const TlsContext* tls,
                       std::shared_ptr<Account> account, std::shared_ptr<Mailbox> mailbox,
                       const Handlers& handlers)
    : client_(socket),
      account_(std::move(account)),
      mailbox_(std::move(mailbox)),
      handlers_(handlers) {
  if (tls != nullptr) tls_.emplace(*tls, socket);
}

Connection::~Connection() {
  if (httpClient_) httpClient_->detach();
}

bool Connection::mayRead() const {
  constexpr std::size_t kMaxUnwrittenBytes = 1U << 20U;  // TLS also responds to input
  if (hasSaidAll_ || isEnding_) return false;
  if (!session_) return (http_ ? http_->out : client_.out).empty();
  return client_.out.size() < kMaxUnwrittenBytes && !session_->isCongested();
}

bool Connection::read() {
  if (http_ && !isEnding_ && client_.out.empty()) {
    const auto answer = http_->read();
    answer ? send(*answer) : end();
  }
  if (!mayRead()) return true;
  const bool isTimed = !session_ && first_.empty();
  const auto bytes = isTimed ? client_.readTimed(arrival_) : client_.read();
  if (!bytes) {  // an HTTP/1.1 client may half-close and still await its response
    if (http_) http_->endWriting();
    return hasSaidAll_ = http_.has_value();
  }
  if (!hasReceived_ && !bytes->empty()) {
    constexpr char kTlsHandshake = 0x16;  // the type of a TLS client's first record
    if (handlers_.allowsPlainText && bytes->front() != kTlsHandshake) tls_.reset();
    hasReceived_ = true;
  }
  if (!tls_) return take(*bytes);
  const std::optional<std::string> plain = tls_->decrypt(*bytes, client_.out);
  if (!plain) end();  // sends the TLS alert before closing
  return !plain || take(*plain);
}

bool Connection::take(std::string_view plain) {
  if (session_) return session_->take(plain);
  if (!http_) return choose(plain);
  // Some clients send an empty line after a body, which does not start a request.
  if (plain.find_first_not_of("\r\n") != plain.npos) httpClient_->noteArrival(arrival_);
  http_->out += plain;
  return true;
}

bool Connection::choose(std::string_view plain) {
  constexpr std::string_view kOfHttp2 = "PRI * HTTP/2.0";
  first_ += plain;
  if (first_.starts_with(kOfHttp2)) {
    session_.emplace(account_, mailbox_, handlers_.call);
    if (handlers_.http2) session_->serveHttp(handlers_.http2, tls_.has_value());
#if STAGE >= AUTH
    if (tls_) session_->setCommonName(tls_->commonName());
#endif
  } else if (!kOfHttp2.starts_with(first_)) {
    std::array<int, 2> ends{};
    if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0)
      return false;
    http_.emplace(ends[0]);
    httpClient_ = std::make_shared<raftnet::ClientSocket>(client_.fd());
    handlers_.setHttpClient(ends[1], httpClient_);
    handlers_.describeHttp(ends[1], tls_.has_value());
    handlers_.http(ends[1]);
  } else {
    return true;  // too few bytes to identify the protocol
  }
  return take(std::exchange(first_, {}));
}

void Connection::send(std::string_view plain) {
  if (tls_) return tls_->encrypt(plain, client_.out);
  client_.out += plain;
}

void Connection::end() {
  if (tls_) tls_->close(client_.out);
  isEnding_ = true;
}

bool Connection::write(int epoll) {
  if (http_ && !http_->flush()) http_->out.clear();  // the response is still readable
  if (!client_.flush()) return false;
  while (session_ && !isEnding_ && client_.out.empty()) {
    std::string plain;
    const bool goesOn = session_->give(plain);
    if (goesOn && plain.empty()) break;
    send(plain);
    if (!goesOn) end();
    if (!client_.flush()) return false;
  }
  client_.watch(epoll, account_->connection, mayRead());
  if (http_) http_->watch(epoll, account_->connection, !isEnding_ && client_.out.empty());
  return !isEnding_ || !client_.out.empty() || linger(epoll);
}

void Connection::deliver(Letter letter) {
  RAFT_CHECK(session_, "only the calls of a session post responses");
  session_->deliver(std::move(letter));
}

// A client without unread responses may stay silent indefinitely. A client that has some
// must read message bytes; sending pings is not enough.
bool Connection::expire(csp::TimePoint now) {
  if (session_) session_->expire(now);
  if (session_ && session_->isInUse()) usedAt_ = now;
  const std::size_t unread = account_->answers + account_->streamed + account_->reserved;
  const bool isIdle = (session_ || http_) && client_.out.empty() && unread == 0;
  const std::uint64_t written = session_ ? session_->answered() : client_.written;
  const bool hasRead = std::exchange(written_, written) != written;
  if (hasRead || isIdle) moved_ = now;
  return isIdle || now - moved_ < account_->totals->limits.patience;
}

std::size_t Connection::stalls(csp::TimePoint now) const {
  const bool hasStalled = now - moved_ >= account_->totals->limits.stall;
  return hasStalled ? account_->requests + account_->answers + account_->streamed : 0;
}

// Only the HTTP server knows whether an HTTP/1.1 connection has a request in progress.
csp::TimePoint Connection::evictableAt() const {
  if (http_) return csp::TimePoint::max();
  return usedAt_ + (hasReceived_ ? raftnet::kMinIdleTime : raftnet::kMinSilentTime);
}

bool Connection::evict(int epoll) {
  pollfd input{.fd = client_.fd(), .events = POLLIN, .revents = 0};
  if (mayRead() && ::poll(&input, 1, 0) > 0) return false;
  if (session_) session_->goAway();
  write(epoll);
  return true;
}

}  // namespace grpc
