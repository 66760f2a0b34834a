// Session: the calls of one client's connection, each on a stream of its own.
//
//   headers, data ──> Stream ──> Call ──> handler
//   headers, data, trailers <── Stream <── Letter <──┘
//
// A session converts bytes to calls and responses to bytes. It has no socket, and only
// the server's thread uses it.
//
// Tested by grpc/server_test.cpp, grpc/floods_test.cpp and grpc/session_fuzz.cpp.
#pragma once

#include <array>
#include <deque>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "grpc/http2.hpp"
#include "grpc/http_stream.hpp"
#include "grpc/mailbox.hpp"

namespace grpc {

/// The server's side of one HTTP/2 connection.
class Session {
 public:
  /// `handle` receives each call and must outlive the session.
  Session(std::shared_ptr<Account> account, std::shared_ptr<Mailbox> mailbox,
          const Handle& handle);
  Session(const Session&) = delete;

  /// Passes the requests that are not gRPC to `handle`, which must outlive the session.
  /// Without this call, they get the HTTP status 415.
  void serveHttp(const raftnet::HttpServer::Handle& handle, bool hasTls);

  /// Processes bytes from the client. Returns false if the connection must be closed.
  bool take(std::string_view bytes);

  /// Appends bytes for the client to `out`. Returns false if they are the last bytes.
  bool give(std::string& out);

  /// Queues a call's response on its stream, unless the stream has ended.
  void deliver(Letter letter);

  /// Ends the calls whose deadline has passed, and the stalled streams whose memory is
  /// needed. The server calls it ten times a second.
  void expire(csp::TimePoint now);

  /// Returns the number of message bytes that have been sent.
  std::uint64_t answered() const { return answered_; }

  /// Returns whether the last call of expire() found a call that was new or in progress.
  bool isInUse() const { return isInUse_; }

  /// Returns whether so many control frames are unsent that no input should be read.
  bool isCongested() const;

  /// Makes the next give() produce a GOAWAY frame and end the session. The frame tells
  /// the client which calls it can safely retry on another connection.
  void goAway();

  /// Starts or continues a graceful close, which lets the calls in progress finish: see
  /// grpc/drain.cpp.
  void drain(csp::TimePoint now);
#if STAGE >= AUTH

  /// Sets the name from the client's certificate, which each later call carries.
  void setCommonName(std::string_view name) { commonName_ = name; }
#endif

 private:
  struct Stream {
    ~Stream() {
      if (exchange) exchange->isOver = true;
      if (!meter.isRunning()) return;
      meter.finish(csp::Clock::now() < deadline ? Code::Canceled
                                                : Code::DeadlineExceeded);
    }

    std::shared_ptr<Exchange> exchange;
    CallMeter meter;
    std::size_t headerBytes = 0;
    bool isGrpc = false;
    std::unique_ptr<IncomingHttp> http = {};  // an HTTP request, until its call starts
    bool isWhole = false;  // the first message is complete and now read-only
    csp::TimePoint deadline = csp::TimePoint::max();
    std::list<Letter> unsent = {};
    std::size_t sent = 0;               // bytes sent of unsent.front()
    bool hasBegun = false;              // the response headers were submitted
    std::optional<Status> status = {};  // ends the stream after `unsent`
    std::array<Slot, 2> slots = {};     // held by a stream that is not a short call
    bool isShortCall = false;           // counted in shortCalls_
    bool isReset = false;
    bool hasPartialMessage = false;

    // expire() turns each flag into a time, so that no frame has to read the clock.
    bool hasReceived = true;
    bool hasSent = true;
    csp::TimePoint receivedAt = {};
    csp::TimePoint sentAt = {};
  };
  struct Callbacks;

  Stream* find(std::int32_t id);
  void begin(std::int32_t id);
  bool takeHeader(Stream& stream, std::string_view name, std::string_view value);
  void takeData(Stream& stream, std::string_view bytes);
  bool takeFrame(const nghttp2_frame& frame);
  void beginGrpc(Stream& stream);
  void beginHttp(Stream& stream);
  void takeBody(Stream& stream, std::string_view bytes);
  void startHttp(Stream& stream, CallPtr call);
  void close(std::int32_t id);
  void sendFinalGoAway();

  bool admitBytes(Stream& stream, std::size_t bufferedBytes);
  void admitStream(Stream& stream);
  bool admitReset(std::int32_t id);
  void enqueue(Stream& stream);
  void handOut();
  void startFirst(std::deque<std::int32_t>& queue);
  void releaseShortCall(Stream& stream);
  void expireRequest(Stream& stream, csp::TimePoint now);
  void expireResponse(Stream& stream, csp::TimePoint now, bool connectionHasSent);

  void reset(Stream& stream);
  void end(Stream& stream, Status status);
  void respond(Stream& stream);
  void respondHttp(Stream& stream);
  void submitWithBody(Stream& stream, const std::vector<nghttp2_nv>& headers);
  ssize_t fill(Stream& stream, char* buffer, std::size_t room, std::uint32_t& flags);

  const std::shared_ptr<Account> account_;
  const std::shared_ptr<Mailbox> mailbox_;
  const Handle& handle_;
  const Limits& limits_;
  std::map<std::int32_t, Stream> streams_;

  const raftnet::HttpServer::Handle* handleHttp_ = nullptr;
  bool hasTls_ = false;
  raftnet::HttpHeaders headers_;  // of the newest request; for gRPC, only some of them

  // These streams have a complete request, but no call yet.
  std::deque<std::int32_t> waitingShort_;
  std::deque<std::int32_t> waitingLongLived_;
  std::deque<std::int32_t> postponed_;

  std::size_t shortCalls_ = 0;  // in progress
  SlotCounter longLivedStreams_{limits_.reservesStreams ? limits_.streams
                                                        : limits_.calls};
  std::weak_ptr<void> connectionSlot_;  // shared by the long-lived streams

  std::int32_t lastId_ = 0;  // of the newest stream
  std::int32_t lastIdOfPreviousPeriod_ = 0;
  unsigned resets_ = 0;  // in the period of one second that ends at periodEnd_
  csp::TimePoint periodEnd_ = {};

  std::optional<csp::TimePoint> pingDeadline_;  // set by the first drain()
  std::optional<std::int32_t> lastAcceptedId_;  // set with the final GOAWAY

  std::uint64_t answered_ = 0;
  std::uint64_t answeredAtExpiry_ = 0;
  std::int32_t lastIdAtExpiry_ = 0;
  bool isInUse_ = false;
#if STAGE >= AUTH
  std::string commonName_;
#endif
  Http2 http2_{nullptr, &nghttp2_session_del};
};

}  // namespace grpc
