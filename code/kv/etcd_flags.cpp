// Tested by kv/flags_test.cpp.
#include "kv/etcd_flags.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <nlohmann/json.hpp>
#include <sstream>

#include "base/text.hpp"
#include "rafthttp/http.hpp"

namespace kv {
namespace {

struct Instead {
  std::string_view begin;  // of the flag
  std::string_view todo;
};

constexpr std::string_view kNameThem = "name the members in --initial-cluster";
#if STAGE >= API
constexpr std::string_view kNoHistory =
    "leave it out: raftkv keeps no old values, raftetcd's go by `etcdctl compaction`";
#else
constexpr std::string_view kMakeThem =
    "give the files of certificates that you have made";
constexpr std::string_view kNoHistory = "leave it out: no old values are kept";
#endif

constexpr std::array kInstead = {
    Instead{"--force-new-cluster", "stop the member, and see `raftkv snapshot restore`"},
    Instead{"--config-file", "give flags, or ETCD_ variables"},
    Instead{"--discovery", kNameThem},
#if STAGE >= API
#else
    Instead{"--auto-tls", kMakeThem},
    Instead{"--peer-auto-tls", kMakeThem},
#endif
    Instead{"--wal-dir", "leave it out: the log lies in --data-dir"},
    Instead{"--unsafe-no-fsync", "leave it out: acknowledged writes would be lost"},
    Instead{"--auto-compaction", kNoHistory},
    Instead{"--compaction", kNoHistory},
    Instead{"--auth-token", "leave it out: clients have no names"},
    Instead{"--listen-metrics-urls", "ask --listen-client-urls for /metrics and /health"},
    Instead{"--listen-client-http-urls", "write them into --listen-client-urls"},
    Instead{"--log-format", "leave it out: lines have a time, a level and a text"}};

}  // namespace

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

std::string_view insteadOf(std::string_view flag) {
  const auto isIt = [flag](const Instead& each) { return flag.starts_with(each.begin); };
  const auto* const found = std::ranges::find_if(kInstead, isIt);
  return found == kInstead.end() ? std::string_view() : found->todo;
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

std::string whyNoUrls(const std::string& list) {
  if (!nlohmann::json::accept('"' + list + '"')) {
    return "takes plain UTF-8, without quotes";
  }
  for (const std::string& url : urlsIn(list)) {
    if (rafthttp::addressOf(url)) continue;
    return base::text("has ", url, ": write http://host:port, with commas in between");
  }
  return {};
}

}  // namespace kv
