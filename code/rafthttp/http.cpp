// Headers and TLS. Tested by rafthttp/handler_test.cpp and rafthttp/tls_test.cpp.
#include "rafthttp/http.hpp"

#include <openssl/err.h>

#include <climits>
#include <regex>

#include "rafthttp/crew.hpp"
#if STAGE >= SERVER
#include "rafthttp/format.hpp"
#endif
#include "rafthttp/dial.hpp"
#include "rafthttp/handshake_report.hpp"
#include "rafthttp/httplib_versions.hpp"
#include "rafthttp/keep_alive_server.hpp"
#include "rafthttp/tls.hpp"
#include "rafthttp/urls.hpp"

namespace rafthttp {
namespace {

constexpr std::size_t kLongestUrl = 300;
constexpr std::size_t kThreads = 1000;  // a peer needs two, any other connection one

std::string valueOf(const httplib::Headers& headers, const std::string& name) {
  const auto found = headers.find(name);
  return found == headers.end() ? std::string() : found->second;
}

}  // namespace

std::optional<Address> addressOf(const std::string& url) {
  static const std::regex form(
      R"(https?://(?:\[([0-9a-fA-F:.]+)\]|([^\[\]:/?#@]+)):(\d{1,5}))");
  std::smatch parts;  // std::regex needs a stack frame for each character
  if (url.size() > kLongestUrl || !std::regex_match(url, parts, form))
    return std::nullopt;
  const int port = std::stoi(parts[3]);
  if (port > 65'535) return std::nullopt;
  return Address{.host = parts[1].matched ? parts[1] : parts[2], .port = port};
}

httplib::Headers headersOf(const Config& config, raft::NodeId peer) {
  std::string urls;
  for (const std::string& url : config.urls) urls += (urls.empty() ? "" : ",") + url;
  return {
    {"X-Server-From", raft::hex(config.id)}, {"X-Raft-To", raft::hex(peer)},
        {"X-Etcd-Cluster-ID", raft::hex(config.clusterId)},
        {"X-Server-Version", config.saidVersion()},
#if STAGE >= SERVER
        {"X-Min-Cluster-Version", minClusterVersion(config.saidVersion())},
#else
        {"X-Min-Cluster-Version", std::string(kMinClusterVersion)},
#endif
    {
      "X-PeerURLs", urls
    }
  };
}

Error checkClusterCompatibility(const Config& config, const httplib::Headers& headers) {
#if STAGE >= SERVER
  const Error refused =
      checkFormats(config.saidVersion(), valueOf(headers, "X-Server-Version"),
                   valueOf(headers, "X-Min-Cluster-Version"));
#else
  const Error refused = checkVersionCompatibility(
      valueOf(headers, "X-Server-Version"), valueOf(headers, "X-Min-Cluster-Version"));
#endif
  if (refused) return refused;
  const bool isOurs =
      valueOf(headers, "X-Etcd-Cluster-ID") == raft::hex(config.clusterId);
  return isOurs ? Error() : Errc::ClusterIdMismatch;
}

Error errorOf(const httplib::Result& answer) {
  if (!answer) {
    const Error why = tlsError();
    return why ? why : Errc::Unreachable;
  }
  switch (answer->status) {
    case 200:
    case 204:
      return {};
    case 401:
      return Errc::CertificateRefused;
    case 410:
      return Errc::MemberRemoved;
    case 403:  // etcd also sends 403 to members that it does not know
      return answer->body.find("removed") != std::string::npos ? Errc::MemberRemoved
                                                               : Errc::UnexpectedStatus;
    case 404:
      return Errc::MemberNotFound;
    case 412:
      for (const Errc refused : {Errc::IncompatibleVersion, Errc::ClusterIdMismatch}) {
        if (answer->body.starts_with(make_error_code(refused).message())) return refused;
      }
      return Errc::UnexpectedStatus;
    default:
      return Errc::UnexpectedStatus;
  }
}

void answer(httplib::Response& response, int status, const std::string& text) {
  response.status = status;
  response.set_content(text + "\n", "text/plain");
}

// A client that is still writing does not see the response. So up to 1 MiB beyond the
// limit is read and discarded.
std::optional<std::string> bodyOf(const httplib::ContentReader& read, std::size_t limit) {
  constexpr std::size_t kForgotten = 1U << 20U;
  std::string body;
  std::size_t length = 0;
  const bool isWhole = read([&](const char* data, std::size_t size) {
    length += size;
    if (length <= limit) body.append(data, size);
    return length <= limit + kForgotten;
  });
  return isWhole && length <= limit ? std::optional(std::move(body)) : std::nullopt;
}

void ignoreTheRest(httplib::Server& server) {
  const auto ignore = [](const httplib::Request&, httplib::Response& response,
                         const httplib::ContentReader& read) {
    (void)read([](const char*, std::size_t) { return true; });
    response.status = 404;
  };
  server.Post(".*", ignore).Put(".*", ignore).Patch(".*", ignore).Delete(".*", ignore);
}

namespace {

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
