// Parsing of requests, and base64. Tested by etcdserver/gateway/gateway_test.cpp.
#include "etcdserver/encoding/json.hpp"

#include <openssl/evp.h>

#include <cctype>
#include <cstdint>
#include <utility>
#include <vector>

#include "etcdserverpb/codec.hpp"

namespace etcdserver {
namespace {

template <class Convert>
std::optional<std::string> converted(std::string_view from, std::size_t most,
                                     Convert convert) {
  std::string to(most + 1, '\0');  // EVP_EncodeBlock appends a null byte
  const int size = convert(reinterpret_cast<unsigned char*>(to.data()),
                           reinterpret_cast<const unsigned char*>(from.data()),
                           static_cast<int>(from.size()));
  if (size < 0) return std::nullopt;
  to.resize(static_cast<std::size_t>(size));
  return to;
}

// Builds the tree of a request and checks its limits. The library's own builder would
// round 9007199254740993.0, and with a callback for the limits it takes quadratic time.
class RequestBuilder final : public RequestJson::json_sax_t {
 public:
  bool null() override { return add(nullptr); }
  bool boolean(bool value) override { return add(value); }
  bool number_integer(number_integer_t value) override { return add(value); }
  bool number_unsigned(number_unsigned_t value) override { return add(value); }
  bool number_float(number_float_t rounded, const string_t& text) override {
    const std::string digits = integerDigits(text);
    return add(digits.empty() ? RequestJson(rounded) : RequestJson::parse(digits));
  }
  bool string(string_t& value) override { return add(std::move(value)); }
  bool binary(binary_t&) override { return false; }
  bool start_object(std::size_t) override { return open(RequestJson::object()); }
  bool end_object() override { return close(); }
  bool start_array(std::size_t) override { return open(RequestJson::array()); }
  bool end_array() override { return close(); }
  bool key(string_t& name) override {
    RequestJson& object = *open_.back().value;
    if (object.contains(name)) {
      object[name] = RequestJson::value_t::discarded;
      name = "";  // the repeated value is stored under a name that no field has
    }
    next_ = &object[name];
    return ++open_.back().fields <= kMaxFields && countToken();
  }
  bool parse_error(std::size_t, const std::string&,
                   const RequestJson::exception&) override {
    return false;
  }

  RequestJson take() { return std::move(root_); }

 private:
  static constexpr std::size_t kMaxTokens = 400'000;
  static constexpr std::size_t kMaxFields = 64;
  // Each level of a message can be an object inside a list.
  static constexpr std::size_t kMaxDepth = 2 * etcdserverpb::kDeepest;

  struct Container {
    RequestJson* value;  // its parent does not grow while it is open
    std::size_t fields = 0;
  };

  bool countToken() { return ++tokens_ <= kMaxTokens; }
  bool add(RequestJson value) {
    if (!open_.empty() && open_.back().value->is_array()) {
      next_ = &open_.back().value->emplace_back();
    }
    *next_ = std::move(value);
    return countToken();
  }
  bool open(RequestJson empty) {
    if (!add(std::move(empty))) return false;
    open_.push_back({next_});
    return open_.size() < kMaxDepth;
  }
  bool close() {
    open_.pop_back();
    return countToken();
  }

  RequestJson root_;
  RequestJson* next_ = &root_;  // the place of the next value, or of the last one added
  std::size_t tokens_ = 0;
  std::vector<Container> open_;
};

// Removes the decimal digits at the start of `text` and returns them.
std::string_view takeDigits(std::string_view& text) {
  const std::string_view digits = text.substr(0, text.find_first_not_of("0123456789"));
  text.remove_prefix(digits.size());
  return digits;
}

// Removes the first character of `text` if it is one of `characters`.
bool takeOneOf(std::string_view& text, std::string_view characters) {
  if (text.empty() || characters.find(text.front()) == std::string_view::npos) {
    return false;
  }
  text.remove_prefix(1);
  return true;
}

}  // namespace

RequestJson parseRequest(std::string_view body) {
  if (body.empty()) return RequestJson::object();
  RequestBuilder builder;
  if (!RequestJson::sax_parse(body, &builder)) return nullptr;
  return builder.take();
}

std::string_view withoutLeadingSpace(std::string_view text) {
  return text.substr(std::min(text.find_first_not_of(" \t\r\n"), text.size()));
}

std::string_view takeJsonObject(std::string_view& text) {
  text = withoutLeadingSpace(text);
  std::size_t size = text.starts_with('{') ? 1 : text.size();
  bool isInString = false;
  for (std::size_t depth = 1; depth > 0 && size < text.size(); ++size) {
    const char c = text[size];
    if (c == '"') isInString = !isInString;
    if (isInString && c == '\\') ++size;
    if (!isInString && c == '{') ++depth;
    if (!isInString && c == '}') --depth;
  }
  const std::string_view object = text.substr(0, size);
  text = withoutLeadingSpace(text.substr(object.size()));
  return object;
}

// The decimal point is moved in the text, because a double has only 53 bits.
std::string integerDigits(std::string_view number) {
  constexpr std::int64_t kMaxDigits = 20;
  const bool isNegative = takeOneOf(number, "-");
  std::string digits(takeDigits(number));
  if (digits.empty() || (digits.size() > 1 && digits.front() == '0')) return {};
  std::int64_t zeros = 0;  // the power of ten by which `digits` must be multiplied
  if (takeOneOf(number, ".")) {
    const std::string_view fraction = takeDigits(number);
    if (fraction.empty()) return {};
    digits += fraction;
    zeros -= std::ssize(fraction);
  }
  if (takeOneOf(number, "eE")) {
    const bool isSmall = number.starts_with('-');
    takeOneOf(number, "+-");
    const std::string_view text = takeDigits(number);
    std::int32_t power = 0;
    const auto parsed = std::from_chars(text.data(), text.data() + text.size(), power);
    if (parsed.ec != std::errc()) return {};
    zeros += isSmall ? -power : power;
  }
  if (!number.empty()) return {};
  digits.erase(0, digits.find_first_not_of('0'));
  if (digits.empty()) return "0";
  for (; digits.back() == '0'; ++zeros) digits.pop_back();
  if (zeros < 0 || std::ssize(digits) + zeros > kMaxDigits) return {};
  digits.append(static_cast<std::size_t>(zeros), '0');
  return isNegative ? '-' + digits : digits;
}

std::string toBase64(std::string_view bytes) {
  return *converted(bytes, (bytes.size() + 2) / 3 * 4, EVP_EncodeBlock);
}

// OpenSSL needs groups of four characters, and counts the padding as decoded bytes.
std::optional<std::string> fromBase64(std::string text) {
  std::erase_if(text,
                [](char c) { return c == '\n' || c == '\r'; });  // base64(1) wraps lines
  text.erase(text.find_last_not_of('=') + 1);
  std::ranges::replace(text, '-', '+');
  std::ranges::replace(text, '_', '/');
  const auto isLetter = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '+' || c == '/';
  };
  if (text.size() % 4 == 1 || !std::ranges::all_of(text, isLetter)) return std::nullopt;
  const std::size_t size = text.size() * 3 / 4;
  text.append((4 - text.size() % 4) % 4, '=');
  auto bytes = converted(text, text.size(), EVP_DecodeBlock);
  if (bytes) bytes->resize(size);
  return bytes;
}

bool isName(std::string_view written, std::string_view name) {
  std::string camel;
  for (std::size_t i = 0; i < name.size(); ++i) {
    camel += name[i] == '_' ? static_cast<char>(std::toupper(name[++i])) : name[i];
  }
  return written == name || written == camel;
}

}  // namespace etcdserver
