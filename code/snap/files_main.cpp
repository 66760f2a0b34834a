// files: writes and reads a WAL and its snapshot files.
//
//   files read LOG SNAPSHOTS           prints the state that a member would recover
//   files write LOG SNAPSHOTS STORY    runs the commands in the file STORY
//
// STORY has one command per line:
//
//   save TERM VOTE COMMIT FIRST TERM:SIZE ...   saves a hard state and entries from FIRST
//   snapshot INDEX TERM VOTER ...               saves a snapshot
//
// LOG and SNAPSHOTS are existing directories. Segments have only 4096 bytes, so that a
// short STORY produces several.
#include <cstdio>
#include <fstream>
#include <sstream>
#include <string>
#include <vector>

#include "base/text.hpp"
#include "fs/posix.hpp"
#include "snap/snapshotter.hpp"
#include "wal/wal.hpp"

namespace {

using base::Error;

constexpr std::uint64_t kSmall = 4096;

Error save(wal::Wal& log, std::istream& words) {
  raftpb::HardState state;
  raft::Index next = 0;
  words >> state.term >> state.vote >> state.commit >> next;
  raftpb::Entries entries;
  raft::Term term = 0;
  std::size_t size = 0;
  for (char colon = 0; words >> term >> colon >> size; ++next) {
    entries.push_back({.term = term, .index = next, .data = std::string(size, 'x')});
  }
  return log.save(state, entries);
}

Error saveSnapshot(wal::Wal& log, snap::Snapshotter& snapshots, std::istream& words) {
  raftpb::Snapshot snapshot{.data = "state"};
  auto& [members, index, term] = snapshot.metadata;
  words >> index >> term;
  for (raft::NodeId id = 0; words >> id;) members.voters.push_back(id);
  if (const Error error = snapshots.saveSnap(snapshot)) return error;
  return log.saveSnapshot({index, term, members});
}

Error write(fs::Directory& logs, fs::Directory& snaps, const char* story) {
  auto log = wal::Wal::create(logs, "node 1", kSmall);
  if (!log) return log.error();
  snap::Snapshotter snapshots(snaps);
  std::ifstream lines(story);
  if (!lines) return std::make_error_code(std::errc::no_such_file_or_directory);
  for (std::string line; std::getline(lines, line);) {
    std::istringstream words(line);
    std::string what;
    words >> what;
    const Error error =
        what == "save" ? save(*log, words) : saveSnapshot(*log, snapshots, words);
    if (error) return error;
  }
  return log->sync();
}

Error read(fs::Directory& logs, fs::Directory& snaps) {
  const auto known = wal::validSnapshotEntries(logs);
  if (!known) return known.error();
  const auto snapshot = snap::Snapshotter(snaps).loadNewestAvailable(*known);
  if (!snapshot && snapshot.error() != snap::Errc::NoSnapshot) return snapshot.error();
  wal::Snapshot from;
  if (snapshot) from = {snapshot->metadata.index, snapshot->metadata.term};
  wal::Contents contents;
  const auto log = wal::Wal::open(logs, from, contents, kSmall);
  if (!log) return log.error();
  const auto& [term, vote, commit] = contents.state;
  std::printf("%s\n",
              base::text(contents.metadata, ", snapshot ", from.index, "/", from.term,
                         ", term ", term, " vote ", vote, " commit ", commit)
                  .c_str());
  for (const raftpb::Entry& entry : contents.entries) {
    std::printf("%s\n",
                base::text(entry.index, "/", entry.term, " ", entry.data.size(), " bytes")
                    .c_str());
  }
  return {};
}

}  // namespace

int main(int argc, char** argv) {
  const std::string what = argc > 1 ? argv[1] : "";
  const bool writes = what == "write" && argc == 5;
  if (!writes && !(what == "read" && argc == 4)) {
    std::fprintf(stderr,
                 "files: expected: files read LOG SNAPSHOTS, or "
                 "files write LOG SNAPSHOTS STORY\n");
    return 2;
  }
  const auto logs = fs::openDirectory(argv[2]);
  const auto snaps = fs::openDirectory(argv[3]);
  const Error error = !logs    ? logs.error()
                      : !snaps ? snaps.error()
                      : writes ? write(**logs, **snaps, argv[4])
                               : read(**logs, **snaps);
  if (error) std::fprintf(stderr, "files: %s\n", error.message().c_str());
  return error ? 1 : 0;
}
