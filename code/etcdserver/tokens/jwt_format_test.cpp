// Tests the encoding of JSON Web Tokens, and the state in which JwtKey leaves OpenSSL.
#include <gtest/gtest.h>
#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/rsa.h>

#include <memory>
#include <string>
#include <variant>

#include "etcdserver/tokens/jwt.hpp"

namespace etcdserver {
namespace {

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

}  // namespace
}  // namespace etcdserver
