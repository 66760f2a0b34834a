// Tested by raftdaemon/listeners_test.cpp and `./book test --only cluster`.
#include "raftdaemon/listeners.hpp"

#include <unistd.h>

#include <algorithm>
#include <string>
#include <tuple>
#include <utility>

#include "base/check.hpp"
#include "base/text.hpp"
#include "raftdaemon/etcd_flags.hpp"
#include "raftdaemon/fatal.hpp"
#include "raftnet/certificates.hpp"
#include "raftnet/sockets.hpp"
#include "server/membership/identity.hpp"

namespace raftdaemon {
namespace {

constexpr const char* kCheckTlsFiles =
    "check that the files exist and are in PEM format, and that the key matches the "
    "certificate";

std::string remedyForAddress(base::Error why) {
  if (why == std::errc::invalid_argument) return "use the form http://HOST:PORT";
  if (why == std::errc::address_not_available)
    return "use an address that belongs to this machine";
  if (why == std::errc::permission_denied) return "use port 1024 or higher";
  if (why == std::errc::resource_unavailable_try_again) {  // some resource ran out
    return "raise the limit on open files (ulimit -n), threads (ulimit -u) or memory";
  }
  return remedyFor(why, "stop the process that uses the port, or choose another port");
}

std::string remedyForSocketFile(base::Error why) {
  if (why == std::errc::file_exists) {
    return "the file is not a socket; move it away, or choose another path";
  }
  if (why == std::errc::address_in_use) {
    return "stop the process that uses the socket, or choose another path";
  }
  return remedyFor(why, "choose a path in a directory that exists");
}

template <class T>
T orFail(const ListenAddress& address, base::Result<T> listener) {
  if (!listener) failToListen(address, listener.error());
  return *std::move(listener);
}

void checkClientCertificate(const Flags& flags) {
  if (flags.clientTls.isOn() && !raftnet::Certificates::open(flags.clientTls)) {
    fail(base::text("--cert-file ", flags.clientTls.certFile,
                    " cannot be loaded with --key-file and --trusted-ca-file"),
         kCheckTlsFiles);
  }
}

std::vector<ListenAddress> peerAddresses(const Flags& flags) {
  return listenAddresses("--listen-peer-urls", flags.listenPeerUrl);
}

bool peerUrlUsesTls(const Flags& flags, const std::string& url) {
  return rafthttp::isTlsUrl(url) || takesPeerTlsFromAdvertisedUrls(flags);
}

std::unique_ptr<rafthttp::Listener> openPeerPort(
    const ListenAddress& address, std::unique_ptr<httplib::Server> server) {
  rafthttp::ignoreTheRest(*server);
  return orFail(address, rafthttp::Listener::open(address.url, std::move(server)));
}

std::vector<std::unique_ptr<rafthttp::Listener>> openPeerPorts(const Flags& flags,
                                                               PeerServers servers) {
  const std::vector<ListenAddress> addresses = peerAddresses(flags);
  RAFT_CHECK(servers.size() == addresses.size(), "each peer address has one server");
  std::vector<std::unique_ptr<rafthttp::Listener>> listeners;
  listeners.reserve(servers.size());
  for (std::size_t i = 0; i < servers.size(); ++i) {
    listeners.push_back(openPeerPort(addresses[i], std::move(servers[i])));
  }
  return listeners;
}

void makeUnavailable(httplib::Server& server, const std::string& term) {
  server.set_pre_routing_handler(
      [term](const httplib::Request&, httplib::Response& response) {
        response.status = 503;
        if (!term.empty()) response.set_header(server::kTermHeader, term);
        return httplib::Server::HandlerResponse::Handled;
      });
}

void removeSocketFile(const ListenAddress& address) {
  if (const auto path = rafthttp::socketPathOf(address.url)) {
    std::ignore = rafthttp::removeStaleSocket(*path);  // the next start tries again
  }
}

}  // namespace

void failToListen(const ListenAddress& address, base::Error why) {
  const bool isFile = rafthttp::socketPathOf(address.url).has_value();
  fail(base::text(address.flag, " ", address.url, ": ", why.message()),
       isFile ? remedyForSocketFile(why) : remedyForAddress(why));
}

// A bare socket never reads from a client. An HTTP server would, and libmicrohttpd can
// crash if it is stopped while it rejects a request, such as the preface of gRPC.
void checkClientPorts(const Flags& flags) {
  checkClientCertificate(flags);
  std::vector<int> sockets;
  for (const ListenAddress& address : clientSideAddresses(flags)) {
    sockets.push_back(orFail(address, raftnet::listenAt(address.url)));
  }
  for (const int socket : sockets) ::close(socket);
  std::ranges::for_each(clientSideAddresses(flags), removeSocketFile);
}

void removeSocketFiles(const Flags& flags) {
  std::ranges::for_each(peerAddresses(flags), removeSocketFile);
  std::ranges::for_each(clientSideAddresses(flags), removeSocketFile);
}

PeerServers newPeerServers(const Flags& flags) {
  PeerServers servers;
  for (const ListenAddress& address : peerAddresses(flags)) {
    rafthttp::TlsInfo tls;
    if (peerUrlUsesTls(flags, address.url)) tls = flags.tls;
    // A peer that connects through a file has no address to match its certificate.
    if (rafthttp::socketPathOf(address.url)) tls.skipsAddressCheck = true;
    servers.push_back(rafthttp::newServer(tls));
  }
  return servers;
}

void warnAboutPlainUrls(const Flags& flags, const raft::Logger& logger) {
  const auto warn = [&](const ListenAddress& address) {
    logger(raft::Level::Warning,
           base::text(address.flag, " ", address.url,
                      " accepts connections without TLS and without a certificate"));
  };
  for (const ListenAddress& address : peerAddresses(flags)) {
    if (flags.tls.isOn() && !peerUrlUsesTls(flags, address.url)) warn(address);
  }
  for (const ListenAddress& address : clientSideAddresses(flags)) {
    const bool isPlain = address.allowsBoth || !rafthttp::isTlsUrl(address.url);
    const bool servesKeys = address.flag != "--listen-metrics-urls";
    if (flags.clientTls.isOn() && isPlain && servesKeys) warn(address);
  }
}

PeerPorts::PeerPorts(const Flags& flags, PeerServers servers)
    : listeners_(openPeerPorts(flags, std::move(servers))),
      ended_(csp::Channel<base::Error>::make(listeners_.size(), "peer ports")) {
  for (const auto& listener : listeners_) {
    watchers_.emplace_back(
        [from = listener->ended(), to = ended_] { to.send(*from.recv()); });
  }
}

PeerPorts::~PeerPorts() {
  listeners_.clear();  // a listener that is destroyed also reports its end
  for (csp::Thread& watcher : watchers_) watcher.join();
}

std::unique_ptr<rafthttp::Listener> listenToPeers(
    const Flags& flags, std::unique_ptr<httplib::Server> server) {
  return openPeerPort(peerAddresses(flags).at(0), std::move(server));
}

std::vector<std::unique_ptr<raftnet::HttpServer>> listenForHttp(
    const std::vector<ListenAddress>& addresses, const rafthttp::TlsInfo& tls,
    const raftnet::HttpServer::Handle& handle) {
  std::vector<std::unique_ptr<raftnet::HttpServer>> ports;
  ports.reserve(addresses.size());
  for (const ListenAddress& address : addresses) {
    ports.push_back(orFail(address, raftnet::HttpServer::open(address.url, handle, tls)));
  }
  return ports;
}

std::vector<std::unique_ptr<raftnet::HttpServer>> listenToClients(
    const Flags& flags, const raftnet::HttpServer::Handle& handle) {
  checkClientCertificate(flags);
  return listenForHttp(listenAddresses("--listen-client-urls", flags.listenClientUrl),
                       flags.clientTls, handle);
}

#if STAGE >= API
void failToListen(const std::string& url, base::Error why) {
  failToListen(ListenAddress{.flag = "--listen-client-urls", .url = url}, why);
}

#endif
std::unique_ptr<httplib::Server> unavailableServer(const Flags& flags,
                                                   const std::string& term) {
  auto server = rafthttp::newServer(flags.tls);
  makeUnavailable(*server, term);
  return server;
}

void StartupListener::say(const std::string& term) {
  PeerServers servers = newPeerServers(flags_);
  for (const auto& server : servers) makeUnavailable(*server, term);
  close();
  listeners_ = openPeerPorts(flags_, std::move(servers));
}

// A listener's destructor waits for its connections, and a slow peer may never finish.
// The destructor therefore runs on another thread, and we wait only until the port
// closes.
void StartupListener::close() {
  for (auto& listener : std::exchange(listeners_, {})) {
    const auto isClosed = listener->ended();
    csp::Thread([old = std::move(listener)]() mutable { old.reset(); }).detach();
    std::ignore = isClosed.recv();
  }
}

}  // namespace raftdaemon
