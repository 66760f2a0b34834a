// Tested by raftdaemon/auth_flags_test.cpp.
#include "raftdaemon/auth_flags.hpp"

#include <algorithm>
#include <cstddef>
#include <map>
#include <utility>

#include "raftdaemon/etcd_flags.hpp"

namespace raftdaemon {

ParsedTokenOptions parseTokenOptions(std::string_view text) {
  if (text.empty()) return {.options = {.kind = TokenKind::None}};
  const std::vector<std::string> items = urlsIn(std::string(text));
  if (items.front() != "simple" && items.front() != "jwt") {
    return {.error = "must start with simple or jwt"};
  }
  std::map<std::string, std::string> values;
  for (std::size_t i = 1; i < items.size(); ++i) {
    const std::size_t equals = items[i].find('=');
    if (std::ranges::count(items[i], '=') != 1 ||
        !values.emplace(items[i].substr(0, equals), items[i].substr(equals + 1)).second) {
      return {.error = "each option must have the form NAME=VALUE, and occur only once"};
    }
  }
  if (items.front() == "simple") return {.hasUnknownOptions = !values.empty()};

  const auto take = [&values](const char* name) {
    auto found = values.extract(name);
    return found ? std::move(found.mapped()) : std::string();
  };
  TokenOptions options{TokenKind::Jwt, take("sign-method"), take("pub-key"),
                       take("priv-key")};
  if (const std::string ttl = take("ttl"); !ttl.empty()) {
    constexpr int kMaxYears = 100;
    options.ttlMillis = millisIn(ttl, kMaxYears).value_or(0);
    if (options.ttlMillis <= 0) return {.error = "ttl must be a duration such as 10m"};
  }
  return {.options = std::move(options), .hasUnknownOptions = !values.empty()};
}

std::string completeAuthFlags(AuthFlags& flags, std::string_view text,
                              std::vector<std::string>& warnings) {
  const AuthFlags defaults;
  if (flags.simpleTokenTtlSeconds == 0) {
    flags.simpleTokenTtlSeconds = defaults.simpleTokenTtlSeconds;
  }
  if (flags.bcryptCost < 4 || flags.bcryptCost > 31) {
    warnings.emplace_back("ignoring --bcrypt-cost: it must be from 4 to 31");
    flags.bcryptCost = defaults.bcryptCost;
  }
  const ParsedTokenOptions parsed = parseTokenOptions(text);
  if (parsed.hasUnknownOptions) {
    warnings.emplace_back(
        "ignoring unknown options of --auth-token: simple has none, and jwt has "
        "sign-method, pub-key, priv-key and ttl");
  }
  flags.token = parsed.options;
  return parsed.error;
}

}  // namespace raftdaemon
