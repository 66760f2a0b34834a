// Http2Stream: lets another server deliver a request as an HttpCall, so that one handler
// serves both HTTP/1 and HTTP/2. The implementation is in grpc/http_stream.hpp.
//
// Tested by grpc/http_stream_test.cpp.
#pragma once

#include <memory>
#include <optional>
#include <string_view>

#include "raftnet/http_server.hpp"

namespace raftnet {

/// The HTTP/2 stream of one request. Its HttpCall owns it until HttpCall::answer().
class Http2Stream {
 public:
  virtual ~Http2Stream() = default;

  /// Returns the value of a request header, or an empty string if there is none.
  virtual std::string_view header(std::string_view name) const = 0;

  /// Sends `response` with the additional `headers`, and ends the stream.
  virtual void answer(const HttpResponse& response, const HttpHeaders& headers) = 0;

  /// Returns whether the client has reset the stream or closed the connection.
  virtual bool isOver() const { return false; }
};

/// Returns a request without a body. `target` is the encoded path with its query.
HttpRequest parseRequest(std::string_view method, std::string_view target);

/// Returns the call for a complete request. `rejection` is set if the server has
/// discarded the body: see HttpCall::rejection().
HttpCall callOf(std::unique_ptr<Http2Stream> stream, HttpRequest request,
                std::optional<HttpResponse> rejection);

}  // namespace raftnet
