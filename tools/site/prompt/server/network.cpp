// HTTP between members, under the real rafthttp. Each request is a connection, whose
// handler runs on a new fiber of the other process.
//
// As with TCP, a cut holds data back until it heals or the client times out, whereas a
// machine whose process has ended refuses and resets connections at once.
#include "machine.hpp"
#include "rafthttp/listener.hpp"
#include "rafthttp/tls.hpp"
#include "rafthttp/urls.hpp"
#include "raftnet/sockets.hpp"

namespace httplib {

struct Client::Connection {
  struct Chunk {
    fiber::Time arrival;
    std::string bytes;
  };

  const page::Process& client;
  const page::Machine* server;  // null if the URL names no machine
  Response head = {};
  std::deque<Chunk> chunks = {};
  bool hasEnded = false;  // the server has sent the whole response
  bool isClosed = false;  // by the client

  bool isUp() const { return !client.machine.isCut && !(server && server->isCut); }

  // Waits until data can flow and `hasHappened` holds. Returns false after a timeout.
  bool await(Duration timeout, const auto& hasHappened) const {
    const fiber::Time deadline = fiber::now() + timeout;
    while (!isClosed && !(isUp() && hasHappened())) {
      if (fiber::now() >= deadline) return false;
      fiber::sleep(this, deadline);
    }
    return !isClosed;
  }
};

namespace {

constexpr std::chrono::microseconds kLatency{500};
constexpr int kPeerPort = 2380;

std::list<std::weak_ptr<Client::Connection>> connections;

const page::Machine* machineAt(const std::string& url) {
  const auto address = rafthttp::addressOf(url);
  if (!address || address->port != kPeerPort || rafthttp::isTlsUrl(url)) return nullptr;
  const auto found = page::machines.find(address->host);
  return found == page::machines.end() ? nullptr : &found->second;
}

void serve(Server& server, Client::Connection& connection, Request request) {
  Response& response = connection.head;
  server.route(request, response);
  const auto provider = std::exchange(response.provider, nullptr);
  DataSink sink{[&](const char* data, std::size_t size) {
    // The client's reset cannot cross a cut.
    if (connection.isClosed || !connection.client.isAlive) return !connection.isUp();
    connection.chunks.push_back({fiber::now() + kLatency, std::string(data, size)});
    fiber::wakeAll(&connection);
    return true;
  }};
  const std::string body = std::exchange(response.body, {});
  sink.write(body.data(), body.size());  // even if it is empty, it brings the head
  while (provider && provider(0, sink)) continue;
  connection.hasEnded = true;
  fiber::wakeAll(&connection);
}

Result receiveResponse(Client::Connection& connection, const page::Process& server,
                       Client::Duration timeout, const Client::OnHead& onHead,
                       const ContentReceiver& receive) {
  auto& chunks = connection.chunks;
  const auto hasNews = [&] {
    return !chunks.empty() || connection.hasEnded || !server.isAlive;
  };
  std::unique_ptr<Response> response;
  while (connection.await(timeout, hasNews)) {
    if (chunks.empty()) return connection.hasEnded ? std::move(response) : nullptr;
    const auto [arrival, bytes] = std::move(chunks.front());
    chunks.pop_front();
    if (arrival > fiber::now()) fiber::sleep(nullptr, arrival);
    if (!response) {
      response = std::make_unique<Response>(connection.head);
      if (onHead && !onHead(*response)) break;
    }
    if (!receive) response->body += bytes;
    if (receive && !bytes.empty() && !receive(bytes.data(), bytes.size())) break;
  }
  return {nullptr};
}

}  // namespace

Server& Server::Get(const std::string& pattern, Handler handler) {
  routes_.push_back({"GET", std::regex(pattern),
                     [handler](auto& request, auto& response, auto& /*read*/) {
                       handler(request, response);
                     }});
  return *this;
}

Server& Server::Post(const std::string& pattern, BodyHandler handler) {
  routes_.push_back({"POST", std::regex(pattern), std::move(handler)});
  return *this;
}

void Server::route(Request& request, Response& response) const {
  if (preRouting_ && preRouting_(request, response) == HandlerResponse::Handled) return;
  if (request.path == rafthttp::kHashPath) request.method = "POST";  // see kHashPath
  for (const Route& route : routes_) {
    if (route.method != request.method) continue;
    if (!std::regex_match(request.path, request.matches, route.pattern)) continue;
    const ContentReader read{[&](const ContentReceiver& receive) {
      return receive(request.body.data(), request.body.size());
    }};
    return route.handler(request, response, read);
  }
  response.status = 404;
}

Result Client::send(Request request, OnHead onHead, ContentReceiver receive) {
  const auto connection = std::make_shared<Connection>(page::self(), machineAt(url_));
  connection_ = connection;
  connections.remove_if([](const auto& each) { return each.expired(); });
  connections.push_back(connection);
  fiber::pause(kLatency);
  if (!connection->await(connectTimeout_, [] { return true; })) return {nullptr};
  page::Process* const process =
      connection->server ? connection->server->process : nullptr;
  if (process == nullptr || process->peerPort == nullptr) return {nullptr};

  Server& server = *process->peerPort;
  ++server.openRequests;
  fiber::start(*process, [&server, connection, request = std::move(request)] {
    serve(server, *connection, request);
    --server.openRequests;
    fiber::wakeAll(&server);
  });
  Result result = receiveResponse(*connection, *process, readTimeout_, onHead, receive);
  connection->isClosed = true;
  return result;
}

Result Client::Post(const std::string& path, const Headers& headers, std::size_t size,
                    Provider provide, const std::string& type) {
  std::string body;
  DataSink sink{[&](const char* data, std::size_t length) {
    body.append(data, length);
    return true;
  }};
  while (body.size() < size) {
    if (!provide(body.size(), size - body.size(), sink)) return {nullptr};
  }
  return Post(path, headers, body, type);
}

void Client::stop() {
  if (!connection_) return;
  connection_->isClosed = true;
  fiber::wakeAll(connection_.get());
}

}  // namespace httplib

