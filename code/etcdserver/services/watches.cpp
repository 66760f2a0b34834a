// Passes the requests of watch streams to the store, and sends the events to the clients.
// Tested by etcdserver/services/watches_test.cpp and
// etcdserver/services/watches_limits_test.cpp.
#include "etcdserver/services/watches.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "etcdserver/rpc/inner_call.hpp"
#if STAGE >= AUTH
#include "etcdserver/access/key_access.hpp"
#endif

namespace etcdserver {
namespace {

using watch::WatchableStore;

constexpr std::size_t kAskedAtATime = 1000;
constexpr raftnet::BatchOptions kSlowWorkers{raftnet::WorkClass::Slow, 4};

bool isSlow(const grpc::Call& call) {
  const auto* inner = dynamic_cast<const InnerCall*>(&call);
  return inner != nullptr && inner->isSlow();
}

}  // namespace

struct Watches::Share {
  explicit Share(std::shared_ptr<Totals> itsTotals) : totals(std::move(itsTotals)) {}
  Share(const Share&) = delete;
  ~Share() {
    totals->mediumBytes -= mediumBytes;
    totals->largeBytes -= largeBytes;
  }

  void add(std::size_t bytes, bool isLarge) {
    (isLarge ? largeBytes : mediumBytes) += bytes;
    (isLarge ? totals->largeBytes : totals->mediumBytes) += bytes;
  }

