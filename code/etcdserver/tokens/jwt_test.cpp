// Tests JSON Web Tokens and their keys.
#include "etcdserver/tokens/jwt.hpp"

#include <gmock/gmock.h>
#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/rsa.h>

#include <map>
#include <memory>
#include <string>
#include <variant>

namespace etcdserver {
namespace {

struct PemPair {
  explicit PemPair(EVP_PKEY* key) {
    const auto pemOf = [](const auto& write) {
      const std::unique_ptr<BIO, decltype(&BIO_free)> out(BIO_new(BIO_s_mem()),
                                                          &BIO_free);
      write(out.get());
      std::string text(BIO_ctrl_pending(out.get()), '\0');
      BIO_read(out.get(), text.data(), static_cast<int>(text.size()));
      return text;
    };
    publicKey = pemOf([key](BIO* out) { PEM_write_bio_PUBKEY(out, key); });
    privateKey = pemOf([key](BIO* out) {
      PEM_write_bio_PrivateKey(out, key, nullptr, nullptr, 0, nullptr, nullptr);
    });
    EVP_PKEY_free(key);
  }

  std::string publicKey;
  std::string privateKey;
};

JwtKey jwtKeyOf(const std::string& method, std::string_view publicKey,
                std::string_view privateKey) {
  return std::get<JwtKey>(JwtKey::parse(method, publicKey, privateKey));
}

std::string signedByHand(const JwtKey& key, std::string_view header,
                         std::string_view body) {
  const std::string text = toBase64Url(header) + '.' + toBase64Url(body);
  return text + '.' + toBase64Url(*key.sign(text));
}

// INV-AUTH-4
TEST(Jwt, EachMethodAcceptsOnlyItsOwnUnchangedTokens) {
  const PemPair rsa(EVP_RSA_gen(1024 + 64));  // the smallest size that PS512 allows
  std::map<std::string, PemPair> pairs = {
      {"ES256", PemPair(EVP_EC_gen("P-256"))},
      {"ES384", PemPair(EVP_EC_gen("P-384"))},
      {"ES512", PemPair(EVP_EC_gen("P-521"))},
      {"EdDSA", PemPair(EVP_PKEY_Q_keygen(nullptr, nullptr, "ED25519"))}};
  for (const char* family : {"HS", "RS", "PS"}) {
    for (const char* bits : {"256", "384", "512"}) {
      pairs.emplace(std::string(family) + bits, rsa);
    }
  }
  const JwtClaims claims{"ann", 7, 2000};
  for (const auto& [method, pair] : pairs) {
    const JwtKey key = jwtKeyOf(method, pair.publicKey, pair.privateKey);
    const std::string token = *signJwt(key, claims);
    for (const auto& [other, its] : pairs) {
      const JwtKey verifier =
          jwtKeyOf(other, its.publicKey, other.starts_with("HS") ? its.privateKey : "");
      EXPECT_EQ(verifyJwt(verifier, token) == claims, other == method) << method << other;
    }
    const std::string forRoot = *signJwt(key, {"root", 7, 2000});
    const std::string unsignedPart = forRoot.substr(0, forRoot.rfind('.'));
    EXPECT_FALSE(verifyJwt(key, unsignedPart + token.substr(token.rfind('.')))) << method;
    EXPECT_FALSE(verifyJwt(key, unsignedPart + '.')) << method;
  }
}

TEST(Jwt, NeedsTheConfiguredMethodAndWellFormedClaims) {
  const JwtKey key = jwtKeyOf("HS256", "", "secret");
  const auto verify = [&](std::string_view body,
                          const char* header = R"({"alg":"HS256"})") {
    return verifyJwt(key, signedByHand(key, header, body));
  };
  const char* const valid = R"({"username":"ann","revision":7,"nbf":10,"exp":20.5})";
  EXPECT_EQ(verify(valid), (JwtClaims{"ann", 7, 20, 10}));
  EXPECT_FALSE(verify(valid)->isValidAt(9));
  EXPECT_TRUE(verify(valid)->isValidAt(19));
  EXPECT_FALSE(verify(valid)->isValidAt(20));
  EXPECT_FALSE(verify(valid, R"({"alg":"none"})"));
  for (const char* body : {"", "[]", R"({"username":"ann"})", R"({"revision":7})",
                           R"({"username":1,"revision":7})",
                           R"({"username":"ann","revision":7,"exp":"never"})"}) {
    EXPECT_FALSE(verify(body)) << body;
  }
  EXPECT_FALSE(signJwt(key, {"not UTF-8: \xff", 7}));
}

TEST(Jwt, UnusableKeysAreExplained) {
  const PemPair one(EVP_EC_gen("P-256"));
  const PemPair other(EVP_EC_gen("P-256"));
  const auto why = [](const char* method, const std::string& pub,
                      const std::string& priv) {
    return std::get<std::string>(JwtKey::parse(method, pub, priv));
  };
  using testing::HasSubstr;
  EXPECT_THAT(why("none", "", "x"), HasSubstr("sign-method must be"));
  EXPECT_THAT(why("HS256", "x", ""), HasSubstr("needs a priv-key"));
  EXPECT_THAT(why("ES256", "", ""), HasSubstr("needs pub-key"));
  EXPECT_THAT(why("ES256", "x", ""), HasSubstr("pub-key is not"));
  EXPECT_THAT(why("ES256", "", one.publicKey), HasSubstr("priv-key is not"));
  EXPECT_THAT(why("ES256", one.publicKey, other.privateKey),
              HasSubstr("belong together"));
  EXPECT_THAT(why("ES384", one.publicKey, ""), HasSubstr("does not suit"));
  EXPECT_THAT(why("RS256", one.publicKey, ""), HasSubstr("does not suit"));
  EXPECT_FALSE(signJwt(jwtKeyOf("ES256", one.publicKey, ""), {"ann", 7}));
}

#if STAGE >= PLANTED_BUGS
// Tests the encoding of JSON Web Tokens, and the state in which JwtKey leaves OpenSSL.

class JwtFormat : public testing::Test {
 protected:
  // Returns the private key in PEM, and frees `key`.
  static std::string pemOf(EVP_PKEY* key) {
    const std::unique_ptr<BIO, decltype(&BIO_free)> out(BIO_new(BIO_s_mem()), &BIO_free);
    PEM_write_bio_PrivateKey(out.get(), key, nullptr, nullptr, 0, nullptr, nullptr);
    EVP_PKEY_free(key);
    std::string text(BIO_ctrl_pending(out.get()), '\0');
    BIO_read(out.get(), text.data(), static_cast<int>(text.size()));
    return text;
  }

