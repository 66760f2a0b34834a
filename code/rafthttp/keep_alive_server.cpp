// Reads and writes an accepted connection, and decides whether to keep it open. Tested by
// rafthttp/connection_reuse_test.cpp.
#include "rafthttp/keep_alive_server.hpp"

#include <netdb.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "rafthttp/openssl.hpp"

namespace rafthttp {
namespace {

constexpr std::size_t kMaxIdleConnections = 128;
constexpr int kStopCheckMillis = 50;  // an idle connection delays a shutdown this long

thread_local socket_t servedSocket = -1;

// `query` is getpeername or getsockname. A unix socket has neither a host nor a port.
void readEndpoint(int socket, decltype(&::getpeername) query, std::string& ip,
                  int& port) {
  sockaddr_storage storage{};
  auto* const address = reinterpret_cast<sockaddr*>(&storage);
  socklen_t size = sizeof(storage);
  if (query(socket, address, &size) != 0 || address->sa_family == AF_UNIX) return;
  std::array<char, NI_MAXHOST> host{};
  std::array<char, NI_MAXSERV> service{};
  ::getnameinfo(address, size, host.data(), host.size(), service.data(), service.size(),
                NI_NUMERICHOST | NI_NUMERICSERV);
  ip = host.data();
  port = static_cast<int>(std::strtol(service.data(), nullptr, 10));
}

// The calls block, and the library has given the socket its read and write timeouts.
class AcceptedConnection final : public PortableStream {
 public:
  explicit AcceptedConnection(int socket) : socket_(socket) { servedSocket = socket; }
  AcceptedConnection(const AcceptedConnection&) = delete;
  ~AcceptedConnection() override {
    if (tls_ && !hasFailed_) SSL_shutdown(tls_.get());
    tls_.reset();
    ::shutdown(socket_, SHUT_RDWR);
    ::close(socket_);
    servedSocket = -1;
  }

  bool startTls(SSL_CTX& context) {
    tls_.reset(SSL_new(&context));
    hasFailed_ = !tls_ || SSL_set_fd(tls_.get(), socket_) != 1;
    return !hasFailed_ && transfer([this] { return SSL_accept(tls_.get()); }) > 0;
  }

  // Returns false if nothing arrives within `timeout`, or if the server stops.
  bool awaitInput(std::chrono::seconds timeout,
                  const std::atomic<socket_t>& listening) const {
    const auto deadline = csp::Clock::now() + timeout;
    bool hasInput = false;
    while (!hasInput && listening != INVALID_SOCKET && csp::Clock::now() < deadline) {
      hasInput = hasInputWithin(kStopCheckMillis);
    }
    return hasInput && listening != INVALID_SOCKET;
  }

  // Returns whether the connection can carry another request.
  bool serveRequest(const ConnectionLoop::Owner& owner, bool isLast) {
    bool wasLast = false;
    isAtEndOfRequest_ = false;
    const bool hasResponded =
        owner.process(*this, isLast, wasLast, [&](httplib::Request& request) {
          request.ssl = tls_.get();
          if (!wasLast) beginBody(request);
        });
    request_ = nullptr;
    return hasResponded && !isLast && !wasLast && isAtEndOfRequest_ && !hasFailed_;
  }

  ssize_t read(char* to, std::size_t size) override {
    if (unread_.empty()) {
      const ssize_t received = transfer([this]() -> ssize_t {
        if (tls_) return SSL_read(tls_.get(), buffer_.data(), kBufferBytes);
        return ::recv(socket_, buffer_.data(), buffer_.size(), 0);
      });
      if (received <= 0) return received;
      unread_ = {buffer_.data(), static_cast<std::size_t>(received)};
    }
    const std::size_t copied = unread_.copy(to, size);
    unread_.remove_prefix(copied);
    bodyBytesRead_ += copied;
    if (request_ != nullptr) noteProgress();
    return static_cast<ssize_t>(copied);
  }

  ssize_t write(const char* from, std::size_t size) override {
    if (!is_writable()) {
      hasFailed_ = true;
      return -1;
    }
    const int most = static_cast<int>(std::min<std::size_t>(size, INT_MAX));
    const ssize_t sent = transfer([&]() -> ssize_t {
      if (tls_) return SSL_write(tls_.get(), from, most);
      return ::send(socket_, from, size, MSG_NOSIGNAL);
    });
    return sent > 0 ? sent : -1;
  }

