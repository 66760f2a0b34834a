// Field tables. Each message lists its fields once, for all encoders and decoders.
//
//   static void fields(auto& m, auto field) {
//     field(1, "key", m.key);        the field's number, name and data member
//     field(3, "lease", m.lease);
//   }
//
// The type of a data member determines its encoding. It may be a number, an enumeration,
// bytes, a Text, another message, an optional or a vector of these types, or a oneof.
//
// Tested by etcdserverpb/codec_test.cpp.
#pragma once

#include <concepts>
#include <string>
#include <type_traits>
#include <utility>
#include <variant>

#include "mvcc/key_value.hpp"

namespace etcdserverpb {

using mvcc::KeyValue;

#if STAGE >= JOIN_ETCD
/// Protobuf's `string`. It is encoded like bytes, but the decoder requires UTF-8.
#else
/// A human-readable string. Protobuf encodes it like any other bytes.
#endif
struct Text : std::string {
  using std::string::string;
  Text(std::string text) : std::string(std::move(text)) {}
};

/// One alternative of a variant, with the interface of an optional: protobuf's `oneof`.
template <class Kind, class Variant>
struct OneOf {
  Variant& all;

  /// Returns whether the variant holds this alternative.
  explicit operator bool() const { return std::holds_alternative<Kind>(all); }

  /// Returns the value. The variant must hold this alternative.
  auto& operator*() const { return *std::get_if<Kind>(&all); }

  /// Switches the variant to this alternative and returns the new value.
  Kind& emplace() const { return all.template emplace<Kind>(); }
};

/// Wraps an alternative of a variant for a field table, as in `field(2, "request_put",
/// oneOf<PutRequest>(m.request))`.
template <class Kind, class Variant>
OneOf<Kind, Variant> oneOf(Variant& all) {
  return {all};
}

/// A type that is encoded as a varint.
template <class T>
concept Number = std::integral<T> || std::is_enum_v<T>;

/// A type that is encoded as a string of bytes.
template <class T>
concept Bytes = std::derived_from<T, std::string> || std::same_as<T, base::Bytes>;

/// A container that is encoded as a repeated field.
template <class T>
concept Repeated = requires(T all) { all.emplace_back(); };

/// A type whose value may be absent: an optional or a OneOf.
template <class T>
concept Maybe = requires(T one) { one.emplace(); };

/// Calls `field` for each row of a message's field table. The table of KeyValue is here
/// because the mvcc module, which defines KeyValue, has no field tables.
template <class Message, class Field>
void visitFields(Message& m, Field field) {
  if constexpr (std::same_as<std::remove_const_t<Message>, KeyValue>) {
    field(1, "key", m.key);
    field(2, "create_revision", m.createRevision);
    field(3, "mod_revision", m.modRevision);
    field(4, "version", m.version);
    field(5, "value", m.value);
    field(6, "lease", m.lease);
  } else {
    Message::fields(m, field);
  }
}

}  // namespace etcdserverpb
