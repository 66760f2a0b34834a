// A fuzzer for simple tokens, JWTs and the value of --auth-token. To run the fuzzer, see
// raftpb/codec_fuzz.cpp.
#include <openssl/ec.h>
#include <openssl/pem.h>

#include <cstddef>
#include <cstdint>
#include <string>

#include "base/check.hpp"
#include "etcdserver/tokens/jwt.hpp"
#include "etcdserver/tokens/simple_tokens.hpp"
#include "raftdaemon/auth_flags.hpp"

namespace {

using etcdserver::JwtKey;
using etcdserver::toBase64Url;

JwtKey newEcdsaKey() {
  const std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)> key(EVP_EC_gen("P-256"),
                                                                &EVP_PKEY_free);
  const std::unique_ptr<BIO, decltype(&BIO_free)> out(BIO_new(BIO_s_mem()), &BIO_free);
  PEM_write_bio_PUBKEY(out.get(), key.get());
  std::string pem(BIO_ctrl_pending(out.get()), '\0');
  BIO_read(out.get(), pem.data(), static_cast<int>(pem.size()));
  return std::get<JwtKey>(JwtKey::parse("ES256", pem, ""));
}

// The fuzzer cannot guess a signature, so this function signs its input for it.
void fuzzSigned(const JwtKey& key, std::string_view header, std::string_view body) {
  const std::string text = toBase64Url(header) + '.' + toBase64Url(body);
  const auto claims = verifyJwt(key, text + '.' + toBase64Url(*key.sign(text)));
  if (!claims) return;
  const auto again = verifyJwt(key, signJwt(key, *claims).value_or(""));
  RAFT_CHECK(again && again->username == claims->username, "signing keeps the user");
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static const JwtKey kHmac = std::get<JwtKey>(JwtKey::parse("HS256", "", "secret"));
  static const JwtKey kEcdsa = newEcdsaKey();
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  if (const auto token = etcdserver::parseSimpleToken(text)) {
    RAFT_CHECK(text.starts_with(std::string(token->letters) + '.'), "a dot follows");
  }
  RAFT_CHECK(!verifyJwt(kHmac, text) && !kEcdsa.verify("text", text),
             "a token without a signature is rejected");
  fuzzSigned(kHmac, R"({"alg":"HS256"})", text);
  fuzzSigned(kHmac, text, R"({"username":"ann","revision":1})");
  const auto parsed = raftdaemon::parseTokenOptions(text);
  RAFT_CHECK(parsed.options.ttlMillis > 0, "a JWT has a positive lifetime");
  return 0;
}
