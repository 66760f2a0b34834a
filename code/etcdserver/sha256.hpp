// SHA-256, by OpenSSL: what stands behind a database that `etcdctl snapshot save` has
// written. Tested by etcdserver/maintenance_test.cpp.
#pragma once

#include <openssl/evp.h>

#include <memory>
#include <string>
#include <string_view>

namespace etcdserver {

/// Of bytes that come piece by piece.
class Sha256 {
 public:
  static constexpr std::size_t kSize = 32;  ///< bytes

  Sha256() { EVP_DigestInit(sum_.get(), EVP_sha256()); }

  /// The next piece.
  void add(std::string_view bytes) {
    EVP_DigestUpdate(sum_.get(), bytes.data(), bytes.size());
  }

  /// That was all.
  std::string take() {
    std::string sum(kSize, '\0');
    EVP_DigestFinal(sum_.get(), reinterpret_cast<unsigned char*>(sum.data()), nullptr);
    return sum;
  }

 private:
  const std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)> sum_{EVP_MD_CTX_new(),
                                                                     &EVP_MD_CTX_free};
};

}  // namespace etcdserver
