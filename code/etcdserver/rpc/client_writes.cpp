// Tested by etcdserver/v3_server_test.cpp.
#include "etcdserver/rpc/client_writes.hpp"

#include <algorithm>
#include <iterator>
#include <string_view>
#include <variant>

#include "etcdserver/rpc/methods.hpp"
#include "etcdserverpb/alarm.hpp"
#include "etcdserverpb/codec.hpp"

namespace etcdserver {
namespace {

namespace pb = etcdserverpb;

constexpr std::string_view kWritingMethods[] = {
    kPut,
    kDeleteRange,
    kCompact,
#if STAGE >= LEASE
    kLeaseGrant,
    kLeaseRevoke,
#endif
#if STAGE >= AUTH
    kAuthEnable,
    kAuthDisable,
    kUserAdd,
    kUserDelete,
    kUserChangePassword,
    kUserGrantRole,
    kUserRevokeRole,
    kRoleAdd,
    kRoleDelete,
    kRoleGrantPermission,
    kRoleRevokePermission,
#endif
};

}  // namespace

bool hasWrite(const pb::TxnRequest& r) {
  const auto writes = [](const pb::RequestOp& step) {
    const auto* inner = std::get_if<pb::TxnRequest>(&step.request);
    return inner != nullptr ? hasWrite(*inner)
                            : !std::holds_alternative<pb::RangeRequest>(step.request);
  };
  return std::ranges::any_of(r.success, writes) || std::ranges::any_of(r.failure, writes);
}

bool isClientWrite(const grpc::Request& request) {
#if STAGE >= AUTH
  if (request.credentials.isMember) return false;
#endif
  if (request.method == kTxn) {
    const auto txn = pb::unmarshal<pb::TxnRequest>(request.message);
    return txn && hasWrite(*txn);
  }
  if (request.method == kAlarm) {
    const auto alarm = pb::unmarshal<pb::AlarmRequest>(request.message);
    return alarm && alarm->action != pb::AlarmAction::Get;
  }
  return std::ranges::find(kWritingMethods, request.method) != std::end(kWritingMethods);
}

}  // namespace etcdserver
