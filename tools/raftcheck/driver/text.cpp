#include "raftcheck/driver/text.hpp"

#include <algorithm>
#include <cctype>

namespace raftcheck {
namespace {

bool isContinuation(char byte) {
  return (byte & 0xC0) == 0x80;
}

// Returns the length of the first character, or 0 if it must be escaped.
std::size_t printableLength(std::string_view text) {
  const auto first = static_cast<unsigned char>(text[0]);
  if (first < 0x80) return first >= 0x20 && first != 0x7F ? 1 : 0;
  const std::size_t length = first >= 0xF0 ? 4 : first >= 0xE0 ? 3 : 2;
  if (first < 0xC0 || first > 0xF4 || text.size() < length) return 0;
  unsigned code = first & (0x7Fu >> length);
  for (char byte : text.substr(1, length - 1)) {
    if (!isContinuation(byte)) return 0;
    code = code << 6 | (static_cast<unsigned char>(byte) & 0x3Fu);
  }
  // Smaller codes are overlong encodings, or the control characters U+0080 to U+009F.
  constexpr unsigned kSmallest[] = {0, 0, 0xA0, 0x800, 0x10000};
  const bool valid =
      code >= kSmallest[length] && code <= 0x10FFFF && (code < 0xD800 || code > 0xDFFF);
  const bool changesLayout =
      (code >= 0x2028 && code <= 0x202E) || (code >= 0x2066 && code <= 0x2069);
  return valid && !changesLayout && code != 0xFEFF ? length : 0;
}

bool needsNoQuotes(char letter) {
  return std::isalnum(static_cast<unsigned char>(letter)) != 0 ||
         std::string_view("_-+=.,:/@%").find(letter) != std::string_view::npos;
}

}  // namespace

std::string printable(std::string_view text) {
  std::string result;
  while (!text.empty()) {
    const std::size_t length = printableLength(text);
    const auto byte = static_cast<unsigned char>(text[0]);
    if (length > 0) {
      result += text.substr(0, length);
    } else if (byte == '\t') {
      result += "    ";
    } else {
      result += {'\\', 'x', "0123456789abcdef"[byte / 16], "0123456789abcdef"[byte % 16]};
    }
    text.remove_prefix(std::max<std::size_t>(length, 1));
  }
  return result;
}

std::string shortened(std::string_view text, std::size_t maxBytes) {
  if (text.size() <= maxBytes) return std::string(text);
  std::size_t end = maxBytes;
  while (end > 0 && maxBytes - end < 3 && isContinuation(text[end])) --end;
  return std::string(text.substr(0, end)) + "...";
}

std::vector<std::string> lastLines(std::string_view text, std::size_t count) {
  std::vector<std::string> lines;
  while (lines.size() < count) {
    text = text.substr(0, text.find_last_not_of(" \t\r\n") + 1);
    if (text.empty()) break;
    const std::size_t start = text.rfind('\n') + 1;
    lines.emplace(lines.begin(), text.substr(start));
    text = text.substr(0, start);
  }
  return lines;
}

std::string shellWords(const std::vector<std::string>& words) {
  std::string result;
  for (const std::string& word : words) {
    if (!result.empty()) result += ' ';
    if (!word.empty() && std::all_of(word.begin(), word.end(), needsNoQuotes)) {
      result += word;
      continue;
    }
    result += '\'';
    for (char letter : word) result += letter == '\'' ? "'\\''" : std::string(1, letter);
    result += '\'';
  }
  return result;
}

std::string withCommas(std::size_t number) {
  std::string digits = std::to_string(number);
  for (std::size_t end = digits.size(); end > 3;) digits.insert(end -= 3, ",");
  return digits;
}

}  // namespace raftcheck
