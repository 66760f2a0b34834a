// Runs small reads under the lock and large reads on a view. Tested by
// backend/views_test.cpp.
#include <utility>
#include <variant>

#include "apply/cost.hpp"
#include "apply/range.hpp"
#include "apply/txn.hpp"
#include "backend/backend.hpp"
#include "base/check.hpp"

namespace backend {
namespace {

// A read changes nothing, so it needs no entry, and no alarm forbids it.
apply::Outcome runQuery(const mvcc::Store& kv, const apply::pb::Request& request,
                        apply::ResponseBudget* budget) {
  if (const auto* range = std::get_if<apply::pb::RangeRequest>(&request)) {
    return apply::outcomeOf(apply::range(kv, *range, budget));
  }
  const auto* txn = std::get_if<apply::pb::TxnRequest>(&request);
  RAFT_CHECK(txn != nullptr, "a query is a range or a transaction");
  return apply::outcomeOf(apply::readOnlyTxn(kv, *txn, budget));
}

}  // namespace

mvcc::Store Backend::view() const {
  return readKeys([](const mvcc::Store& kv) { return kv; });
}

std::optional<apply::Outcome> Backend::querySmall(const apply::pb::Request& request,
                                                  apply::ResponseBudget* budget) const {
  return readKeys([&](const mvcc::Store& kv) -> std::optional<apply::Outcome> {
    if (!apply::isSmall(kv, request)) return std::nullopt;
    return runQuery(kv, request, budget);
  });
}

apply::Outcome Backend::query(const apply::pb::Request& request,
                              apply::ResponseBudget* budget) const {
  if (auto outcome = querySmall(request, budget)) return *std::move(outcome);
  return runQuery(view(), request, budget);
}

}  // namespace backend
