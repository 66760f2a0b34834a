// HttpStream: a request on an HTTP/2 connection that is not gRPC, such as GET /health.
//
// The session treats the request as a Call whose messages have no prefix and whose
// response has no trailers, so gRPC's limits and backpressure apply. The handler receives
// a raftnet::HttpCall, as it does over HTTP/1.1.
//
// etcd: grpcHandlerFunc in server/embed/serve.go. Tested by grpc/http_stream_test.cpp and
// grpc/session_fuzz.cpp.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string_view>

#include "grpc/mailbox.hpp"
#include "raftnet/http2_stream.hpp"

namespace grpc {

/// Returns the limit on an HTTP request's body: the largest message, encoded as base64.
inline std::size_t maxBodyBytes(const Limits& limits) {
  return limits.message / 3 * 4;
}

/// An HTTP request that a session is receiving.
struct IncomingHttp {
  raftnet::HttpRequest request;
  raftnet::HttpHeaders headers;
  bool hasTls = false;
  std::optional<Charge> bodyCharge = {};                ///< Accounts for the body.
  std::optional<raftnet::HttpResponse> rejection = {};  ///< Set by reject().

  /// Frees the body. The handler will get `response` as HttpCall::rejection().
  void reject(raftnet::HttpResponse response);
};

/// The stream of a complete HTTP request. Only one thread may use it at a time.
class HttpStream final : public raftnet::Http2Stream {
 public:
  /// `call` must be the call of `exchange`.
  HttpStream(std::unique_ptr<IncomingHttp> incoming, std::shared_ptr<Exchange> exchange,
             CallPtr call);

  /// Returns the stream of `call`, or null if the client speaks HTTP/1. The stream is
  /// valid until the call is answered.
  static HttpStream* of(const raftnet::HttpCall& call);

  /// Returns the value of a request header. "Host" also finds HTTP/2's ":authority".
  std::string_view header(std::string_view name) const override;

  /// Sends `response` and ends the stream. After begin(), it only ends the stream.
  void answer(const raftnet::HttpResponse& response,
              const raftnet::HttpHeaders& headers) override;

  bool isOver() const override { return call_->isOver(); }

  /// Sets the status and headers of a response whose body is then written in parts
  /// through body(). Only the first call has an effect.
  void begin(int status, const char* contentType, const raftnet::HttpHeaders& headers);

  bool hasBegun() const { return hasBegun_; }  ///< Returns whether begin() was called.
  bool hasTls() const { return incoming_->hasTls; }  ///< Returns whether TLS is used.

  /// Returns the call whose messages are the parts of the response's body.
  Call& body() const { return *call_; }

 private:
  const std::unique_ptr<IncomingHttp> incoming_;
  const std::shared_ptr<Exchange> exchange_;
  const CallPtr call_;
  bool hasBegun_ = false;
};

}  // namespace grpc
