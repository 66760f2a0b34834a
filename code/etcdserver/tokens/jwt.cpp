// Encodes, signs and verifies the claims of a JSON Web Token. Tested by
// etcdserver/tokens/jwt_test.cpp.
#include "etcdserver/tokens/jwt.hpp"

#include <algorithm>

#include "etcdserver/encoding/json.hpp"

namespace etcdserver {
namespace {

// Returns an empty object if the part is not an encoded JSON object.
RequestJson objectInPart(std::string_view part) {
  RequestJson json = parseRequest(fromBase64(std::string(part)).value_or(""));
  return json.is_object() ? json : RequestJson::object();
}

// Leaves `value` unchanged if the claim is absent, and returns false if it is not a
// number. Other issuers may write fractions. The limit keeps the conversion defined.
template <class Integer>
bool readNumberClaim(const RequestJson& claims, const char* name, Integer& value) {
  const auto found = claims.find(name);
  if (found == claims.end()) return true;
  if (!found->is_number()) return false;
  value = static_cast<Integer>(std::clamp(found->template get<double>(), 0.0, 1e18));
  return true;
}

}  // namespace

std::string toBase64Url(std::string_view bytes) {
  std::string text = toBase64(bytes);
  std::erase(text, '=');
  std::ranges::replace(text, '+', '-');
  std::ranges::replace(text, '/', '_');
  return text;
}

std::optional<std::string> signJwt(const JwtKey& key, const JwtClaims& claims) {
  const Json header = {{"alg", key.method()}, {"typ", "JWT"}};
  const Json body = {{"exp", claims.expiresAt},
                     {"revision", claims.revision},
                     {"username", claims.username}};
  const std::string text = body.dump(-1, ' ', false, Json::error_handler_t::replace);
  // Replacing invalid UTF-8 could turn the name into that of another user.
  if (Json::parse(text) != body) return std::nullopt;
  const std::string signedPart = toBase64Url(header.dump()) + '.' + toBase64Url(text);
  const std::optional<std::string> signature = key.sign(signedPart);
  if (!signature) return std::nullopt;
  return signedPart + '.' + toBase64Url(*signature);
}

// The signature comes first, so that no JSON from an unknown sender is parsed.
std::optional<JwtClaims> verifyJwt(const JwtKey& key, std::string_view token) {
  if (std::ranges::count(token, '.') != 2) return std::nullopt;
  const std::string_view signedPart = token.substr(0, token.rfind('.'));
  const auto signature = fromBase64(std::string(token.substr(signedPart.size() + 1)));
  if (!signature || !key.verify(signedPart, *signature)) return std::nullopt;

  const std::size_t dot = signedPart.find('.');
  RequestJson header = objectInPart(signedPart.substr(0, dot));
  RequestJson body = objectInPart(signedPart.substr(dot + 1));
  JwtClaims claims;
  const bool isWellFormed = header["alg"].is_string() &&
                            header["alg"].get<std::string>() == key.method() &&
                            body["username"].is_string() && body.contains("revision") &&
                            readNumberClaim(body, "revision", claims.revision) &&
                            readNumberClaim(body, "exp", claims.expiresAt) &&
                            readNumberClaim(body, "nbf", claims.notBefore);
  if (!isWellFormed) return std::nullopt;
  claims.username = body["username"].get<std::string>();
  return claims;
}

}  // namespace etcdserver
