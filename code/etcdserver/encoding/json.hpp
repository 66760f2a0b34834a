// Converts messages to and from JSON with their field tables, for clients without gRPC.
//
// Bytes are base64. 64-bit numbers are written in quotes, because JavaScript would round
// them, and are accepted with or without quotes. Fields that are 0 or empty are omitted,
// as in the protobuf encoding.
//
// The format is protobuf's JSON mapping, with the field names of rpc.proto. Tested by
// etcdserver/gateway/gateway_test.cpp and etcdserver/gateway/gateway_fuzz.cpp.
#pragma once

#include <algorithm>
#include <charconv>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "etcdserverpb/fields.hpp"
#include "etcdserverpb/names.hpp"

namespace etcdserver {

using Json = nlohmann::ordered_json;  ///< JSON that keeps the order of its fields.

/// The JSON of a request. An object of type Json copies all its nested values whenever it
/// grows, which would make parsing quadratic.
using RequestJson = nlohmann::json;

/// Parses a request's body in linear time; an empty body counts as {}. Returns null if
/// the body is invalid, or has more values, fields or nesting than any request can have.
/// A number such as 30.0 or 3e1 becomes an integer without rounding. A name that occurs
/// twice in an object gets a discarded value, which no field accepts.
RequestJson parseRequest(std::string_view body);

/// Returns `text` without the JSON white space at its start.
std::string_view withoutLeadingSpace(std::string_view text);

/// Removes the first JSON object and the white space around it from `text`, and returns
/// the object without validating it. Takes all of `text` if it starts with no object.
std::string_view takeJsonObject(std::string_view& text);

/// Converts a JSON number to the digits of an integer, such as "-1.5e1" to "-15". Returns
/// an empty string if `number` is invalid, has a fraction or has more than 20 digits.
std::string integerDigits(std::string_view number);

std::string toBase64(std::string_view bytes);  ///< Encodes `bytes` as padded base64.

/// Decodes standard or URL-safe base64, with or without padding. Returns nullopt if
/// `text` is invalid.
std::optional<std::string> fromBase64(std::string text);

/// Returns whether `written` equals `name` or its camel-case form, such as rangeEnd for
/// range_end.
bool isName(std::string_view written, std::string_view name);

/// Converts a message or a field to JSON. Returns null for a field that is omitted.
template <class T>
Json toJson(const T& value) {
  namespace pb = etcdserverpb;
  Json json;
  if constexpr (std::is_enum_v<T>) {
    if (value != T()) json = pb::nameOf(value);
  } else if constexpr (pb::Number<T>) {
    if (value != T()) json = sizeof(T) == 8 ? Json(std::to_string(value)) : Json(value);
  } else if constexpr (pb::Bytes<T>) {
    const std::string_view bytes = value;
    if (!bytes.empty())
      json = std::same_as<T, pb::Text> ? std::string(bytes) : toBase64(bytes);
  } else if constexpr (pb::Repeated<T>) {
    for (const auto& each : value) json.push_back(toJson(each));
  } else if constexpr (pb::Maybe<T>) {
    if (value) json = toJson(*value);
  } else {
    json = Json::object();
    pb::visitFields(value, [&](int, const char* name, const auto& member) {
      if (Json its = toJson(member); !its.is_null()) json[name] = std::move(its);
    });
  }
  return json;
}

/// Estimates the length of a message in JSON from above, unless texts need escaping.
template <class T>
std::size_t jsonLengthOf(const T& value) {
  namespace pb = etcdserverpb;
  std::size_t length = 2;  // quotes or brackets
  if constexpr (pb::Number<T>) {
    length += value == T() ? 0 : 20;
  } else if constexpr (pb::Bytes<T>) {
    length += (value.size() + 2) / 3 * 4;
  } else if constexpr (pb::Repeated<T>) {
    for (const auto& each : value) length += jsonLengthOf(each) + 1;
  } else if constexpr (pb::Maybe<T>) {
    if (value) length = jsonLengthOf(*value);
  } else {
    pb::visitFields(value, [&](int, std::string_view name, const auto& member) {
      length += name.size() + 4 + jsonLengthOf(member);
    });
  }
  return length;
}

/// Appends the text of toJson(value) without building the tree, which would take several
/// times the memory. Appends nothing and returns false for a field that is left out.
template <class T>
bool appendJson(std::string& out, const T& value) {
  namespace pb = etcdserverpb;
  const auto close = [&out](char bracket) {
    if (out.back() == ',') out.pop_back();
    out += bracket;
  };
  if constexpr (pb::Number<T> || pb::Bytes<T>) {
    const Json json = toJson(value);
    if (json.is_null()) return false;
    out += json.dump(-1, ' ', false, Json::error_handler_t::replace);
  } else if constexpr (pb::Repeated<T>) {
    if (value.empty()) return false;
    out += '[';
    for (const auto& each : value) out += appendJson(out, each) ? "," : "null,";
    close(']');
  } else if constexpr (pb::Maybe<T>) {
    return value && appendJson(out, *value);
  } else {
    out += '{';
    pb::visitFields(value, [&](int, const char* name, const auto& member) {
      const std::size_t before = out.size();
      out.append("\"").append(name).append("\":");
      if (!appendJson(out, member)) return out.resize(before);
      out += ',';
    });
    close('}');
  }
  return true;
}

/// Parses a number, a Boolean or an enumerator. Returns false if `json` is not a valid
/// `T`.
template <class T, class Tree = Json>
bool numberFromJson(const Tree& json, T& value) {
  if (json.is_structured()) return false;
  const std::string text =
      json.is_string() ? json.template get<std::string>() : json.dump();
  if constexpr (std::same_as<T, bool>) {
    value = text == "true";
    return json.is_boolean();
  } else if constexpr (std::is_enum_v<T>) {
    const auto names = etcdserverpb::namesOf<T>();
    auto number =
        static_cast<std::int32_t>(std::ranges::find(names, text) - names.begin());
    const bool isOne = number < std::ssize(names) || numberFromJson(json, number);
    value = static_cast<T>(number);
    return isOne;
  } else {
    if (json.is_number_float()) return false;  // parseRequest() has converted integers
    const std::string digits = integerDigits(text);
    const char* const end = digits.data() + digits.size();
    return std::from_chars(digits.data(), end, value).ec == std::errc();
  }
}

/// Returns whether the field `number` of a `Message` excludes the other fields of its
/// oneof. No message has two oneofs.
template <class Message, class Member>
bool isAlternative(int number) {
  // Compare stores the alternatives of its operand in separate members.
  if (std::same_as<Message, etcdserverpb::Compare>) return number >= 4 && number <= 8;
  return requires(Member member) { member.all; };
}

/// Returns the advice for a client that has sent an invalid value for a `Member`.
template <class Member>
const char* adviceFor() {
  namespace pb = etcdserverpb;
  if (std::same_as<Member, bool>) return "; expected true or false";
  if (std::is_enum_v<Member>) return "; expected one of the names in etcd's API";
  if (pb::Number<Member>) return "; expected an integer that fits the field";
  const bool isBase64 = pb::Bytes<Member> && !std::same_as<Member, pb::Text>;
  return isBase64 ? "; keys and values are base64" : "";
}

/// Fills a request or a field from `json`, ignoring unknown names. Returns false if a
/// value is invalid, and sets `wrong` to the name of that value's field and a remedy.
template <class T, class Tree = Json>
bool fromJson(const Tree& json, T& value, std::string& wrong) {
  namespace pb = etcdserverpb;
  if constexpr (pb::Number<T>) {
    return numberFromJson(json, value);
  } else if constexpr (pb::Bytes<T>) {
#if STAGE >= LEASE
    if (!json.is_string()) return false;
    const auto text = json.template get<std::string>();
    const auto bytes = std::same_as<T, pb::Text> ? text : fromBase64(text);
#else
    const auto bytes =
        json.is_string() ? fromBase64(json.template get<std::string>()) : std::nullopt;
#endif
    value = bytes.value_or("");
    return bytes.has_value();
  } else if constexpr (pb::Repeated<T>) {
    return json.is_array() &&
           std::all_of(json.begin(), json.end(), [&](const Tree& each) {
             return fromJson(each, value.emplace_back(), wrong);
           });
  } else if constexpr (pb::Maybe<T>) {
    return fromJson(json, value.emplace(), wrong);
  } else {
    if (!json.is_object()) return false;
    std::set<int> seen;  // field numbers, with 0 for all alternatives of the oneof
    for (auto item = json.begin(); item != json.end() && wrong.empty(); ++item) {
      pb::visitFields(value, [&](int number, const char* name, auto&& member) {
        using Member = std::remove_cvref_t<decltype(member)>;
        if (item->is_null() || !isName(item.key(), name)) return;
        const int slot = isAlternative<T, Member>(number) ? 0 : number;
        if (item->is_discarded() || !seen.insert(slot).second) {
          wrong = std::string(name) + "; set a field once, and only one of alternatives";
        } else if (!fromJson(*item, member, wrong) && wrong.empty()) {
          wrong = std::string(name) + adviceFor<Member>();
        }
      });
    }
    return wrong.empty();
  }
}

}  // namespace etcdserver
