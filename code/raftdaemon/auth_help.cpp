// The help for the flags of authentication. Tested by raftdaemon/help_test.cpp.
#include "base/text.hpp"
#include "raftdaemon/help.hpp"

namespace raftdaemon {
namespace {

struct AuthFlagHelp {
  std::string_view name;
  std::string_view value;
  std::string_view description;
  std::string_view defaultText;
};

constexpr AuthFlagHelp kAuthFlags[] = {
    {"auth-token", "KIND[,OPTIONS]",
     "Kind of token that a login returns: simple, or jwt with options as in "
     "jwt,sign-method=RS256,pub-key=FILE,priv-key=FILE,ttl=5m. With --client-cert-auth, "
     "a gRPC client without a token is the user that its certificate's common name "
     "names.",
     "simple"},
    {"auth-token-ttl", "SECONDS",
     "Time after its last use at which a simple token expires, in seconds.", "300"},
    {"bcrypt-cost", "COST",
     "Cost of the hashes of new passwords, from 4 to 31. Each step doubles the time that "
     "a login takes.",
     "10"},
};

}  // namespace

std::string authHelpText(WrapLines wrapLines) {
  constexpr std::size_t kIndent = 6;
  std::string out = "\nAuthentication flags:\n";
  for (const auto& [name, value, description, defaultText] : kAuthFlags) {
    out += base::text("  --", name, " ", value, "\n", wrapLines(description, kIndent),
                      wrapLines(base::text("Default: ", defaultText), kIndent));
  }
  return out;
}

}  // namespace raftdaemon
