// Alarms: how a member tells all others, through the log, that something is wrong with
// it.
//
// etcd: api/etcdserverpb/rpc.proto. Tested by apply/apply_test.cpp.
#pragma once

#include <compare>
#include <cstdint>
#include <vector>

#include "etcdserverpb/kv.hpp"

namespace etcdserverpb {

/// What is wrong.
enum class AlarmType : std::int32_t { None, NoSpace, Corrupt };

/// What is to be done about alarms.
enum class AlarmAction : std::int32_t { Get, Activate, Deactivate };

/// Lists alarms, raises one, or ends it.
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

/// An alarm, and who has raised it.
struct AlarmMember {
  std::uint64_t memberId = 0;
  AlarmType alarm = {};

  auto operator<=>(const AlarmMember&) const = default;

  static void fields(auto& m, auto field) {
    field(1, "memberID", m.memberId);
    field(2, "alarm", m.alarm);
  }
};

/// The alarms that were listed, raised or ended.
struct AlarmResponse {
  ResponseHeader header = {};
  std::vector<AlarmMember> alarms = {};

  static void fields(auto& m, auto field) {
    field(1, "header", m.header);
    field(2, "alarms", m.alarms);
  }
};

}  // namespace etcdserverpb
