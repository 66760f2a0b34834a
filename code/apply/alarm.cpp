// Tested by apply/apply_test.cpp.
#include "apply/alarm.hpp"

#include <algorithm>
#include <variant>

#if STAGE >= JOIN_ETCD
#include "apply/etcd34.hpp"
#endif
#include "apply/txn.hpp"
#include "etcdserverpb/error.hpp"

namespace apply {

bool State::has(pb::AlarmType alarm) const {
  return std::ranges::contains(alarms, alarm, &pb::AlarmMember::alarm);
}

pb::AlarmResponse alarm(State& state, const pb::AlarmRequest& r) {
  const pb::AlarmMember meant{.memberId = r.memberId, .alarm = r.alarm};
  const bool isAny = r.alarm == pb::AlarmType::None;
  pb::AlarmResponse response{.header = {.revision = state.kv.currentRev()}};
  if (r.action == pb::AlarmAction::Get) {
    for (const pb::AlarmMember& each : state.alarms) {
      if (isAny || each.alarm == r.alarm) response.alarms.push_back(each);
    }
  } else if (r.action == pb::AlarmAction::Activate && !isAny) {
    state.alarms.insert(meant);
    response.alarms.push_back(meant);
  } else if (r.action == pb::AlarmAction::Deactivate && state.alarms.erase(meant) > 0) {
    response.alarms.push_back(meant);
  }
  return response;
}

bool grows(const pb::Request& request) {
  if (const auto* r = std::get_if<pb::TxnRequest>(&request)) return hasPut(*r);
  return std::holds_alternative<pb::PutRequest>(request) ||
         std::holds_alternative<pb::LeaseGrantRequest>(request);
}

// NOSPACE still permits deletions and compactions, because they free space.
Error checkAlarms(const State& state, const pb::Request& request) {
  const bool isOfKeys = !std::holds_alternative<pb::AlarmRequest>(request) &&
                        !std::holds_alternative<pb::LeaseCheckpointRequest>(request);
  if (state.has(pb::AlarmType::Corrupt) && isOfKeys) return pb::Errc::Corrupt;
#if STAGE >= JOIN_ETCD
  if (state.clusterVersion == "3.4.0" && hasOnlyNestedPuts(request)) return {};
#endif
  if (state.has(pb::AlarmType::NoSpace) && grows(request)) return pb::Errc::NoSpace;
  return {};
}

}  // namespace apply
