// Tested by raftdaemon/data_dir_test.cpp and `./book test --only remedies`.
#include "raftdaemon/data_dir.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <optional>
#include <string>

#include "base/text.hpp"
#include "fs/replace.hpp"
#include "raftdaemon/bootstrap.hpp"
#include "raftdaemon/fatal.hpp"
#include "raftdaemon/owner.hpp"
#include "raftdaemon/permissions.hpp"
#include "server/recovery/backup.hpp"
#include "server/recovery/shell_quote.hpp"
#include "server/storage/state_files.hpp"

namespace raftdaemon {
namespace {

using base::text;
using server::shellQuote;

constexpr const char* kFile = "program";
constexpr std::string_view kFormat = "raftetcd 1";
constexpr std::size_t kHeaderBytes = 64;  // enough to identify any of these files

void failIf(base::Error error, const std::string& path, const std::string& file = "") {
  if (!error) return;
  fail(text(file.empty() ? path : file, ": ", error.message()),
       remedyForFilesIn(path, error, "check the disk"));
}

std::string snapshotCommand(Program program, std::string_view command,
                            const std::string& source) {
  return text("`", programName(program), " snapshot ", command, " ", shellQuote(source),
              "`");
}

// Returns the program that has to be used instead of `self`, unless `self` may be right.
std::optional<Program> otherProgram(Owner owner, Program self) {
  const auto unless = [](bool isAllowed, Program program) {
    return isAllowed ? std::nullopt : std::optional(program);
  };
  switch (owner) {
    case Owner::Raftetcd:
      return unless(self == Program::Etcd, Program::Etcd);
    case Owner::Raftkv:
      return unless(self == Program::Kv, Program::Kv);
    case Owner::Raftwitness:
      return unless(self == Program::Witness, Program::Witness);
    case Owner::RaftetcdOrWitness:
      return unless(self != Program::Kv, Program::Etcd);
    case Owner::RaftkvOrWitness:
      return unless(self != Program::Etcd, Program::Kv);
    default:
      return std::nullopt;
  }
}

std::string remedyWith(Program program, const std::string& path,
                       std::string_view command) {
  if (command.empty()) {
    return text("start ", programName(program), " on it, or give another --data-dir");
  }
  if (program == Program::Witness) {
    return "a witness has no store; use another member's data directory, or a backup";
  }
  return "run " + snapshotCommand(program, command, path);
}

void checkProgramFile(fs::Directory& directory, const std::string& path, bool isCertain) {
  const std::string name = text(path, "/", kFile);
  const std::string rewrite = text("run `echo '", kFormat, "' > ", shellQuote(name), "`");
  const auto file = directory.open(kFile);
  if (file.error() == std::errc::no_such_file_or_directory) {
    fail(text(path, "/program is missing"),
         isCertain ? rewrite
                   : text("if raftetcd wrote this directory, ", rewrite,
                          "; otherwise start the program that did"));
  }
  failIf(file.error(), path, name);
  auto content = (*file)->read(0, kHeaderBytes);
  failIf(content.error(), path, name);
  content->resize(content->find_last_not_of(" \r\n") + 1);  // an editor may add some
  if (*content == kFormat) return;
  if (content->empty()) fail(text(path, "/program is empty"), rewrite);
  constexpr std::string_view kPrefix = "raftetcd ";
  const bool namesFormat =
      content->starts_with(kPrefix) && (*content)[kPrefix.size()] != '0' &&
      content->find_first_not_of("0123456789", kPrefix.size()) == std::string::npos;
  if (!namesFormat) fail(text(path, "/program is damaged"), rewrite);
  fail(text(path, "/program names a format that is newer than this raftetcd"),
       text("use the newer raftetcd; if none has run here, the file is damaged: ",
            rewrite));
}

// raftetcd writes `program` before it contacts its peers. If that start fails, the file
// must not keep another program from using a directory that has no data.
bool hasOnlyProgramFile(fs::Directory& directory) {
  const auto names = directory.names();
  const auto isLeftover = [](const auto& name) {
    return name == kFile || name == "lock";
  };
  if (!names || !std::ranges::all_of(*names, isLeftover)) return false;
  const auto file = directory.open(kFile);
  const auto content = file ? (*file)->read(0, kHeaderBytes) : file.error();
  return content && *content == text(kFormat, "\n");
}

// Only raftetcd has the file. The caller has checked that the directory is this
// program's.
base::Error updateProgramFile(const Flags& flags, fs::Directory& directory) {
  const bool exists = static_cast<bool>(directory.open(kFile));
  if (exists == flags.servesEtcd()) return {};
  if (exists) return directory.remove(kFile);
  return fs::replaceFile(directory, kFile, text(kFormat, "\n"));
}

// Restore procedures that are written for etcd move only `member` into the data
// directory, which would then start with its old data or with none. A directory without
// an identity and a log may still have an owner, from a start that has failed.
void rejectMovedGuard(fs::Directory& directory, const std::string& path, Owner owner) {
  const auto restored = readOldGuard(directory);
  if (!restored) return;
  const auto identity = server::loadIdentity(directory);
  const bool isOwn = identity ? *restored == raft::kNone || *restored == identity->id
                              : hasRaftState(directory);
  if (owner != Owner::None && isOwn) return;
  fail(text(path, "/member is from another data directory, and contains no data"),
       text("move the whole directory, not only `member`; to use ", path,
            " as it is, delete that file"));
}

}  // namespace

void rejectForeignDirectory(const Flags& flags, fs::Directory& directory,
                            const std::string& path, std::string_view command) {
  if (hasOnlyProgramFile(directory)) return;
  const auto found = findOwner(directory);
  failIf(found.error(), path);
  const Owner owner = found->owner;
  if (owner == Owner::Application) {
    fail(text(path, " belongs to a program that embeds a replica"),
         "use that program, or give another directory");
  }
  if (owner == Owner::Etcd) {
    if (inspectMemberFolder(path) == MemberFolder::NoData) {
      fail(text(path, "/member is a directory without data"),
           text("if it should have etcd's data, check its volume; otherwise move it out "
                "of ",
                path));
    }
    const auto database = std::filesystem::path(path) / found->etcdDatabase;
    const std::string instead =
        snapshotCommand(Program::Etcd, command.empty() ? "restore" : command, database);
#if STAGE >= JOIN_ETCD
    const bool isWhole = found->etcdDatabase == "member/snap/db";
    if (flags.servesEtcd() && command.empty() && isWhole) {
      fail(text(path, " belongs to etcd"),
           text("to continue as the same member, stop etcd and run `raftetcd convert ",
                "from-etcd ", shellQuote(path), " --data-dir NEW`; to create a new ",
                "cluster from etcd's keys, run ", instead));
    }
#endif
    fail(text(path, " belongs to etcd"),
         text(command.empty() ? "give another --data-dir; " : "",
              "to read etcd's keys, stop etcd and run ", instead));
  }
  const bool mayBeWitness =
      owner == Owner::RaftetcdOrWitness || owner == Owner::RaftkvOrWitness;
  if (const auto other = otherProgram(owner, programOf(flags))) {
    const char* alternative = mayBeWitness ? " or raftwitness" : "";
    fail(text(path, " belongs to ", programName(*other), alternative),
         remedyWith(*other, path, command));
  }
  if (flags.servesEtcd() && owner != Owner::None) {
    checkProgramFile(directory, path, owner == Owner::Raftetcd);
  }
  if (command.empty()) rejectMovedGuard(directory, path, owner);
}

void rejectForeignBackup(const Flags& flags, const std::string& path,
                         std::string_view command) {
  std::error_code ignored;
  if (!std::filesystem::is_regular_file(path, ignored)) return;  // a pipe is read once
  std::string header(kHeaderBytes, '\0');
  std::ifstream(path, std::ios::binary).read(header.data(), std::ssize(header));
  if (!flags.servesEtcd() && server::databaseSize(header)) {
    fail(text(path, " is a database of etcd or raftetcd"),
         remedyWith(Program::Etcd, path, command));
  }
  if (flags.servesEtcd() &&
      server::readBackup(header).error() != std::errc::invalid_argument) {
    fail(text(path, " is a backup of raftkv"), remedyWith(Program::Kv, path, command));
  }
}

void checkDataDirOwner(const Flags& flags, fs::Directory& directory) {
  rejectForeignDirectory(flags, directory, flags.dataDir, "");
  failIf(updateProgramFile(flags, directory), flags.dataDir);
}

base::Error claimDirectory(const Flags& flags, fs::Directory& directory) {
  if (const base::Error error = updateProgramFile(flags, directory)) return error;
  const base::Error error = saveOwner(directory, programName(programOf(flags)));
  if (error) return error;
  // The guard would keep etcd from its own data.
  const bool hasEtcdData =
      directory.open("member").error() == std::errc::is_a_directory &&
      inspectMemberFolder(flags.dataDir) == MemberFolder::HasData;
  return hasEtcdData ? base::Error() : saveGuard(directory);
}

}  // namespace raftdaemon
