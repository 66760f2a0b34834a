// Headers, status codes and bodies. Tested by rafthttp/handler_test.cpp.
#include "rafthttp/http.hpp"

#include <regex>

#if STAGE >= SERVER
#include "rafthttp/format.hpp"
#endif
#include "rafthttp/tls.hpp"

namespace rafthttp {
namespace {

constexpr std::size_t kLongestUrl = 300;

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

}  // namespace rafthttp
