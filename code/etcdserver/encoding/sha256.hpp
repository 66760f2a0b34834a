// SHA-256, computed by OpenSSL. `etcdctl snapshot save` writes this checksum after the
// database. Tested by etcdserver/services/maintenance_test.cpp.
#pragma once

#include <openssl/evp.h>

#include <memory>
#include <string>
#include <string_view>

namespace etcdserver {

/// Computes a SHA-256 checksum incrementally.
class Sha256 {
 public:
  static constexpr std::size_t kSize = 32;  ///< The size of a checksum, in bytes.

  Sha256() { EVP_DigestInit(sum_.get(), EVP_sha256()); }

  /// Adds `bytes` to the checksum.
  void add(std::string_view bytes) {
    EVP_DigestUpdate(sum_.get(), bytes.data(), bytes.size());
  }

  /// Returns the checksum of all added bytes. Call it only once.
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
