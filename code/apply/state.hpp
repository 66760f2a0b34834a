// State: everything that the log decides. Nothing else may decide what an entry does: no
// clock, no flag, no disk, and not whether somebody waits for the answer.
//
// Tested by apply/apply_test.cpp.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "etcdserverpb/alarm.hpp"
#include "mvcc/store.hpp"
#include "raftpb/message.hpp"

namespace apply {

namespace pb = etcdserverpb;
using base::Error;
using base::Result;

/// Keys that go when it does.
struct Lease {
  std::int64_t ttl = 0;             ///< seconds
  std::int64_t remainingTtl = 0;    ///< as a leader has last written down; 0: all
  std::set<std::string> keys = {};  ///< in their order, so that all delete them alike
};

/// The same on all members after the same entry.
struct State {
  mvcc::Store kv = {};
  std::map<std::int64_t, Lease> leases = {};  ///< by their ids
  std::set<pb::AlarmMember> alarms = {};
  raftpb::Index consistentIndex = 0;  ///< of the last entry that is in all of this
  raftpb::Term term = 0;              ///< of that entry

  bool has(pb::AlarmType alarm) const;  ///< has any member raised it?
};

}  // namespace apply
