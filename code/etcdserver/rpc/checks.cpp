// The rules that make a request invalid, whatever the store contains. Tested by
// etcdserver/rpc/checks_test.cpp.
#include "etcdserver/rpc/checks.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <string_view>
#include <variant>
#include <vector>

namespace etcdserver {
namespace {

namespace pb = etcdserverpb;
using base::Error;
using pb::Errc;
using Steps = std::vector<pb::RequestOp>;

struct Check {
  std::size_t ops;

  Error operator()(std::monostate) const { return Errc::KeyNotFound; }  // as in etcd
  Error operator()(const pb::RangeRequest& r) const {
    const bool hasName =
        r.sortOrder >= pb::SortOrder::None && r.sortOrder <= pb::SortOrder::Descend &&
        r.sortTarget >= pb::SortTarget::Key && r.sortTarget <= pb::SortTarget::Value;
    return r.key.empty() ? Errc::EmptyKey : hasName ? Error() : Errc::InvalidSortOption;
  }
  Error operator()(const pb::PutRequest& r) const {
    if (r.key.empty()) return Errc::EmptyKey;
    if (r.ignoreValue && !r.value.empty()) return Errc::ValueProvided;
    return r.ignoreLease && r.lease != 0 ? Errc::LeaseProvided : Error();
  }
  Error operator()(const pb::DeleteRangeRequest& r) const {
    return r.key.empty() ? Errc::EmptyKey : Error();
  }
  Error operator()(const pb::TxnRequest& r) const {
    const std::size_t own =
        std::max({r.compare.size(), r.success.size(), r.failure.size()});
    if (own > ops) return Errc::TooManyOps;
    for (const pb::Compare& c : r.compare) {
      if (c.key.empty()) return Errc::EmptyKey;
    }
    for (const Steps* steps : {&r.success, &r.failure}) {
      for (const auto& [step] : *steps) {
        if (const Error error = std::visit(Check{ops - own}, step)) return error;
      }
    }
    return {};
  }
  Error operator()(const auto&) const { return {}; }
};

// The keys that a list of operations may put or delete, in any branch.
struct Writes {
  std::set<std::string_view> puts;
  std::vector<const pb::DeleteRangeRequest*> deletes;

  // Returns false if `key` is already put or deleted. As in etcd, a range end of "\0" is
  // compared as an ordinary key here, so an open-ended range matches no key.
  bool add(std::string_view key) {
    const auto has = [key](const pb::DeleteRangeRequest* r) {
      return r->rangeEnd.empty() ? key == r->key : key >= r->key && key < r->rangeEnd;
    };
    return std::ranges::none_of(deletes, has) && puts.insert(key).second;
  }
};

// Returns nullopt if a key may be put twice, or both put and deleted. The two branches of
// a nested transaction may write the same key, because only one branch runs.
std::optional<Writes> writesOf(const Steps& steps) {
  Writes all;
  for (const auto& [step] : steps) {
    if (const auto* r = std::get_if<pb::DeleteRangeRequest>(&step))
      all.deletes.push_back(r);
  }
  for (const auto& [step] : steps) {
    const auto* inner = std::get_if<pb::TxnRequest>(&step);
    if (inner == nullptr) continue;
    auto then = writesOf(inner->success), otherwise = writesOf(inner->failure);
    if (!then || !otherwise) return std::nullopt;
    then->puts.merge(otherwise->puts);
    for (const std::string_view key : then->puts) {
      if (!all.add(key)) return std::nullopt;
    }
    all.deletes.insert(all.deletes.end(), then->deletes.begin(), then->deletes.end());
    all.deletes.insert(all.deletes.end(), otherwise->deletes.begin(),
                       otherwise->deletes.end());
  }
  for (const auto& [step] : steps) {
    const auto* put = std::get_if<pb::PutRequest>(&step);
    if (put != nullptr && !all.add(put->key)) return std::nullopt;
  }
  return all;
}

Way wayOf(const pb::RangeRequest* r) {
  if (r == nullptr) return Way::ByTheLog;
  return r->serializable ? Way::Serializable : Way::Linearizable;
}

}  // namespace

Error check(const pb::Request& request, std::size_t maxTxnOps) {
  if (const Error error = std::visit(Check{maxTxnOps}, request)) return error;
  const auto* txn = std::get_if<pb::TxnRequest>(&request);
  const bool isClear = !txn || (writesOf(txn->success) && writesOf(txn->failure));
  return isClear ? Error() : Errc::DuplicateKey;
}

// A transaction takes the strictest path that any of its operations needs. As in etcd, a
// transaction that has only comparisons is serializable.
Way wayOf(const pb::Request& request) {
  const auto* txn = std::get_if<pb::TxnRequest>(&request);
  if (txn == nullptr) return wayOf(std::get_if<pb::RangeRequest>(&request));
  Way way = Way::Serializable;
  for (const Steps* steps : {&txn->success, &txn->failure}) {
    for (const auto& [step] : *steps) {
      way = std::max(way, wayOf(std::get_if<pb::RangeRequest>(&step)));
    }
  }
  return way;
}

}  // namespace etcdserver
