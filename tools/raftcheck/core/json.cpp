// The only file of the core that includes nlohmann-json, which is slow to compile.
#include "raftcheck/core/json.hpp"

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>

#include "base/text.hpp"

namespace raftcheck::core {
namespace {

constexpr std::int64_t kMaxJsonNumber = std::int64_t{1} << 62U;

// Returns the length of the first UTF-8 character, or 0 if that character is invalid.
std::size_t characterLength(std::string_view text) {
  const auto byte = [&](std::size_t i) { return static_cast<unsigned char>(text[i]); };
  const unsigned first = byte(0);
  if (first < 0x80) return 1;
  const std::size_t length = first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
  if (first < 0xc2 || first > 0xf4 || text.size() < length) return 0;
  const unsigned low = first == 0xe0 ? 0xa0 : first == 0xf0 ? 0x90 : 0x80;
  const unsigned high = first == 0xed ? 0x9f : first == 0xf4 ? 0x8f : 0xbf;
  if (byte(1) < low || byte(1) > high) return 0;
  for (std::size_t i = 2; i < length; ++i) {
    if ((byte(i) & 0xc0U) != 0x80) return 0;
  }
  return length;
}

// Appends the first character of `text`, escaped if it is a control character, and
// returns the number of bytes that it took.
std::size_t appendCharacter(std::string& out, std::string_view text) {
  const std::size_t length = characterLength(text);
  if (length == 0) {
    out += "\xef\xbf\xbd";
    return 1;
  }
  const auto last = static_cast<unsigned char>(text[length - 1]);
  const bool isControl =
      length == 1 ? last < 0x20 || last == 0x7f : text[0] == '\xc2' && last < 0xa0;
  if (!isControl) {
    out += text.substr(0, length);
  } else if (last == '\n') {
    out += "\\n";
  } else {
    out += last < 0x10 ? "\\u000" : "\\u00";
    base::appendNumber(out, unsigned{last}, 16);
  }
  return length;
}

void appendJsonString(std::string& out, std::string_view text) {
  const auto isPlain = [](char c) {
    return c >= ' ' && c <= '~' && c != '"' && c != '\\';
  };
  out += '"';
  while (true) {
    const auto plain =
        static_cast<std::size_t>(std::ranges::find_if_not(text, isPlain) - text.begin());
    out += text.substr(0, plain);
    text.remove_prefix(plain);
    if (text.empty()) break;
    if (text[0] == '"' || text[0] == '\\') out += '\\';
    text.remove_prefix(appendCharacter(out, text));
  }
  out += '"';
}

}  // namespace

// Receives the events of nlohmann-json's SAX parser, which chooses these function names.
class JsonDocument::Builder {
 public:
  explicit Builder(JsonDocument& document)
      : text_(document.text_), tokens_(document.tokens_), open_(document.open_) {}

  bool null() { return literal(Json::Kind::Null, "null"); }
  bool boolean(bool value) {
    return literal(Json::Kind::Boolean, value ? "true" : "false");
  }
  bool number_integer(std::int64_t value) {
    begin(Json::Kind::Integer).number = std::max(value, -kMaxJsonNumber);
    base::appendNumber(text_, value);
    return end(tokens_.back());
  }
  bool number_unsigned(std::uint64_t value) {
    begin(Json::Kind::Integer).number =
        static_cast<std::int64_t>(std::min<std::uint64_t>(value, kMaxJsonNumber));
    base::appendNumber(text_, value);
    return end(tokens_.back());
  }
  bool number_float(double value, const std::string& written) {
    constexpr auto kLimit = static_cast<double>(kMaxJsonNumber);
    const double whole = std::ceil(value);
    literal(whole == value ? Json::Kind::Integer : Json::Kind::Real, written);
    tokens_.back().number = static_cast<std::int64_t>(std::clamp(whole, -kLimit, kLimit));
    return true;
  }
  bool string(const std::string& value) {
    begin(Json::Kind::String);
    appendJsonString(text_, value);
    return end(tokens_.back());
  }
  bool key(const std::string& name) {
    if (text_.back() != '{') text_ += ',';
    keyBegin_ = text_.size();
    appendJsonString(text_, name);
    text_ += ':';
    return true;
  }
  bool start_object(std::size_t /*size*/) { return open(Json::Kind::Object, '{'); }
  bool start_array(std::size_t /*size*/) { return open(Json::Kind::Array, '['); }
  bool end_object() { return close('}'); }
  bool end_array() { return close(']'); }
  static bool binary(const nlohmann::json::binary_t& /*value*/) { return false; }
  bool parse_error(std::size_t position, const std::string& /*token*/,
                   const nlohmann::json::exception& /*error*/) {
    error = base::text("invalid JSON at byte ", position);
    return false;
  }

  std::string error;

