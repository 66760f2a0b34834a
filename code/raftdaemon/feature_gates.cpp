// Tested by raftdaemon/settings_test.cpp.
#include "raftdaemon/feature_gates.hpp"

#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <string_view>

#include "base/text.hpp"
#include "raftdaemon/etcd_flags.hpp"

namespace raftdaemon {
namespace {

struct FeatureGate {
  std::string_view name;
  bool isOn;                // the value that describes what we do
  std::string_view reason;  // why the other value has no effect
};

constexpr FeatureGate kFeatureGates[] = {
#if STAGE >= JOIN_ETCD
    {"AllAlpha", false, "it switches on only raftetcd's two corruption checks"},
#else
    {"AllAlpha", false, "the alpha features of etcd cannot be switched on"},
#endif
    {"AllBeta", true, "the beta features of etcd cannot be switched off"},
    {"CompactHashCheck", false, "members do not compare their hashes after a compaction"},
    {"FastLeaseKeepAlive", true, "keep-alives normally do not wait for applied entries"},
    {"InitialCorruptCheck", false, "a starting member does not compare its hash"},
    {"LeaseCheckpoint", true, "lease checkpoints are always written"},
    {"LeaseCheckpointPersist", true, "lease checkpoints are always stored"},
    {"PriorityRequest", false, "requests have no priorities"},
    {"SetMemberLocalAddr", false, "the system chooses the source address for peers"},
    {"StopGRPCServiceOnDefrag", false, "a member keeps serving while it defragments"},
    {"TxnModeWriteWithSharedBuffer", true, "it tunes etcd's storage engine"},
};

}  // namespace

void checkFeatureGates(const std::string& gates, const std::string& source,
                       CheckedSettings& result) {
  std::map<const FeatureGate*, bool> values;  // the last value of a gate counts
  for (const std::string& item : urlsIn(withoutBlanks(gates))) {
    const std::size_t equals = item.find('=');
    const std::string name = withoutBlanks(item.substr(0, equals));
    const auto* const gate =
        std::ranges::find(kFeatureGates, std::string_view(name), &FeatureGate::name);
    if (gate == std::ranges::end(kFeatureGates)) {
      std::string known;
      for (const FeatureGate& each : kFeatureGates) {
        known += base::text(known.empty() ? "" : ", ", each.name);
      }
      result.errors.push_back(base::text(source, " has the unknown feature gate \"",
                                         printable(name), "\" — use one of ", known));
      return;
    }
    const std::optional<bool> value =
        equals == std::string::npos ? std::nullopt
                                    : booleanIn(withoutBlanks(item.substr(equals + 1)));
    if (!value) {
      result.errors.push_back(base::text(source, " has no boolean value for ", name,
                                         " — write ", name, "=true or ", name, "=false"));
      return;
    }
    values[gate] = *value;
  }
  for (const auto& [gate, value] : values) {
    if (value == gate->isOn) continue;
    result.warnings.push_back(base::text("ignoring the feature gate ", gate->name, "=",
                                         value ? "true" : "false", ": ", gate->reason));
  }
}

#if STAGE >= JOIN_ETCD
bool takeAlphaGate(std::string& gates, const std::string& name) {
  std::optional<bool> own;
  bool allAlpha = false;
  std::string others;
  for (const std::string& item : urlsIn(withoutBlanks(gates))) {
    const std::size_t equals = item.find('=');
    const std::string gate = withoutBlanks(item.substr(0, equals));
    const auto value = booleanIn(withoutBlanks(item.substr(equals + 1)));
    if (value && gate == "AllAlpha") allAlpha = *value;
    if (value && gate == name) {
      own = value;
    } else {
      others += item + ",";
    }
  }
  gates = others;
  return own.value_or(allAlpha);
}

#endif
}  // namespace raftdaemon