  bool is_readable() const override { return hasInputWithin(0); }

  // A write to a connection that the peer has closed would succeed once, and the writer
  // of a stream would not learn that its message is lost.
  bool is_writable() const override {
    char byte = 0;
    const ssize_t peeked = ::recv(socket_, &byte, 1, MSG_PEEK | MSG_DONTWAIT);
    return peeked > 0 || (peeked < 0 && errno == EAGAIN);
  }

  void get_remote_ip_and_port(std::string& ip, int& port) const override {
    readEndpoint(socket_, ::getpeername, ip, port);
  }
  void get_local_ip_and_port(std::string& ip, int& port) const override {
    readEndpoint(socket_, ::getsockname, ip, port);
  }
  socket_t socket() const override { return socket_; }

 private:
  static constexpr int kBufferBytes = 16 << 10;  // the largest TLS record

  // A socket with a timeout reports EINTR even without a signal handler, for example when
  // a stopped process continues.
  template <class Call>
  ssize_t transfer(const Call& call) {
    for (;;) {
      errno = 0;
      const ssize_t result = call();
      if (result < 0 && errno == EINTR) continue;
      hasFailed_ = hasFailed_ || result <= 0;
      return result;
    }
  }

  bool hasInputWithin(int millis) const {
    if (!unread_.empty() || (tls_ && SSL_has_pending(tls_.get()) == 1)) return true;
    pollfd wanted{.fd = socket_, .events = POLLIN, .revents = 0};
    return ::poll(&wanted, 1, millis) > 0;
  }

  // Members send no chunked requests, so such a request simply ends its connection.
  void beginBody(httplib::Request& request) {
    request.headers.erase("Connection");
    request.set_header("Connection", "close");
    if (request.has_header("Transfer-Encoding") ||
        request.get_header_value_count("Content-Length") > 1) {
      return;
    }
    const std::string length = request.get_header_value("Content-Length");
    if (length.find_first_not_of("0123456789") != std::string::npos) return;
    bodyBytes_ = std::strtoull(length.c_str(), nullptr, 10);
    bodyBytesRead_ = 0;
    request_ = &request;
    noteProgress();
  }

  // The library copies the request's header "Connection: close" to the response, so a
  // response that precedes the end of the body tells the client not to send more.
  void noteProgress() {
    isAtEndOfRequest_ = bodyBytesRead_ == bodyBytes_;
    if (isAtEndOfRequest_) request_->headers.erase("Connection");
  }

  const int socket_;
  OpenSslPtr<SSL> tls_{nullptr, SSL_free};
  bool hasFailed_ = false;
  std::array<char, kBufferBytes> buffer_{};
  std::string_view unread_;  // in `buffer_`

  httplib::Request* request_ = nullptr;  // null unless the length of its body is known
  std::uint64_t bodyBytes_ = 0;
  std::uint64_t bodyBytesRead_ = 0;
  bool isAtEndOfRequest_ = false;
};

}  // namespace

// ConnectionThreads allows a third of the limit on open files.
std::size_t ConnectionLoop::maxIdleConnections() {
  const auto files = static_cast<std::size_t>(::sysconf(_SC_OPEN_MAX));
  return std::min(kMaxIdleConnections, files / 16);
}

socket_t ConnectionLoop::currentSocket() {
  return servedSocket;
}

// Certificates are checked only in the handshake, so a connection's age is limited.
void ConnectionLoop::serve(socket_t socket, const Owner& owner) {
  AcceptedConnection connection(socket);
  const auto oldAt = csp::Clock::now() + owner.maxAge;
  if (!connection.awaitInput(kConnTimeout, owner.listening)) return;
  if (owner.tls != nullptr && !(connection.startTls(*owner.tls) &&
                                connection.awaitInput(kConnTimeout, owner.listening))) {
    return;
  }
  const std::size_t maxIdle = maxIdleConnections();
  for (bool hasRequest = true; hasRequest;) {
    const bool isLast = idle_.load() >= maxIdle || csp::Clock::now() >= oldAt;
    if (!connection.serveRequest(owner, isLast)) return;
    hasRequest = idle_.fetch_add(1) < maxIdle &&
                 connection.awaitInput(owner.maxAge, owner.listening);
    idle_.fetch_sub(1);
  }
}

}  // namespace rafthttp
