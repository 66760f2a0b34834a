// From frames to calls. Tested by grpc/server_test.cpp and grpc/floods_test.cpp.
#include "grpc/session.hpp"

#include <array>
#include <utility>

#include "base/text.hpp"
#include "grpc/framing.hpp"

namespace grpc {
namespace {

constexpr std::size_t kOfAStream = 1024;  // bytes that it takes before it has said a word
constexpr const char* kTooMany = "etcdserver: too many requests";

}  // namespace

// The library is written in C, and calls functions without an object.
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
    if (Stream* stream = of(self).find(id))
      of(self).takeData(*stream, viewOf(data, size));
    return 0;
  }
  static int onFrame(nghttp2_session*, const nghttp2_frame* frame, void* self) {
    return of(self).takeFrame(*frame) ? 0 : NGHTTP2_ERR_CALLBACK_FAILURE;
  }
  // A client that still writes when we have ended is told to stop.
  static int onSent(nghttp2_session* http2, const nghttp2_frame* frame, void*) {
    const auto& [length, id, type, flags, reserved] = frame->hd;
    const bool isLast = type == NGHTTP2_HEADERS && (flags & NGHTTP2_FLAG_END_STREAM) != 0;
    if (isLast && nghttp2_session_get_stream_remote_close(http2, id) == 0) {
      nghttp2_submit_rst_stream(http2, NGHTTP2_FLAG_NONE, id, NGHTTP2_NO_ERROR);
    }
    return 0;
  }
  static int onClose(nghttp2_session*, std::int32_t id, std::uint32_t, void* self) {
    of(self).streams_.erase(id);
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
  nghttp2_option_set_no_closed_streams(options, 1);  // they are kept for priorities
  // etcdctl 3.4 names us as "http://host:port", which by the rules of HTTP is no host.
  nghttp2_option_set_no_http_messaging(options, 1);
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

bool Session::take(std::string_view bytes) {
  const bool isGood = grpc::take(http2_, bytes);
  if (isGood) handOut();
  return isGood;
}

bool Session::give(std::string& out) {
  handOut();
  const bool goesOn = grpc::give(http2_, out);
  handOut();  // what was sent has made room
  return goesOn;
}

Session::Stream* Session::find(std::int32_t id) {
  const auto found = streams_.find(id);
  return found == streams_.end() ? nullptr : &found->second;
}

void Session::begin(std::int32_t id) {
  streams_[id].exchange.reset(new Exchange{
      .stream = id, .charge = Charge(account_, &Account::requests, kOfAStream)});
}

bool Session::takeHeader(Stream& stream, std::string_view name, std::string_view value) {
  constexpr std::size_t kOfAHeader = 32;  // as HTTP/2 counts
  Request& request = stream.exchange->request;
  if (name == ":path") {
    request.method = value;
    stream.exchange->charge.add(value.size());
  } else if (name == "content-type") {
    stream.isGrpc = value.starts_with("application/grpc");
  } else if (name == "hasleader") {
    request.needsLeader = value == "true";
  } else if (name == "grpc-timeout") {
    if (const auto timeout = timeoutOf(value)) stream.deadline = csp::fromNow(*timeout);
  }
  stream.headerBytes += kOfAHeader + name.size() + value.size();
  return stream.headerBytes <= limits_.headers;
}

#if STAGE >= LEASE
// The first message makes the call. Whoever gets that takes the others, or leaves them.
void Session::takeData(Stream& stream, std::string_view bytes) {
  if (stream.status) return;
  if (account_->totals->isFull()) return end(stream, {Code::ResourceExhausted, kTooMany});
  Exchange& exchange = *stream.exchange;
  if (const auto refusal = exchange.duplex.add(bytes)) return end(stream, *refusal);
  std::optional<std::string> first =
      stream.isWhole ? std::nullopt : exchange.duplex.take();
  if (!first) return;
  exchange.charge.add(first->size());
  exchange.request.message = *std::move(first);
  exchange.request.came = csp::Clock::now();
  stream.isWhole = true;
  waiting_.push_back(stream.exchange);
}

#else
// A length is refused when it is announced, and counted as it comes: to announce two
// megabytes costs a client five bytes.
void Session::takeData(Stream& stream, std::string_view bytes) {
  if (stream.isWhole || stream.status) return;
  if (account_->totals->isFull()) return end(stream, {Code::ResourceExhausted, kTooMany});
  std::string& message = stream.exchange->request.message;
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
  stream.isWhole = true;
  stream.exchange->request.came = csp::Clock::now();
  waiting_.push_back(stream.exchange);
}

#endif
// A stream that is reset makes room for the next at once, but its work goes on: so the
// limit on streams is none for whoever resets them all (CVE-2023-44487).
bool Session::takeFrame(const nghttp2_frame& frame) {
  if (frame.hd.type == NGHTTP2_RST_STREAM) return ++resets_ <= limits_.resets;
  const bool isOfRequest =
      frame.hd.type == NGHTTP2_HEADERS || frame.hd.type == NGHTTP2_DATA;
  Stream* stream = find(frame.hd.stream_id);
  if (!isOfRequest || stream == nullptr) return true;
#if STAGE >= LEASE
  if ((frame.hd.flags & NGHTTP2_FLAG_END_STREAM) != 0) stream->exchange->duplex.close();
#endif
  if (!stream->isGrpc) {
    end(*stream, {Code::InvalidArgument, "use HTTP/1.1 for requests other than gRPC"});
  } else if (account_->totals->isFull() && !stream->isWhole) {
    end(*stream, {Code::ResourceExhausted, kTooMany});
  } else if ((frame.hd.flags & NGHTTP2_FLAG_END_STREAM) != 0 && !stream->isWhole) {
    end(*stream, {Code::Internal, "grpc: the request's message is truncated"});
  }
  return true;
}

void Session::handOut() {
  std::erase_if(waiting_, [](const auto& each) { return each.expired(); });
  for (; !waiting_.empty() && !account_->isBehind(); waiting_.pop_front()) {
    const std::shared_ptr<Exchange> exchange = waiting_.front().lock();
    Stream* stream = exchange ? find(exchange->stream) : nullptr;
    if (stream == nullptr || stream->status) continue;
    if (account_->totals->calls >= limits_.calls) {
      end(*stream, {Code::ResourceExhausted, kTooMany});
    } else {
      handle_(callOf(exchange, mailbox_));
    }
  }
}

void Session::expire(csp::TimePoint now) {
  if (now >= second_) {
    second_ = now + std::chrono::seconds(1);
    resets_ = 0;
  }
  for (auto& [id, stream] : streams_) {
    if (now < stream.deadline) continue;
    end(stream, {Code::DeadlineExceeded, "context deadline exceeded"});
  }
}

}  // namespace grpc
