// The callbacks of GNU libmicrohttpd. Tested by kv/api_test.cpp and
// raftnet/http_server_test.cpp.
#include "raftnet/http_server.hpp"

#include <microhttpd.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <climits>
#include <cstring>
#include <deque>
#include <optional>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include "csp/machine.hpp"
#include "csp/thread_safety.hpp"
#include "raftnet/certificates.hpp"
#include "raftnet/connection_table.hpp"
#include "raftnet/http_exchange.hpp"
#include "raftnet/responses.hpp"
#include "raftnet/sockets.hpp"

namespace raftnet {
namespace {

// A client that neither sends its request's body nor reads the response for this long is
// disconnected. Between requests, a connection stays open until the server is full.
constexpr unsigned kMaxStallSeconds = 5;

// The limit on the request bodies of all connections together. A small body is accepted
// even above the limit, so that clients can still renew leases and release locks.
constexpr std::size_t kMaxBufferedBodyBytes = 256U << 20U;
constexpr std::size_t kMaxSmallBodyBytes = 16U << 10U;

// Each connection uses a file descriptor, and the write-ahead log needs some too.
unsigned mostConnections() {
  return std::min(kMaxConnections, static_cast<unsigned>(::sysconf(_SC_OPEN_MAX)) / 3);
}

// Disables the library's unescaping, which would truncate the text at the first %00.
std::size_t asItCame(void*, MHD_Connection*, char* text) {
  return std::strlen(text);
}

// The server's default is 0, no timeout, because the library examines each connection
// that has another value in every round of its event loop.
void setTimeout(MHD_Connection* connection, unsigned seconds) {
  MHD_set_connection_option(connection, MHD_CONNECTION_OPTION_TIMEOUT, seconds);
}

// Bytes that arrived before the shutdown would still be readable.
void discardInput(int socket) {
  ::shutdown(socket, SHUT_RDWR);
  std::array<char, 4096> buffer{};
  while (::recv(socket, buffer.data(), buffer.size(), MSG_DONTWAIT) > 0) continue;
}

}  // namespace

struct HttpServer::Daemon {
  // libmicrohttpd 0.9.75 crashes if it rejects a malformed request while it is being
  // stopped. So all connections are closed first, and later ones deliver no input.
  ~Daemon() {
    if (library == nullptr) return;
    {
      csp::MutexLock locked(lock);
      isOver = true;
      filled.notify_all();
      while (calls > 0) locked.wait(changed);
      isClosing = true;
      for (const int socket : connections.all()) ::shutdown(socket, SHUT_RDWR);
      while (connections.size() > 0) locked.wait(changed);
    }
    if (evictor.joinable()) evictor.join();
    for (const int socket : unadopted) ::close(socket);
    handle = nullptr;  // joins the workers
    loop.stop();
    MHD_stop_daemon(library);
  }

  bool startLoop() { return library != nullptr && loop.start(library); }

  // Called after the headers, for each part of the body, and when the body is complete.
  static MHD_Result onRequest(void* self, MHD_Connection* connection, const char* url,
                              const char* method, const char* version, const char* data,
                              std::size_t* size, void** state) {
    if (*state == nullptr || *size != 0) static_cast<Daemon*>(self)->markUsed(connection);
    if (*state == nullptr) {
      Exchange* const exchange = begin(connection, url, method);
      exchange->isHttp10 = std::string_view(version) == MHD_HTTP_VERSION_1_0;
      *state = exchange;
      setTimeout(connection, kMaxStallSeconds);
      return MHD_YES;
    }
    auto& exchange = *static_cast<Exchange*>(*state);
#if STAGE >= API
    static_cast<Daemon*>(self)->clients.onBody(exchange, *size);
    const std::size_t most = static_cast<Daemon*>(self)->mostBytes;
#else
    const std::size_t most = kMaxRequestBytes;
#endif
    if (*size != 0) {
      const std::string_view part(data, std::exchange(*size, 0));
      exchange.length += part.size();
      if (exchange.length <= most) static_cast<Daemon*>(self)->buffer(exchange, part);
      return MHD_YES;  // a client that is still writing would miss the error
    }
    auto& daemon = *static_cast<Daemon*>(self);
    if (exchange.isCall && daemon.isDraining) {
      exchange.headers.emplace_back("Connection", "close");
    }
    if (exchange.isCall) return sendResponse(exchange);
    if (exchange.length > most) exchange.response = bodyTooLarge();
    if (exchange.response && !daemon.passesRejections) return sendResponse(exchange);
    return daemon.call(exchange);
  }

