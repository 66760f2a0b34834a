// HttpCall, and the sending of its response. Tested by raftnet/http_server_test.cpp.
#include "raftnet/http_exchange.hpp"

#include <algorithm>
#include <sstream>
#include <utility>

namespace raftnet {
namespace {

std::string unescaped(std::string text) {
  text.resize(MHD_http_unescape(text.data()));
  return text;
}

}  // namespace

// HEAD is handled as GET, and the server omits the body.
HttpRequest newRequest(std::string method, std::string path) {
  if (method == MHD_HTTP_METHOD_HEAD) method = MHD_HTTP_METHOD_GET;
  return {.method = std::move(method),
          .path = unescaped(std::move(path)),
          .query = {},
          .body = {}};
}

void addParameter(HttpRequest& request, std::string name, std::string value) {
  request.parameters.emplace_back(std::move(name), unescaped(std::move(value)));
  request.query.insert(request.parameters.back());
}

HttpCall startCall(Exchange& exchange) {
  HttpCall call(&exchange);
  exchange.isCall = true;
  exchange.request.came = csp::Clock::now();
#if STAGE >= LEASE
  exchange.request.needsLeader = call.header("Grpc-Metadata-Hasleader") == "true";
#endif
  return call;
}

#if STAGE >= API
// Splits the target as libmicrohttpd does for HTTP/1.
HttpRequest parseRequest(std::string_view method, std::string_view target) {
  const std::string_view path = target.substr(0, target.find('?'));
  HttpRequest request = newRequest(std::string(method), std::string(path));
  if (path.size() == target.size()) return request;
  std::istringstream query(std::string(target.substr(path.size() + 1)));
  for (std::string pair; std::getline(query, pair, '&');) {
    std::ranges::replace(pair, '+', ' ');
    const std::size_t equals = pair.find('=');
    addParameter(request, pair.substr(0, equals),
                 equals == std::string::npos ? "" : pair.substr(equals + 1));
  }
  return request;
}

HttpCall callOf(std::unique_ptr<Http2Stream> stream, HttpRequest request,
                std::optional<HttpResponse> rejection) {
  request.hasHungUp = [its = stream.get()] { return its->isOver(); };
  return startCall(*new Exchange{.connection = nullptr,  // HttpCall::answer deletes it
                                 .request = std::move(request),
                                 .response = std::move(rejection),
                                 .stream = std::move(stream)});
}

void ClientTable::set(int socket, std::shared_ptr<ClientSocket> client) {
  const csp::MutexLock locked(lock_);
  clients_[socket] = std::move(client);
}

void ClientTable::remove(int socket) {
  const csp::MutexLock locked(lock_);
  clients_.erase(socket);
}

std::shared_ptr<ClientSocket> ClientTable::clientOf(MHD_Connection* connection) {
  const int socket = socketOf(connection);
  const csp::MutexLock locked(lock_);
  std::shared_ptr<ClientSocket>& client = clients_[socket];
  if (!client) client = std::make_shared<ClientSocket>(socket);
  return client;
}

void* ClientTable::onRequestLine(void* self, const char*, MHD_Connection* connection) {
  static_cast<ClientTable*>(self)->clientOf(connection)->noteArrival(csp::Clock::now());
  return nullptr;  // the request has no Exchange yet
}

// The end of a large body leaves the client's machine only when the server reads the
// start, so only the start shows the request's age. A GET writes nothing, so its age is
// not worth a system call.
void ClientTable::onBody(Exchange& exchange, std::size_t bytes) {
  if (exchange.isCall || (bytes != 0 && exchange.length != 0)) return;
  const std::shared_ptr<ClientSocket> client = clientOf(exchange.connection);
  if (bytes != 0) {
    const char* length = MHD_lookup_connection_value(exchange.connection, MHD_HEADER_KIND,
                                                     MHD_HTTP_HEADER_CONTENT_LENGTH);
    const bool isWholeBody = length != nullptr && length == std::to_string(bytes);
    if (!isWholeBody) client->noteUnreadInput();
    return;
  }
  if (exchange.request.method != MHD_HTTP_METHOD_GET) client->noteLastInput();
  exchange.request.timeToRead = client->takeAge();
  exchange.request.hasHungUp = [client] { return client->hasHungUp(); };
}

#endif
int socketOf(MHD_Connection* connection) {
  return MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CONNECTION_FD)
      ->connect_fd;
}

MHD_Result sendResponse(const Exchange& exchange) {
  const std::string& body = exchange.response->body;
  MHD_Response* response = MHD_create_response_from_buffer(
      body.size(), const_cast<char*>(body.data()), MHD_RESPMEM_PERSISTENT);
  MHD_add_response_header(response, "Content-Type", exchange.response->type);
  for (const auto& [name, value] : exchange.headers) {
    MHD_add_response_header(response, name.c_str(), value.c_str());
  }
  const auto status = static_cast<unsigned>(exchange.response->status);
  const MHD_Result result = MHD_queue_response(exchange.connection, status, response);
  MHD_destroy_response(response);  // the library frees it after sending
  return result;
}

HttpRequest& HttpCall::request() const {
  return exchange_->request;
}

std::size_t HttpCall::size() const {
  return request().path.size() + request().body.size();
}

#if STAGE >= API
int HttpCall::socket() const {
  return exchange_->stream ? -1 : socketOf(exchange_->connection);
}

Http2Stream* HttpCall::http2Stream() const {
  return exchange_->stream.get();
}

std::string_view HttpCall::header(const char* name) const {
  if (exchange_->stream) return exchange_->stream->header(name);
  const char* value =
      MHD_lookup_connection_value(exchange_->connection, MHD_HEADER_KIND, name);
  return value != nullptr ? value : "";
}

bool HttpCall::isHttp10() const {
  return exchange_->isHttp10;
}

HttpHeaders& HttpCall::responseHeaders() const {
  return exchange_->headers;
}

std::optional<HttpResponse> HttpCall::rejection() const {
  return exchange_->response;
}

#endif
void HttpCall::answer(HttpResponse response) {
  Exchange* exchange = std::exchange(exchange_, nullptr);
  if (exchange == nullptr) return;
#if STAGE >= API
  if (exchange->stream) {
    const std::unique_ptr<Exchange> owned(exchange);
    return owned->stream->answer(response, owned->headers);
  }
#endif
  exchange->response = std::move(response);
  exchange->loop->post([exchange] { MHD_resume_connection(exchange->connection); });
}

}  // namespace raftnet
