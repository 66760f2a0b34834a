// V3Server: etcd's API, whichever way a call has come.
//
// What has no row in its table is refused, and so nothing is ever proposed that members
// could not apply: leases, watches, users, changes of the members.
//
// etcd: server/etcdserver/api/v3rpc/grpc.go. Tested by etcdserver/v3_server_test.cpp.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "etcdserver/hashes.hpp"
#include "etcdserver/keys.hpp"

namespace etcdserver {

/// Any thread may call it.
class V3Server {
 public:
  explicit V3Server(Service service);

  void take(grpc::CallPtr call);  ///< it does not wait

 private:
  using Answer = void (*)(const Service&, grpc::Call&);
  grpc::Handle atADesk(Answer answer, int clerks);

  const Service service_;
  Keys keys_;
  Hashes hashes_;
  std::map<std::string, grpc::Handle> methods_;
};

}  // namespace etcdserver