  // Appends `part` to the request's body, or rejects the request and frees its body.
  void buffer(Exchange& exchange, std::string_view part) {
    if (exchange.response) return;
    if (exchange.length > kMaxSmallBodyBytes &&
        bufferedBodyBytes + part.size() > kMaxBufferedBodyBytes) {
      exchange.response = serverOverloaded();
      bufferedBodyBytes -= std::exchange(exchange.bufferedBytes, 0);
      std::string().swap(exchange.request.body);
      return;
    }
    exchange.request.body += part;
    exchange.bufferedBytes += part.size();
    bufferedBodyBytes += part.size();
  }

  static Exchange* begin(MHD_Connection* connection, const char* url,
                         const char* method) {
    auto* exchange =
        new Exchange{.connection = connection, .request = newRequest(method, url)};
    const auto add = [](void* to, MHD_ValueKind, const char* name, const char* value) {
      addParameter(*static_cast<HttpRequest*>(to), name, value != nullptr ? value : "");
      return MHD_YES;
    };
    MHD_get_connection_values(connection, MHD_GET_ARGUMENT_KIND, add, &exchange->request);
    return exchange;
  }

  void markUsed(MHD_Connection* connection) {
    const csp::MutexLock locked(lock);
    connections.markUsed(socketOf(connection), csp::Clock::now());
  }

  // Suspends the connection until the handler responds.
  MHD_Result call(Exchange& exchange) {
    {
      const csp::MutexLock locked(lock);
      if (isOver) return MHD_NO;
      connections.markBusy(socketOf(exchange.connection));
      ++calls;
    }
    exchange.loop = &loop;
    MHD_suspend_connection(exchange.connection);
    handle(startCall(exchange));
    return MHD_YES;
  }

  // Called when the response has been sent or the client has disconnected.
  static void onEnd(void* self, MHD_Connection* connection, void** state,
                    MHD_RequestTerminationCode) {
    const std::unique_ptr<Exchange> exchange(static_cast<Exchange*>(*state));
    auto& daemon = *static_cast<Daemon*>(self);
    setTimeout(connection, 0);
    if (exchange) daemon.bufferedBodyBytes -= exchange->bufferedBytes;
    if (!exchange || !exchange->isCall) return;
    const csp::MutexLock locked(daemon.lock);
    daemon.connections.markUsed(socketOf(connection), csp::Clock::now());
    --daemon.calls;
    daemon.changed.notify_all();
  }

  static void onConnection(void* self, MHD_Connection* connection, void**,
                           MHD_ConnectionNotificationCode code) {
    auto& daemon = *static_cast<Daemon*>(self);
    const bool hasStarted = code == MHD_CONNECTION_NOTIFY_STARTED;
    if (daemon.certificates && hasStarted) daemon.certificates->use(connection);
    if (daemon.certificates && !hasStarted) daemon.certificates->release(connection);
    const int socket = socketOf(connection);
    const csp::MutexLock locked(daemon.lock);
    if (!hasStarted) {
      daemon.connections.remove(socket);  // the library closes the socket after this call
#if STAGE >= API
      daemon.clients.remove(socket);
#endif
      daemon.loop.post([] {});  // a library that was full listens again in its next run
      daemon.changed.notify_all();
    } else if (daemon.isClosing) {
      discardInput(socket);
    } else {
      daemon.closeAbandoned();
      daemon.connections.add(socket, csp::Clock::now());
      if (daemon.isFull()) daemon.wakeEvictor();
    }
  }

  // The library overlooks a client's close if it arrives together with an incomplete
  // header. Checking when a connection opens keeps such sockets from accumulating.
  void closeAbandoned() RAFT_REQUIRES(lock) {
    const csp::TimePoint now = csp::Clock::now();
    if (now < nextAbandonedCheck) return;
    nextAbandonedCheck = now + kMinIdleTime;
    for (const int socket : connections.idleAt(now)) {
      char byte = 0;
      const bool isAtEnd = ::recv(socket, &byte, 1, MSG_PEEK | MSG_DONTWAIT) == 0;
      if (isAtEnd) ::shutdown(socket, SHUT_RDWR);
    }
  }