 private:
  Token& begin(Json::Kind kind) {
    if (!text_.empty() && text_.back() != '[' && text_.back() != ':') text_ += ',';
    tokens_.push_back({.kind = kind, .keyBegin = keyBegin_, .begin = text_.size()});
    return tokens_.back();
  }
  bool end(Token& token) {
    token.end = text_.size();
    token.next = tokens_.size();
    return true;
  }
  bool literal(Json::Kind kind, std::string_view written) {
    begin(kind);
    text_ += written;
    return end(tokens_.back());
  }
  bool open(Json::Kind kind, char bracket) {
    if (open_.size() == kMaxJsonDepth) {
      error = base::text("JSON nested more than ", kMaxJsonDepth, " levels deep");
      return false;
    }
    open_.push_back(tokens_.size());
    begin(kind);
    text_ += bracket;
    return true;
  }
  bool close(char bracket) {
    text_ += bracket;
    end(tokens_[open_.back()]);
    open_.pop_back();
    return true;
  }

  std::string& text_;
  std::vector<Token>& tokens_;
  std::vector<std::size_t>& open_;
  std::size_t keyBegin_ = 0;
};

std::string JsonDocument::parse(std::string_view text) {
  text_.clear();
  tokens_.clear();
  open_.clear();
  // The library would take a zero byte for the end of the text.
  if (const std::size_t zero = text.find('\0'); zero != std::string_view::npos) {
    return base::text("invalid JSON at byte ", zero + 1);
  }
  Builder builder(*this);
  nlohmann::json::sax_parse(text.data(), text.data() + text.size(), &builder);
  return builder.error;
}

Json::Kind Json::kind() const {
  return document_ == nullptr ? Kind::Missing : document_->tokens_[index_].kind;
}

std::string_view Json::text() const {
  if (document_ == nullptr) return "nothing";
  const auto& token = document_->tokens_[index_];
  return std::string_view(document_->text_).substr(token.begin, token.end - token.begin);
}

std::string Json::sortedText() const {
  const bool isObject = kind() == Kind::Object;
  if (!isObject && kind() != Kind::Array) return std::string(text());
  const auto& tokens = document_->tokens_;
  std::vector<std::string> parts;
  for (std::size_t i = index_ + 1; i < tokens[index_].next; i = tokens[i].next) {
    const std::size_t keyBytes = isObject ? tokens[i].begin - tokens[i].keyBegin : 0;
    parts.push_back(document_->text_.substr(tokens[i].keyBegin, keyBytes) +
                    Json(document_, i).sortedText());
  }
  if (isObject) std::ranges::sort(parts);
  std::string out;
  for (const std::string& part : parts) out += (out.empty() ? "" : ",") + part;
  return isObject ? "{" + out + "}" : "[" + out + "]";
}

std::optional<std::string_view> Json::string() const {
  if (kind() != Kind::String) return std::nullopt;
  return text().substr(1, text().size() - 2);
}

std::optional<std::int64_t> Json::integer() const {
  return kind() == Kind::Integer ? ceiling() : std::nullopt;
}

std::optional<std::int64_t> Json::ceiling() const {
  if (kind() != Kind::Integer && kind() != Kind::Real) return std::nullopt;
  return document_->tokens_[index_].number;
}

Json Json::operator[](std::string_view key) const {
  if (kind() != Kind::Object) return {};
  const auto& tokens = document_->tokens_;
  for (std::size_t i = index_ + 1; i < tokens[index_].next; i = tokens[i].next) {
    if (document_->nameOf(i) == key) return {document_, i};
  }
  return {};
}

std::vector<Json> Json::elements() const {
  std::vector<Json> found;
  if (kind() != Kind::Array) return found;
  const auto& tokens = document_->tokens_;
  found.reserve(tokens[index_].next - index_ - 1);
  for (std::size_t i = index_ + 1; i < tokens[index_].next; i = tokens[i].next) {
    found.emplace_back(document_, i);
  }
  return found;
}

std::vector<std::pair<std::string_view, Json>> Json::members() const {
  std::vector<std::pair<std::string_view, Json>> found;
  if (kind() != Kind::Object) return found;
  const auto& tokens = document_->tokens_;
  for (std::size_t i = index_ + 1; i < tokens[index_].next; i = tokens[i].next) {
    found.emplace_back(document_->nameOf(i), Json(document_, i));
  }
  return found;
}

std::string jsonString(std::string_view text) {
  std::string out;
  appendJsonString(out, text);
  return out;
}

std::string excerpt(std::string_view text, std::size_t maxBytes) {
  std::string out;
  while (!text.empty() && out.size() < maxBytes) {
    text.remove_prefix(appendCharacter(out, text));
  }
  return text.empty() ? out : out + "...";
}

}  // namespace raftcheck::core
