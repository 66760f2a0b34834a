// Tested by rafthttp/urls_test.cpp.
#include "rafthttp/dial.hpp"

#include <sys/socket.h>

#include "rafthttp/client_pool.hpp"

namespace rafthttp {
namespace {

// The library takes the path of a unix socket in place of a host name. httplib::Client
// selects TLS only by parsing a URL, whose host cannot be a path, and it cannot wrap a
// given SSLClient. An explicit instantiation may name a private member, so the following
// lines give access to the wrapped client. The compiler reports it if the member changes.
using WrappedClient = std::unique_ptr<httplib::ClientImpl>;
WrappedClient& wrappedClientOf(httplib::Client& client);

template <WrappedClient httplib::Client::*kMember>
struct WrappedClientAccess {
  friend WrappedClient& wrappedClientOf(httplib::Client& client) {
    return client.*kMember;
  }
};
template struct WrappedClientAccess<&httplib::Client::cli_>;

constexpr int kUnusedPort = 80;

}  // namespace

std::string hostOfSocket(const std::string& path) {
  const std::string name = path.substr(path.rfind('/') + 1);
  return name.substr(0, name.find(':'));
}

void redirectToSocket(httplib::Client& client, const std::string& path) {
  if (client.ssl_context() != nullptr) {
    wrappedClientOf(client) = std::make_unique<httplib::SSLClient>(path, kUnusedPort);
  } else {
    wrappedClientOf(client) = std::make_unique<httplib::ClientImpl>(path, kUnusedPort);
  }
  client.set_address_family(AF_UNIX);
  client.set_default_headers({{"Host", "localhost"}});  // Go rejects a slash in the host
}

httplib::Result getFromPeer(const std::vector<std::string>& urls, const TlsInfo& tls,
                            const std::string& path) {
  return getFromAnyUrl(urls, {.tls = tls}, path);
}

}  // namespace rafthttp
