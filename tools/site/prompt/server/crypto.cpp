// The few functions of OpenSSL and libxcrypt that the server needs; WASI's C library has
// bcrypt itself. The randomness is seeded, so nothing here is fit to protect a secret.
#include <unistd.h>

#include <bit>

#include "etcdserver/tokens/jwt.hpp"
#include "fibers.hpp"

constexpr std::string_view kBase64 =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

int EVP_EncodeBlock(unsigned char* to, const unsigned char* from, int size) {
  int length = 0;
  for (int i = 0; i < size; i += 3) {
    unsigned bits = 0;
    for (int j = i; j < i + 3; ++j) bits = bits << 8U | (j < size ? from[j] : 0);
    for (int j = 0; j < 4; ++j) {
      to[length++] = i + j <= size ? kBase64[bits >> (18 - 6 * j) & 63U] : '=';
    }
  }
  to[length] = '\0';
  return length;
}

int EVP_DecodeBlock(unsigned char* to, const unsigned char* from, int size) {
  if (size % 4 != 0) return -1;
  int length = 0;
  for (int i = 0; i < size; i += 4) {
    unsigned bits = 0;
    for (int j = i; j < i + 4; ++j) {
      const std::size_t digit = from[j] == '=' ? 0 : kBase64.find(from[j]);
      if (digit == kBase64.npos) return -1;
      bits = bits << 6U | digit;
    }
    for (int j = 0; j < 3; ++j) to[length++] = bits >> (16 - 8 * j);
  }
  return length;
}

// FIPS 180-4. With the true hash, members get the IDs that etcd would give them.
unsigned char* SHA1(const unsigned char* text, std::size_t size, unsigned char* digest) {
  std::vector<unsigned char> padded(text, text + size);
  padded.push_back(0x80);
  while (padded.size() % 64 != 56) padded.push_back(0);
  for (int shift = 56; shift >= 0; shift -= 8) padded.push_back(size * 8ULL >> shift);
  std::array<std::uint32_t, 5> hash{0x67452301, 0xefcdab89, 0x98badcfe, 0x10325476,
                                    0xc3d2e1f0};
  for (std::size_t block = 0; block < padded.size(); block += 64) {
    std::array<std::uint32_t, 80> w{};
    for (int i = 0; i < 64; ++i) w[i / 4] = w[i / 4] << 8U | padded[block + i];
    for (int i = 16; i < 80; ++i) {
      w[i] = std::rotl(w[i - 3] ^ w[i - 8] ^ w[i - 14] ^ w[i - 16], 1);
    }
    auto state = hash;
    for (int i = 0; i < 80; ++i) {
      const auto [a, b, c, d, e] = state;
      const std::uint32_t mixed = i < 20   ? ((b & c) | (~b & d)) + 0x5a827999
                                  : i < 40 ? (b ^ c ^ d) + 0x6ed9eba1
                                  : i < 60 ? ((b & c) | (b & d) | (c & d)) + 0x8f1bbcdc
                                           : (b ^ c ^ d) + 0xca62c1d6;
      state = {std::rotl(a, 5) + mixed + e + w[i], a, std::rotl(b, 30), c, d};
    }
    for (int i = 0; i < 5; ++i) hash[i] += state[i];
  }
  for (int i = 0; i < 20; ++i) digest[i] = hash[i / 4] >> (24 - 8 * (i % 4));
  return digest;
}

int RAND_bytes(unsigned char* to, int size) {
  return getentropy(to, size) == 0 ? 1 : 0;
}

char* crypt_gensalt_rn(const char* prefix, unsigned long cost, const char*, int, char* to,
                       int size) {
  std::string salt(21, ' ');  // the 22nd digit has only two bits
  std::ranges::generate(salt, [] { return kBase64[fiber::random().below(62)]; });
  std::snprintf(to, size, "%s%02lu$%s.", prefix, cost, salt.c_str());
  return to;
}

// The page has no --auth-token, so all tokens are simple tokens.
namespace etcdserver {

// clang-format off
std::variant<JwtKey, std::string> JwtKey::parse(const std::string&, std::string_view, std::string_view) { std::abort(); }
std::optional<std::string> signJwt(const JwtKey&, const JwtClaims&) { std::abort(); }
std::optional<JwtClaims> verifyJwt(const JwtKey&, std::string_view) { std::abort(); }
// clang-format on

}  // namespace etcdserver