  const std::shared_ptr<Totals> totals;
  std::size_t mediumBytes = 0;
  std::size_t largeBytes = 0;
  csp::TimePoint since = csp::Clock::now();
};

Watches::Watches(Service service, WatchLimits limits)
    : service_(service),
      limits_(limits),
      streams_(service),
      largeRevisions_(service.workers, kSlowWorkers,
                      [this](auto batch) { deliver(std::move(batch)); }),
      slowCalls_(service.workers, kSlowWorkers,
                 [this](auto batch) { deliver(std::move(batch)); }),
      thread_([this] { run(); }) {}

void Watches::run() {
  const std::chrono::milliseconds interval(service_.flags.watchProgressNotifyInterval);
  const watch::Sizes sizes{.fragment = service_.flags.maxRequestBytes};
  csp::TimePoint due = csp::fromNow(interval);
  while (auto news = streams_.wait(service_.backend.watched)) {
    const bool isDue = csp::Clock::now() >= due;
    if (isDue) due = csp::fromNow(interval);
    resumeStreams();
    for (const Streams::Id id : news->gone) {
      shares_.erase(id);
      std::erase(waitingForMemory_, id);
    }
    service_.backend.withWatchers([&](WatchableStore& watchable, const mvcc::Store& kv) {
      for (const Streams::Id id : news->begun) watchable.open(id, sizes);
      for (const Streams::Id id : news->gone) watchable.close(id);
      if (isDue) watchable.notifyProgress(kv);
      news->woken.merge(watchable.takeReady());
    });
    for (const Streams::Id id : news->woken) serve(id);
    endSlowStreams();
    startLargeSlice();
  }
}

// Under the lock, a stream gets one slice of events that share their values with the
// store. The events are encoded without the lock.
void Watches::serve(Streams::Id id, bool mayBeLarge) {
  grpc::Call* call = streams_.withRoom(id);
  if (call == nullptr) return;
  shares_.erase(id);
  std::vector<pb::WatchRequest> requests;
  while (requests.size() < kAskedAtATime) {
    const auto message = streams_.receive(id);
    if (!message) break;
    auto request = pb::unmarshal<pb::WatchRequest>(*message);
    if (!request) return streams_.end(id, statusOf(request.error()));
    requests.push_back(*std::move(request));
  }
  bool hasMore = requests.size() == kAskedAtATime;
#if STAGE >= AUTH
  const auto rejections =
      watchRejections(service_, call->request().credentials, requests);
  const auto submit = [&](WatchableStore& watchable, const mvcc::Store& kv) {
    for (std::size_t i = 0; i < requests.size(); ++i) {
      if (rejections[i].empty()) {
        watchable.ask(kv, id, requests[i]);
      } else {
        watchable.reject(kv, id, rejections[i]);
      }
    }
  };
#else
  const auto submit = [&](WatchableStore& watchable, const mvcc::Store& kv) {
    for (const pb::WatchRequest& each : requests) watchable.ask(kv, id, each);
  };
#endif
  watch::Slice slice = service_.backend.withWatchers(
      [&](WatchableStore& watchable, const mvcc::Store& kv) {
        submit(watchable, kv);
        watchable.limitOutboxes(maxSliceBytes());
        watch::Slice taken = watchable.takeSlice(kv, id);
        hasMore = hasMore || (watchable.isBehind(id) && !taken.large);
        return taken;
      });
  if (slice.large && std::ranges::count(waitingForMemory_, id) > 0) slice.large.reset();
  Delivery delivery{.id = id, .revision = std::move(slice.large)};
  encode(std::move(slice.responses), false, delivery);
  const bool isSlowCall =
      (delivery.revision || !delivery.messages.empty()) && isSlow(*call);
  if (delivery.revision || isSlowCall) {
    delivery.mayBeLarge = mayBeLarge && delivery.revision;
    if (delivery.mayBeLarge) isBuildingLargeSlice_ = true;
    delivery.call = streams_.lend(id);
    const bool isOfSlowQueue = isSlowCall && !delivery.mayBeLarge;
    return (isOfSlowQueue ? slowCalls_ : largeRevisions_).add(std::move(delivery));
  }
  for (const std::string& message : delivery.messages) call->push(message);
  if (delivery.share) {
    shares_[id] = std::move(delivery.share);
    streams_.wake(id);  // the next serve() releases the share once the client has read
  }
  if (!hasMore) return;
  streams_.wake(id);
  pacer_.betweenSlices();
}

// Appends the responses to the delivery's messages, and counts them unless they are
// small.
void Watches::encode(watch::Responses responses, bool isLarge, Delivery& delivery) {
  std::size_t bytes = 0;
  for (pb::WatchResponse& each : responses) {
    each.header = service_.header(each.header.revision);
    bytes += delivery.messages.emplace_back(pb::marshal(each)).size();
  }
  if (bytes <= limits_.maxSmallSliceBytes) return;
  if (!delivery.share) delivery.share = std::make_shared<Share>(unread_);
  delivery.share->add(bytes, isLarge);
}

// Runs on a worker. The first attempt at a large revision has the usual limit, so a
// watcher that needs only a few of its events does not wait for the memory of others.
void Watches::deliver(std::vector<Delivery> batch) {
  Delivery& delivery = batch.front();
  if (delivery.revision && !delivery.call->isOver()) {
    watch::Responses responses;
    const std::size_t maxBytes = delivery.mayBeLarge ? SIZE_MAX : maxSliceBytes();
    delivery.needsMemory = !delivery.revision->readInto(responses, maxBytes);
    encode(std::move(responses), delivery.mayBeLarge, delivery);
  }
  delivery.revision.reset();
  for (const auto& message : std::exchange(delivery.messages, {})) {
    delivery.call->push(message);
  }
  const Streams::Id id = delivery.id;
  const csp::MutexLock locked(lock_);
  delivered_.push_back(std::move(delivery));
  streams_.wake(id);
}

// Takes back the calls that the workers have finished with.
void Watches::resumeStreams() {
  csp::MutexLock locked(lock_);
  std::vector<Delivery> delivered = std::exchange(delivered_, {});
  locked.unlock();
  for (Delivery& each : delivered) {
    if (each.share) {
      each.share->since = csp::Clock::now();
      shares_[each.id] = std::move(each.share);
    }
    if (each.mayBeLarge) isBuildingLargeSlice_ = false;
    if (each.needsMemory) waitingForMemory_.push_back(each.id);
    const bool isOver = each.call->isOver();
    streams_.giveBack(each.id, std::move(each.call));
    if (isOver) streams_.end(each.id, {grpc::Code::Canceled, "context canceled"});
    streams_.wake(each.id);
  }
}

// The size of a large slice is known only after it is built. Building one at a time keeps
// the total below the limit plus one slice.
void Watches::startLargeSlice() {
  while (!waitingForMemory_.empty() && !isBuildingLargeSlice_ &&
         unread_->largeBytes < limits_.maxUnreadBytes) {
    const Streams::Id id = waitingForMemory_.front();
    waitingForMemory_.pop_front();
    serve(id, true);
  }
}

// The gRPC server closes stalled connections sooner, but the JSON gateway does not. An
// ended gRPC call still sends what it has queued, so the call keeps the share.
void Watches::endSlowStreams() {
  const csp::TimePoint now = csp::Clock::now();
  if (now < nextSlowCheck_) return;
  nextSlowCheck_ = now + limits_.maxUnreadTime / 10;
  const bool isMediumFull = unread_->mediumBytes >= limits_.maxUnreadBytes;
  const bool isLargeFull = unread_->largeBytes >= limits_.maxUnreadBytes;
  for (const auto& [id, share] : shares_) {
    const bool isNeeded = (isMediumFull && share->mediumBytes > 0) ||
                          (isLargeFull && share->largeBytes > 0);
    grpc::Call* call = streams_.find(id);
    if (!call || !isNeeded || now - share->since < limits_.maxUnreadTime) continue;
    call->holdUntilSent(share);
    streams_.end(id, {grpc::Code::Unavailable,
                      "the client reads its events too slowly; resume the watch after "
                      "the last revision received"});
  }
}

std::size_t Watches::maxSliceBytes() const {
  const bool isFull = unread_->mediumBytes >= limits_.maxUnreadBytes;
  return isFull ? limits_.maxSmallSliceBytes : limits_.maxMediumSliceBytes;
}

}  // namespace etcdserver
