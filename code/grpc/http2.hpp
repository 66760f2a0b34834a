// Http2: what both sides of a connection do with nghttp2.
//
// The library knows frames, windows and the compression of headers, and touches no
// socket: bytes go in, it calls back, and bytes come out.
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

using Http2 = std::unique_ptr<nghttp2_session, decltype(&nghttp2_session_del)>;  ///< one

/// So many bytes the other side may send before it hears from us.
inline constexpr std::int32_t kWindow = 4 << 20;

/// The library's bytes, as ours.
inline std::string_view viewOf(const std::uint8_t* bytes, std::size_t size) {
  return {reinterpret_cast<const char*>(bytes), size};
}

/// A header for the library, which copies it.
inline nghttp2_nv header(std::string_view name, std::string_view value) {
  const auto bytes = [](std::string_view text) {
    return reinterpret_cast<std::uint8_t*>(const_cast<char*>(text.data()));
  };
  return {bytes(name), bytes(value), name.size(), value.size(), NGHTTP2_NV_FLAG_NONE};
}

/// Bytes have come. False: the other side breaks the rules.
inline bool take(const Http2& http2, std::string_view bytes) {
  const auto* data = reinterpret_cast<const std::uint8_t*>(bytes.data());
  return nghttp2_session_mem_recv(http2.get(), data, bytes.size()) >= 0;
}

/// Adds what is to be sent, until it is enough for one write. False: that is the end.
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
