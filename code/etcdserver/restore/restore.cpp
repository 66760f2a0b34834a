// Builds a data directory from a database. Tested by `./book test --only remedies`.
#include "etcdserver/restore/restore.hpp"

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "backend/backend.hpp"
#include "base/text.hpp"
#include "bolt/error.hpp"
#if STAGE >= AUTH
#include "etcdserver/services/auth_service.hpp"
#endif
#include "etcdserver/restore/backup_file.hpp"
#include "etcdserver/restore/restore_options.hpp"
#include "raftdaemon/bootstrap.hpp"
#include "raftdaemon/data_dir.hpp"
#include "raftdaemon/fatal.hpp"
#include "raftdaemon/restore_steps.hpp"
#include "raftdaemon/snapshot_usage.hpp"
#include "server/recovery/backup.hpp"
#include "server/storage/state.hpp"

namespace etcdserver {
namespace {

using base::Error;
using base::Result;
using base::text;
using raftdaemon::fail;

constexpr raftdaemon::SnapshotHelp kHelp{
    .program = "raftetcd",
    .sources =
        "  a backup written by `etcdctl snapshot save`, from raftetcd or etcd\n"
        "  the data directory of a stopped raftetcd, or a .snap.db file in it\n"
        "  the file member/snap/db of a stopped etcd\n",
    .options =
        "\nAdd --write-out json, table or fields to a status for etcdutl's layouts.\n"
        "\nAdd --skip-hash-check to accept any other database file\n"
        "that has no checksum. A wrong checksum is never accepted.\n"
        "\nAdd --bump-revision N and --mark-compacted to a restore to raise the "
        "revision\n"
        "by N and compact all earlier revisions. Clients that cache revisions, such as\n"
        "Kubernetes, then read the keys again. Give every member the same N.\n"};

// Opens a file without write access or a lock, because a backup may be on read-only
// storage and other processes may be reading it.
class ReadOnly final : public fs::File {
 public:
  explicit ReadOnly(const std::string& path)
      : in_(path, std::ios::binary | std::ios::ate) {
    if (!in_) error = Error(errno, std::generic_category());
    size_ = error ? 0 : static_cast<std::uint64_t>(in_.tellg());
  }

  Result<std::uint64_t> size() const override { return size_; }
  Result<std::string> read(std::uint64_t at, std::size_t most) const override {
    std::string bytes(std::min(most, size_ - std::min(at, size_)), '\0');
    if (!in_.seekg(static_cast<std::streamoff>(at))
             .read(bytes.data(), std::ssize(bytes))) {
      return std::make_error_code(std::errc::io_error);
    }
    return bytes;
  }
  Error write(std::uint64_t, std::string_view) override { return sync(); }
  Error resize(std::uint64_t) override { return sync(); }
  Error sync() override { return std::make_error_code(std::errc::read_only_file_system); }

  Error error;

