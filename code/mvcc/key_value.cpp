// Encodes a KeyValue as protobuf. Tested by mvcc/key_value_test.cpp.
#include "mvcc/key_value.hpp"

#include <cstddef>
#include <string_view>

#include "raftpb/wire.hpp"

namespace mvcc {
namespace {

using raftpb::WireType;

// Visits the fields in the order of their field numbers in kv.proto.
template <typename Visitor>
void visitFields(Visitor& v, const KeyValue& kv) {
  v.bytes(1, kv.key);
  v.number(2, kv.createRevision);
  v.number(3, kv.modRevision);
  v.number(4, kv.version);
  v.bytes(5, kv.value);
  v.number(6, kv.lease);
}

// Computes the encoded size in bytes. A field that is zero or empty is omitted.
struct Sizer {
  std::size_t size = 0;

  void number(std::uint32_t field, std::int64_t value) {
    if (value == 0) return;
    size +=
        raftpb::tagSize(field) + raftpb::varintSize(static_cast<std::uint64_t>(value));
  }
  void bytes(std::uint32_t field, std::string_view value) {
    if (value.empty()) return;
    size += raftpb::tagSize(field) + raftpb::varintSize(value.size()) + value.size();
  }
};

struct Encoder {
  raftpb::Writer out;

  void number(std::uint32_t field, std::int64_t value) {
    if (value == 0) return;
    out.tag(field, WireType::Varint);
    out.varint(static_cast<std::uint64_t>(value));
  }
  void bytes(std::uint32_t field, std::string_view value) {
    if (value.empty()) return;
    out.tag(field, WireType::Bytes);
    out.bytes(value);
  }
};

}  // namespace

std::string KeyValue::encode() const {
  Sizer sizer;
  visitFields(sizer, *this);
  Encoder encoder{raftpb::Writer(sizer.size)};
  visitFields(encoder, *this);
  return encoder.out.take();
}

}  // namespace mvcc
