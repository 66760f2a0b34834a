// Requests to peers on connections that stay open, because a TLS handshake costs far more
// than a request. The connections belong to a Config and its copies.
//
// Invariant: no request is sent twice. A connection that the peer has closed is replaced
// before the request, and any later failure is the caller's to handle.
//
// etcd: the http.Transport from NewRoundTripper in rafthttp/util.go. Tested by
// rafthttp/connection_reuse_test.cpp.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "rafthttp/http.hpp"

namespace rafthttp {

/// Returns a client for `url` with the default timeouts, which may already be connected.
/// Only one thread may use the client. Its destruction returns it to `config`, which must
/// outlive it. Any thread may call this function.
std::shared_ptr<httplib::Client> borrowClient(const Config& config,
                                              const std::string& url);

/// Sends GET `path` to one of `urls` after another, and returns the first response. The
/// result is an error if no URL responds.
httplib::Result getFromAnyUrl(const std::vector<std::string>& urls, const Config& config,
                              const std::string& path);

/// The time after which getFromPeers logs a peer as slow.
inline constexpr std::chrono::milliseconds kSlowPeerWait{500};
/// How long PeerWait::Brief lasts if all peers are silent.
inline constexpr std::chrono::milliseconds kSilentPeersWait{2000};

/// How long getFromPeers waits for a peer.
enum class PeerWait {
  /// Waits until the request has ended or timed out. A new Config has this setting.
  Full,
  /// Waits until kSlowPeerWait after the fastest peer. Later calls skip a slow URL until
  /// it responds, or until a second after the request has failed. A slow peer then looks
  /// like a peer that is down, so no decision about safety may depend on its response.
  Brief,
};

/// Returns a copy of `config` that has the setting `wait`, and shares the connections.
Config withPeerWait(Config config, PeerWait wait);

/// Sends GET `path` to all URLs of all `peers` at once, and returns each peer's response,
/// or nothing if the peer has not responded within the PeerWait of `config`.
std::vector<std::optional<httplib::Response>> getFromPeers(
    const std::vector<std::vector<std::string>>& peers, const Config& config,
    const std::string& path);

/// Calls `call` with each number below `count` at the same time, and waits for all calls.
/// A call for which no thread can be created runs on the calling thread.
void callConcurrently(std::size_t count, const std::function<void(std::size_t)>& call);

}  // namespace rafthttp
