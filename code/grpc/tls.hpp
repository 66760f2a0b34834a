// TLS for client connections: decrypts input and encrypts output.
//
// During the handshake, a client lists its protocols (ALPN). gRPC clients reject a server
// that does not select "h2". curl and proxies offer both "h2" and HTTP/1.1, so a server
// may prefer "h2" only if it serves all its routes over HTTP/2.
//
// Tested by grpc/tls_test.cpp.
#pragma once

#include <openssl/ssl.h>

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.hpp"
#include "rafthttp/config.hpp"

namespace grpc {

/// A server's TLS configuration: its certificate, which is reloaded for each connection,
/// and the CA that it trusts.
class TlsContext {
 public:
  /// Loads `files`. If they include a CA, clients must present a certificate that the CA
  /// has signed. Returns std::errc::invalid_argument if the files cannot be used.
  static base::Result<std::unique_ptr<TlsContext>> open(const rafthttp::TlsInfo& files);

  /// Selects HTTP/2 instead of HTTP/1.1 for the clients that offer both.
  void preferHttp2();

 private:
  friend class Tls;
  TlsContext();

  const std::unique_ptr<SSL_CTX, decltype(&SSL_CTX_free)> context_;
};

/// The TLS state of one connection. Each function appends the bytes to send to `out`.
class Tls {
 public:
  /// `socket` only provides the client's address for the report of a failed handshake.
  explicit Tls(const TlsContext& context, int socket = -1);

  /// Decrypts received bytes and returns the plaintext, which may be empty. Returns
  /// nullopt if the client has closed the TLS session or an error has occurred.
  std::optional<std::string> decrypt(std::string_view secret, std::string& out);

  /// Encrypts `plain`. The handshake must be complete.
  void encrypt(std::string_view plain, std::string& out);

  void close(std::string& out);  ///< Sends the close_notify alert.
#if STAGE >= AUTH

  /// Returns the common name in the client's certificate, or an empty text. Only a server
  /// that trusts a CA asks for a certificate, and it verifies that in the handshake.
  std::string commonName() const;
#endif

 private:
  void drain(std::string& out);

  const std::unique_ptr<SSL, decltype(&SSL_free)> ssl_;
};

}  // namespace grpc
