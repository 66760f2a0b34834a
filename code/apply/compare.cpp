// Tested by apply/txn_test.cpp.
#include "apply/compare.hpp"

#include <algorithm>
#include <compare>

namespace apply {
namespace {

using etcdserverpb::Compare;
using etcdserverpb::CompareResult;
using etcdserverpb::CompareTarget;

std::strong_ordering orderOf(const mvcc::KeyValue& kv, const Compare& c) {
  switch (c.target) {
    case CompareTarget::Version:
      return kv.version <=> c.version;
    case CompareTarget::Create:
      return kv.createRevision <=> c.createRevision;
    case CompareTarget::Mod:
      return kv.modRevision <=> c.modRevision;
    case CompareTarget::Value:
      return kv.value.view().compare(c.value.view()) <=> 0;
    case CompareTarget::Lease:
      return kv.lease <=> c.lease;
  }
  return std::strong_ordering::equal;  // as in etcd, for an unknown target
}

bool holdsFor(const mvcc::KeyValue& kv, const Compare& c) {
  const std::strong_ordering order = orderOf(kv, c);
  switch (c.result) {
    case CompareResult::Equal:
      return order == 0;
    case CompareResult::Greater:
      return order > 0;
    case CompareResult::Less:
      return order < 0;
    case CompareResult::NotEqual:
      return order != 0;
  }
  return true;  // as in etcd, for an unknown comparison operator
}

}  // namespace

// A missing key compares as if its version and revisions were 0. It has no value, not
// even an empty value, so every comparison of its value is false.
bool holds(const mvcc::Store& kv, const Compare& c) {
  const auto found = kv.view({c.key, c.rangeEnd})->kvs;
  if (found.empty()) return c.target != CompareTarget::Value && holdsFor({}, c);
  return std::ranges::all_of(found, [&](const auto* each) { return holdsFor(*each, c); });
}

}  // namespace apply
