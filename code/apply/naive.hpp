// An optimization that looks harmless but lets members diverge: only the member with the
// waiting client needs the results of reads, so the other members skip the reads.
//
// etcd did so until 3.7 (etcd#18667). Tested by apply/txn_test.cpp, which shows the
// divergence.
#pragma once

#include <variant>
#include <vector>

#include "apply/txn.hpp"

namespace apply {

/// Runs a transaction, but skips its reads if no client is waiting (`isAsked` is false).
inline Result<pb::TxnResponse> naiveTxn(State& state, pb::TxnRequest r, bool isAsked) {
  const auto isRead = [](const pb::RequestOp& step) {
    return std::holds_alternative<pb::RangeRequest>(step.request);
  };
  if (!isAsked) {
    std::erase_if(r.success, isRead);
    std::erase_if(r.failure, isRead);
  }
  return txn(state, r);
}

}  // namespace apply
