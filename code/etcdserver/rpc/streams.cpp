// Tracks the open streams, wakes their thread, and ends the streams that cannot continue.
// Tested by etcdserver/services/leases_test.cpp.
#include "etcdserver/rpc/streams.hpp"

#include <chrono>
#include <utility>

#include "csp/select.hpp"

namespace etcdserver {
namespace {

constexpr std::chrono::milliseconds kBetweenSweeps{100};
constexpr int kMostWithoutLeader = 3;  // election timeouts, as in etcd
constexpr Streams::Id kNobody = 0;

}  // namespace

void Streams::Inbox::notify(Id id) {
  const csp::MutexLock locked(lock);
  if (id != kNobody) woken.insert(id);
  if (signal.size() == 0) signal.send({});
}

void Streams::add(grpc::CallPtr call) {
  {
    const csp::MutexLock locked(inbox_->lock);
    if (inbox_->isOver) return;
    inbox_->added.push_back(std::move(call));
  }
  inbox_->notify(kNobody);
}

std::optional<Streams::News> Streams::wait(const csp::RecvChannel<csp::Unit>& other) {
  bool isTime = false, isOver = false;
  csp::select(csp::recv(inbox_->signal, [] {}), csp::recv(other, [] {}),
              csp::recv(tick_, [&] { isTime = true; }),
              csp::recv(service_.server.done(), [&] { isOver = true; }));
  csp::MutexLock locked(inbox_->lock);
  News news{.woken = std::exchange(inbox_->woken, {})};
  std::vector<grpc::CallPtr> added = std::exchange(inbox_->added, {});
  inbox_->isOver = isOver;
  locked.unlock();
  if (isOver) {
    streams_.clear();
    return std::nullopt;
  }
  for (grpc::CallPtr& call : added) {
    call->wakeWith([inbox = inbox_, id = ++last_] { inbox->notify(id); });
    RAFT_CHECK(!streams_.contains(last_), "the ID of a stream is never reused");
    streams_[last_].hasBegun = !call->request().hasMessage;
    streams_[last_].call = std::move(call);
    news.begun.push_back(last_);
    news.woken.insert(last_);
  }
  if (isTime) sweep(news);
  news.gone = std::exchange(gone_, {});
  return news;
}

// A partitioned member receives no changes, and its clients would never notice. Streams
// that require a leader are therefore ended, so that their clients try another member.
void Streams::sweep(News& news) {
  tick_ = csp::after(kBetweenSweeps);
  const csp::TimePoint now = csp::Clock::now();
  if (service_.server.lead() != raft::kNone) led_ = now;
  const bool isCutOff = now - led_ > kMostWithoutLeader * service_.electionTimeout();
  for (auto i = streams_.begin(); i != streams_.end();) {
    auto& [id, stream] = *i++;
    if (!stream.call) continue;
    if (std::exchange(stream.isFull, false)) news.woken.insert(id);
    if (stream.call->isOver()) {
      end(id, {grpc::Code::Canceled, "context canceled"});
    } else if (*service_.isDraining) {
      end(id, statusOf(base::Errc::Stopped));
    } else if (isCutOff && stream.call->request().needsLeader) {
      end(id, statusOf(pb::Errc::NoLeader));
    }
  }
}

grpc::Call* Streams::find(Id id) {
  const auto found = streams_.find(id);
  return found == streams_.end() ? nullptr : found->second.call.get();
}

grpc::Call* Streams::withRoom(Id id) {
  grpc::Call* call = find(id);
  if (call == nullptr || call->hasRoom()) return call;
  streams_[id].isFull = true;  // the sweep retries, as other streams may be the cause
  return nullptr;
}

std::optional<std::string> Streams::receive(Id id) {
  Stream& stream = streams_.at(id);
  if (std::exchange(stream.hasBegun, true)) return stream.call->receive();
  return stream.call->request().message;
}

bool Streams::hasSaidAll(Id id) const {
  const auto found = streams_.find(id);
  return found != streams_.end() && found->second.hasBegun && found->second.call &&
         found->second.call->hasSaidAll();
}

void Streams::end(Id id, const grpc::Status& status) {
  const auto stream = streams_.extract(id);
  if (!stream) return;
  stream.mapped().call->end(status);
  gone_.push_back(id);
}

}  // namespace etcdserver
