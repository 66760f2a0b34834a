// Turns frames into calls. Tested by grpc/server_test.cpp and grpc/floods_test.cpp.
#include "grpc/session.hpp"

#include <strings.h>

#include <array>
#include <utility>

#include "base/text.hpp"
#include "grpc/framing.hpp"
#include "raftnet/responses.hpp"

// nghttp2 has this function since 1.57, and Debian added it to 1.52 without changing the
// version number. The weak declaration makes it null in a library that lacks it.
// NOLINTNEXTLINE(readability-redundant-declaration)
extern "C" [[gnu::weak]] void nghttp2_option_set_stream_reset_rate_limit(
    nghttp2_option* option, std::uint64_t burst, std::uint64_t rate);

namespace grpc {
namespace {

constexpr std::size_t kOfAStream = 1024;  // memory overhead per stream, in bytes
constexpr std::size_t kMaxUnsentFrames = 512;

// The library's default of 33 cancellations a second would override Limits::resets.
void disableResetLimit(nghttp2_option* options) {
  if (&nghttp2_option_set_stream_reset_rate_limit == nullptr) return;
  nghttp2_option_set_stream_reset_rate_limit(options, UINT32_MAX, UINT32_MAX);
}

std::string_view valueOf(const raftnet::HttpHeaders& headers, std::string_view name) {
  for (const auto& [each, value] : headers) {
    if (each == name) return value;
  }
  return {};
}

// Such a client waits for the status 100 before it sends the body (RFC 9110, 10.1.1).
bool expectsContinue(const raftnet::HttpHeaders& headers) {
  const std::string expectation(valueOf(headers, "expect"));
  return ::strcasecmp(expectation.c_str(), "100-continue") == 0;
}

}  // namespace

// nghttp2 is a C library, so its callbacks are static and receive the session as `self`.
struct Session::Callbacks {
  using Bytes = const std::uint8_t*;

  static Session& of(void* self) { return *static_cast<Session*>(self); }

