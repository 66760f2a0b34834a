// Encodes varints, tags and length prefixes. Tested by etcdserverpb/codec_test.cpp.
#include "etcdserverpb/codec.hpp"

namespace etcdserverpb {
namespace {

void append(std::string& out, std::uint64_t value) {
  for (; value >= 0x80; value >>= 7U) out += static_cast<char>(value | 0x80U);
  out += static_cast<char>(value);
}

void appendTag(std::string& out, std::uint32_t number, raftpb::WireType type) {
  append(out, std::uint64_t{number} << 3U | static_cast<std::uint64_t>(type));
}

}  // namespace

void Encoder::varint(std::uint32_t number, std::uint64_t value) {
  appendTag(out_, number, raftpb::WireType::Varint);
  append(out_, value);
}

std::size_t Encoder::open(std::uint32_t number) {
  appendTag(out_, number, raftpb::WireType::Bytes);
  return out_.size();
}

// The length precedes the content but is known only afterwards. Shifting the content by a
// byte or two is cheaper than a second pass over all fields.
void Encoder::close(std::size_t begin) {
  std::string length;
  append(length, out_.size() - begin);
  out_.insert(begin, length);
}

}  // namespace etcdserverpb
