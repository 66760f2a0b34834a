// Parsing with limits, and base64. Tested by etcdserver/gateway_test.cpp.
#include "etcdserver/json.hpp"

#include <openssl/evp.h>

#include <cctype>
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

// Checks the limits without building a tree. The library's parser with a callback is no
// alternative, because it scans the whole enclosing list at the end of each object.
class LimitChecker final : public RequestJson::json_sax_t {
 public:
  bool null() override { return countToken(); }
  bool boolean(bool) override { return countToken(); }
  bool number_integer(number_integer_t) override { return countToken(); }
  bool number_unsigned(number_unsigned_t) override { return countToken(); }
  bool number_float(number_float_t, const string_t&) override { return countToken(); }
  bool string(string_t&) override { return countToken(); }
  bool binary(binary_t&) override { return countToken(); }
  bool start_object(std::size_t) override { return open(); }
  bool end_object() override { return close(); }
  bool start_array(std::size_t) override { return open(); }
  bool end_array() override { return close(); }
  bool key(string_t&) override { return ++fields_.back() <= kMaxFields && countToken(); }
  bool parse_error(std::size_t, const std::string&,
                   const RequestJson::exception&) override {
    return false;
  }

 private:
  static constexpr std::size_t kMaxTokens = 400'000;
  static constexpr std::size_t kMaxFields = 64;
  // Each level of a message can be an object inside a list.
  static constexpr std::size_t kMaxDepth = 2 * etcdserverpb::kDeepest;

  bool countToken() { return ++tokens_ <= kMaxTokens; }
  bool open() {
    fields_.push_back(0);
    return fields_.size() < kMaxDepth && countToken();
  }
  bool close() {
    fields_.pop_back();
    return countToken();
  }

  std::size_t tokens_ = 0;
  std::vector<std::size_t> fields_;  // one count for each open object or list
};

}  // namespace

RequestJson parseRequest(std::string_view body) {
  if (body.empty()) return RequestJson::object();
  LimitChecker checker;
  if (!RequestJson::sax_parse(body, &checker)) return nullptr;
  return RequestJson::parse(body, nullptr, false);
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
