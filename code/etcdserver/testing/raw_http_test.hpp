// An HTTP client that shows tests the bytes on the connection.
#pragma once

#include "etcdserver/testing/members_test.hpp"

namespace etcdserver::test {

struct RawHttp : grpc::test::ByHand {
  explicit RawHttp(Etcds& etcds)
      : ByHand(base::text("http://127.0.0.1:", etcds.port(1))) {}

  // `line` is the request line, and each of `headers` ends in CR LF.
  RawHttp(Etcds& etcds, std::string_view line, std::string_view body,
          std::string_view headers = "Host: localhost\r\n")
      : RawHttp(etcds) {
    EXPECT_TRUE(send(base::text(line, "\r\n", headers, "Connection: close\r\n",
                                "Content-Length: ", body.size(), "\r\n\r\n", body)));
  }

  // Reads HTTP/2 frames, and returns the headers of the connection's first response.
  std::map<std::string, std::string> responseHeaders() const {
    std::map<std::string, std::string> found;
    const std::string block = readHeaderBlock();
    const auto* next = reinterpret_cast<const std::uint8_t*>(block.data());
    nghttp2_hd_inflater* inflater = nullptr;
    nghttp2_hd_inflate_new(&inflater);
    for (std::size_t left = block.size(); left > 0;) {
      nghttp2_nv field{};
      int flags = 0;
      const ssize_t used =
          nghttp2_hd_inflate_hd2(inflater, &field, &flags, next, left, 1);
      if (used <= 0) break;
      next += used;
      left -= static_cast<std::size_t>(used);
      found.emplace(grpc::viewOf(field.name, field.namelen),
                    grpc::viewOf(field.value, field.valuelen));
    }
    nghttp2_hd_inflate_del(inflater);
    return found;
  }

 private:
  // The frames of these tests are shorter than 256 bytes.
  std::string readHeaderBlock() const {
    std::array<unsigned char, 9> head{};
    while (::recv(socket.get(), head.data(), head.size(), MSG_WAITALL) == 9) {
      std::string payload(head[2], '\0');
      if (!payload.empty()) {
        ::recv(socket.get(), payload.data(), payload.size(), MSG_WAITALL);
      }
      if (head[3] == Headers) return payload;
    }
    return {};
  }
};

inline std::size_t countOf(std::string_view part, std::string_view text) {
  std::size_t count = 0;
  for (auto at = text.find(part); at != text.npos; at = text.find(part, at + 1)) ++count;
  return count;
}

}  // namespace etcdserver::test
