// A fuzzer for the stream codecs. For any input, a codec must decode messages or report
// an error. Messages from the message stream must survive encoding and decoding again.
//
// The first byte sets the size of the pieces in which the other bytes arrive. To run the
// fuzzer, see raftpb/codec_fuzz.cpp.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/check.hpp"
#include "rafthttp/codec.hpp"

namespace {

std::vector<rafthttp::Message> readAll(rafthttp::Codec& codec, std::string_view bytes,
                                       std::size_t piece) {
  rafthttp::Incoming in;
  std::vector<rafthttp::Message> read;
  while (!bytes.empty() && !in.error()) {
    in.add(bytes.substr(0, piece));
    bytes.remove_prefix(std::min(piece, bytes.size()));
    while (const auto m = codec.decode(in)) read.push_back(*m);
  }
  return read;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  const std::string_view bytes(reinterpret_cast<const char*>(data) + 1, size - 1);
  const std::size_t piece = 1U + data[0];
  rafthttp::MsgAppV2Codec appends(1, 2);
  readAll(appends, bytes, piece);

  rafthttp::MessageCodec codec;
  const auto read = readAll(codec, bytes, piece);
  std::string said;
  for (const rafthttp::Message& m : read) codec.encode(m, said);
  RAFT_CHECK(readAll(codec, said, said.size() + 1) == read, "what we say, we read");
  return 0;
}
