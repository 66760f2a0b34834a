// Carries a stream of JSON messages over chunked HTTP/1.1, HTTP/2 or a WebSocket.
//
// Invariant: a call that has ended does not use its socket or its HTTP/2 stream, because
// the server may have reused or destroyed them.
//
// Tested by etcdserver/gateway/json_stream_test.cpp.
#include "etcdserver/gateway/json_stream.hpp"

#include <functional>
#include <memory>
#include <optional>
#include <utility>

#include "etcdserver/gateway/chunks.hpp"
#if STAGE >= AUTH
#include "etcdserver/gateway/http_access.hpp"
#endif
#include "etcdserver/gateway/websocket.hpp"
#include "etcdserver/rpc/methods.hpp"
#include "grpc/http_stream.hpp"

namespace etcdserver {
namespace {

// Returns whether the method may have several responses, each wrapped in "result".
bool hasResponseStream(std::string_view method) {
  return hasRequestStream(method) || method == kSnapshot || method.ends_with("/Observe");
}

// The parts of a streaming call that do not depend on its transport.
class StreamingCall : public grpc::Call {
 public:
  StreamingCall(const JsonRoute& route, raftnet::HttpCall call, grpc::Request request,
                grpc::Slot slot)
      : route_(route),
        call_(std::move(call)),
        request_(std::move(request)),
        slot_(std::move(slot)) {}

  const grpc::Request& request() const override { return request_; }
  void holdUntilSent(const std::shared_ptr<void>& resource) override { held_ = resource; }
  bool postpone() override { return false; }

  void push(std::string_view message) override {
    if (hasEnded_) return;
    const std::optional<std::string> json = route_.response(message);
    if (!json) return end(statusOfUndecodable());
    writeLine(R"({"result":)" + *json + "}");
  }

  void answer(std::string_view message) override {
    if (hasResponseStream(request_.method)) {
      send(message);
      return end({});
    }
    std::optional<std::string> json = route_.response(message);
    if (!json) return end(statusOfUndecodable());
    hasEnded_ = true;
    call_.answer(jsonSuccess(*std::move(json)));
  }

  // After close(), the HTTP server's response is not sent, but it frees the connection.
  void end(grpc::Status status) override {
    if (std::exchange(hasEnded_, true)) return;
    raftnet::HttpResponse response = jsonError(status);
    if (hasResponseStream(request_.method)) {
      const Json why = {
          {"grpc_code", status.code}, {"code", status.code}, {"message", status.message}};
      const std::string line =
          Json{{"error", why}}.dump(-1, ' ', false, Json::error_handler_t::replace);
      response.body = line + '\n';
      const bool isOk = status.code == grpc::Code::Ok;
      if (!isOk && hasBegun()) writeLine(line);
      if (isOk || hasBegun()) close();
    }
    call_.answer(std::move(response));
  }

 protected:
  virtual bool hasBegun() const = 0;  // which rules out an HTTP error status
  virtual void writeLine(std::string line) = 0;
  virtual void close() = 0;

  void abandon() { end({grpc::Code::Unavailable, "the server has stopped"}); }

  const JsonRoute& route_;
  raftnet::HttpCall call_;
  bool hasEnded_ = false;

 private:
  const grpc::Request request_;
  const grpc::Slot slot_;
  std::shared_ptr<void> held_;
};

// A stream whose requests are all in the body. They are decoded one at a time, so a
// client that reads no responses gets backpressure, as it does over gRPC.
class JsonStream : public StreamingCall {
 public:
  JsonStream(const JsonRoute& route, raftnet::HttpCall call, grpc::Request request,
             grpc::Slot slot, std::string_view laterRequests)
      : StreamingCall(route, std::move(call), std::move(request), std::move(slot)),
        unread_(laterRequests) {}

  // As in etcd, an invalid request and all requests after it are ignored.
  std::optional<std::string> receive() override {
    if (hasEnded_ || unread_.empty()) return std::nullopt;
    auto next = takeRequest(route_, unread_);
    if (auto* message = std::get_if<std::string>(&next)) return std::move(*message);
    unread_ = {};
    return std::nullopt;
  }

  bool hasSaidAll() const override { return unread_.empty(); }

 private:
  std::string_view unread_;  // part of the request's body, valid until the call ends
};

class Http1JsonStream final : public JsonStream {
 public:
  using JsonStream::JsonStream;
  ~Http1JsonStream() override { abandon(); }

  bool send(std::string_view message) override {
    push(message);
    return !hasEnded_ && chunks_.drain();
  }

  // The owner may end the call next, which would drop the responses that are not written.
  bool hasSaidAll() const override { return JsonStream::hasSaidAll() && flush(); }
  bool hasRoom() override { return flush(); }
  bool isOver() const override { return hasEnded_ || chunks_.isOver(); }

 private:
  bool hasBegun() const override { return chunks_.hasBegun(); }
  void writeLine(std::string line) override { chunks_.write(line += '\n'); }
  void close() override { chunks_.end(); }
  bool flush() const { return hasEnded_ || chunks_.flush(); }

  mutable Chunks chunks_{call_.socket(), call_.responseHeaders(), !call_.isHttp10()};
};

// The session queues the lines, and applies the same backpressure as for gRPC.
class Http2JsonStream final : public JsonStream {
 public:
  using JsonStream::JsonStream;
  ~Http2JsonStream() override { abandon(); }

