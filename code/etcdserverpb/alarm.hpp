// Alarm messages. A member reports a problem to all other members through the log.
//
// etcd: api/etcdserverpb/rpc.proto. Tested by apply/apply_test.cpp.
#pragma once

#include <compare>
#include <cstdint>
#include <vector>

#include "etcdserverpb/kv.hpp"

namespace etcdserverpb {

/// The problem that an alarm reports.
enum class AlarmType : std::int32_t { None, NoSpace, Corrupt };

/// The operation that an AlarmRequest performs.
enum class AlarmAction : std::int32_t { Get, Activate, Deactivate };

/// A request to list the alarms, or to raise or clear one alarm.
struct AlarmRequest {
  AlarmAction action = {};
  std::uint64_t memberId = 0;
  AlarmType alarm = {};

  static void fields(auto& m, auto field) {
    field(1, "action", m.action);
    field(2, "memberID", m.memberId);
    field(3, "alarm", m.alarm);
  }
};

/// An alarm and the ID of the member that it concerns.
struct AlarmMember {
  std::uint64_t memberId = 0;
  AlarmType alarm = {};

  auto operator<=>(const AlarmMember&) const = default;

  static void fields(auto& m, auto field) {
    field(1, "memberID", m.memberId);
    field(2, "alarm", m.alarm);
  }
};

/// The alarms that an AlarmRequest listed, raised or cleared.
struct AlarmResponse {
  ResponseHeader header = {};
  std::vector<AlarmMember> alarms = {};

  static void fields(auto& m, auto field) {
    field(1, "header", m.header);
    field(2, "alarms", m.alarms);
  }
};

}  // namespace etcdserverpb
