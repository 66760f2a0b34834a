// Parses and validates the arguments of `raftetcd convert`. Tested by
// etcdserver/convert/options_test.cpp.
#include "etcdserver/convert/options.hpp"

#include <algorithm>
#include <cstddef>
#include <string_view>

#include "base/text.hpp"

namespace etcdserver::convert {
namespace {

using base::text;

constexpr std::string_view kOverviewHelp =
    R"(Usage: raftetcd convert COMMAND SOURCE --data-dir DIRECTORY [FLAGS]

Commands:
  from-etcd  Convert the data directory of a stopped etcd member for raftetcd
  to-etcd    Convert the data directory of a stopped raftetcd member for etcd

Add --help after a command for its details.
)";

constexpr std::string_view kFromEtcdHelp =
    R"(Usage: raftetcd convert from-etcd SOURCE --data-dir DIRECTORY [--wal-dir DIRECTORY]

Converts SOURCE, the data directory of a stopped member of etcd 3.4 to 3.7, into a data
directory for raftetcd. Data of etcd's v2 API cannot be converted.

Flags:
  --data-dir DIRECTORY  Directory to create; it must be new or empty
  --wal-dir DIRECTORY   etcd's --wal-dir, if it has one (default: SOURCE/member/wal)
)";

constexpr std::string_view kToEtcdHelp =
    R"(Usage: raftetcd convert to-etcd SOURCE --data-dir DIRECTORY [--wal-dir DIRECTORY]

Converts SOURCE, the data directory of a stopped raftetcd member, into a data directory
for etcd, and prints which versions of etcd can open it.

Flags:
  --data-dir DIRECTORY  Directory to create; it must be new or empty
  --wal-dir DIRECTORY   New directory for etcd's --wal-dir, if etcd is to have one
)";

constexpr std::string_view kCommonHelp = R"(
The member keeps its ID, vote, log and data, and the other members may keep running.
SOURCE is not changed. Once the converted member has started, never start SOURCE again.
)";

}  // namespace

std::string helpFor(const std::vector<std::string>& words) {
  const auto isHelp = [](std::string_view word) {
    return word == "--help" || word == "-help" || word == "-h";
  };
  if (std::ranges::none_of(words, isHelp)) return {};
  if (words.front() == "from-etcd") return text(kFromEtcdHelp, kCommonHelp);
  if (words.front() == "to-etcd") return text(kToEtcdHelp, kCommonHelp);
  return text(kOverviewHelp, kCommonHelp);
}

// As in Go, a flag has one or two dashes, and its value follows a space or an equals
// sign.
MaybeProblem parseOptions(const std::vector<std::string>& words, Options& options) {
  const std::string command = words.empty() ? "" : words.front();
  if (command != "from-etcd" && command != "to-etcd") {
    return Problem{"expected from-etcd or to-etcd after convert",
                   "see `raftetcd convert --help`"};
  }
  const std::string seeHelp = text("see `raftetcd convert ", command, " --help`");
  if (words.size() < 2 || words[1].empty() || words[1].starts_with('-')) {
    return Problem{text("expected a data directory directly after ", command), seeHelp};
  }
  options.direction = command == "to-etcd" ? Direction::ToEtcd : Direction::FromEtcd;
  options.source = words[1];
  for (std::size_t i = 2; i < words.size(); ++i) {
    const std::string& word = words[i];
    const std::size_t equals = word.find('=');
    const std::string flag = (word.starts_with("--") ? "" : "-") + word.substr(0, equals);
    if (flag != "--data-dir" && flag != "--wal-dir") {
      return Problem{
          text("convert ", command, " does not accept ", word.substr(0, equals)),
          seeHelp};
    }
    std::string& value = flag == "--data-dir" ? options.dataDir : options.walDir;
    const bool hasNext = i + 1 < words.size() && !words[i + 1].starts_with('-');
    value.clear();
    if (equals != std::string::npos) value = word.substr(equals + 1);
    if (equals == std::string::npos && hasNext) value = words[++i];
    if (value.empty()) return Problem{text(flag, " needs a value"), seeHelp};
  }
  if (!options.dataDir.empty()) return std::nullopt;
  return Problem{text("convert ", command, " needs --data-dir"),
                 "give the directory to create"};
}

}  // namespace etcdserver::convert
