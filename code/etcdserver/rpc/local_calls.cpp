// Passes a call from the peer port to the services, and waits for its response. Tested by
// etcdserver/peers/peer_routes_test.cpp.
#include "etcdserver/rpc/local_calls.hpp"

#include <string_view>
#include <utility>

#include "csp/channel.hpp"
#include "etcdserver/rpc/rpctypes.hpp"

namespace etcdserver {
namespace {

constexpr int kMaxWaitingLocalCalls = 16;

// A call that sends its result to a channel exactly once, even if it is dropped.
class LocalCall final : public grpc::Call {
 public:
  LocalCall(grpc::Request request, csp::Channel<LocalCalls::Reply> reply)
      : request_(std::move(request)), reply_(std::move(reply)) {}
  ~LocalCall() override { finish({.status = statusOf(base::Errc::Stopped)}); }

  const grpc::Request& request() const override { return request_; }
  void answer(std::string_view message) override {
    finish({.message = std::string(message)});
  }
  void end(grpc::Status status) override { finish({.status = std::move(status)}); }
  bool send(std::string_view) override { return false; }
  bool isOver() const override { return !reply_; }
  bool postpone() override { return false; }

 private:
  void finish(LocalCalls::Reply reply) {
    if (reply_) std::exchange(reply_, {}).send(std::move(reply));
  }

  const grpc::Request request_;
  csp::Channel<LocalCalls::Reply> reply_;
};

}  // namespace

LocalCalls::Attachment::Attachment(std::shared_ptr<LocalCalls> calls, grpc::Handle handle)
    : calls_(std::move(calls)) {
  const csp::MutexLock lock(calls_->lock_);
  calls_->handle_ = std::move(handle);
}

LocalCalls::Attachment::~Attachment() {
  const csp::MutexLock lock(calls_->lock_);
  calls_->handle_ = nullptr;
}

LocalCalls::Reply LocalCalls::call(const char* method, std::string message,
                                   grpc::Credentials credentials) {
  const auto reply = csp::Channel<Reply>::make(1, "local call");
  csp::MutexLock lock(lock_);
  if (!handle_ || waiting_ == kMaxWaitingLocalCalls) {
    return {
        .status = {grpc::Code::Unavailable, "the member is starting, stopping or busy"}};
  }
  ++waiting_;
  handle_(
      std::make_unique<LocalCall>(grpc::Request{.method = method,
                                                .message = std::move(message),
                                                .came = csp::Clock::now(),
                                                .credentials = std::move(credentials)},
                                  reply));
  lock.unlock();
  Reply result = *reply.recv();
  lock.lock();
  --waiting_;
  return result;
}

}  // namespace etcdserver
