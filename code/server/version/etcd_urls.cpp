// Checks a peer URL against the rules of etcd's URL parser. Tested by
// server/version/etcd_urls_test.cpp.
#include "server/version/etcd_urls.hpp"

#include <arpa/inet.h>

#include <algorithm>
#include <string_view>

#include "server/version/etcd_fixes.hpp"

namespace server {
namespace {

// `authority` is a host, which a colon and a port may follow.
bool isValidAuthority(std::string_view authority, bool needsPort) {
  const std::size_t colon = authority.rfind(':');
  if (colon == std::string_view::npos && needsPort) return false;
  const std::string_view host = authority.substr(0, colon);
  if (authority.find_first_not_of("0123456789", host.size() + 1) != std::string::npos) {
    return false;
  }
  if (host.starts_with('[') && host.ends_with(']')) {
    const std::string address(host.substr(1, host.size() - 2));
    in6_addr parsed{};
    return inet_pton(AF_INET6, address.c_str(), &parsed) == 1;
  }
  return host.find_first_of(" \\^`{|}[]:@") == std::string_view::npos;
}

// Go decodes percent escapes and raftetcd does not, so no URL may have one.
bool etcdParsesUrl(std::string_view url, bool allowsSocketPath) {
  if (url.find('%') != std::string_view::npos) return false;
  const bool needsAddress = !allowsSocketPath || !url.starts_with("unix");
  url.remove_prefix(url.find(':') + 1);
  if (!url.starts_with("//")) return !needsAddress;
  url.remove_prefix(2);
  const std::size_t slash = url.find('/');
  if (needsAddress && slash != std::string_view::npos) return false;
  return isValidAuthority(url.substr(0, slash), needsAddress);
}

}  // namespace

bool etcdParsesUrls(const std::vector<std::string>& urls, const Versions& versions) {
  const bool allowsSocketPath = !possibleEtcdLacks(versions, EtcdFix::SocketPaths);
  return std::ranges::all_of(
      urls, [=](const std::string& url) { return etcdParsesUrl(url, allowsSocketPath); });
}

}  // namespace server
