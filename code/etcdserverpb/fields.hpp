// Fields: each message names its own once, in a table, for whoever reads or writes it.
//
//   static void fields(auto& m, auto field) {
//     field(1, "key", m.key);        its number, its name, and where it is kept
//     field(3, "lease", m.lease);
//   }
//
// The type of a member says how it is written: a number, an enumeration, bytes, a Text,
// another message, an optional one, a vector of these, or one of several.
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

/// Bytes that are meant for people. On the wire they are like any others.
struct Text : std::string {
  using std::string::string;
  Text(std::string text) : std::string(std::move(text)) {}
};

/// One kind of a variant, with the looks of an optional: protobuf's `oneof`.
template <class Kind, class Variant>
struct OneOf {
  Variant& all;

  /// Is it this one?
  explicit operator bool() const { return std::holds_alternative<Kind>(all); }
  auto& operator*() const { return *std::get_if<Kind>(&all); }    ///< if it is this one
  Kind& emplace() const { return all.template emplace<Kind>(); }  ///< it is from now on
};

/// For a table: `field(2, "request_put", oneOf<PutRequest>(m.request))`.
template <class Kind, class Variant>
OneOf<Kind, Variant> oneOf(Variant& all) {
  return {all};
}

/// What is written as a number.
template <class T>
concept Number = std::integral<T> || std::is_enum_v<T>;

/// What is written as it is.
template <class T>
concept Bytes = std::derived_from<T, std::string> || std::same_as<T, base::Bytes>;

/// What has a length and may grow: a repeated field.
template <class T>
concept Repeated = requires(T all) { all.emplace_back(); };

/// What may be missing: an optional, or one of several.
template <class T>
concept Maybe = requires(T one) { one.emplace(); };

/// Calls `field` for each row of a message's table. A KeyValue is older than tables.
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
