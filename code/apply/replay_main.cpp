// replay: applies the log of a real etcd from its first entry, and prints the hash.
//
//   replay DATA-DIR/member/wal [REVISION]
//
// Stop that etcd first. `etcdctl endpoint hashkv` must report the same hash.
#include <cstdio>
#include <cstdlib>
#include <string>
#include <string_view>

#include "apply/apply.hpp"
#include "base/text.hpp"
#include "fs/posix.hpp"
#include "wal/wal.hpp"

namespace {

using base::text;

int refuse(const std::string& line) {
  std::fprintf(stderr, "replay: %s\n", line.c_str());
  return 1;
}

}  // namespace

int main(int argc, char** argv) {
  if (argc < 2 || argc > 3) return refuse("write: replay DATA-DIR/member/wal [REVISION]");
  const auto directory = fs::openDirectory(argv[1]);
  wal::Contents log;
  const base::Error error =
      directory ? wal::Wal::open(**directory, {}, log).error() : directory.error();
  if (error) {
    return refuse(text(argv[1], ": ", error.message(),
                       " — name the whole log of an etcd that has stopped"));
  }

  apply::State state;
  std::size_t refused = 0;
  for (const raftpb::Entry& entry : log.entries) {
    if (entry.type != raftpb::EntryType::EntryNormal) continue;
#if STAGE >= AUTH
    // No key depends on a password, so the replay does not need real password hashes.
    const auto skipHash = [](std::string_view /*password*/) { return std::string(); };
    const auto applied =
        apply::applyDecoded(state, entry, apply::requestIn(entry), skipHash, {});
#else
    const auto applied = apply::applyEntry(state, entry);
#endif
    if (!applied) {
      return refuse(text("entry ", entry.index, ": ", applied.error().message()));
    }
    if (applied->outcome.refusal) ++refused;
  }
  const auto hash = state.kv.hashByRev(argc == 3 ? std::atoll(argv[2]) : 0);
  if (!hash) return refuse(hash.error().message());
  std::puts(text(log.entries.size(), " entries, ", refused, " refused, revision ",
                 state.kv.currentRev(), ", compacted ", state.kv.compactRev(), ", hash ",
                 *hash)
                .c_str());
}
