// Creates HTTP clients and servers, with or without TLS. Tested by
// rafthttp/handler_test.cpp and rafthttp/tls_test.cpp.
#include <openssl/err.h>

#include <climits>

#include "rafthttp/crew.hpp"
#include "rafthttp/dial.hpp"
#include "rafthttp/handshake_report.hpp"
#include "rafthttp/http.hpp"
#include "rafthttp/httplib_versions.hpp"
#include "rafthttp/keep_alive_server.hpp"
#include "rafthttp/tls.hpp"
#include "rafthttp/urls.hpp"

namespace rafthttp {
namespace {

constexpr std::size_t kThreads = 1000;  // a peer needs two, any other connection one

std::unique_ptr<httplib::Client> newTlsClient(const Address& address,
                                              const TlsInfo& tls) {
  // The library's URL pattern rejects IPv6 addresses that contain letters. The client
  // therefore gets a placeholder host name, which is mapped to the address.
  const bool isV6 = address.host.find(':') != std::string::npos;
  const std::string name = isV6 ? "peer" : address.host;
  auto client = std::make_unique<httplib::Client>("https://" + name + ':' +
                                                  std::to_string(address.port));
  if (isV6) client->set_hostname_addr_map({{name, address.host}});
  client->enable_server_certificate_verification(
      false);  // OpenSSL verifies instead, and reports the reason for a failure
  if (client->is_valid()) setUpClient(*client->ssl_context(), tls, address.host);
  return client;
}

std::unique_ptr<httplib::Client> newSocketClient(const std::string& path, bool usesTls,
                                                 const TlsInfo& tls) {
  auto client =
      std::make_unique<httplib::Client>(usesTls ? "https://peer" : "http://peer");
  redirectToSocket(*client, path);
  if (!usesTls) return client;
  client->enable_server_certificate_verification(false);  // as in newTlsClient
  if (client->is_valid()) setUpClient(*client->ssl_context(), tls, hostOfSocket(path));
  return client;
}

std::unique_ptr<httplib::Client> newBareClient(const std::string& url,
                                               const TlsInfo& tls) {
  if (const auto path = socketPathOf(url))
    return newSocketClient(*path, isTlsUrl(url), tls);
  const Address address = addressOf(url).value_or(Address());
  if (isTlsUrl(url)) return newTlsClient(address, tls);
  return std::make_unique<httplib::Client>(address.host, address.port);
}

// Owns a copy of the TlsInfo, so that the copy outlives any handler of the server.
class TlsServer final : public KeepAliveServer<httplib::SSLServer> {
 public:
  explicit TlsServer(const TlsInfo& tls)
      : KeepAliveServer([&](SSL_CTX& context) { return setUpServer(context, tls); }),
        files(tls) {}
  const TlsInfo files;
};

// The library's request is a mutable object, which it only passes on as const.
httplib::Server::HandlerResponse prepareRouting(const httplib::Request& given,
                                                httplib::Response& /*response*/) {
  auto& request = const_cast<httplib::Request&>(given);
#if STAGE >= JOIN_ETCD
  if (request.method == "GET" && request.path == kHashPath) request.method = "POST";
#endif
  ignoreUnexpectedBody(request);
  return httplib::Server::HandlerResponse::Unhandled;
}

std::unique_ptr<httplib::Server> newTlsServer(const TlsInfo& tls) {
  auto server = std::make_unique<TlsServer>(tls);
  using Answer = httplib::Server::HandlerResponse;
  server->set_pre_routing_handler(
      [&files = server->files](const httplib::Request& request,
                               httplib::Response& response) {
        prepareRouting(request, response);
        if (!verifiesClients(files)) return Answer::Unhandled;
        const std::unique_ptr<X509, decltype(&X509_free)> certificate(
            SSL_get1_peer_certificate(request.ssl), &X509_free);
        if (certificate && isAllowed(*certificate, request.remote_addr, files)) {
          return Answer::Unhandled;
        }
        reportOf(*const_cast<SSL*>(request.ssl))
            .fail("the client certificate is not valid for the address it is used from");
        response.status = 401;  // 403 would mean that the peer was removed
        response.set_header("Connection", "close");  // it may get a new certificate
        return Answer::Handled;
      });
  return server;
}

}  // namespace

std::unique_ptr<httplib::Client> newClient(const std::string& url, const TlsInfo& tls) {
  auto client = newBareClient(url, tls);
  closeWithoutWaiting(*client);
  resetClient(*client);
  return client;
}

void resetClient(httplib::Client& client) {
  ERR_clear_error();  // later errors in OpenSSL's queue then belong to this client
  client.set_connection_timeout(std::chrono::seconds(1));
  client.set_read_timeout(kConnTimeout);
  client.set_write_timeout(kConnTimeout);
  client.set_tcp_nodelay(true);
  client.set_socket_options(nullptr);
}

std::unique_ptr<httplib::Server> newServer(const TlsInfo& tls) {
  auto server = tls.isOn() ? newTlsServer(tls)
                           : std::make_unique<KeepAliveServer<httplib::Server>>();
  if (!tls.isOn()) server->set_pre_routing_handler(prepareRouting);
  server->new_task_queue = [] { return new ConnectionThreads(kThreads); };
  server->set_keep_alive_timeout(kMaxConnectionAge.count());
  server->set_keep_alive_max_count(INT_MAX);  // only for the header "Keep-Alive"
  server->set_read_timeout(kConnTimeout);
  server->set_write_timeout(kConnTimeout);
  server->set_tcp_nodelay(true);
  return server;
}

}  // namespace rafthttp
