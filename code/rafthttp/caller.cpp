// Borrows a client for each request. Tested by rafthttp/peer_test.cpp.
#include "rafthttp/caller.hpp"

#include <utility>

#include "base/check.hpp"
#include "rafthttp/client_pool.hpp"
#include "rafthttp/urls.hpp"

namespace rafthttp {

Caller::Caller(const Config& config, raft::NodeId peer, std::vector<std::string> urls)
    : config_(config), peer_(peer), urls_(std::move(urls)) {}

Error Caller::call(const Request& request) {
  if (urls_.empty()) return Errc::Unreachable;
  const std::string& url = urls_[picked_];
  const std::size_t next = (picked_ + 1) % urls_.size();
  if (!isValidUrl(url)) {
    picked_ = next;
    return Errc::Unreachable;
  }
  const auto client = borrowClient(config_, url);
  {
    const csp::MutexLock lock(lock_);
    if (isStopped_) return base::Errc::Canceled;
    RAFT_CHECK(client_ == nullptr, "a Caller makes one request at a time");
    client_ = client.get();
  }
  const Error error = errorOf(request(*client, headersOf(config_, peer_)));
  const csp::MutexLock lock(lock_);
  client_ = nullptr;
  if (isStopped_) return base::Errc::Canceled;
  if (error) picked_ = next;
  return error;
}

void Caller::stop() {
  const csp::MutexLock lock(lock_);
  isStopped_ = true;
  if (client_) client_->stop();
}

bool Caller::isStopped() {
  const csp::MutexLock lock(lock_);
  return isStopped_;
}

}  // namespace rafthttp