void page::networkChanged() {
  httplib::connections.remove_if([](const auto& each) {
    const auto connection = each.lock();
    if (connection) fiber::wakeAll(connection.get());
    return !connection || !connection->client.isAlive;
  });
}

// In place of rafthttp/http_connections.cpp, listener.cpp, tls.cpp and urls.cpp.
namespace rafthttp {

std::unique_ptr<httplib::Client> newClient(const std::string& url, const TlsInfo&) {
  auto client = std::make_unique<httplib::Client>(url);
  resetClient(*client);
  return client;
}

void resetClient(httplib::Client& client) {
  client.set_connection_timeout(std::chrono::seconds(1));
  client.set_read_timeout(kConnTimeout);
}

std::unique_ptr<httplib::Server> newServer(const TlsInfo&) {
  return std::make_unique<httplib::Server>();
}

base::Result<std::unique_ptr<Listener>> Listener::open(
    const std::string& /*url*/, std::unique_ptr<httplib::Server> server) {
  page::self().peerPort = server.get();
  return std::unique_ptr<Listener>(new Listener(std::move(server), httplib::kPeerPort));
}

Listener::Listener(std::unique_ptr<httplib::Server> server, int port)
    : server_(std::move(server)), port_(port) {}

Listener::~Listener() {
  page::self().peerPort = nullptr;
  ended_.send({});
  while (server_->openRequests > 0) fiber::sleep(server_.get());
}

// clang-format off
bool isValidUrl(const std::string& url) { return addressOf(url).has_value(); }
bool isTlsUrl(std::string_view url) { return url.starts_with("https:"); }
std::optional<std::string> socketPathOf(std::string_view) { return std::nullopt; }
std::string hostToBind(const std::string& host) { return host; }
Error removeStaleSocket(const std::string&) { return {}; }
Error tlsError() { return {}; }
// clang-format on

}  // namespace rafthttp

// In place of raftnet/sockets.cpp. Every address has one spelling, and is always free.
namespace raftnet {

// clang-format off
bool isSameAddress(const std::string& own, const std::string& url) { return own == url; }
bool isListenerFor(const std::string& own, const std::string& url) { return own == url; }
base::Result<int> listenAt(const std::string&) { return -1; }
void raiseOpenFileLimit() {}
// clang-format on

}  // namespace raftnet
