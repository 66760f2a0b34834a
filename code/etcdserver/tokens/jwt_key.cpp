// Loads the keys for JSON Web Tokens, and computes signatures with OpenSSL. Tested by
// etcdserver/tokens/jwt_test.cpp.
#include "etcdserver/tokens/jwt_key.hpp"

#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/rsa.h>

#include <algorithm>
#include <cstddef>

#include "raftdaemon/etcd_flags.hpp"

namespace etcdserver {
namespace {

using KeyPtr = std::shared_ptr<EVP_PKEY>;
using EcdsaSignature = std::unique_ptr<ECDSA_SIG, decltype(&ECDSA_SIG_free)>;

constexpr std::string_view kSigningMethods =
    "HS256|HS384|HS512|RS256|RS384|RS512|PS256|PS384|PS512|ES256|ES384|ES512|EdDSA";

const unsigned char* octetsOf(std::string_view text) {
  return reinterpret_cast<const unsigned char*>(text.data());
}

unsigned char* bufferOf(std::string& text) {
  return reinterpret_cast<unsigned char*>(text.data());
}

// The empty passphrase keeps OpenSSL from asking for one at the terminal.
template <class T>
T* readPem(std::string_view pem, T* (*read)(BIO*, T**, pem_password_cb*, void*)) {
  const std::unique_ptr<BIO, decltype(&BIO_free)> input(
      BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())), &BIO_free);
  char passphrase = '\0';
  return input ? read(input.get(), nullptr, nullptr, &passphrase) : nullptr;
}

KeyPtr publicKeyIn(std::string_view pem) {
  const std::unique_ptr<X509, decltype(&X509_free)> certificate(
      readPem(pem, PEM_read_bio_X509), &X509_free);
  if (certificate) return {X509_get_pubkey(certificate.get()), &EVP_PKEY_free};
  return {readPem(pem, PEM_read_bio_PUBKEY), &EVP_PKEY_free};
}

bool suitsMethod(const EVP_PKEY& key, std::string_view method) {
  const int type = EVP_PKEY_get_base_id(&key);
  if (method == "EdDSA") return type == EVP_PKEY_ED25519;
  if (!method.starts_with("ES")) return type == EVP_PKEY_RSA;
  const std::string_view curveBits = method == "ES512" ? "521" : method.substr(2);
  return type == EVP_PKEY_EC && std::to_string(EVP_PKEY_get_bits(&key)) == curveBits;
}

// An ECDSA signature is two numbers. OpenSSL encodes them in DER, whereas a JWT has them
// side by side, each padded to the size of the curve.
int numberBytesOf(const EVP_PKEY& key) {
  return (EVP_PKEY_get_bits(&key) + 7) / 8;
}

std::optional<std::string> derToPair(std::string_view der, int numberBytes) {
  const unsigned char* input = octetsOf(der);
  const EcdsaSignature numbers(d2i_ECDSA_SIG(nullptr, &input, std::ssize(der)),
                               &ECDSA_SIG_free);
  if (!numbers) return std::nullopt;
  std::string pair(2 * static_cast<std::size_t>(numberBytes), '\0');
  BN_bn2binpad(ECDSA_SIG_get0_r(numbers.get()), bufferOf(pair), numberBytes);
  BN_bn2binpad(ECDSA_SIG_get0_s(numbers.get()), bufferOf(pair) + numberBytes,
               numberBytes);
  return pair;
}

// Returns an empty text, which is no valid signature, if `pair` has the wrong length.
std::string pairToDer(std::string_view pair, int numberBytes) {
  const EcdsaSignature numbers(ECDSA_SIG_new(), &ECDSA_SIG_free);
  if (!numbers || pair.size() != 2 * static_cast<std::size_t>(numberBytes)) return {};
  ECDSA_SIG_set0(numbers.get(), BN_bin2bn(octetsOf(pair), numberBytes, nullptr),
                 BN_bin2bn(octetsOf(pair) + numberBytes, numberBytes, nullptr));
  const int size = i2d_ECDSA_SIG(numbers.get(), nullptr);
  if (size <= 0) return {};
  std::string der(static_cast<std::size_t>(size), '\0');
  unsigned char* output = bufferOf(der);
  i2d_ECDSA_SIG(numbers.get(), &output);
  return der;
}

}  // namespace

