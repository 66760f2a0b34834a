// Filters, sorts and limits the result of a read. Tested by apply/range_test.cpp.
#include "apply/range.hpp"

#include <algorithm>
#include <limits>

namespace apply {
namespace {

using mvcc::KeyValue;
using pb::SortOrder;
using pb::SortTarget;

bool isWithin(std::int64_t revision, std::int64_t least, std::int64_t most) {
  return (least == 0 || revision >= least) && (most == 0 || revision <= most);
}

// Fetching one key more than the limit shows whether more keys exist. As in etcd, a sort
// target without a sort order does not fetch all keys, so only the first keys are sorted.
std::size_t toFetch(const pb::RangeRequest& r) {
  const bool isFiltered = r.minModRevision != 0 || r.maxModRevision != 0 ||
                          r.minCreateRevision != 0 || r.maxCreateRevision != 0;
  const bool isByKey =
      r.sortOrder == SortOrder::None ||
      (r.sortOrder == SortOrder::Ascend && r.sortTarget == SortTarget::Key);
  if (r.countOnly) return 0;
  if (r.limit <= 0 || isFiltered || !isByKey) {
    return std::numeric_limits<std::size_t>::max();
  }
  return static_cast<std::size_t>(r.limit) + 1;
}

bool isBefore(SortTarget target, const KeyValue& a, const KeyValue& b) {
  switch (target) {
    case SortTarget::Version:
      return a.version < b.version;
    case SortTarget::Create:
      return a.createRevision < b.createRevision;
    case SortTarget::Mod:
      return a.modRevision < b.modRevision;
    case SortTarget::Value:
      return a.value.view() < b.value.view();
    default:
      return a.key < b.key;
  }
}

// The sort is stable, so records that compare equal stay in key order.
void sort(std::vector<const KeyValue*>& kvs, SortTarget target, SortOrder order) {
  const bool descends = order == SortOrder::Descend;
  if (target == SortTarget::Key && !descends) return;
  std::stable_sort(kvs.begin(), kvs.end(), [&](const KeyValue* a, const KeyValue* b) {
    return descends ? isBefore(target, *b, *a) : isBefore(target, *a, *b);
  });
}

}  // namespace

Result<pb::RangeResponse> range(const mvcc::Store& kv, const pb::RangeRequest& r,
                                ResponseBudget* budget) {
  if (budget != nullptr && budget->isExhausted()) return pb::RangeResponse();
  auto found = kv.view({r.key, r.rangeEnd}, r.revision, toFetch(r));
  if (!found) return found.error();
  std::vector<const KeyValue*>& kvs = found->kvs;
  std::erase_if(kvs, [&](const KeyValue* each) {
    return !isWithin(each->modRevision, r.minModRevision, r.maxModRevision) ||
           !isWithin(each->createRevision, r.minCreateRevision, r.maxCreateRevision);
  });
  sort(kvs, r.sortTarget, r.sortOrder);
  const bool more = r.limit > 0 && std::ssize(kvs) > r.limit;
  if (more) kvs.resize(static_cast<std::size_t>(r.limit));
  return pb::RangeResponse{.header = {.revision = kv.currentRev()},
                           .kvs = copyWithin(budget, kvs, r.keysOnly),
                           .more = more,
                           .count = found->count};
}

}  // namespace apply
