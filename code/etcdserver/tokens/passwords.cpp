// Hashes and verifies passwords with bcrypt. Tested by etcdserver/tokens/tokens_test.cpp.
#include "etcdserver/tokens/passwords.hpp"

#include <crypt.h>
#include <openssl/crypto.h>

#include <array>
#include <memory>

#include "auth/password.hpp"
#include "base/check.hpp"

namespace etcdserver {
namespace {

// `setting` names the algorithm, the cost and the salt; a complete hash is a setting too.
// libcrypt takes a C string, so it would treat "abc\0def" as "abc".
std::optional<std::string> runBcrypt(std::string_view password, const char* setting) {
  if (password.find('\0') != std::string_view::npos) return std::nullopt;
  const auto memory = std::make_unique<crypt_data>();  // 32 KiB, which must be zero
  const char* hash = crypt_r(std::string(password).c_str(), setting, memory.get());
  if (hash == nullptr || hash[0] == '*') return std::nullopt;
  return hash;
}

}  // namespace

std::optional<std::string> hashPassword(std::string_view password, unsigned cost) {
  if (password.size() > auth::kMaxPasswordBytes) return std::nullopt;
  std::array<char, CRYPT_GENSALT_OUTPUT_SIZE> buffer{};
  const char* setting =  // without bytes for the salt, the library asks the kernel
      crypt_gensalt_rn("$2a$", cost, nullptr, 0, buffer.data(), buffer.size());
  RAFT_CHECK(setting != nullptr, "libcrypt supports bcrypt with this cost");
  return runBcrypt(password, setting);
}

// Older versions of etcd accepted longer passwords, and hashed their first 72 bytes.
// libcrypt knows other algorithms as well, but etcd members would not accept them.
bool matchesPassword(const std::string& hash, std::string_view password) {
  if (!hash.starts_with("$2") || password.find('\0') != std::string_view::npos) {
    return false;
  }
  const auto computed =
      runBcrypt(password.substr(0, auth::kMaxPasswordBytes), hash.c_str());
  return computed && computed->size() == hash.size() &&
         CRYPTO_memcmp(computed->data(), hash.data(), hash.size()) == 0;
}

}  // namespace etcdserver
