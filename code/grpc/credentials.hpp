// Credentials: what a client presents to identify its user.
//
// Tested by etcdserver/access/access_test.cpp.
#pragma once

#include <string>
#include <string_view>

namespace grpc {

/// The credentials of a call. They must never be logged.
struct Credentials {
  std::string token = {};       ///< The token from the headers, not yet verified.
  std::string commonName = {};  ///< The name in the client's verified TLS certificate.
  bool isMember = false;        ///< The member makes the call; no client can set this.
};

/// Returns the token in the value of a header, without the optional prefix "Bearer ".
inline std::string tokenIn(std::string_view value) {
  constexpr std::string_view kBearer = "Bearer ";
  return std::string(value.starts_with(kBearer) ? value.substr(kBearer.size()) : value);
}

}  // namespace grpc