std::variant<JwtKey, std::string> JwtKey::parse(const std::string& method,
                                                std::string_view publicKey,
                                                std::string_view privateKey) {
  if (!raftdaemon::isListed(method, kSigningMethods)) {
    return "sign-method must be one of " + std::string(kSigningMethods);
  }
  if (method.starts_with("HS")) {
    if (privateKey.empty()) return method + " needs a priv-key file with the secret";
    const KeyPtr secret(
        EVP_PKEY_new_raw_private_key(EVP_PKEY_HMAC, nullptr, octetsOf(privateKey),
                                     privateKey.size()),
        &EVP_PKEY_free);
    return JwtKey(method, secret, true);
  }
  const KeyPtr verifying = publicKeyIn(publicKey);
  const KeyPtr signing(readPem(privateKey, PEM_read_bio_PrivateKey), &EVP_PKEY_free);
  ERR_clear_error();  // TLS connections share this thread's error queue
  if (!verifying && !publicKey.empty()) return "pub-key is not a PEM key or certificate";
  if (!signing && !privateKey.empty()) return "priv-key is not an unencrypted PEM key";
  if (!verifying && !signing) return method + " needs pub-key, priv-key or both";
  if (verifying && signing && EVP_PKEY_eq(verifying.get(), signing.get()) != 1) {
    return "pub-key and priv-key do not belong together";
  }
  const KeyPtr& key = signing ? signing : verifying;
  if (!suitsMethod(*key, method)) return "the type of the key does not suit " + method;
  return JwtKey(method, key, signing != nullptr);
}

JwtKey::Context JwtKey::begin(Purpose purpose) const {
  Context context(EVP_MD_CTX_new(), &EVP_MD_CTX_free);
  const std::string digestName = "SHA" + method_.substr(2);
  const EVP_MD* digest =  // Ed25519 has a digest of its own
      method_ == "EdDSA" ? nullptr : EVP_get_digestbyname(digestName.c_str());
  const bool signs = purpose == Purpose::Sign;
  const auto initialize = signs ? EVP_DigestSignInit : EVP_DigestVerifyInit;
  EVP_PKEY_CTX* options = nullptr;
  bool isReady =
      context && initialize(context.get(), &options, digest, nullptr, key_.get()) == 1;
  if (isReady && method_.starts_with("PS")) {
    const int salt = signs ? RSA_PSS_SALTLEN_DIGEST : RSA_PSS_SALTLEN_AUTO;
    isReady = EVP_PKEY_CTX_set_rsa_padding(options, RSA_PKCS1_PSS_PADDING) > 0 &&
              EVP_PKEY_CTX_set_rsa_pss_saltlen(options, salt) > 0;
  }
  if (!isReady) context.reset();
  return context;
}

std::optional<std::string> JwtKey::sign(std::string_view text) const {
  if (!isPrivate_) return std::nullopt;
  const Context context = begin(Purpose::Sign);
  const int maxBytes =  // OpenSSL reports no size for an HMAC key
      std::max(EVP_PKEY_get_size(key_.get()), EVP_MAX_MD_SIZE);
  auto size = static_cast<std::size_t>(maxBytes);
  std::string signature(size, '\0');
  const bool isSigned =
      context && EVP_DigestSign(context.get(), bufferOf(signature), &size, octetsOf(text),
                                text.size()) == 1;
  ERR_clear_error();
  if (!isSigned) return std::nullopt;
  signature.resize(size);
  if (method_.starts_with("ES")) return derToPair(signature, numberBytesOf(*key_));
  return signature;
}

bool JwtKey::verify(std::string_view text, std::string_view signature) const {
  if (method_.starts_with("HS")) {
    const std::optional<std::string> expected = sign(text);
    return expected && expected->size() == signature.size() &&
           CRYPTO_memcmp(expected->data(), signature.data(), signature.size()) == 0;
  }
  const std::string encoded = method_.starts_with("ES")
                                  ? pairToDer(signature, numberBytesOf(*key_))
                                  : std::string(signature);
  const Context context = begin(Purpose::Verify);
  const bool isValid =
      context && EVP_DigestVerify(context.get(), octetsOf(encoded), encoded.size(),
                                  octetsOf(text), text.size()) == 1;
  ERR_clear_error();
  return isValid;
}

}  // namespace etcdserver
