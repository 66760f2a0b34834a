// Turns queued responses into frames. Tested by grpc/server_test.cpp.
#include <algorithm>
#include <utility>
#include <vector>

#include "base/text.hpp"
#include "grpc/framing.hpp"
#include "grpc/session.hpp"

namespace grpc {
namespace {

#if STAGE >= LEASE
constexpr std::string_view kAcceptedEncodings = "gzip";
#else
constexpr std::string_view kAcceptedEncodings = "identity";
#endif

// A call's status as HTTP/2 trailers. The returned headers point into this object.
struct Trailers {
  explicit Trailers(const Status& status)
      : code(base::text(static_cast<int>(status.code))),
        message(percentEncoded(status.message)) {}

  std::vector<nghttp2_nv> behind(std::vector<nghttp2_nv> headers) const {
    headers.push_back(header("grpc-status", code));
    if (!message.empty()) headers.push_back(header("grpc-message", message));
    return headers;
  }

  const std::string code;
  const std::string message;
};

}  // namespace

void Session::deliver(Letter letter) {
  Stream* stream = find(letter.exchange->stream);
  if (stream == nullptr || stream->status) return;  // the stream has already ended
  if (letter.isPostponed || letter.status) releaseShortCall(*stream);
  if (letter.isPostponed) return postponed_.push_back(letter.exchange->stream);
  stream->status = letter.status;
  if (!letter.bytes.empty()) {
    MethodStats* const stats = stream->exchange->stats;
    if (stats != nullptr) stats->sent.add(letter.bytes.size() - kPrefix);
    stream->unsent.push_back(std::move(letter));
  }
  respond(*stream);
}

void Session::end(Stream& stream, Status status) {
  if (stream.status) return;
  stream.status = std::move(status);
  stream.exchange->isOver = true;
  respond(stream);
}

// A status cannot follow half a message, so the stream ends with RST_STREAM. The memory
// is released here, because a client that does not read may never receive that frame.
void Session::reset(Stream& stream) {
  const std::int32_t id = stream.exchange->stream;
  nghttp2_submit_rst_stream(http2_.get(), NGHTTP2_FLAG_NONE, id, NGHTTP2_INTERNAL_ERROR);
  stream.isReset = true;
  stream.status = {Code::Internal};
  stream.meter.finish(Code::Internal);
  stream.unsent.clear();
  stream.exchange->isOver = true;
  stream.exchange.reset(
      new Exchange{.stream = id, .charge = Charge(account_, &Account::requests, 0)});
}

// A call that ends without a message sends its status in the first and only header block.
void Session::respond(Stream& stream) {
  const std::int32_t id = stream.exchange->stream;
  if (stream.status) stream.meter.finish(stream.status->code);
  if (std::exchange(stream.hasBegun, true)) {
    nghttp2_session_resume_data(http2_.get(), id);
    return;
  }
  if (stream.exchange->isHttp) return respondHttp(stream);
  const std::vector headers = {header(":status", stream.isGrpc ? "200" : "415"),
                               header("content-type", "application/grpc")};
  if (stream.unsent.empty()) {
    RAFT_CHECK(stream.status, "a response starts with a message or a status");
    const Trailers trailers(*stream.status);
    std::vector all = trailers.behind(headers);
    // A client whose compressed message was rejected learns what it can use instead.
    if (stream.status->code == Code::Unimplemented) {
      all.push_back(header("grpc-accept-encoding", kAcceptedEncodings));
    }
    nghttp2_submit_response(http2_.get(), id, all.data(), all.size(), nullptr);
    return;
  }
  submitWithBody(stream, headers);
}

// Only the session ends an HTTP call with an error, and only for lack of capacity. That
// response has no body, so flow control cannot keep its stream open.
void Session::respondHttp(Stream& stream) {
  std::vector<nghttp2_nv> headers;
  if (stream.status && stream.status->code != Code::Ok) {
    headers.push_back(header(":status", "429"));
  } else {
    for (const auto& [name, value] : stream.exchange->responseHeaders) {
      headers.push_back(header(name, value));
    }
  }
  if (!stream.status || !stream.unsent.empty()) return submitWithBody(stream, headers);
  nghttp2_submit_response(http2_.get(), stream.exchange->stream, headers.data(),
                          headers.size(), nullptr);
}

void Session::submitWithBody(Stream& stream, const std::vector<nghttp2_nv>& headers) {
  const std::int32_t id = stream.exchange->stream;
  const auto read = [](nghttp2_session*, std::int32_t, std::uint8_t* buffer,
                       std::size_t room, std::uint32_t* flags, nghttp2_data_source* from,
                       void* self) {
    return static_cast<Session*>(self)->fill(
        *static_cast<Stream*>(from->ptr), reinterpret_cast<char*>(buffer), room, *flags);
  };
  const nghttp2_data_provider body{.source = {.ptr = &stream}, .read_callback = read};
  nghttp2_submit_response(http2_.get(), id, headers.data(), headers.size(), &body);
}

// nghttp2 calls this function only while the client's flow-control window is open. A
// response therefore stays charged to its account until the client can accept it.
ssize_t Session::fill(Stream& stream, char* buffer, std::size_t room,
                      std::uint32_t& flags) {
  if (stream.isReset) return NGHTTP2_ERR_DEFERRED;
  std::size_t filled = 0;
  while (filled < room && !stream.unsent.empty()) {
    const std::string& bytes = stream.unsent.front().bytes;
    const std::size_t copied = bytes.copy(buffer + filled, room - filled, stream.sent);
    filled += copied;
    stream.sent += copied;
    if (stream.sent < bytes.size()) break;
    stream.unsent.pop_front();
    stream.sent = 0;
  }
  answered_ += filled;
  stream.hasSent = stream.hasSent || filled > 0;
  const std::size_t unsentBefore = stream.exchange->unsentBytes.fetch_sub(filled);
  RAFT_CHECK(unsentBefore >= filled, "a message is counted before it is sent");
#if STAGE >= LEASE
  stream.exchange->duplex.sent(filled);
#endif
  const bool isLast = stream.unsent.empty() && stream.status;
  if (isLast && stream.exchange->isHttp) {
    flags |= NGHTTP2_DATA_FLAG_EOF;  // only gRPC has trailers
  } else if (isLast) {
    flags |= NGHTTP2_DATA_FLAG_EOF | NGHTTP2_DATA_FLAG_NO_END_STREAM;
    const Trailers trailers(*stream.status);
    const std::vector all = trailers.behind({});
    nghttp2_submit_trailer(http2_.get(), stream.exchange->stream, all.data(), all.size());
  } else if (filled == 0) {
    return NGHTTP2_ERR_DEFERRED;  // respond() resumes the stream
  }
  return static_cast<ssize_t>(filled);
}

}  // namespace grpc
