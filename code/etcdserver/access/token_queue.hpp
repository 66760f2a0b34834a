// TokenQueue: holds a call until this member can tell whether the call's token is valid.
//
// A client may log in at one member and use its simple token at another, which has not
// yet applied the token's entry. That entry was committed before the client got the
// token, so one linearizable read is enough. A new JWT needs no entry, but verifying its
// signature takes too long for the thread that serves the connections.
//
// etcd: isValidSimpleToken in server/auth/simple_token.go. Tested by
// etcdserver/services/auth_service_test.cpp.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <vector>

#include "etcdserver/rpc/service.hpp"

namespace etcdserver {

/// A queue for calls with unknown tokens. The limits of the client ports bound its
/// length. Any thread may call it.
class TokenQueue {
 public:
  /// Continues a call on a worker. The error is set if the member could not catch up.
  using Resume = std::function<void(Error)>;

  explicit TokenQueue(const Service& service);

  /// Returns whether a call with `token` must pass through the queue.
  bool mustWait(const std::string& token) const;

  /// Queues a call that arrived at `came`, without blocking.
  void add(std::string token, csp::TimePoint came, Resume resume);

 private:
  struct Waiting {
    std::size_t size() const { return token.size(); }

    std::string token;
    csp::TimePoint came;
    Resume resume;
  };

  void verify(const Waiting& call) const;
  void catchUp(const std::vector<Waiting>& calls) const;

  const Service service_;
  raftnet::Batcher<Waiting> forEntry_;
  raftnet::Batcher<Waiting> forVerification_;
};

}  // namespace etcdserver
