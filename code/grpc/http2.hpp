// Http2: the nghttp2 helpers that the client and the server share.
//
// nghttp2 implements frames, flow control and header compression, but does no I/O. It
// consumes input bytes, invokes callbacks and produces output bytes.
//
// Tested by grpc/server_test.cpp.
#pragma once

#include <nghttp2/nghttp2.h>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

namespace grpc {

/// An owning pointer to an nghttp2 session.
using Http2 = std::unique_ptr<nghttp2_session, decltype(&nghttp2_session_del)>;

/// The flow-control window: how many bytes the peer may send before a window update.
inline constexpr std::int32_t kWindow = 4 << 20;

/// Returns a string view of a buffer that nghttp2 provided.
inline std::string_view viewOf(const std::uint8_t* bytes, std::size_t size) {
  return {reinterpret_cast<const char*>(bytes), size};
}

/// Returns an nghttp2 header that points to `name` and `value`. nghttp2 copies both when
/// the header is submitted.
inline nghttp2_nv header(std::string_view name, std::string_view value) {
  const auto bytes = [](std::string_view text) {
    return reinterpret_cast<std::uint8_t*>(const_cast<char*>(text.data()));
  };
  return {bytes(name), bytes(value), name.size(), value.size(), NGHTTP2_NV_FLAG_NONE};
}

/// Passes received bytes to nghttp2. Returns false if the connection must be closed, for
/// example after a protocol violation.
inline bool take(const Http2& http2, std::string_view bytes) {
  const auto* data = reinterpret_cast<const std::uint8_t*>(bytes.data());
  return nghttp2_session_mem_recv(http2.get(), data, bytes.size()) >= 0;
}

/// Appends pending output to `out` until it holds about 64 KiB, enough for one write.
/// Returns false if the session has ended.
inline bool give(const Http2& http2, std::string& out) {
  constexpr std::size_t kEnough = 1U << 16U;
  while (out.size() < kEnough) {
    const std::uint8_t* data = nullptr;
    const ssize_t size = nghttp2_session_mem_send(http2.get(), &data);
    if (size < 0) return false;
    if (size == 0) break;
    out += viewOf(data, static_cast<std::size_t>(size));
  }
  return nghttp2_session_want_read(http2.get()) != 0 ||
         nghttp2_session_want_write(http2.get()) != 0;
}

}  // namespace grpc
