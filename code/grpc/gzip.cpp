// Calls zlib. Tested by grpc/gzip_test.cpp.
#include "grpc/gzip.hpp"

#include <zlib.h>

#include <array>
#include <memory>

#include "base/check.hpp"
#include "base/text.hpp"

namespace grpc {

std::optional<Status> inflateGzip(std::string_view compressed, std::size_t maxBytes,
                                  std::string& message) {
  constexpr int kOnlyGzip = 16;  // added to the window size, it selects the format
  z_stream zlib{};
  const int opened = inflateInit2(&zlib, MAX_WBITS + kOnlyGzip);
  RAFT_CHECK(opened == Z_OK, "zlib can allocate its state");
  const std::unique_ptr<z_stream, decltype(&inflateEnd)> closer(&zlib, &inflateEnd);
  zlib.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(compressed.data()));
  zlib.avail_in = static_cast<uInt>(compressed.size());

  std::array<char, 1U << 14U> part;
  for (int result = Z_OK; result != Z_STREAM_END || zlib.avail_in > 0;) {
    if (result == Z_STREAM_END) inflateReset(&zlib);  // gzip files may be concatenated
    zlib.next_out = reinterpret_cast<Bytef*>(part.data());
    zlib.avail_out = part.size();
    result = ::inflate(&zlib, Z_NO_FLUSH);
    const std::size_t produced = part.size() - zlib.avail_out;
    if (message.size() + produced > maxBytes) {
      return Status{
          Code::ResourceExhausted,
          base::text("grpc: received message after decompression larger than max ",
                     maxBytes)};
    }
    if (result != Z_OK && result != Z_STREAM_END) {
      return Status{Code::Internal,
                    base::text("grpc: failed to decompress the message: ",
                               zlib.msg != nullptr ? zlib.msg : "unexpected end")};
    }
    message.append(part.data(), produced);
  }
  message.shrink_to_fit();  // only its size is charged to the connection
  return std::nullopt;
}

}  // namespace grpc
