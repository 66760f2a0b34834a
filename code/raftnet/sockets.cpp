// Tested by raftnet/sockets_test.cpp.
#include "raftnet/sockets.hpp"

#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <memory>
#include <optional>
#include <string_view>

#include "rafthttp/http.hpp"

namespace raftnet {
namespace {

constexpr int kBacklog = 1024;  // connections that wait to be accepted

using Addresses = std::unique_ptr<addrinfo, decltype(&freeaddrinfo)>;

Addresses lookUp(const rafthttp::Address& address) {
  addrinfo hints{};
  hints.ai_flags = AI_PASSIVE;
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  getaddrinfo(address.host.c_str(), std::to_string(address.port).c_str(), &hints, &found);
  return {found, &freeaddrinfo};
}

// A host name may resolve to several addresses. Returns a socket for the first one at
// which `tryAddress` succeeds.
template <class TryAddress>
base::Result<int> firstOf(const std::optional<rafthttp::Address>& address,
                          TryAddress tryAddress) {
  if (!address) return make_error_code(std::errc::invalid_argument);
  const Addresses list = lookUp(*address);
  int why = EADDRNOTAVAIL;
  for (const addrinfo* each = list.get(); each != nullptr; each = each->ai_next) {
    const int socket = ::socket(each->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (socket >= 0 && tryAddress(socket, *each)) return socket;
    why = errno;
    ::close(socket);
  }
  return base::Error(why, std::generic_category());
}

template <class TryAddress>
base::Result<int> unixSocket(const std::string& path, TryAddress tryAddress) {
  sockaddr_un file = rafthttp::unixAddressOf(path);
  addrinfo address{};
  address.ai_family = AF_UNIX;
  address.ai_addr = reinterpret_cast<sockaddr*>(&file);
  address.ai_addrlen = sizeof(file);
  const int socket = ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (socket >= 0 && tryAddress(socket, address)) return socket;
  const base::Error why(errno, std::generic_category());
  ::close(socket);
  return why;
}

bool isWildcard(const std::string& host) {
  return host == "0.0.0.0" || host == "::";
}

std::string_view bytesOf(const addrinfo& address) {
  return {reinterpret_cast<const char*>(address.ai_addr), address.ai_addrlen};
}

void turnOn(int socket, int level, int option) {
  const int yes = 1;
  setsockopt(socket, level, option, &yes, sizeof(yes));
}

}  // namespace

void raiseOpenFileLimit() {
  rlimit limit{};
  getrlimit(RLIMIT_NOFILE, &limit);
  limit.rlim_cur = limit.rlim_max;
  setrlimit(RLIMIT_NOFILE, &limit);
}

base::Result<int> listenAt(const std::string& url) {
  const auto listen = [](int socket, const addrinfo& address) {
    turnOn(socket, SOL_SOCKET, SO_REUSEADDR);
#if STAGE >= API
    turnOn(socket, SOL_SOCKET, SO_TIMESTAMP);  // see raftnet/client_socket.hpp
#endif
    if (address.ai_family == AF_INET6) {  // the default depends on the system
      const int no = 0;
      setsockopt(socket, IPPROTO_IPV6, IPV6_V6ONLY, &no, sizeof(no));
    }
    return ::bind(socket, address.ai_addr, address.ai_addrlen) == 0 &&
           ::listen(socket, kBacklog) == 0;
  };
  if (const auto path = rafthttp::socketPathOf(url)) {
    if (const base::Error error = rafthttp::removeStaleSocket(*path)) return error;
    return unixSocket(*path, listen);
  }
  auto address = rafthttp::addressOf(url);
  if (address) address->host = rafthttp::hostToBind(address->host);
  return firstOf(address, listen);
}

base::Result<int> connectTo(const std::string& url) {
  const auto connect = [](int socket, const addrinfo& address) {
    turnOn(socket, IPPROTO_TCP, TCP_NODELAY);
    return ::connect(socket, address.ai_addr, address.ai_addrlen) == 0;
  };
  if (const auto path = rafthttp::socketPathOf(url)) return unixSocket(*path, connect);
  return firstOf(rafthttp::addressOf(url), connect);
}

bool isSameAddress(const std::string& own, const std::string& url) {
  if (own == url) return true;
  if (const auto path = rafthttp::socketPathOf(own)) {
    return path == rafthttp::socketPathOf(url);
  }
  const auto here = rafthttp::addressOf(own);
  const auto there = rafthttp::addressOf(url);
  if (!here || !there || here->port != there->port) return false;
  if (isWildcard(here->host)) return true;
  const Addresses ours = lookUp(*here);
  const Addresses theirs = lookUp(*there);
  for (const addrinfo* one = ours.get(); one != nullptr; one = one->ai_next) {
    for (const addrinfo* two = theirs.get(); two != nullptr; two = two->ai_next) {
      if (bytesOf(*one) == bytesOf(*two)) return true;
    }
  }
  return false;
}

// Only an address of this machine can be bound.
bool isListenerFor(const std::string& own, const std::string& url) {
  if (!isSameAddress(own, url)) return false;
  const auto here = rafthttp::addressOf(own);
  if (!here || !isWildcard(here->host)) return true;
  const rafthttp::Address anyPort{.host = rafthttp::addressOf(url)->host, .port = 0};
  const auto probe = firstOf(anyPort, [](int socket, const addrinfo& address) {
    return ::bind(socket, address.ai_addr, address.ai_addrlen) == 0;
  });
  if (probe) ::close(*probe);
  return static_cast<bool>(probe);
}

}  // namespace raftnet