 private:
  mutable std::ifstream in_;
  std::uint64_t size_;
};

// A backup that has lost its checksum looks exactly like a member's own database file, so
// only the file's name or the operator can tell them apart.
Error readFile(const std::string& path, bool skipsHashCheck, backend::Backend& backend) {
  const ReadOnly file(path);
  if (file.error) return file.error;
  const Result<Checksum> checksum = verifyBackup(file);
  if (!checksum) return checksum.error();
  if (const Error error = backend.restoreFile(file)) return error;
  if (*checksum == Checksum::Verified) return {};
  if (!skipsHashCheck && !isMemberDatabase(path)) {
    fail(text(path, " has no checksum, so it may be a truncated or damaged backup"),
         "use another backup; if it is a copy of a member's database file, add "
         "--skip-hash-check");
  }
  std::fprintf(stderr, "warning: %s has no checksum, so its content was not verified\n",
               path.c_str());
  return {};
}

// Watchers and caches from before the restore may have seen later revisions. If all of
// those revisions are compacted, such clients get an error and read the keys again.
void bumpRevision(std::uint64_t amount, backend::Backend& backend) {
  const std::int64_t revision = backend.view().currentRev();
  if (std::cmp_greater(amount, kMaxBumpedRevision - revision)) {
    fail(text("--bump-revision ", amount, " would raise revision ", revision,
              " above the limit of ", kMaxBumpedRevision),
         "give a smaller number, such as 1000000000");
  }
  backend.skipToRevision(revision + static_cast<std::int64_t>(amount));
}

[[noreturn]] void rejectFile(const std::string& path, Error why) {
  if (why.category() == std::generic_category()) raftdaemon::failToRead(path, why);
  std::string remedy = "use another backup";
  if (why == bolt::Errc::Invalid) {
    remedy =
        "give a file written by `etcdctl snapshot save`, or a stopped raftetcd's "
        "--data-dir";
  }
#if STAGE >= AUTH
#else
  if (why == bolt::Errc::AuthEnabled) {
    remedy = "run `etcdctl auth disable`, and save another backup";
  }
#endif
  fail(text(path, ": ", why.message()), remedy);
}

// The index and term of the last entry that the database contains.
raftpb::SnapshotMetadata lastApplied(backend::Backend& backend) {
  return backend.read([](const apply::State& state) {
    return raftpb::SnapshotMetadata{.index = state.consistentIndex, .term = state.term};
  });
}

// Loads the source into `backend`, and returns the position of its last entry.
raftpb::SnapshotMetadata read(const raftdaemon::SnapshotArguments& arguments,
                              const raftdaemon::Flags& flags, bool skipsHashCheck,
                              backend::Backend& backend) {
  const std::string& source = arguments.source;
  const std::string_view command = arguments.isRestore ? "restore" : "status";
  std::error_code ignored;
  if (std::filesystem::is_directory(source, ignored)) {
    return raftdaemon::readDataDirectory(source, flags, command, backend).metadata;
  }
  raftdaemon::rejectForeignBackup(flags, source, command);
  if (const Error why = readFile(source, skipsHashCheck, backend))
    rejectFile(source, why);
  return lastApplied(backend);
}

std::int64_t countKeys(backend::Backend& backend) {
  return backend.read([](const apply::State& state) -> std::int64_t {
    const std::string zero(1, '\0');  // as a range's start and end, it means every key
    return state.kv.rangeKeys({zero, zero}, 0, 1)->count;
  });
}

std::string describeKeys(backend::Backend& backend) {
  return text(countKeys(backend), " keys at revision ", backend.view().currentRev());
}

// Returns the status with etcdutl's field names. The size is that of the source if it is
// a file, and otherwise that of the data.
std::string statusAs(const std::string& format, const std::string& source,
                     backend::Backend& backend) {
  std::error_code isNoFile;
  const std::uint64_t fileBytes = std::filesystem::file_size(source, isNoFile);
  const std::uint64_t bytes = isNoFile ? *backend.stateBytes() : fileBytes;
  const std::uint64_t hash = *backend.stateHash();
  const std::int64_t revision = backend.view().currentRev(), keys = countKeys(backend);
  if (format == "json") {
    return text(R"({"hash":)", hash, R"(,"revision":)", revision, R"(,"totalKey":)", keys,
                R"(,"totalSize":)", bytes, "}");
  }
  if (format == "fields") {
    return text("\"Hash\" : ", hash, "\n\"Revision\" : ", revision, "\n\"Keys\" : ", keys,
                "\n\"Size\" : ", bytes);
  }
  const std::pair<std::string, std::string> columns[] = {
      {"HASH", raft::hex(hash)},
      {"REVISION", text(revision)},
      {"TOTAL KEYS", text(keys)},
      {"TOTAL SIZE", text(bytes, " B")}};
  std::string rule = "+", titles = "|", values = "|";
  for (const auto& [title, value] : columns) {
    const std::size_t width = std::max(title.size(), value.size()) + 1;
    rule += std::string(width + 1, '-') + "+";
    titles += std::string(width - title.size(), ' ') + title + " |";
    values += std::string(width - value.size(), ' ') + value + " |";
  }
  return text(rule, "\n", titles, "\n", rule, "\n", values, "\n", rule);
}

// The new log continues after the database's last entry, because the store skips every
// entry with a lower index. The token includes the bump, so that members with different
// revisions get different cluster IDs and reject each other.
void restore(const std::string& source, const raftdaemon::Flags& flags,
             std::uint64_t bump, backend::Backend& backend) {
  if (bump > 0) bumpRevision(bump, backend);
  server::Cluster noMembers;
  raftpb::Snapshot state{.data = server::State(noMembers, backend).save(),
                         .metadata = lastApplied(backend)};
  state.metadata.index = std::max<raft::Index>(state.metadata.index, 1);
  state.metadata.term = std::max<raft::Term>(state.metadata.term, 1);
  std::string token = text(flags.initialClusterToken, " ", *backend.stateHash());
  if (bump > 0) token += text(" +", bump);
  const auto members = raftdaemon::readCluster(
      flags, server::membersFor(state, flags.initialCluster, token));
  const server::Identity identity = raftdaemon::identityFromFlags(
      flags, members, {.urls = raftdaemon::ownPeerUrls(flags, members)});
  const auto write = [&](fs::Directory& directory) {
    const Error error = snap::saveState(directory, state.metadata, backend.saveFile());
    return error ? error
                 : server::beginWith(state, members, identity, directory, backend);
  };
  raftdaemon::writeDataDirectory(source, flags, describeKeys(backend), write);
}

}  // namespace

int runSnapshotCommand(int argc, char** argv, const raftdaemon::Flags& defaults) {
  raftdaemon::SnapshotArguments arguments =
      raftdaemon::parseSnapshotArguments(argc, argv, kHelp);
  const RestoreOptions options = takeRestoreOptions(arguments.flags);
  if (!arguments.isRestore && (options.markCompacted || options.bumpRevision > 0)) {
    fail("snapshot status does not accept --bump-revision or --mark-compacted",
         "give only the backup or the data directory");
  }
  if (!options.error.empty()) fail(options.error, options.remedy);
  raftdaemon::rejectFlagsOfStatus(arguments);
  const raftdaemon::Flags flags =
      arguments.isRestore ? raftdaemon::parseRestoreFlags(arguments, defaults) : defaults;
  backend::Backend backend([](raft::Index entry, Error why) {
    fail(text("entry ", entry, " can't be applied: ", why.message()),
         "use the newest raftetcd that any member has run");
  });
#if STAGE >= AUTH
  backend.setAuthHooks(passwordHooks(flags.auth.bcryptCost));
#endif
  const auto last = read(arguments, flags, options.skipHashCheck, backend);
  if (arguments.isRestore) {
    restore(arguments.source, flags, options.bumpRevision, backend);
    return 0;
  }
  if (options.writeOut != "simple") {
    std::puts(statusAs(options.writeOut, arguments.source, backend).c_str());
    return 0;
  }
  std::puts(text(arguments.source, ": ", describeKeys(backend), ", up to entry ",
                 last.index, " of term ", last.term, ", hash ",
                 raft::hex(*backend.stateHash()))
                .c_str());
  return 0;
}

}  // namespace etcdserver
