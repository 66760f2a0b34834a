// Tested by raftdaemon/flags_test.cpp.
#include "raftdaemon/etcd_flags.hpp"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <map>
#include <nlohmann/json.hpp>
#include <sstream>

#include "base/text.hpp"
#include "raftdaemon/flag_table.hpp"
#include "rafthttp/urls.hpp"

namespace raftdaemon {

std::vector<std::string> withTwoDashes(int argc, char** argv) {
  std::vector<std::string> words(argv + 1, argv + argc);
  for (std::string& word : words) {
    const bool isLong = word.size() > 2 && word[0] == '-';  // -h is short
    if (isLong && std::isalpha(static_cast<unsigned char>(word[1])) != 0)
      word = '-' + word;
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
      {"h", 3.6e6}, {"m", 6e4}, {"s", 1e3}, {"ms", 1}, {"us", 1e-3}, {"ns", 1e-6}};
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
  return static_cast<std::int64_t>(std::min(millis, maxYears * kYear));
}

#endif
}  // namespace raftdaemon
