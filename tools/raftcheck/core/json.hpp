// Reads and writes JSON.
//
// Parsing dominates the time of a run, so a document is a flat list of tokens instead of
// a tree. The parser also rewrites the text in compact form, which lets the tester pass a
// message on, or keep a stored value, by copying a substring. Tested by
// protocol_test.cpp.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace raftcheck::core {

inline constexpr std::size_t kMaxJsonDepth = 200;

class JsonDocument;

/// A value in a JsonDocument. It is valid until the document parses another text.
class Json {
 public:
  enum class Kind { Missing, Null, Boolean, Integer, Real, String, Array, Object };

  Json() = default;
  Json(const JsonDocument* document, std::size_t index)
      : document_(document), index_(index) {}

  /// Returns the value's kind.
  Kind kind() const;
  /// Returns whether the value is missing or null.
  bool isAbsent() const { return kind() == Kind::Missing || kind() == Kind::Null; }
  /// Returns the value as compact JSON.
  std::string_view text() const;
  /// Returns the value as compact JSON in which each object's members are sorted.
  std::string sortedText() const;
  /// Returns a string's contents, still escaped. Equal strings have equal escapes.
  std::optional<std::string_view> string() const;
  /// Returns a whole number, which may be written like 3.0.
  std::optional<std::int64_t> integer() const;
  /// Returns any number, rounded up and limited to the range of the result.
  std::optional<std::int64_t> ceiling() const;
  /// Returns an object's member, which is Missing if there is none.
  Json operator[](std::string_view key) const;
  /// Returns the elements of an array; other values have none.
  std::vector<Json> elements() const;
  /// Returns the names and values of an object's members; other values have none.
  std::vector<std::pair<std::string_view, Json>> members() const;

 private:
  const JsonDocument* document_ = nullptr;
  std::size_t index_ = 0;
};

/// A parsed JSON text. Reusing a document avoids allocations.
class JsonDocument {
 public:
  /// Parses `text`. Returns an empty string, or a phrase such as "invalid JSON at byte
  /// 7".
  std::string parse(std::string_view text);
  /// Returns the outermost value. The last call of `parse` must have succeeded.
  Json root() const { return {this, 0}; }

 private:
  friend class Json;
  class Builder;

  // The offsets refer to `text_`. The tokens of a container's values follow its own.
  struct Token {
    Json::Kind kind = Json::Kind::Null;
    std::size_t keyBegin = 0;
    std::size_t begin = 0;
    std::size_t end = 0;
    std::size_t next = 0;  // The first token that is not part of this value.
    std::int64_t number = 0;
  };

  // Two quotation marks and a colon surround the name of a member.
  std::string_view nameOf(std::size_t index) const {
    const Token& token = tokens_[index];
    return {text_.data() + token.keyBegin + 1, token.begin - token.keyBegin - 3};
  }

  std::string text_;
  std::vector<Token> tokens_;
  std::vector<std::size_t> open_;
};

/// Returns `text` as a JSON string. Bytes that are not UTF-8 become U+FFFD.
std::string jsonString(std::string_view text);

/// Returns at most about `maxBytes` of `text`, safe to print on one line of a terminal.
std::string excerpt(std::string_view text, std::size_t maxBytes = 80);

}  // namespace raftcheck::core
