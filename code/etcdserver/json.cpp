// Base64, by OpenSSL. Tested by etcdserver/gateway_test.cpp.
#include "etcdserver/json.hpp"

#include <openssl/evp.h>

#include <cctype>

namespace etcdserver {
namespace {

template <class Convert>
std::optional<std::string> converted(std::string_view from, std::size_t most,
                                     Convert convert) {
  std::string to(most + 1, '\0');  // one of the two writes a zero behind it
  const int size = convert(reinterpret_cast<unsigned char*>(to.data()),
                           reinterpret_cast<const unsigned char*>(from.data()),
                           static_cast<int>(from.size()));
  if (size < 0) return std::nullopt;
  to.resize(static_cast<std::size_t>(size));
  return to;
}

}  // namespace

std::string toBase64(std::string_view bytes) {
  return *converted(bytes, (bytes.size() + 2) / 3 * 4, EVP_EncodeBlock);
}

// OpenSSL wants four letters at a time, and counts the padding as bytes.
std::optional<std::string> fromBase64(std::string text) {
  std::erase_if(text,
                [](char c) { return c == '\n' || c == '\r'; });  // of the program base64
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
