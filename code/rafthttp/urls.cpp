// Tested by rafthttp/urls_test.cpp.
#include "rafthttp/urls.hpp"

#include <netdb.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <memory>
#include <system_error>

#include "base/check.hpp"
#include "rafthttp/http.hpp"

namespace rafthttp {
namespace {

constexpr std::size_t kMaxSocketPathBytes = sizeof(sockaddr_un::sun_path) - 1;

// Only an address of this machine can be bound. The port of `address` must be 0.
bool canBind(const addrinfo& address) {
  const int probe = ::socket(address.ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (probe < 0) return false;
  const bool isBound = ::bind(probe, address.ai_addr, address.ai_addrlen) == 0;
  ::close(probe);
  return isBound;
}

// Returns the first address of `host` in `family` that belongs to this machine.
std::optional<std::string> localAddressOf(const std::string& host, int family) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (::getaddrinfo(host.c_str(), nullptr, &hints, &found) != 0) return std::nullopt;
  const std::unique_ptr<addrinfo, decltype(&freeaddrinfo)> all(found, &freeaddrinfo);
  for (const addrinfo* each = found; each != nullptr; each = each->ai_next) {
    if (each->ai_family != family || !canBind(*each)) continue;
    std::array<char, NI_MAXHOST> text{};
    const int error = ::getnameinfo(each->ai_addr, each->ai_addrlen, text.data(),
                                    text.size(), nullptr, 0, NI_NUMERICHOST);
    if (error == 0) return text.data();
  }
  return std::nullopt;
}

}  // namespace

bool isValidUrl(const std::string& url) {
  return socketPathOf(url) || addressOf(url);
}

bool isTlsUrl(std::string_view url) {
  return url.starts_with("https:") || url.starts_with("unixs:");
}

std::optional<std::string> socketPathOf(std::string_view url) {
  constexpr std::string_view kForbidden("?#,\0", 4);
  if (!url.starts_with("unix:") && !url.starts_with("unixs:")) return std::nullopt;
  std::string_view path = url.substr(url.find(':') + 1);
  if (path.starts_with("//")) path.remove_prefix(2);
  if (path.empty() || path.size() > kMaxSocketPathBytes ||
      path.find_first_of(kForbidden) != std::string_view::npos) {
    return std::nullopt;
  }
  return std::string(path);
}

sockaddr_un unixAddressOf(const std::string& path) {
  RAFT_CHECK(path.size() <= kMaxSocketPathBytes, "socketPathOf limits the length");
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  path.copy(address.sun_path, path.size());
  return address;
}

base::Error removeStaleSocket(const std::string& path) {
  struct stat file {};
  if (::lstat(path.c_str(), &file) != 0) return {};  // bind() reports a bad directory
  if (!S_ISSOCK(file.st_mode)) return make_error_code(std::errc::file_exists);
  // A blocking connect() would wait if the listener's backlog is full.
  const int probe = ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
  if (probe < 0) return {errno, std::generic_category()};
  const sockaddr_un address = unixAddressOf(path);
  const bool isStale = ::connect(probe, reinterpret_cast<const sockaddr*>(&address),
                                 sizeof(address)) != 0 &&
                       errno == ECONNREFUSED;
  ::close(probe);
  if (!isStale) return make_error_code(std::errc::address_in_use);
  if (::unlink(path.c_str()) != 0) return {errno, std::generic_category()};
  return {};
}

std::string hostToBind(const std::string& host) {
  if (host != "0.0.0.0") {
    if (const auto address = localAddressOf(host, AF_INET)) return *address;
    return localAddressOf(host, AF_INET6).value_or(host);
  }
  const int probe = ::socket(AF_INET6, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (probe < 0) return host;
  const int no = 0;
  const bool isDualStack =
      ::setsockopt(probe, IPPROTO_IPV6, IPV6_V6ONLY, &no, sizeof(no)) == 0;
  ::close(probe);
  return isDualStack ? "::" : host;
}

}  // namespace rafthttp
