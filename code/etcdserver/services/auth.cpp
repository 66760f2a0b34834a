// Serves the Auth calls of a member that has no users. Tested by
// etcdserver/gateway/gateway_test.cpp.
#include "etcdserver/services/auth.hpp"

#include "etcdserverpb/auth.hpp"

namespace etcdserver {

void answerAuthenticate(const Service& service, grpc::Call& call) {
  const Error error = service.server.linearizableReadNotify(Deadline(call).ctx);
  if (error) return call.end(statusOf(error));
  call.end({grpc::Code::FailedPrecondition, "etcdserver: authentication is not enabled"});
}

// In etcd, the auth revision starts at 1 and grows with each change of users or roles.
void answerAuthStatus(const Service& service, grpc::Call& call) {
  const Error error = service.server.linearizableReadNotify(Deadline(call).ctx);
  if (error) return call.end(statusOf(error));
  service.answer(call, pb::AuthStatusResponse{.header = {.revision = service.revision()},
                                              .authRevision = 1});
}

}  // namespace etcdserver
