// From a database to a directory. Tested by `./book test --only api`.
#include "etcdserver/restore.hpp"

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <string>
#include <string_view>
#include <vector>

#include "backend/backend.hpp"
#include "base/text.hpp"
#include "bolt/error.hpp"
#include "etcdserver/backup_file.hpp"
#include "fs/posix.hpp"
#include "kv/process.hpp"
#include "kv/refusal.hpp"
#include "kv/who_we_are.hpp"
#include "server/backup.hpp"
#include "server/state.hpp"

namespace etcdserver {
namespace {

using base::Error;
using base::Result;
using base::text;
using kv::fail;

// A backup may lie where nothing can be written, and is nobody's alone.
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

// Removes --skip-hash-check, which is not a flag of a member, and returns its value.
bool takeSkipHashCheck(std::vector<char*>& arguments) {
  bool isSet = false;
  std::erase_if(arguments, [&](std::string_view argument) {
    const bool isOn =
        argument == "--skip-hash-check" || argument == "--skip-hash-check=true";
    if (!isOn && argument != "--skip-hash-check=false") return false;
    isSet = isOn;
    return true;
  });
  return isSet;
}

// The lock is the one that a running member has.
Error readDirectory(const std::string& path, backend::Backend& backend) {
  const auto directory = fs::openDirectory(path);
  if (!directory) return directory.error();
  if (!(*directory)->open("program")) return bolt::Errc::Invalid;
  const auto lock = (*directory)->open("lock");
  return lock ? server::readMember(**directory, backend).error() : lock.error();
}

void read(const std::string& source, bool skipsHashCheck, backend::Backend& backend) {
  std::error_code ignored;
  const Error why = std::filesystem::is_directory(source, ignored)
                        ? readDirectory(source, backend)
                        : readFile(source, skipsHashCheck, backend);
  if (!why) return;
  std::string mend =
      "give what `etcdctl snapshot save` has written, or raftetcd's --data-dir";
  if (why == bolt::Errc::Damaged) mend = "take another backup";
  if (why == bolt::Errc::AuthEnabled) mend = "save it after `etcdctl auth disable`";
  if (why == std::errc::device_or_resource_busy) mend = "stop the member first";
  fail(text(source, ": ", why.message()), mend);
}

// The log goes on where the old one ended: the state skips what it thinks it has.
Error begin(const kv::Process& process, backend::Backend& backend) {
  server::Cluster nobody;
  raftpb::Snapshot state{.data = server::State(nobody, backend).save()};
  backend.read([&](const apply::State& old) {
    state.metadata.index = std::max<raft::Index>(old.consistentIndex, 1);
    state.metadata.term = std::max<raft::Term>(old.term, 1);
  });
  const kv::Flags& flags = process.flags;
  const std::string token = text(flags.initialClusterToken, " ", *backend.stateHash());
  const auto members =
      kv::readCluster(flags, server::membersFor(state, flags.initialCluster, token));
  const server::Identity identity =
      kv::toldByFlags(flags, members, {.urls = {kv::ownPeerUrl(flags, members)}});
  const Error error =
      snap::saveState(process.directory(), state.metadata, backend.saveFile());
  return error
             ? error
             : server::beginWith(state, members, identity, process.directory(), backend);
}

}  // namespace

int runSnapshotCommand(int argc, char** argv, const kv::Flags& defaults) {
  if (argc < 4 || std::string_view(argv[2]) != "restore" || *argv[3] == '-') {
    fail("this is no command",
         "write: raftetcd snapshot restore FILE --name NAME "
         "--initial-cluster NAME=http://host:port");
  }
  std::vector<char*> arguments(argv + 3, argv + argc);  // the source, then the flags
  backend::Backend backend([](raft::Index entry, Error why) {
    fail(text("entry ", entry, " can't be applied: ", why.message()),
         "restore with the newest raftetcd that any member has run");
  });
  read(argv[3], takeSkipHashCheck(arguments), backend);
  const kv::Process process(static_cast<int>(arguments.size()), arguments.data(),
                            defaults);
  const std::string& directory = process.flags.dataDir;
  const auto names = process.directory().names();
  if (!names || names->size() > 2) {  // the lock, and whose it is
    fail(text("--data-dir ", directory, " is not empty"), "give a new one");
  }
  if (const Error error = begin(process, backend)) {
    fail(text("--data-dir ", directory, ": ", error.message()),
         "delete it, and try again");
  }
  const auto revision = backend.read([](auto& state) { return state.kv.currentRev(); });
  std::puts(text(process.flags.name, " begins at revision ", revision,
                 ": start it with these flags and --initial-cluster-state existing")
                .c_str());
  return 0;
}

}  // namespace etcdserver
