// InnerCall: a call that a member makes to its own services on behalf of a client.
//
// An operation that consists of several calls needs no waiting thread: each step is a
// callback that receives a response and makes the next call.
//
// etcd: server/etcdserver/api/v3client. Tested by
// etcdserver/services/concurrency_test.cpp.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "grpc/call.hpp"

namespace etcdserver {

/// A call that a member makes to itself for a client's call, the outer call. It ends when
/// the outer call ends, and it forwards any error to the outer call.
class InnerCall final : public grpc::Call {
 public:
  /// Receives each response, and returns whether it wants another response.
  using Next = std::function<bool(std::string_view message)>;

#if STAGE >= AUTH
  /// The call has the credentials of `outer`, or without `outer` the permissions of root.
#endif
  /// `outer` is null for a call that no client is waiting for.
  InnerCall(std::shared_ptr<grpc::Call> outer, const char* method, std::string message,
            Next next, std::function<bool()> isSlow = {})
      : outer_(std::move(outer)),
        request_{method, std::move(message), outer_ && outer_->request().needsLeader,
                 csp::Clock::now()},
        next_(std::move(next)),
        isSlow_(std::move(isSlow)) {
#if STAGE >= AUTH
    request_.credentials =
        outer_ ? outer_->request().credentials : grpc::Credentials{.isMember = true};
#endif
  }

  /// Returns whether `next` would now do work that grows with the store.
  bool isSlow() const { return next_ && isSlow_ && isSlow_(); }

  /// Returns the request of the inner call.
  const grpc::Request& request() const override { return request_; }

  /// Passes the only response to `next`.
  void answer(std::string_view message) override { send(message); }

  /// Returns false, because an inner call is never postponed.
  bool postpone() override { return false; }

  /// Passes a response to `next`. Once `next` returns false, this object releases the
  /// outer call, which the next step then owns.
  bool send(std::string_view message) override {
    if (!next_) return false;
    if (!next_(message)) letGo();
    return true;
  }

  /// Ends the outer call with `status`.
  void end(grpc::Status status) override {
    if (outer_) outer_->end(std::move(status));
    letGo();
  }

  /// Returns whether the outer call, if there is one, can accept another message.
  bool hasRoom() override { return !outer_ || outer_->hasRoom(); }

  /// Returns whether `next` wants no more responses or the outer call has ended.
  bool isOver() const override { return !next_ || (outer_ && outer_->isOver()); }

 private:
  void letGo() {
    next_ = nullptr;
    outer_ = nullptr;
  }

  std::shared_ptr<grpc::Call> outer_;
  grpc::Request request_;
  Next next_;
  const std::function<bool()> isSlow_;
};

}  // namespace etcdserver