  bool accepts(const std::string& signedPart) const {
    return verifyJwt(hmac, signedPart + '.' + toBase64Url(*hmac.sign(signedPart)))
        .has_value();
  }
  bool accepts(const char* header, const char* body) const {
    return accepts(toBase64Url(header) + '.' + toBase64Url(body));
  }

  const JwtKey hmac = std::get<JwtKey>(JwtKey::parse("HS256", "", "secret"));
};

TEST_F(JwtFormat, PartsUseTheUrlSafeAlphabetWithoutPadding) {
  EXPECT_EQ(toBase64Url("\xfb\xff"), "-_8");
  const std::string token = *signJwt(hmac, {"ann", 7, 2000});
  EXPECT_EQ(token.substr(0, token.rfind('.')),
            toBase64Url(R"({"alg":"HS256","typ":"JWT"})") + '.' +
                toBase64Url(R"({"exp":2000,"revision":7,"username":"ann"})"));
}

TEST_F(JwtFormat, ASignedTokenNeedsThreePartsAndClaimsOfTheRightTypes) {
  const char* const header = R"({"alg":"HS256"})";
  const char* const body = R"({"username":"ann","revision":7})";
  EXPECT_TRUE(accepts(header, body));
  EXPECT_FALSE(accepts("{}", body));
  EXPECT_FALSE(accepts(R"({"alg":256})", body));
  EXPECT_FALSE(accepts(header, R"({"username":"ann","revision":"7"})"));
  EXPECT_FALSE(accepts(header, R"({"username":"ann","revision":7,"nbf":"now"})"));
  EXPECT_FALSE(accepts(toBase64Url(header)));
  EXPECT_FALSE(verifyJwt(hmac, toBase64Url(header) + '.' + toBase64Url(body) + ".*"));
}

TEST_F(JwtFormat, ATokenIsValidFromTheSecondOfItsNbfClaim) {
  const JwtClaims claims{.notBefore = 10};
  EXPECT_FALSE(claims.isValidAt(9));
  EXPECT_TRUE(claims.isValidAt(10));
}

TEST_F(JwtFormat, ASignatureMustHaveItsExactLength) {
  const JwtKey ecdsa =
      std::get<JwtKey>(JwtKey::parse("ES256", "", pemOf(EVP_EC_gen("P-256"))));
  for (const JwtKey* key : {&hmac, &ecdsa}) {
    const std::string signature = *key->sign("text");
    EXPECT_EQ(signature.size(), key == &hmac ? 32U : 64U);
    EXPECT_TRUE(key->verify("text", signature));
    EXPECT_FALSE(key->verify("text", signature + '\0'));
    EXPECT_FALSE(key->verify("text", signature.substr(0, 31)));
  }
}

// A TLS connection on the same thread would take a leftover error for its own.
TEST_F(JwtFormat, AFailureLeavesNoErrorInOpenSslsQueue) {
  ERR_clear_error();
  EXPECT_TRUE(std::holds_alternative<std::string>(JwtKey::parse("ES256", "x", "")));
  EXPECT_EQ(ERR_peek_error(), 0U);
  const JwtKey tooShort =  // PS512 needs more than 1,024 bits
      std::get<JwtKey>(JwtKey::parse("PS512", "", pemOf(EVP_RSA_gen(512))));
  EXPECT_FALSE(tooShort.sign("text"));
  EXPECT_EQ(ERR_peek_error(), 0U);
  EXPECT_FALSE(tooShort.verify("text", "signature"));
  EXPECT_EQ(ERR_peek_error(), 0U);
}

TEST_F(JwtFormat, KeysOfTheSameSizeDoNotSuitEachOthersMethod) {
  const std::string ed25519 = pemOf(EVP_PKEY_Q_keygen(nullptr, nullptr, "ED25519"));
  EXPECT_EQ(std::get<std::string>(JwtKey::parse("ES256", "", ed25519)),
            "the type of the key does not suit ES256");
  EXPECT_EQ(std::get<std::string>(JwtKey::parse("EdDSA", "", pemOf(EVP_EC_gen("P-256")))),
            "the type of the key does not suit EdDSA");
}
#endif

}  // namespace
}  // namespace etcdserver