  bool isFull() const RAFT_REQUIRES(lock) { return connections.size() >= maxConnections; }

  // Most servers never become full, so the thread starts only when it is first needed.
  void wakeEvictor() RAFT_REQUIRES(lock) {
    filled.notify_all();
    if (evictor.joinable() || isOver) return;
    try {
      evictor = csp::Thread([this] { evict(); });
    } catch (const std::system_error&) {  // the next connection tries again
    }
  }

  // While the server is full, closes idle connections and admits the waiting ones.
  void evict() {
    constexpr std::chrono::milliseconds kInterval{50};
    csp::MutexLock locked(lock);
    while (!isOver) {
      if (!isFull() && unadopted.empty()) {
        locked.wait(filled);
        continue;
      }
      if (isFull()) closeIdle();
      std::vector<int> admitted;
      while (!unadopted.empty() &&
             connections.size() + admitted.size() < maxConnections) {
        admitted.push_back(unadopted.front());
        unadopted.pop_front();
      }
      locked.unlock();
      for (const int socket : admitted) addToLibrary(socket);
      (void)csp::after(kInterval).recv();
      locked.lock();
    }
  }

  // A socket with unread input is about to start a request, so it stays open.
  void closeIdle() RAFT_REQUIRES(lock) {
    for (const int socket : connections.idleAt(csp::Clock::now())) {
      pollfd input{.fd = socket, .events = POLLIN, .revents = 0};
      if (::poll(&input, 1, 0) == 0) ::shutdown(socket, SHUT_RDWR);
    }
  }

  // The library closes the socket if it cannot accept it.
  void addToLibrary(int socket) {
    loop.post([this, socket] {
      sockaddr nowhere{};
      nowhere.sa_family = AF_UNIX;
      MHD_add_connection(library, socket, &nowhere, sizeof(nowhere));
    });
  }