  // Sending no bytes only waits until the client has read enough.
  bool send(std::string_view message) override {
    push(message);
    return !hasEnded_ && stream_.body().send({});
  }

  bool hasRoom() override { return hasEnded_ || stream_.body().hasRoom(); }
  bool isOver() const override { return hasEnded_ || stream_.body().isOver(); }
  void wakeWith(const std::function<void()>& wake) override {
    if (!hasEnded_) stream_.body().wakeWith(wake);
  }
  void holdUntilSent(const std::shared_ptr<void>& resource) override {
    if (!hasEnded_) stream_.body().holdUntilSent(resource);
  }

 private:
  bool hasBegun() const override { return stream_.hasBegun(); }
  void writeLine(std::string line) override {
    begin();
    stream_.body().push(line += '\n');
  }
  void close() override { begin(); }  // HttpCall::answer then ends the body
  void begin() { stream_.begin(200, "application/json", call_.responseHeaders()); }

  grpc::HttpStream& stream_ = *grpc::HttpStream::of(call_);
};

// A stream whose client can send requests at any time. No thread waits for them: the
// owner calls isOver() ten times a second, and is woken if requests have arrived.
class WebSocketStream final : public StreamingCall {
 public:
  WebSocketStream(const JsonRoute& route, raftnet::HttpCall call, grpc::Request request,
                  grpc::Slot slot, std::string handshake)
      : StreamingCall(route, std::move(call), std::move(request), std::move(slot)),
        handshake_(std::move(handshake)) {}
  ~WebSocketStream() override { abandon(); }

  // The handshake waits until a service has accepted the call, so that a rejection is an
  // ordinary HTTP error.
  void wakeWith(const std::function<void()>& wake) override {
    wake_ = wake;
    if (!socket_ && !hasEnded_) socket_.emplace(call_.socket(), std::move(handshake_));
  }

  bool send(std::string_view message) override {
    push(message);
    return !isOver();
  }

  std::optional<std::string> receive() override {
    if (hasEnded_ || !socket_) return std::nullopt;
    readIfIdle();
    if (unread_.empty()) return std::nullopt;
    auto next = takeRequest(route_, unread_);
    if (auto* message = std::get_if<std::string>(&next)) return std::move(*message);
    end(std::get<grpc::Status>(std::move(next)));
    return std::nullopt;
  }

  bool hasSaidAll() const override { return false; }
  bool hasRoom() override { return hasEnded_ || !socket_ || socket_->flush(); }
  bool isOver() const override {
    if (hasEnded_ || !socket_) return hasEnded_;
    readIfIdle();
    if (!unread_.empty()) wake_();
    return socket_->isOver();
  }

 private:
  bool hasBegun() const override { return socket_.has_value(); }
  void writeLine(std::string line) override {
    if (socket_) socket_->write(line);
  }
  void close() override {
    if (socket_) socket_->close();
  }

  void readIfIdle() const {
    if (!unread_.empty()) return;
    std::string messages = socket_->read();
    received_.swap(messages);
    unread_ = withoutLeadingSpace(received_);
  }

  std::string handshake_;
  std::function<void()> wake_;
  mutable std::optional<WebSocket> socket_;
  mutable std::string received_;
  mutable std::string_view unread_;  // part of received_
};

}  // namespace

bool staysOpen(std::string_view method) {
  return hasResponseStream(method) || method.starts_with("/v3lockpb.") ||
         method.starts_with("/v3electionpb.");
}

void passOnStream(const JsonRoute& route, raftnet::HttpCall call, grpc::Request request,
                  const grpc::Handle& handle, const TakeSlot& takeSlot) {
#if STAGE >= AUTH
  request = withCredentials(std::move(request), call);
#endif
  const bool isWebSocket = asksForWebSocket(call);
  std::string_view laterRequests = call.request().body;
  takeJsonObject(laterRequests);
  if (!hasRequestStream(request.method)) laterRequests = {};

  // One keep-alive is a short call, but a stream of them can occupy its connection.
  grpc::Slot slot;
  if (request.method == kLeaseKeepAlive && (isWebSocket || !laterRequests.empty())) {
    slot = takeSlot();
    if (!slot) {
      return call.answer(
          jsonError({grpc::Code::ResourceExhausted, "etcdserver: too many requests"}));
    }
  }
  if (call.http2Stream() != nullptr) {
    return handle(std::make_unique<Http2JsonStream>(
        route, std::move(call), std::move(request), std::move(slot), laterRequests));
  }
  if (!isWebSocket) {
    return handle(std::make_unique<Http1JsonStream>(
        route, std::move(call), std::move(request), std::move(slot), laterRequests));
  }
  std::optional<std::string> handshake = webSocketHandshake(call);
  if (!handshake) {
    call.responseHeaders().emplace_back("Sec-WebSocket-Version", "13");
    return call.answer(jsonError(
        {grpc::Code::InvalidArgument, "invalid WebSocket handshake; use version 13"}));
  }
  handle(std::make_unique<WebSocketStream>(route, std::move(call), std::move(request),
                                           std::move(slot), *std::move(handshake)));
}

}  // namespace etcdserver
