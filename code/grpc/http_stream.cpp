// Turns the response of an HTTP handler into the response of a call. Tested by
// grpc/http_stream_test.cpp.
#include "grpc/http_stream.hpp"

#include <algorithm>
#include <cctype>
#include <string>
#include <utility>

#include "base/text.hpp"

namespace grpc {

void IncomingHttp::reject(raftnet::HttpResponse response) {
  rejection = std::move(response);
  std::string().swap(request.body);
  bodyCharge.reset();
}

HttpStream::HttpStream(std::unique_ptr<IncomingHttp> incoming,
                       std::shared_ptr<Exchange> exchange, CallPtr call)
    : incoming_(std::move(incoming)),
      exchange_(std::move(exchange)),
      call_(std::move(call)) {}

HttpStream* HttpStream::of(const raftnet::HttpCall& call) {
  return dynamic_cast<HttpStream*>(call.http2Stream());
}

std::string_view HttpStream::header(std::string_view name) const {
  const auto lower = [](unsigned char c) { return std::tolower(c); };
  for (const auto& [each, value] : incoming_->headers) {
    const std::string_view its = each == ":authority" ? "host" : std::string_view(each);
    if (std::ranges::equal(its, name, {}, lower, lower)) return value;
  }
  return {};
}

void HttpStream::begin(int status, const char* contentType,
                       const raftnet::HttpHeaders& headers) {
  if (std::exchange(hasBegun_, true)) return;
  raftnet::HttpHeaders& all = exchange_->responseHeaders;
  all = {{":status", base::text(status)}, {"content-type", contentType}};
  all.insert(all.end(), headers.begin(), headers.end());
}

void HttpStream::answer(const raftnet::HttpResponse& response,
                        const raftnet::HttpHeaders& headers) {
  if (hasBegun_) return call_->end({});
  begin(response.status, response.type, headers);
  constexpr int kNoContent = 204;  // must not have a length
  if (response.status != kNoContent) {
    exchange_->responseHeaders.emplace_back("content-length",
                                            base::text(response.body.size()));
  }
  if (response.held) call_->holdUntilSent(response.held);
  call_->answer(header(":method") == "HEAD" ? std::string_view() : response.body);
}

}  // namespace grpc
