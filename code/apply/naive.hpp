// A saving that nobody can object to, and that lets members drift apart: reads are for
// whoever waits for the answer, so the other members leave them out.
//
// etcd did this until 3.7 (etcd#18667). Tested by apply/txn_test.cpp, which shows the
// harm.
#pragma once

#include <variant>
#include <vector>

#include "apply/txn.hpp"

namespace apply {

/// A transaction, as cheaply as this member can have it.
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