  static int onBeginHeaders(nghttp2_session*, const nghttp2_frame* frame, void* self) {
    if (frame->headers.cat == NGHTTP2_HCAT_REQUEST) of(self).begin(frame->hd.stream_id);
    return 0;
  }
  static int onHeader(nghttp2_session*, const nghttp2_frame* frame, Bytes name,
                      std::size_t nameSize, Bytes value, std::size_t valueSize,
                      std::uint8_t, void* self) {
    Stream* stream = of(self).find(frame->hd.stream_id);
    if (stream == nullptr || frame->headers.cat != NGHTTP2_HCAT_REQUEST) return 0;
    const bool fits =
        of(self).takeHeader(*stream, viewOf(name, nameSize), viewOf(value, valueSize));
    return fits ? 0 : NGHTTP2_ERR_CALLBACK_FAILURE;
  }
  static int onData(nghttp2_session*, std::uint8_t, std::int32_t id, Bytes data,
                    std::size_t size, void* self) {
    Stream* stream = of(self).find(id);
    if (stream == nullptr) return 0;
    stream->hasReceived = true;
    if (stream->http) {
      of(self).takeBody(*stream, viewOf(data, size));
    } else {
      of(self).takeData(*stream, viewOf(data, size));
    }
    return 0;
  }
  static int onFrame(nghttp2_session*, const nghttp2_frame* frame, void* self) {
    return of(self).takeFrame(*frame) ? 0 : NGHTTP2_ERR_CALLBACK_FAILURE;
  }
  // If the response is complete but the client is still sending, RST_STREAM stops it.
  static int onSent(nghttp2_session* http2, const nghttp2_frame* frame, void*) {
    const auto& [length, id, type, flags, reserved] = frame->hd;
    const bool isLast = type == NGHTTP2_HEADERS && (flags & NGHTTP2_FLAG_END_STREAM) != 0;
    if (isLast && nghttp2_session_get_stream_remote_close(http2, id) == 0) {
      nghttp2_submit_rst_stream(http2, NGHTTP2_FLAG_NONE, id, NGHTTP2_NO_ERROR);
    }
    if (type == NGHTTP2_GOAWAY && frame->goaway.last_stream_id == INT32_MAX) {
      nghttp2_submit_ping(http2, NGHTTP2_FLAG_NONE, nullptr);  // see grpc/drain.cpp
    }
    return 0;
  }
  static int onClose(nghttp2_session*, std::int32_t id, std::uint32_t, void* self) {
    of(self).close(id);
    return 0;
  }
};

Session::Session(std::shared_ptr<Account> account, std::shared_ptr<Mailbox> mailbox,
                 const Handle& handle)
    : account_(std::move(account)),
      mailbox_(std::move(mailbox)),
      handle_(handle),
      limits_(account_->totals->limits) {
  nghttp2_session_callbacks* calls = nullptr;
  nghttp2_session_callbacks_new(&calls);
  nghttp2_session_callbacks_set_on_begin_headers_callback(calls,
                                                          Callbacks::onBeginHeaders);
  nghttp2_session_callbacks_set_on_header_callback(calls, Callbacks::onHeader);
  nghttp2_session_callbacks_set_on_data_chunk_recv_callback(calls, Callbacks::onData);
  nghttp2_session_callbacks_set_on_frame_recv_callback(calls, Callbacks::onFrame);
  nghttp2_session_callbacks_set_on_frame_send_callback(calls, Callbacks::onSent);
  nghttp2_session_callbacks_set_on_stream_close_callback(calls, Callbacks::onClose);
  nghttp2_option* options = nullptr;
  nghttp2_option_new(&options);
  nghttp2_option_set_no_closed_streams(options, 1);  // only priorities need them
  // etcdctl 3.4 sends "http://host:port" as :authority, which HTTP validation rejects.
  nghttp2_option_set_no_http_messaging(options, 1);
  disableResetLimit(options);
  nghttp2_session* http2 = nullptr;
  nghttp2_session_server_new2(&http2, calls, this, options);
  http2_.reset(http2);
  nghttp2_option_del(options);
  nghttp2_session_callbacks_del(calls);

  const auto headers = static_cast<std::uint32_t>(limits_.headers);
  const std::array<nghttp2_settings_entry, 3> settings = {
      {{NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS, limits_.streams},
       {NGHTTP2_SETTINGS_MAX_HEADER_LIST_SIZE, headers},
       {NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, kWindow}}};
  nghttp2_submit_settings(http2, NGHTTP2_FLAG_NONE, settings.data(), settings.size());
  nghttp2_session_set_local_window_size(http2, NGHTTP2_FLAG_NONE, 0, kWindow);
}

void Session::serveHttp(const raftnet::HttpServer::Handle& handle, bool hasTls) {
  handleHttp_ = &handle;
  hasTls_ = hasTls;
}

bool Session::take(std::string_view bytes) {
  const bool isGood = grpc::take(http2_, bytes);
  if (isGood) handOut();
  return isGood;
}

bool Session::give(std::string& out) {
  handOut();
  const bool goesOn = grpc::give(http2_, out);
  handOut();  // sending may have lifted the backpressure
  return goesOn;
}

bool Session::isCongested() const {
  return nghttp2_session_get_outbound_queue_size(http2_.get()) >= kMaxUnsentFrames;
}

void Session::goAway() {
  nghttp2_session_terminate_session(http2_.get(), NGHTTP2_NO_ERROR);
}

Session::Stream* Session::find(std::int32_t id) {
  const auto found = streams_.find(id);
  return found == streams_.end() ? nullptr : &found->second;
}

void Session::close(std::int32_t id) {
  if (Stream* stream = find(id)) releaseShortCall(*stream);
  streams_.erase(id);
}

void Session::begin(std::int32_t id) {
  RAFT_CHECK(id > lastId_, "nghttp2 accepts only increasing stream IDs");
  lastId_ = id;
  headers_.clear();
  streams_[id].exchange.reset(new Exchange{
      .stream = id, .charge = Charge(account_, &Account::requests, kOfAStream)});
#if STAGE >= AUTH
  streams_[id].exchange->request.credentials.commonName = commonName_;
#endif
}

bool Session::takeHeader(Stream& stream, std::string_view name, std::string_view value) {
  constexpr std::size_t kOfAHeader = 32;  // HTTP/2's overhead per header, in bytes
  Request& request = stream.exchange->request;
  if (name == ":path") {
    request.method = value;
    stream.exchange->charge.add(value.size());
  } else if (name == "content-type") {
    stream.isGrpc = value.starts_with("application/grpc");
  } else if (name == "hasleader") {
    request.needsLeader = value == "true";
#if STAGE >= AUTH
  } else if (name == "token" ||
             (name == "authorization" && request.credentials.token.empty())) {
    request.credentials.token = tokenIn(value);
    stream.exchange->charge.add(value.size());
#endif
  } else if (name == "grpc-timeout") {
    if (const auto timeout = timeoutOf(value)) stream.deadline = csp::fromNow(*timeout);
  }
  const bool isKept = stream.isGrpc ? name == "grpc-encoding" : name != ":path";
  if (isKept) headers_.emplace_back(name, value);
  stream.headerBytes += kOfAHeader + name.size() + value.size();
  return stream.headerBytes <= limits_.headers;
}

#if STAGE >= LEASE
// The first message starts the call, whose owner can receive the later messages.
void Session::takeData(Stream& stream, std::string_view bytes) {
  if (stream.status) return;
  Exchange& exchange = *stream.exchange;
  if (!admitBytes(stream, exchange.duplex.bufferedBytes() + bytes.size())) return;
  if (const auto refusal = exchange.duplex.add(bytes)) return end(stream, *refusal);
  stream.hasPartialMessage = exchange.duplex.hasPartialMessage();
  std::optional<std::string> first =
      stream.isWhole ? std::nullopt : exchange.duplex.take();
  if (!first) return;
  exchange.charge.add(first->size());
  exchange.request.message = *std::move(first);
  enqueue(stream);
}

#else
// An excessive length is rejected as soon as the prefix arrives. Memory is charged only
// as bytes arrive, because a five-byte prefix can announce two megabytes.
void Session::takeData(Stream& stream, std::string_view bytes) {
  if (stream.isWhole || stream.status) return;
  std::string& message = stream.exchange->request.message;
  if (!admitBytes(stream, message.size() + bytes.size())) return;
  message += bytes;
  stream.exchange->charge.add(bytes.size());
  const std::optional<Prefix> prefix = prefixOf(message);
  if (!prefix) return;
  if (prefix->isCompressed) {
    return end(stream, {Code::Unimplemented, "grpc: compression is not supported"});
  }
  if (prefix->length > limits_.message) {
    return end(stream, {Code::ResourceExhausted,
                        base::text("grpc: received message larger than max (",
                                   prefix->length, " vs. ", limits_.message, ")")});
  }
  if (message.size() < kPrefix + prefix->length) return;
  message.erase(0, kPrefix).resize(prefix->length);
  enqueue(stream);
}

#endif
bool Session::takeFrame(const nghttp2_frame& frame) {
  if (frame.hd.type == NGHTTP2_RST_STREAM) return admitReset(frame.hd.stream_id);
  const bool isAck = (frame.hd.flags & NGHTTP2_FLAG_ACK) != 0;
  if (frame.hd.type == NGHTTP2_PING && isAck) sendFinalGoAway();
  const bool isOfRequest =
      frame.hd.type == NGHTTP2_HEADERS || frame.hd.type == NGHTTP2_DATA;
  Stream* stream = find(frame.hd.stream_id);
  if (!isOfRequest || stream == nullptr) return true;
  if (frame.hd.type == NGHTTP2_HEADERS && frame.headers.cat == NGHTTP2_HCAT_REQUEST) {
    if (stream->isGrpc) {
      beginGrpc(*stream);
    } else {
      beginHttp(*stream);
    }
  }
  if ((frame.hd.flags & NGHTTP2_FLAG_END_STREAM) == 0) return true;
  if (stream->http && !stream->isWhole && !stream->status) enqueue(*stream);
#if STAGE >= LEASE
  stream->exchange->duplex.close();
  // A stream may have no request at all. Its handler decides whether that is an error.
  const bool isEmpty = !stream->isWhole && !stream->hasPartialMessage && !stream->status;
  if (isEmpty && stream->exchange->kind != CallKind::Short) {
    stream->exchange->request.hasMessage = false;
    enqueue(*stream);
  }
#endif
  if (!stream->isWhole) {
    end(*stream, {Code::Internal, "grpc: the request's message is truncated"});
  }
  return true;
}

void Session::beginGrpc(Stream& stream) {
  admitStream(stream);
#if STAGE >= LEASE
  const std::string encoding(valueOf(headers_, "grpc-encoding"));
  if (encoding == "gzip") return stream.exchange->duplex.acceptGzip();
  if (encoding.empty() || encoding == "identity") return;
  end(stream,
      {Code::Unimplemented,
       "grpc: Decompressor is not installed for grpc-encoding \"" + encoding + "\""});
#endif
}

void Session::beginHttp(Stream& stream) {
  constexpr std::size_t kParameterOverheadBytes = 256;
  if (handleHttp_ == nullptr) {
    return end(stream,
               {Code::InvalidArgument, "use HTTP/1.1 for requests other than gRPC"});
  }
  Exchange& exchange = *stream.exchange;
  exchange.isHttp = true;
  stream.deadline = csp::TimePoint::max();  // grpc-timeout applies only to gRPC
  raftnet::HttpRequest request =
      raftnet::parseRequest(valueOf(headers_, ":method"), exchange.request.method);
  exchange.request.method = request.path;  // for Totals::kindOf
  exchange.charge.add(2 * stream.headerBytes +
                      kParameterOverheadBytes * request.parameters.size());
  stream.http = std::make_unique<IncomingHttp>(
      IncomingHttp{.request = std::move(request),
                   .headers = std::exchange(headers_, {}),
                   .hasTls = hasTls_,
                   .bodyCharge = Charge(account_, &Account::requests, 0)});
  admitStream(stream);
  if (stream.status || !expectsContinue(stream.http->headers)) return;
  const nghttp2_nv status = header(":status", "100");
  nghttp2_submit_headers(http2_.get(), NGHTTP2_FLAG_NONE, exchange.stream, nullptr,
                         &status, 1, nullptr);
}

// The rest of a rejected body is discarded, and the handler responds after its end,
// because a client that is still writing may miss the response.
void Session::takeBody(Stream& stream, std::string_view bytes) {
  IncomingHttp& http = *stream.http;
  if (stream.status || http.rejection) return;
  const std::size_t size = http.request.body.size() + bytes.size();
  if (size > maxBodyBytes(limits_)) return http.reject(raftnet::bodyTooLarge());
  if (size > kMaxSmallRequestBytes && account_->totals->requestBytes > limits_.all) {
    return http.reject(raftnet::serverOverloaded());
  }
  if (!admitBytes(stream, size)) return;
  http.request.body += bytes;
  http.bodyCharge->add(bytes.size());
}

void Session::startHttp(Stream& stream, CallPtr call) {
  raftnet::HttpRequest request = std::move(stream.http->request);
  std::optional<raftnet::HttpResponse> rejection = std::move(stream.http->rejection);
  auto its = std::make_unique<HttpStream>(std::move(stream.http), stream.exchange,
                                          std::move(call));
  (*handleHttp_)(
      raftnet::callOf(std::move(its), std::move(request), std::move(rejection)));
}

}  // namespace grpc
