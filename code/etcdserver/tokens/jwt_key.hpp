// JwtKey: signs and verifies with one of the methods of RFC 7518 and RFC 8037.
//
//   HS256 HS384 HS512    HMAC with a shared secret
//   RS256 RS384 RS512    RSA with PKCS #1 v1.5 padding
//   PS256 PS384 PS512    RSA with PSS padding
//   ES256 ES384 ES512    ECDSA on the curves P-256, P-384 and P-521
//   EdDSA                Ed25519
//
// OpenSSL does the cryptography. Debian's two JWT libraries lack PS* and EdDSA.
//
// etcd: server/auth/options.go. Tested by etcdserver/tokens/jwt_test.cpp.
#pragma once

#include <openssl/evp.h>

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

namespace etcdserver {

/// A signing method together with its key. Any thread may call it.
class JwtKey {
 public:
  /// Returns the key, or else the reason why the arguments are unusable. The keys are the
  /// contents of PEM files, and one of them may be empty. `publicKey` may also be a
  /// certificate. For the HS methods, `privateKey` is the secret itself.
  static std::variant<JwtKey, std::string> parse(const std::string& method,
                                                 std::string_view publicKey,
                                                 std::string_view privateKey);

  const std::string& method() const { return method_; }  ///< Returns the method's name.

  /// Returns the signature of `text`, or nullopt if there is only a public key.
  std::optional<std::string> sign(std::string_view text) const;

  /// Returns whether `signature` is valid for `text`.
  bool verify(std::string_view text, std::string_view signature) const;

 private:
  using Context = std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)>;
  enum class Purpose { Sign, Verify };

  JwtKey(std::string method, std::shared_ptr<EVP_PKEY> key, bool isPrivate)
      : method_(std::move(method)), key_(std::move(key)), isPrivate_(isPrivate) {}
  Context begin(Purpose purpose) const;

  std::string method_;
  std::shared_ptr<EVP_PKEY> key_;
  bool isPrivate_;
};

}  // namespace etcdserver
