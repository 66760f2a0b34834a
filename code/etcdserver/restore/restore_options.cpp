// Parses the flags that only `raftetcd snapshot restore` has. Tested by
// etcdserver/restore/restore_options_test.cpp.
#include "etcdserver/restore/restore_options.hpp"

#include <cctype>
#include <cerrno>
#include <cstdlib>
#include <optional>
#include <utility>

#include "base/text.hpp"
#include "raftdaemon/etcd_flags.hpp"

namespace etcdserver {
namespace {

// As in Go, 0x starts a hexadecimal number, 0 an octal one, and _ may separate digits.
std::optional<std::uint64_t> amountIn(std::string text) {
  if (std::isdigit(static_cast<unsigned char>(text[0])) == 0) return std::nullopt;
  std::erase(text, '_');
  char* end = nullptr;
  errno = 0;
  const std::uint64_t amount = std::strtoull(text.c_str(), &end, 0);
  if (errno != 0 || *end != '\0') return std::nullopt;
  return amount;
}

// Expands -w, -w=json and -wjson.
std::string withLongFormatFlag(const std::string& word) {
  if (word == "-w") return "--write-out";
  if (word.starts_with("-w=")) return "--write-out" + word.substr(2);
  const bool isShort = word.starts_with("-w") && word.find('-', 1) == std::string::npos;
  return isShort ? "--write-out=" + word.substr(2) : word;
}

}  // namespace

RestoreOptions takeRestoreOptions(std::vector<char*>& arguments) {
  RestoreOptions options;
  std::vector<char*> others;
  for (auto each = arguments.begin(); each != arguments.end(); ++each) {
    const std::string word = withLongFormatFlag(*each);
    const std::size_t equals = word.find('=');
    const bool hasValue = equals != std::string::npos;
    const std::string flag = (word.starts_with("--") ? "" : "-") + word.substr(0, equals);
    std::string value = hasValue ? word.substr(equals + 1) : "";
    const bool isIgnored = flag == "--timeout" || flag == "--initial-memory-map-size";
    const bool needsValue =
        isIgnored || flag == "--bump-revision" || flag == "--write-out";
    if (needsValue && !hasValue && each + 1 != arguments.end()) value = *++each;
    if (isIgnored) continue;
    if (flag == "--write-out") {
      if (!raftdaemon::isListed(value, "simple|json|table|fields")) {
        return {.error = base::text("invalid --write-out \"", value, "\""),
                .remedy = "give simple, json, table or fields"};
      }
      options.writeOut = value;
    } else if (flag == "--bump-revision") {
      const auto amount = amountIn(value);
      if (!amount) {
        return {.error = base::text("invalid --bump-revision \"", value, "\""),
                .remedy = "give a number of revisions, such as 1000000000"};
      }
      options.bumpRevision = *amount;
    } else if (flag == "--mark-compacted" || flag == "--skip-hash-check") {
      const auto isOn = hasValue ? raftdaemon::booleanIn(value) : true;
      if (!isOn) {
        return {.error = base::text("invalid ", flag, " \"", value, "\""),
                .remedy = "give true, false or no value"};
      }
      (flag == "--mark-compacted" ? options.markCompacted : options.skipHashCheck) =
          *isOn;
    } else {
      others.push_back(*each);
    }
  }
  arguments = std::move(others);
  if ((options.bumpRevision > 0) != options.markCompacted) {
    options.error = "--mark-compacted and a --bump-revision above 0 need each other";
    options.remedy = "give both flags, or neither";
  }
  return options;
}

}  // namespace etcdserver
