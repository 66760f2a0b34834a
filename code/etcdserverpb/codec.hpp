// The protobuf codec. It encodes and decodes any message that has a field table.
//
// The messages use proto3, which omits numbers that are 0 and byte strings that are
// empty. raftpb/wire.hpp describes the wire format.
//
// Protobuf skips unknown fields, so that old programs can read what new programs write.
// Skipping is right for a client's request, but not for a log entry: the member that
// wrote the field acts on it, and a member that skipped the field would diverge.
//
// Tested by etcdserverpb/codec_test.cpp and apply/entries_fuzz.cpp.
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "etcdserverpb/error.hpp"
#include "etcdserverpb/fields.hpp"
#if STAGE >= JOIN_ETCD
#include "raftpb/printable.hpp"
#endif
#include "raftpb/wire.hpp"

namespace etcdserverpb {

using base::Result;

/// The maximum nesting depth of messages: two levels for each of 128 nested transactions,
/// and a few more.
inline constexpr int kDeepest = 264;

/// The options and limits for decoding a message.
struct Rules {
  bool isStrict = false;  ///< Treats an unknown field as an error.

  /// The maximum number of messages, including nested ones. The limit bounds memory: a
  /// message of two encoded bytes can take a hundred bytes when it is decoded.
  std::size_t mostMessages = std::numeric_limits<std::size_t>::max();

  int maxDepth = kDeepest;  ///< Maximum nesting of messages; the outermost counts as 1.
#if STAGE >= JOIN_ETCD

  /// Inside the outermost message's fields, skips unknown fields even if `isStrict` is
  /// set. Like etcd 3.7, it also treats a field with the wrong wire type as unknown
  /// there.
  bool isLenientInside = false;

  /// Accepts a Text that is not UTF-8. Protobuf forbids such a string, and etcd 3.7 stops
  /// at it, but older programs have stored some. Set this option only for stored data.
  bool allowsInvalidUtf8 = false;
#endif
};

/// Encodes fields into a buffer, one after another.
class Encoder {
 public:
  /// Appends all fields of the message `m`.
  template <class Message>
  void fields(const Message& m) {
    visitFields(m, [this](std::uint32_t number, const char*, const auto& member) {
      this->field(number, member);
    });
  }

  std::string take() { return std::move(out_); }  ///< Moves the encoded bytes out.

 private:
  template <class T>
  void field(std::uint32_t number, const T& member) {
    if constexpr (Number<T>) {
      if (member != T()) varint(number, static_cast<std::uint64_t>(member));
    } else if constexpr (Repeated<T>) {
      for (const auto& each : member) element(number, each);
    } else if constexpr (Maybe<T>) {
      if (member) element(number, *member);
    } else if constexpr (Bytes<T>) {
      if (!member.empty()) element(number, member);
    } else {
      element(number, member);
    }
  }

#if STAGE >= WATCH
  // Repeated numbers are packed: one length-delimited field holds all the varints.
  template <Number T>
  void field(std::uint32_t number, const std::vector<T>& all) {
    if (all.empty()) return;
    const std::size_t begin = open(number);
    for (const T each : all) {
      auto rest = static_cast<std::uint64_t>(each);
      for (; rest >= 0x80U; rest >>= 7U) out_ += static_cast<char>(rest | 0x80U);
      out_ += static_cast<char>(rest);
    }
    close(begin);
  }

#endif
  template <class T>
  void element(std::uint32_t number, const T& value) {
    const std::size_t begin = open(number);
    if constexpr (Bytes<T>) {
      out_ += std::string_view(value);
    } else {
      fields(value);
    }
    close(begin);
  }

  void varint(std::uint32_t number, std::uint64_t value);
  std::size_t open(std::uint32_t number);
  void close(std::size_t begin);

  std::string out_;
};

/// Decodes messages from untrusted bytes.
class Decoder {
 public:
  explicit Decoder(Rules rules) : rules_(rules) {}

  /// Decodes `bytes` into `m`. A field that occurs twice is appended to if it is
  /// repeated, merged if it is a message, and otherwise replaced.
  template <class Message>
  Error fields(std::string_view bytes, Message& m) {
    if (rules_.mostMessages-- == 0) return Errc::TooManyOps;
    if (++depth_ > rules_.maxDepth) return base::Errc::NestedTooDeep;
    raftpb::Reader in(bytes);
    while (in.more()) {
      const raftpb::Tag tag = in.tag();
      bool isKnown = false;
      visitFields(m, [&](std::uint32_t number, const char*, auto&& member) {
        if (number != tag.number) return;
#if STAGE >= JOIN_ETCD
        if (isLenient() && tag.type != wireTypeOf(member)) return;
#endif
        isKnown = true;
        field(in, tag.type, member);
      });
      if (isKnown) continue;
      if (isStrict()) in.fail(unknownField(tag.number));
      in.skip(tag);
    }
    --depth_;
    return in.error();
  }

 private:
#if STAGE >= JOIN_ETCD
  bool isLenient() const { return rules_.isLenientInside && depth_ > 1; }
  bool isStrict() const { return rules_.isStrict && !isLenient(); }

  template <class T>
  static raftpb::WireType wireTypeOf(const T& /*member*/) {
    return Number<T> ? raftpb::WireType::Varint : raftpb::WireType::Bytes;
  }

  void field(raftpb::Reader& in, raftpb::WireType type, Text& text) {
    field(in, type, static_cast<std::string&>(text));
    if (!in.error() && !rules_.allowsInvalidUtf8 && !raftpb::isUtf8(text)) {
      in.fail(Errc::InvalidUtf8);
    }
  }

#else
  bool isStrict() const { return rules_.isStrict; }

#endif
  template <class T>
  void field(raftpb::Reader& in, raftpb::WireType type, T& member) {
    if (type != (Number<T> ? raftpb::WireType::Varint : raftpb::WireType::Bytes)) {
      in.fail(base::Errc::WrongWireType);
    } else if constexpr (Number<T>) {
      member = static_cast<T>(in.varint());
    } else if constexpr (Repeated<T>) {
      field(in, type, member.emplace_back());
    } else if constexpr (Maybe<T>) {
      field(in, type, member ? *member : member.emplace());
    } else if constexpr (Bytes<T>) {
      member = T(in.bytes());
    } else if (const Error error = fields(in.bytes(), member)) {
      in.fail(error);
    }
  }

#if STAGE >= WATCH
  // Accepts packed numbers, and also one field per number, which older programs write.
  template <Number T>
  void field(raftpb::Reader& in, raftpb::WireType type, std::vector<T>& all) {
    if (type != raftpb::WireType::Bytes) return field(in, type, all.emplace_back());
    raftpb::Reader packed(in.bytes());
    while (packed.more()) all.push_back(static_cast<T>(packed.varint()));
    if (packed.error()) in.fail(packed.error());
  }

#endif
  Rules rules_;
  int depth_ = 0;
};

/// Returns the protobuf encoding of `m`.
template <class Message>
std::string marshal(const Message& m) {
  Encoder encoder;
  encoder.fields(m);
  return encoder.take();
}

/// Decodes `bytes` as a `Message`. Returns an error if they are malformed or break
/// `rules`.
template <class Message>
Result<Message> unmarshal(std::string_view bytes, Rules rules = {}) {
  Message m;
  if (const Error error = Decoder(rules).fields(bytes, m)) return error;
  return m;
}

}  // namespace etcdserverpb
