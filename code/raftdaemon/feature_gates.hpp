// Checks the value of --feature-gates, such as "InitialCorruptCheck=true,AllBeta=false".
//
#if STAGE >= JOIN_ETCD
// raftetcd takes the gates of the corruption checks from the list. Any other gate whose
// value asks for a change gets a warning, and an unknown gate is an error, as in etcd.
#else
// No gate changes what our programs do. A gate whose value asks for other behavior gets a
// warning, and a gate that neither etcd 3.6 nor 3.7 has is an error, as in etcd.
#endif
//
// etcd: server/features and pkg/featuregate. Tested by raftdaemon/settings_test.cpp.
#pragma once

#include <string>

#include "raftdaemon/settings.hpp"

namespace raftdaemon {

/// Adds the warnings and errors for the list `gates` to `result`. Errors name `source`.
void checkFeatureGates(const std::string& gates, const std::string& source,
                       CheckedSettings& result);
#if STAGE >= JOIN_ETCD

/// Removes the valid settings of the alpha gate `name` from the list `gates`, and returns
/// the last value. If the list does not set the gate, the value is that of AllAlpha.
bool takeAlphaGate(std::string& gates, const std::string& name);
#endif

}  // namespace raftdaemon
