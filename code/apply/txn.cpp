// Runs a transaction in three phases: choose, check and execute. Tested by
// apply/txn_test.cpp.
#include "apply/txn.hpp"

#include <algorithm>
#include <map>
#include <utility>
#include <variant>

#include "apply/compare.hpp"
#include "apply/range.hpp"
#include "apply/write.hpp"
#include "base/check.hpp"

namespace apply {
namespace {

// Records, for each transaction that execution will reach, whether its compares hold.
using Path = std::map<const pb::TxnRequest*, bool>;

const std::vector<pb::RequestOp>& stepsOf(const pb::TxnRequest& r, const Path& path) {
  return path.at(&r) ? r.success : r.failure;
}

void choose(const State& state, const pb::TxnRequest& r, Path& path) {
  const auto isMet = [&](const pb::Compare& c) { return holds(state.kv, c); };
  path[&r] = std::ranges::all_of(r.compare, isMet);
  for (const pb::RequestOp& step : stepsOf(r, path)) {
    const auto* inner = std::get_if<pb::TxnRequest>(&step.request);
    if (inner) choose(state, *inner, path);
  }
}

Error checkRange(const mvcc::Store& kv, const pb::RangeRequest& r) {
  if (r.revision == 0) return {};
  if (r.revision > kv.currentRev()) return mvcc::Errc::FutureRev;
  return r.revision < kv.compactRev() ? mvcc::Errc::Compacted : Error();
}

pb::RangeResponse checkedRange(const mvcc::Store& kv, const pb::RangeRequest& r,
                               ResponseBudget* budget) {
  Result<pb::RangeResponse> response = range(kv, r, budget);
  RAFT_CHECK(response, "a range that checkRange has accepted cannot fail");
  return *std::move(response);
}

Error check(const State& state, const pb::TxnRequest& r, const Path& path) {
  for (const auto& [step] : stepsOf(r, path)) {
    Error error;
    if (const auto* read = std::get_if<pb::RangeRequest>(&step)) {
      error = checkRange(state.kv, *read);
    } else if (const auto* write = std::get_if<pb::PutRequest>(&step)) {
      error = checkPut(state, *write);
    } else if (const auto* inner = std::get_if<pb::TxnRequest>(&step)) {
      error = check(state, *inner, path);
    }
    if (error) return error;
  }
  return {};
}

pb::TxnResponse execute(State& state, const pb::TxnRequest& r, const Path& path,
                        ResponseBudget* budget) {
  pb::TxnResponse response;
  response.succeeded = path.at(&r);
  for (const auto& [step] : stepsOf(r, path)) {
    auto& answer = response.responses.emplace_back().response;
    if (const auto* read = std::get_if<pb::RangeRequest>(&step)) {
      answer = checkedRange(state.kv, *read, budget);
    } else if (const auto* write = std::get_if<pb::PutRequest>(&step)) {
      answer = put(state, *write, budget);
    } else if (const auto* erase = std::get_if<pb::DeleteRangeRequest>(&step)) {
      answer = deleteRange(state, *erase, budget);
    } else if (const auto* inner = std::get_if<pb::TxnRequest>(&step)) {
      answer = execute(state, *inner, path, budget);
    }
  }
  return response;
}

}  // namespace

Result<pb::TxnResponse> txn(State& state, const pb::TxnRequest& r,
                            ResponseBudget* budget) {
  Path path;
  choose(state, r, path);
  if (const Error error = check(state, r, path)) return error;
  pb::TxnResponse response;
  state.kv.together([&] { response = execute(state, r, path, budget); });
  response.header.revision = state.kv.currentRev();
  return response;
}

Result<pb::TxnResponse> readOnlyTxn(const mvcc::Store& kv, const pb::TxnRequest& r,
                                    ResponseBudget* budget) {
  pb::TxnResponse response;
  response.header.revision = kv.currentRev();
  response.succeeded =
      std::ranges::all_of(r.compare, [&](const pb::Compare& c) { return holds(kv, c); });
  for (const auto& [step] : response.succeeded ? r.success : r.failure) {
    const auto* read = std::get_if<pb::RangeRequest>(&step);
    RAFT_CHECK(read != nullptr, "every step of a read-only transaction is a range");
    if (const Error error = checkRange(kv, *read)) return error;
    response.responses.emplace_back().response = checkedRange(kv, *read, budget);
  }
  return response;
}

bool hasPut(const pb::TxnRequest& r) {
  const auto puts = [](const pb::RequestOp& step) {
    const auto* inner = std::get_if<pb::TxnRequest>(&step.request);
    return inner ? hasPut(*inner) : std::holds_alternative<pb::PutRequest>(step.request);
  };
  return std::ranges::any_of(r.success, puts) || std::ranges::any_of(r.failure, puts);
}

}  // namespace apply
