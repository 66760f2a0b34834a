// Tested by raftdaemon/listeners_test.cpp.
#include "raftdaemon/listen_urls.hpp"

#include <algorithm>
#include <utility>

#include "base/text.hpp"
#include "raftdaemon/etcd_flags.hpp"
#include "rafthttp/urls.hpp"

namespace raftdaemon {
namespace {

constexpr const char* kPeerUrlsFlag = "--listen-peer-urls";
constexpr const char* kClientUrlsFlag = "--listen-client-urls";
constexpr const char* kHttpUrlsFlag = "--listen-client-http-urls";
constexpr const char* kMetricsUrlsFlag = "--listen-metrics-urls";

struct UrlFlag {
  const char* name;
  std::string Flags::*list;
};

constexpr UrlFlag kClientSideFlags[] = {
    {kClientUrlsFlag, &Flags::listenClientUrl},
#if STAGE >= API
    {kHttpUrlsFlag, &Flags::listenClientHttpUrl},
    {kMetricsUrlsFlag, &Flags::listenMetricsUrl},
#endif
};

std::vector<UrlFlag> allUrlFlags() {
  std::vector<UrlFlag> all = {
      {kPeerUrlsFlag, &Flags::listenPeerUrl},
      {"--advertise-client-urls", &Flags::advertiseClientUrl},
      {"--initial-advertise-peer-urls", &Flags::advertisePeerUrl}};
  for (const UrlFlag& flag : kClientSideFlags) all.insert(all.begin(), flag);
  return all;
}

// Returns a text that is equal for two URLs if they differ only in the use of TLS, or if
// one has localhost and the other its IPv4 address. Other names are not resolved, because
// the result must be the same in every call.
std::string socketOf(const std::string& url) {
  if (const auto path = rafthttp::socketPathOf(url)) return "unix:" + *path;
  std::string socket = url.substr(url.find(':') + 1);
  if (!socket.starts_with("//localhost:")) return socket;
  return "//" + rafthttp::hostToBind("localhost") + socket.substr(socket.find(':'));
}

// 0.0.0.0 includes the IPv6 addresses, which therefore cannot be bound a second time.
bool isCoveredByWildcard(const std::string& url, const std::vector<std::string>& urls) {
  const std::size_t open = url.find("://[");
  const std::size_t close = url.rfind("]:");
  if (open == std::string::npos || close == std::string::npos) return false;
  const std::string wildcard = url.substr(0, open) + "://0.0.0.0" + url.substr(close + 1);
  return std::ranges::find(urls, wildcard) != urls.end();
}

std::optional<UrlProblem> problemOf(const ListenAddress& address, const Flags& flags) {
  const bool isForPeers = address.flag == kPeerUrlsFlag;
  const bool isForMetrics = address.flag == kMetricsUrlsFlag;
  const bool canServeBoth =
      programOf(flags) == Program::Etcd && !isForPeers && !isForMetrics;
  if (address.allowsBoth && !canServeBoth) {
    return UrlProblem{address.flag, base::text("lists the address of ", address.url,
                                               " with and without TLS; use two ports")};
  }
#if STAGE >= API
  if (flags.autoTls && !flags.clientTls.isOn()) return std::nullopt;
#endif
  const bool hasFiles = flags.clientTls.isOn() && !flags.clientTls.keyFile.empty();
  if (isForPeers || hasFiles || !rafthttp::isTlsUrl(address.url)) return std::nullopt;
  if (isForMetrics) {  // etcd's text, for which its tests and operators search
    return UrlProblem{address.flag,
                      "client TLS key/cert (--cert-file, --key-file) must be provided "
                      "for metrics secure url"};
  }
  return UrlProblem{address.flag, "an https:// URL needs --cert-file and --key-file"};
}

}  // namespace

std::vector<ListenAddress> listenAddresses(const std::string& flag,
                                           const std::string& list) {
  const std::vector<std::string> urls = urlsIn(list);
  std::vector<ListenAddress> addresses;
  for (const std::string& url : urls) {
    if (isCoveredByWildcard(url, urls)) continue;
    const auto same = std::ranges::find_if(addresses, [&](const ListenAddress& other) {
      return socketOf(other.url) == socketOf(url);
    });
    if (same == addresses.end()) {
      addresses.push_back({.flag = flag, .url = url});
    } else if (rafthttp::isTlsUrl(url) != rafthttp::isTlsUrl(same->url)) {
      same->allowsBoth = true;
      if (rafthttp::isTlsUrl(url)) same->url = url;
    }
  }
  return addresses;
}

std::vector<ListenAddress> clientSideAddresses(const Flags& flags) {
  std::vector<ListenAddress> all;
  for (const auto& [name, list] : kClientSideFlags) {
    for (ListenAddress& address : listenAddresses(name, flags.*list)) {
      all.push_back(std::move(address));
    }
  }
  return all;
}

std::string clientSideUrls(const Flags& flags) {
  std::string urls;
  for (const UrlFlag& flag : kClientSideFlags) urls += flags.*flag.list + ",";
  return withoutBlanks(urls);
}

bool hasTlsUrl(const std::string& list) {
  return std::ranges::any_of(urlsIn(list), rafthttp::isTlsUrl);
}

bool takesPeerTlsFromAdvertisedUrls(const Flags& flags) {
  return !hasTlsUrl(flags.listenPeerUrl) && hasTlsUrl(flags.advertisePeerUrl) &&
         std::ranges::all_of(urlsIn(flags.advertisePeerUrl), rafthttp::isTlsUrl);
}

void normalizeUrls(Flags& flags) {
  for (const UrlFlag& flag : allUrlFlags()) {
    std::vector<std::string> urls = urlsIn(withoutBlanks(flags.*flag.list));
    for (std::string& url : urls) url = withPlainScheme(url);
    std::string unique;
    for (auto url = urls.begin(); url != urls.end(); ++url) {
      if (std::find(urls.begin(), url, *url) == url) unique += *url + ",";
    }
    flags.*flag.list = withoutBlanks(unique);
  }
  std::string cluster;
  for (const std::string& item : urlsIn(withoutBlanks(flags.initialCluster))) {
    const std::size_t url = std::min(item.find('='), item.size() - 1) + 1;
    cluster += item.substr(0, url) + withPlainScheme(item.substr(url)) + ",";
  }
  flags.initialCluster = withoutBlanks(cluster);
}

std::string clusterOfOne(const Flags& flags) {
  std::string cluster;
  for (const std::string& url : urlsIn(flags.advertisePeerUrl)) {
    cluster += base::text(cluster.empty() ? "" : ",", flags.name, "=", url);
  }
  return cluster;
}

std::optional<UrlProblem> findUrlProblem(const Flags& flags) {
  for (const auto& [name, list] : allUrlFlags()) {
    std::string reason = urlListError(flags.*list);
    if (!reason.empty()) return UrlProblem{name, std::move(reason)};
  }
  std::vector<ListenAddress> all = listenAddresses(kPeerUrlsFlag, flags.listenPeerUrl);
  if (all.empty()) return UrlProblem{kPeerUrlsFlag, "needs at least one URL"};
  for (ListenAddress& address : clientSideAddresses(flags)) {
    all.push_back(std::move(address));
  }
  for (auto address = all.begin(); address != all.end(); ++address) {
    if (auto problem = problemOf(*address, flags)) return problem;
    const auto same = std::find_if(all.begin(), address, [&](const ListenAddress& other) {
      return socketOf(other.url) == socketOf(address->url);
    });
    const bool isAnyPort =
        socketOf(address->url).starts_with("//") && address->url.ends_with(":0");
    if (same == address || isAnyPort) continue;
    return UrlProblem{address->flag,
                      base::text(address->url, " is also in ", same->flag,
                                 "; give each of these flags its own address")};
  }
  return std::nullopt;
}

}  // namespace raftdaemon
