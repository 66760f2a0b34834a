#if STAGE >= JOIN_ETCD
// The help for authentication and corruption checks. Tested by raftdaemon/help_test.cpp.
#else
// The help for the flags of authentication. Tested by raftdaemon/help_test.cpp.
#endif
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

#if STAGE >= JOIN_ETCD
constexpr AuthFlagHelp kCorruptionFlags[] = {
    {"peer-comparison-interval", "DURATION",
     "Time between two cheap comparisons of this member's data with that of each peer, "
     "or 0 for none. A mismatch logs an error and sets a metric, but raises no alarm. "
     "etcd does not have this flag.",
     "1m"},
    {"corrupt-check-time", "DURATION",
     "Time between two checks in which the leader compares the hashes of all keys, and "
     "raises the CORRUPT alarm if they differ.",
     "0 (no check)"},
    {"feature-gates", "GATES",
     "Comma-separated settings of the form NAME=true. With InitialCorruptCheck, a member "
     "whose keys differ from those of its peers refuses to start. With CompactHashCheck, "
     "the leader raises the CORRUPT alarm if the hashes of a compaction differ. AllAlpha "
     "sets both, and etcd's other gates have no effect.",
     "none"},
    {"compact-hash-check-time", "DURATION",
     "Time between two checks of the feature gate CompactHashCheck.", "1m"},
    {"experimental-initial-corrupt-check", "[=true|false]",
     "Older name of the feature gate InitialCorruptCheck.", "false"},
    {"experimental-compact-hash-check-enabled", "[=true|false]",
     "Older name of the feature gate CompactHashCheck.", "false"},
};

#endif
}  // namespace

std::string authHelpText(WrapLines wrapLines) {
  constexpr std::size_t kIndent = 6;
  std::string out = "\nAuthentication flags:\n";
  for (const auto& [name, value, description, defaultText] : kAuthFlags) {
    out += base::text("  --", name, " ", value, "\n", wrapLines(description, kIndent),
                      wrapLines(base::text("Default: ", defaultText), kIndent));
  }
#if STAGE >= JOIN_ETCD
  out += "\nCorruption check flags:\n";
  for (const auto& [name, value, description, defaultText] : kCorruptionFlags) {
    out += base::text("  --", name, value.starts_with('[') ? "" : " ", value, "\n",
                      wrapLines(description, kIndent),
                      wrapLines(base::text("Default: ", defaultText), kIndent));
  }
#endif
  return out;
}

}  // namespace raftdaemon