  Handle handle;
  std::unique_ptr<Certificates> certificates;  // null without TLS
  MHD_Daemon* library = nullptr;
  HttpLoop loop;
  unsigned maxConnections = mostConnections();
  csp::Atomic<bool> passesRejections = false;
  std::size_t bufferedBodyBytes = 0;  // used only by the I/O thread
  csp::Thread evictor;  // started under the lock, and only before isOver is set
  csp::Atomic<bool> isDraining = false;
  csp::AnnotatedMutex lock;
  csp::Condition changed;  // a call or a connection has ended
  csp::Condition filled;   // the server has become full, or is stopping
  std::size_t calls RAFT_GUARDED_BY(lock) = 0;  // whose response has not been sent yet
  bool isOver RAFT_GUARDED_BY(lock) = false;
  bool isClosing RAFT_GUARDED_BY(lock) = false;
  ConnectionTable connections RAFT_GUARDED_BY(lock);
  csp::TimePoint nextAbandonedCheck RAFT_GUARDED_BY(lock) = {};
  std::deque<int> unadopted RAFT_GUARDED_BY(lock);  // waiting for a free slot
#if STAGE >= API
  std::size_t mostBytes = kMaxRequestBytes;
  ClientTable clients;
#endif
};

base::Result<std::unique_ptr<HttpServer>> HttpServer::open(const std::string& url,
                                                           Handle handle,
                                                           const rafthttp::TlsInfo& tls) {
  auto daemon = std::make_unique<Daemon>();
  daemon->handle = std::move(handle);
  unsigned how = MHD_USE_EPOLL | MHD_USE_TURBO | MHD_ALLOW_SUSPEND_RESUME;
  const bool isSecret = rafthttp::isTlsUrl(url);
  if (isSecret) {
    auto certificates = Certificates::open(tls);
    if (!certificates) return certificates.error();
    daemon->certificates = *std::move(certificates);
    how |= MHD_USE_TLS;
  }
  MHD_OptionItem none{MHD_OPTION_END, 0, nullptr};
  const auto socket = listenAt(url);
  if (!socket) return socket.error();
  const int yes = 1;  // connections inherit the option, which detects vanished clients
  ::setsockopt(*socket, SOL_SOCKET, SO_KEEPALIVE, &yes, sizeof(yes));
  daemon->library = MHD_start_daemon(
      how, 0, nullptr, nullptr, &Daemon::onRequest, daemon.get(),         //
      MHD_OPTION_LISTEN_SOCKET, *socket,                                  //
      MHD_OPTION_CONNECTION_LIMIT, daemon->maxConnections,                //
      MHD_OPTION_NOTIFY_CONNECTION, &Daemon::onConnection, daemon.get(),  //
      MHD_OPTION_ARRAY, isSecret ? Certificates::options() : &none,       //
      MHD_OPTION_NOTIFY_COMPLETED, &Daemon::onEnd, daemon.get(),          //
      MHD_OPTION_UNESCAPE_CALLBACK, &asItCame, nullptr,                   //
#if STAGE >= API
      MHD_OPTION_URI_LOG_CALLBACK, &ClientTable::onRequestLine, &daemon->clients,
#endif
      MHD_OPTION_END);
  if (daemon->library == nullptr) ::close(*socket);
  if (!daemon->startLoop()) {
    return make_error_code(std::errc::resource_unavailable_try_again);
  }
  return std::unique_ptr<HttpServer>(new HttpServer(std::move(daemon)));
}

#if STAGE >= API
base::Result<std::unique_ptr<HttpServer>> HttpServer::withoutPort(Handle handle,
                                                                  std::size_t mostBytes) {
  return withoutPort(std::move(handle), mostBytes, mostConnections());
}

base::Result<std::unique_ptr<HttpServer>> HttpServer::withoutPort(
    Handle handle, std::size_t mostBytes, std::size_t maxConnections) {
  auto daemon = std::make_unique<Daemon>();
  daemon->maxConnections = static_cast<unsigned>(maxConnections);
  daemon->handle = std::move(handle);
  daemon->mostBytes = mostBytes;
  const unsigned how =
      MHD_USE_EPOLL | MHD_ALLOW_SUSPEND_RESUME | MHD_USE_NO_LISTEN_SOCKET;
  const unsigned unlimited = INT_MAX;  // the library would close a socket; adopt() waits
  daemon->library = MHD_start_daemon(
      how, 0, nullptr, nullptr, &Daemon::onRequest, daemon.get(),         //
      MHD_OPTION_CONNECTION_LIMIT, unlimited,                             //
      MHD_OPTION_NOTIFY_CONNECTION, &Daemon::onConnection, daemon.get(),  //
      MHD_OPTION_NOTIFY_COMPLETED, &Daemon::onEnd, daemon.get(),          //
      MHD_OPTION_UNESCAPE_CALLBACK, &asItCame, nullptr,                   //
      MHD_OPTION_URI_LOG_CALLBACK, &ClientTable::onRequestLine, &daemon->clients,
      MHD_OPTION_END);
  if (!daemon->startLoop()) {
    return make_error_code(std::errc::resource_unavailable_try_again);
  }
  return std::unique_ptr<HttpServer>(new HttpServer(std::move(daemon)));
}

void HttpServer::adopt(int socket) {
  Daemon& daemon = *daemon_;
  csp::MutexLock locked(daemon.lock);
  if (daemon.isFull() || !daemon.unadopted.empty()) {
    daemon.unadopted.push_back(socket);
    return daemon.wakeEvictor();
  }
  locked.unlock();
  daemon.addToLibrary(socket);
}

void HttpServer::setClient(int socket, std::shared_ptr<ClientSocket> client) {
  daemon_->clients.set(socket, std::move(client));
}

void HttpServer::passRejections() {
  daemon_->passesRejections = true;
}

void HttpServer::closeIdle() {
  Daemon& daemon = *daemon_;
  const csp::MutexLock locked(daemon.lock);
  daemon.closeIdle();
}

std::size_t HttpServer::maxConnections() const {
  return daemon_->maxConnections;
}

#endif
HttpServer::HttpServer(std::unique_ptr<Daemon> daemon) : daemon_(std::move(daemon)) {}

HttpServer::~HttpServer() = default;

void HttpServer::drain() {
  daemon_->isDraining = true;
}

int HttpServer::port() const {
  return MHD_get_daemon_info(daemon_->library, MHD_DAEMON_INFO_BIND_PORT)->port;
}

}  // namespace raftnet
