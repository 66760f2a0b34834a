// The URL schemes that members and clients use, and the files of unix sockets.
//
//   http://HOST:PORT    https://HOST:PORT    TCP; see addressOf in rafthttp/http.hpp
//   unix:///PATH        unixs:///PATH        a socket file with an absolute path
//   unix://NAME:PORT    unixs://NAME:PORT    the file NAME:PORT in the working directory
//   unix:PATH           unixs:PATH           a socket file with any path
//
// etcd: client/pkg/types/urls.go and client/pkg/transport/unix_listener.go. Tested by
// rafthttp/urls_test.cpp.
#pragma once

#include <sys/un.h>

#include <optional>
#include <string>
#include <string_view>

#include "base/result.hpp"

namespace rafthttp {

/// Returns whether `url` has one of the forms above.
bool isValidUrl(const std::string& url);

/// Returns whether the scheme of `url` is https or unixs.
bool isTlsUrl(std::string_view url);

/// Returns the file that a unix URL names. Returns nothing for any other URL, and for a
/// path that is empty or too long for a socket address.
std::optional<std::string> socketPathOf(std::string_view url);

/// Returns the socket address of `path`, which must be a result of socketPathOf.
sockaddr_un unixAddressOf(const std::string& path);

/// Deletes `path` if it is a socket at which no process listens, as after a crash.
/// Returns file_exists if `path` is another kind of file, and address_in_use if the
/// socket is in use. A missing file is not an error.
base::Error removeStaleSocket(const std::string& path);

/// Returns the one address to bind for the host of a listen URL. As in Go, a name such as
/// localhost stands for its IPv4 address if it has one, and 0.0.0.0 includes IPv6, so the
/// result for it is "::" unless the kernel has no IPv6. Addresses of other machines are
/// skipped; if none remains, the result is `host`, which then cannot be bound.
std::string hostToBind(const std::string& host);

}  // namespace rafthttp
