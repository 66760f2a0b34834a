// Tested by raftdaemon/flags_test.cpp.
#include "raftdaemon/etcd_flags.hpp"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <limits>
#include <map>
#include <nlohmann/json.hpp>
#include <sstream>

#include "base/text.hpp"
#include "raftdaemon/flag_table.hpp"
#include "rafthttp/urls.hpp"

namespace raftdaemon {

std::vector<std::string> withTwoDashes(int argc, char** argv) {
  std::vector<std::string> words(argv + 1, argv + argc);
  for (std::size_t i = 0; i < words.size(); ++i) {
    std::string& word = words[i];
    const bool isLong = word.size() > 2 && word[0] == '-';  // -h is short
    if (isLong && std::isalpha(static_cast<unsigned char>(word[1])) != 0)
      word = '-' + word;
    const EtcdFlag* flag =
        word.starts_with("--") ? findEtcdFlag(word.substr(2)) : nullptr;
    const bool hasValue = flag != nullptr && flag->type != FlagType::Boolean;
    if (hasValue) ++i;  // a value may start with a dash too
  }
  return words;
}

std::string environmentName(std::string_view flag) {
  std::string name = "ETCD_";
  for (const char c : flag) {
    name += c == '-' ? '_' : static_cast<char>(std::toupper(c));
  }
  return name;
}

std::string_view remedyForFlag(std::string_view flag) {
  if (!flag.starts_with("--")) return {};
  flag.remove_prefix(2);
  const EtcdFlag* const found = findEtcdFlag(flag.substr(0, flag.find('=')));
  return found == nullptr ? std::string_view() : found->advice.remedy;
}

bool isListed(std::string_view value, std::string_view list) {
  return value.find('|') == std::string_view::npos &&
         base::text("|", list, "|").find(base::text("|", value, "|")) !=
             std::string::npos;
}

std::optional<bool> booleanIn(std::string_view text) {
  if (isListed(text, "1|t|T|true|True|TRUE")) return true;
  if (isListed(text, "0|f|F|false|False|FALSE")) return false;
  return std::nullopt;
}

std::optional<std::int64_t> integerIn(std::string_view text) {
  const bool isNegative = text.starts_with('-');
  if (isNegative || text.starts_with('+')) text.remove_prefix(1);
  if (text.starts_with('_') || text.ends_with('_')) return std::nullopt;
  int radix = text.starts_with('0') ? 8 : 10;
  if (const std::string_view prefix = text.substr(0, 2);
      isListed(prefix, "0x|0X|0b|0B|0o|0O")) {
    if (isListed(prefix, "0x|0X")) radix = 16;
    if (isListed(prefix, "0b|0B")) radix = 2;
    text.remove_prefix(2);
  }
  std::string digits(text);
  std::erase(digits, '_');
  constexpr std::uint64_t kLargest = std::numeric_limits<std::int64_t>::max();
  std::uint64_t size = kLargest;  // an overflow leaves it unchanged
  const char* const last = digits.data() + digits.size();
  const auto [end, error] = std::from_chars(digits.data(), last, size, radix);
  if (error == std::errc::invalid_argument || end != last) return std::nullopt;
  const auto number = static_cast<std::int64_t>(std::min(size, kLargest));
  return isNegative ? -number : number;
}

std::string withPlainScheme(std::string url) {
  url.erase(0, url.find_first_not_of(" \t"));
  const std::size_t colon = url.find(':');
  for (std::size_t i = 0; colon != std::string::npos && i < colon; ++i) {
    url[i] = static_cast<char>(std::tolower(static_cast<unsigned char>(url[i])));
  }
  return url;
}

std::string printable(std::string_view text) {
  std::string out(text);
  const auto isControl = [](unsigned char c) { return c < ' ' || c == 0x7F; };
  std::ranges::replace_if(out, isControl, '?');
  return out;
}

std::vector<std::string> urlsIn(const std::string& list) {
  std::vector<std::string> urls;
  std::istringstream in(list);
  for (std::string url; std::getline(in, url, ',');) urls.push_back(url);
  return urls;
}

std::string withoutBlanks(const std::string& list) {
  constexpr const char* kBlanks = " \t\r\n";
  std::string out;
  for (const std::string& each : urlsIn(list)) {
    const std::size_t begin = each.find_first_not_of(kBlanks);
    if (begin == std::string::npos) continue;
    if (!out.empty()) out += ',';
    out += each.substr(begin, each.find_last_not_of(kBlanks) + 1 - begin);
  }
  return out;
}

std::string urlListError(const std::string& list) {
  if (!nlohmann::json::accept('"' + list + '"')) {
    return "must be valid UTF-8 without quotes, backslashes or control characters";
  }
  for (const std::string& url : urlsIn(list)) {
    if (rafthttp::isValidUrl(url)) continue;
    return base::text(
        "invalid URL \"", url,
        "\"; expected http://HOST:PORT, https://HOST:PORT, unix://PATH or unixs://PATH "
        "(a path has at most 107 bytes), with commas between URLs");
  }
  return {};
}

#if STAGE >= WATCH
std::optional<std::int64_t> millisIn(std::string_view text, int maxYears) {
  constexpr double kYear = 365 * 24 * 3.6e6;
  const std::map<std::string_view, double> units = {
      {"h", 3.6e6}, {"m", 6e4},        {"s", 1e3},       {"ms", 1}, {"us", 1e-3},
      {"ns", 1e-6}, {"\u00B5s", 1e-3}, {"\u03BCs", 1e-3}};  // two signs for micro
  const bool hasMinus = text.starts_with('-');
  if (hasMinus || text.starts_with('+')) text.remove_prefix(1);
  if (text.empty()) return std::nullopt;
  double millis = 0;
  for (std::string_view rest = text == "0" ? "" : text; !rest.empty();) {
    double count = 0;
    const auto [end, error] = std::from_chars(rest.data(), rest.data() + rest.size(),
                                              count, std::chars_format::fixed);
    rest.remove_prefix(static_cast<std::size_t>(end - rest.data()));
    const auto unit = units.find(rest.substr(0, rest.find_first_of(".0123456789")));
    if (error != std::errc() || !(count >= 0) || unit == units.end()) return std::nullopt;
    rest.remove_prefix(unit->first.size());
    millis += count * unit->second;
  }
  if (millis == 0) return 0;
  if (hasMinus) return std::nullopt;
  return static_cast<std::int64_t>(std::max(std::min(millis, maxYears * kYear), 1.0));
}

#endif
}  // namespace raftdaemon
