// The rules for Options. Tested by raftembed/startup_test.cpp.
#include "raftembed/options.hpp"

#include <algorithm>
#include <chrono>
#include <initializer_list>
#include <utility>

#include "base/text.hpp"
#include "rafthttp/http.hpp"
#include "rafthttp/urls.hpp"

namespace raftembed {
namespace {

using base::text;

constexpr std::size_t kMaxClusterNameBytes = 64;
constexpr int kMinHeartbeatsPerElection = 5;

// Names and URLs are copied into HTTP headers, files and messages.
bool isVisibleAscii(const std::string& word) {
  return std::ranges::all_of(word, [](char c) { return c > ' ' && c <= '~'; });
}

std::string checkUrls(const Options& options) {
  if (auto why = checkUrl(options.url, options); !why.empty()) return "url: " + why;
  if (!options.listenUrl.empty()) {
    const std::string why = checkUrl(options.listenUrl, options);
    if (!why.empty()) return "listenUrl: " + why;
  }
  for (const std::string& peer : options.peers) {
    if (auto why = checkUrl(peer, options); !why.empty()) return "peers: " + why;
    if (std::ranges::count(options.peers, peer) > 1) {
      return text("peers lists ", peer, " twice; give each replica its own URL");
    }
  }
  const auto own = std::ranges::count(options.peers, options.url);
  if (options.joins && std::ssize(options.peers) == own) {
    return "peers lists no other replica; add the URL of a running replica";
  }
  if (!options.joins && own == 0) {
    return text("peers lacks this replica's URL ", options.url,
                "; add it, or set Options::joins");
  }
  return {};
}

std::string checkNumbers(const Options& options) {
  for (const auto& [name, time] :
       {std::pair("heartbeatInterval", options.heartbeatInterval),
        std::pair("electionTimeout", options.electionTimeout),
        std::pair("requestTimeout", options.requestTimeout),
        std::pair("openTimeout", options.openTimeout)}) {
    if (time.count() <= 0 || time > std::chrono::hours(24)) {
      return text(name, " is ", time.count(), " ms; choose between 1 ms and 24 hours");
    }
  }
  if (options.electionTimeout < kMinHeartbeatsPerElection * options.heartbeatInterval) {
    return text("electionTimeout is too short; make it at least ",
                kMinHeartbeatsPerElection, " times the heartbeatInterval");
  }
  if (options.snapshotCount == 0) return "snapshotCount is 0; make it at least 1";
  if (options.maxPendingCommands == 0) {
    return "maxPendingCommands is 0; make it at least 1";
  }
  return {};
}

std::string checkFields(const Options& options) {
  if (options.directory.empty()) return "directory is empty; name a data directory";
  if (options.cluster.size() > kMaxClusterNameBytes || !isVisibleAscii(options.cluster)) {
    return text("cluster is not a valid name; use at most ", kMaxClusterNameBytes,
                " ASCII characters, without spaces");
  }
  const auto& [cert, key, ca, names] = options.tls;
  const bool hasNone = cert.empty() && key.empty() && ca.empty() && names.empty();
  if (!hasNone && (cert.empty() || key.empty() || ca.empty())) {
    return "tls is incomplete; set certFile, keyFile and trustedCaFile";
  }
  const std::string why = checkUrls(options);
  return why.empty() ? checkNumbers(options) : why;
}

}  // namespace

std::string checkOptions(const Options& options) {
  const std::string why = checkFields(options);
  return why.empty() ? why : "Options::" + why;
}

std::string checkUrl(const std::string& url, const Options& options) {
  const bool usesTls = !options.tls.certFile.empty();
  const std::string remedy =
      usesTls ? "; with Options::tls, use https://HOST:PORT"
              : "; use http://HOST:PORT, or https://HOST:PORT with Options::tls";
  if (!isVisibleAscii(url)) return "the URL has an invalid character" + remedy;
  const auto address = rafthttp::addressOf(url);
  const bool isValid = address && address->port != 0 && url.find(',') == url.npos &&
                       rafthttp::isTlsUrl(url) == usesTls;
  return isValid ? "" : text("\"", url, "\" is not a valid URL", remedy);
}

}  // namespace raftembed
