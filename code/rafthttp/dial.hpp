// Reaches a peer that listens at a unix socket, or that has several URLs.
//
// etcd: NewTransport in client/pkg/transport/transport.go. Tested by
// rafthttp/urls_test.cpp.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "rafthttp/http.hpp"

namespace rafthttp {

/// Returns the host name that the certificate at the socket `path` must have: the name of
/// the file without a port, so "localhost" for "localhost:2380".
std::string hostOfSocket(const std::string& path);

/// Redirects `client`, which has not connected yet, to the unix socket `path`. A TLS
/// client gets a new TLS context, which the caller must set up.
void redirectToSocket(httplib::Client& client, const std::string& path);

/// Sends GET `path` to one of `urls` after another, and returns the first response. The
/// result is an error if no URL responds. Unlike getFromAnyUrl, it keeps no connection.
httplib::Result getFromPeer(const std::vector<std::string>& urls, const TlsInfo& tls,
                            const std::string& path);

}  // namespace rafthttp
