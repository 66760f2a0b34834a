// Tested by kv/program_test.cpp.
#include "kv/program.hpp"

#include <algorithm>
#include <string>

#include "base/text.hpp"
#include "fs/replace.hpp"
#include "kv/refusal.hpp"

namespace kv {
namespace {

constexpr const char* kFile = "program";
constexpr std::string_view kOurs = "raftetcd 1\n";

}  // namespace

void mustBeOfThisProgram(const Flags& flags, fs::Directory& directory) {
  using base::text;
  const auto must = [&](base::Error error) {
    if (!error) return;
    fail(text(flags.dataDir, ": ", error.message()), mendOf(error, "see its disk"));
  };
  const auto names = directory.names();
  must(names.error());
  const auto has = [&](std::string_view end) {
    return std::ranges::any_of(*names,
                               [&](const auto& name) { return name.ends_with(end); });
  };
  const bool isMarked = std::ranges::binary_search(*names, kFile);
  if (!flags.servesEtcd()) {
    if (!isMarked) return;
    fail(text(flags.dataDir, " is raftetcd's"), "start that, or give another --data-dir");
  }
  if (!isMarked && (has(".wal") || has(".snap") || has("member"))) {
    fail(text(flags.dataDir, " is another program's"),
         "give another --data-dir; etcd's keys come by `raftetcd snapshot restore`");
  }
  if (!isMarked) return must(fs::replaceFile(directory, kFile, kOurs));
  const auto file = directory.open(kFile);
  must(file.error());
  const auto said = (*file)->read(0, 2 * kOurs.size());
  must(said.error());
  if (*said == kOurs) return;
  fail(text(flags.dataDir, "/program names a format that this raftetcd doesn't know"),
       "start the one that has written it");
}

}  // namespace kv
