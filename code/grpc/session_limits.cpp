// The limits of a session: which requests it accepts, when their calls start, and which
// streams it ends. Tested by grpc/floods_test.cpp, grpc/backpressure_test.cpp and
// grpc/slots_test.cpp.
#include <chrono>
#include <utility>

#include "grpc/session.hpp"
#include "raftnet/responses.hpp"

namespace grpc {
namespace {

Status tooManyRequests() {
  return {Code::ResourceExhausted, "etcdserver: too many requests"};
}

}  // namespace

// As requests fill the memory, the server first rejects large new requests, then large
// bursts on open streams, and small new requests last. It always accepts a small message
// on an open stream, because the number of open streams is limited.
bool Session::admitBytes(Stream& stream, std::size_t bufferedBytes) {
  const bool isSmall = bufferedBytes <= kMaxSmallRequestBytes;
  if (isSmall && stream.isWhole) return true;
  std::size_t maxBytes = limits_.all;
  if (isSmall) maxBytes += limits_.all / 4;
  if (stream.isWhole) maxBytes += limits_.all / 8;
  if (account_->totals->requestBytes <= maxBytes) return true;
  end(stream, tooManyRequests());
  return false;
}

// This runs when the headers arrive, because a stream occupies one of the connection's
// slots even if its first message never follows.
void Session::admitStream(Stream& stream) {
  Totals& totals = *account_->totals;
  Exchange& exchange = *stream.exchange;
  const std::string& method = exchange.request.method;
  if (!stream.http) exchange.stats = stream.meter.start(totals.stats, method);
  const MethodStats* stats = exchange.stats;
  if (!admitBytes(stream, 0)) return;
  const CallKind kind = exchange.kind = stats ? stats->kind : totals.kindOf(method);
  if (kind == CallKind::Short) return;
  Slot ofConnection = connectionSlot_.lock();
  if (!ofConnection) ofConnection = totals.longLivedConnections.take(kind);
  Slot ofStream = longLivedStreams_.take(kind);
  Slot ofCall = totals.longLivedCalls.take(kind);
  if (!ofConnection || !ofStream || !ofCall) {
    if (!stream.http) return end(stream, tooManyRequests());
    exchange.kind = CallKind::Short;  // the HTTP handler only formats the error
    return stream.http->reject(raftnet::serverOverloaded());
  }
  connectionSlot_ = ofConnection;
  stream.slots = {std::move(ofConnection), std::move(ofStream)};
  exchange.slot = std::move(ofCall);
}

// A cancelled stream frees its slot at once while its work continues, so the limit on
// streams does not stop a client that cancels every call (CVE-2023-44487). Streams from
// an earlier period are exempt, so that a client may cancel all its watches together.
bool Session::admitReset(std::int32_t id) {
  const bool isOld = id <= lastIdOfPreviousPeriod_ && find(id) != nullptr;
  return isOld || ++resets_ <= limits_.resets;
}

void Session::enqueue(Stream& stream) {
  RAFT_CHECK(!stream.isWhole, "only the first message of a stream starts a call");
  stream.isWhole = true;
  if (lastAcceptedId_ && stream.exchange->stream > *lastAcceptedId_) return;
  const Exchange& exchange = *stream.exchange;
  if (exchange.stats) exchange.stats->received.add(exchange.request.message.size());
  const bool isShort = stream.exchange->kind == CallKind::Short;
  (isShort ? waitingShort_ : waitingLongLived_).push_back(stream.exchange->stream);
}

void Session::handOut() {
  const auto mayStartShortCall = [this] {
    return shortCalls_ < limits_.maxShortCallsPerConnection && !account_->isBehind();
  };
  while (!waitingLongLived_.empty()) startFirst(waitingLongLived_);
  while (!postponed_.empty() && mayStartShortCall() && !account_->hasBacklog()) {
    startFirst(postponed_);
  }
  while (!waitingShort_.empty() && mayStartShortCall()) startFirst(waitingShort_);
}

// The server's timeout starts here, so the time spent in the queue does not count.
void Session::startFirst(std::deque<std::int32_t>& queue) {
  Stream* stream = find(queue.front());
  queue.pop_front();
  if (stream == nullptr || stream->status) return;
  if (account_->totals->calls >= limits_.calls) return end(*stream, tooManyRequests());
  RAFT_CHECK(!stream->isShortCall, "a stream has one call at a time");
  stream->isShortCall = stream->exchange->kind == CallKind::Short;
  if (stream->isShortCall) ++shortCalls_;
  stream->exchange->request.came = csp::Clock::now();
  CallPtr call = callOf(stream->exchange, mailbox_);
  if (stream->http) return startHttp(*stream, std::move(call));
  handle_(std::move(call));
}

void Session::releaseShortCall(Stream& stream) {
  if (!std::exchange(stream.isShortCall, false)) return;
  RAFT_CHECK(shortCalls_ > 0, "every short call in progress is counted");
  --shortCalls_;
}

void Session::expire(csp::TimePoint now) {
  if (now >= periodEnd_) {
    periodEnd_ = now + std::chrono::seconds(1);
    resets_ = 0;
    lastIdOfPreviousPeriod_ = lastId_;
    const auto isClosed = [this](std::int32_t id) { return find(id) == nullptr; };
    std::erase_if(waitingShort_, isClosed);
    std::erase_if(postponed_, isClosed);
  }
  const bool hasSent = std::exchange(answeredAtExpiry_, answered_) != answered_;
  isInUse_ = std::exchange(lastIdAtExpiry_, lastId_) != lastId_;
  for (auto& [id, stream] : streams_) {
    if (now >= stream.deadline) {
      end(stream, {Code::DeadlineExceeded, "context deadline exceeded"});
    }
    const bool isLongLived = stream.exchange->kind != CallKind::Short;
    isInUse_ = isInUse_ || stream.isWhole || stream.hasReceived || isLongLived;
    expireRequest(stream, now);
    expireResponse(stream, now, hasSent);
  }
}

// A request that the client never completes must not keep other requests out.
void Session::expireRequest(Stream& stream, csp::TimePoint now) {
  const bool isComplete = stream.isWhole && !stream.hasPartialMessage;
  if (std::exchange(stream.hasReceived, false) || isComplete) stream.receivedAt = now;
  const bool isStalled = !isComplete && now - stream.receivedAt >= limits_.stall;
  if (isStalled && account_->totals->requestBytes > limits_.all) {
    end(stream, tooManyRequests());
  }
}

// A client can leave one stream unread while it reads the others. Only that stream is
// reset, and only if it holds something that other calls need.
void Session::expireResponse(Stream& stream, csp::TimePoint now, bool connectionHasSent) {
  const Exchange& exchange = *stream.exchange;
  const auto isWaitingForItsTurn = [&] {
    return connectionHasSent && nghttp2_session_get_stream_remote_window_size(
                                    http2_.get(), exchange.stream) > 0;
  };
  const bool hasSent = std::exchange(stream.hasSent, false);
  if (hasSent || stream.unsent.empty() || isWaitingForItsTurn()) {
    stream.sentAt = now;
    return;
  }
  const csp::Duration unreadFor = now - stream.sentAt;
  if (unreadFor < limits_.stall) return;
  const Totals& totals = *account_->totals;
  // A full server closes the connections that read nothing at all. Resetting their
  // streams would only let their next calls start.
  const bool resetHelps =
      connectionHasSent || (waitingShort_.empty() && postponed_.empty());
  const bool isMemoryNeeded = exchange.isReserved ? totals.isReservedMemoryNeeded()
                                                  : totals.isFull() && resetHelps &&
                                                        unreadFor >= 2 * limits_.stall;
  const bool isOverdue =
      (exchange.isReserved || exchange.blocksThread) && unreadFor >= limits_.patience;
  if (isMemoryNeeded || isOverdue) reset(stream);
}

}  // namespace grpc
