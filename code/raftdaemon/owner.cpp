// Tested by raftdaemon/data_dir_test.cpp and `./book test --only remedies`.
#include "raftdaemon/owner.hpp"

#include <algorithm>
#include <filesystem>
#include <sstream>
#include <vector>

#include "base/text.hpp"
#include "fs/replace.hpp"
#include "rafthttp/format.hpp"
#include "rafthttp/incoming.hpp"
#include "raftpb/codec.hpp"
#include "wal/files.hpp"
#include "wal/record.hpp"

namespace raftdaemon {
namespace {

constexpr const char* kGuardFile = "proxy";
constexpr const char* kOldGuardFile = "member";
constexpr std::string_view kGuardPrefix = "etcd-guard ";  // then the format and an ID
constexpr int kGuardFormat = 1;

// Recognizes raftkv's format 1, which has no mark and can no longer change: a request ID,
// and for each change a byte that says whether a value follows the key.
bool isRaftkvRequest(std::string_view data) {
  rafthttp::Incoming in;
  in.add(data);
  if (!in.number()) return false;
  while (const auto hasValue = in.byte()) {
    if (*hasValue > 1 || !in.frame() || (*hasValue == 1 && !in.frame())) return false;
  }
  return true;
}

Owner ownerOfEntry(std::string_view record) {
  raftpb::Entry entry;
  if (unmarshal(record, entry) || entry.type != raftpb::EntryType::EntryNormal ||
      entry.data.empty()) {
    return Owner::Unknown;
  }
  const std::string_view data = entry.data.view();
  if (rafthttp::formatOf(data) > 1 || isRaftkvRequest(data)) {
    return Owner::RaftkvOrWitness;
  }
  // A witness publishes its name with one of etcd's requests even in a raftkv cluster.
  // That request starts with the tag of protobuf field 1: see
  // server/membership/attributes.cpp.
  return data.front() == '\x08' ? Owner::Unknown : Owner::RaftetcdOrWitness;
}

// Our metadata is "member ID", and only raftkv puts a format mark in front of it.
Owner ownerOfMetadata(std::string_view metadata) {
  if (metadata.starts_with("member ")) return Owner::Unknown;
  return rafthttp::formatOf(metadata) > 1 ? Owner::Raftkv : Owner::Etcd;
}

// Reads as far as the log is valid. Recovery reports damage later, with more detail.
Owner ownerOfLog(fs::Directory& directory, const std::vector<std::string>& names) {
  Owner owner = Owner::Unknown;
  for (const std::string& name : names) {
    if (!wal::isOwnName(name, ".wal")) continue;
    const auto file = directory.open(name);
    const auto size = file ? (*file)->size() : file.error();
    auto bytes = size ? (*file)->read(0, *size) : size.error();
    if (!bytes) continue;
    wal::Decoder decoder;
    decoder.open(*std::move(bytes), true);
    for (auto next = decoder.decode(); next && *next; next = decoder.decode()) {
      const wal::Record& record = **next;
      if (record.type == wal::RecordType::MetadataType) {
        const Owner certain = ownerOfMetadata(record.data);
        if (certain != Owner::Unknown) return certain;
      }
      if (record.type == wal::RecordType::EntryType && owner == Owner::Unknown) {
        owner = ownerOfEntry(record.data);
      }
    }
  }
  return owner;
}

std::optional<raft::NodeId> readGuard(fs::Directory& directory, const char* name) {
  constexpr std::size_t kMaxLineBytes = 64;
  const auto file = directory.open(name);
  const auto start = file ? (*file)->read(0, kMaxLineBytes) : file.error();
  if (!start || !start->starts_with(kGuardPrefix)) return std::nullopt;
  int format = 0;
  raft::NodeId restored = raft::kNone;
  std::istringstream(start->substr(kGuardPrefix.size())) >> format >> std::hex >>
      restored;
  return format == kGuardFormat ? restored : raft::kNone;
}

}  // namespace

base::Result<Ownership> findOwner(fs::Directory& directory) {
  const auto names = directory.names();
  if (!names) return names.error();
  const auto has = [&](const char* name) {
    return std::ranges::binary_search(*names, name);
  };
  const auto hasOwn = [&](std::string_view suffix) {
    return std::ranges::any_of(
        *names, [&](const auto& name) { return wal::isOwnName(name, suffix); });
  };
  const bool hasLog = hasOwn(".wal") || hasOwn(".snap");
  // Earlier releases of raftkv could start inside etcd's directory, and have data there.
  const bool mayBeEtcds = !has("identity");
  const bool hasEtcdData = mayBeEtcds && has("member") && !readOldGuard(directory);
  // etcd may have started where one of our programs had left files without data.
  if (hasEtcdData && !hasLog) return Ownership{Owner::Etcd, "member/snap/db"};
  if (has("raftembed.owner")) return Ownership{Owner::Application};
  if (has("raftkv.owner")) return Ownership{Owner::Raftkv};
  if (has("raftwitness.owner")) return Ownership{Owner::Raftwitness};
  if (has("raftetcd.owner") || has("program")) return Ownership{Owner::Raftetcd};
  if (mayBeEtcds) {
    if (hasEtcdData) return Ownership{Owner::Etcd, "member/snap/db"};
    if (has("snap") && has("wal")) return Ownership{Owner::Etcd, "snap/db"};
    if (has("db")) return Ownership{Owner::Etcd, "db"};
  }
  if (!hasLog) return Ownership{Owner::None};
  const Owner owner = ownerOfLog(directory, *names);
  if (owner == Owner::Etcd && mayBeEtcds) return Ownership{owner, "../snap/db"};
  if (owner != Owner::Unknown && owner != Owner::Etcd) return Ownership{owner};
  if (hasOwn(".snap.db")) return Ownership{Owner::RaftetcdOrWitness};
  return Ownership{hasOwn(".snap") ? Owner::RaftkvOrWitness : Owner::Unknown};
}

base::Error saveOwner(fs::Directory& directory, std::string_view program) {
  const base::Error error = directory.create(base::text(program, ".owner")).error();
  if (error == std::errc::file_exists) return {};
  return error ? error : directory.sync();
}

base::Error saveGuard(fs::Directory& directory) {
  const auto names = directory.names();
  if (!names) return names.error();
  if (!std::ranges::binary_search(*names, kGuardFile)) {
    const std::string content = base::text(
        kGuardPrefix, kGuardFormat, " 0\n",
        "This is not etcd's data directory. Without this file, etcd would start here "
        "with no data.\nTo run etcd on raftetcd's data, see `raftetcd convert to-etcd "
        "--help`.\n");
    if (const auto error = fs::replaceFile(directory, kGuardFile, content)) return error;
  }
  if (!readOldGuard(directory) || !readGuard(directory, kGuardFile)) return {};
  // An earlier start may have crashed before the new guard's name was durable.
  if (const base::Error error = directory.sync()) return error;
  if (const base::Error error = directory.remove(kOldGuardFile)) return error;
  return directory.sync();
}

std::optional<raft::NodeId> readOldGuard(fs::Directory& directory) {
  return readGuard(directory, kOldGuardFile);
}

MemberFolder inspectMemberFolder(const std::string& path) {
  using Walk = std::filesystem::recursive_directory_iterator;
  const std::string folder = path + "/member";
  std::error_code error;
  if (!std::filesystem::is_directory(folder, error)) return MemberFolder::Absent;
  Walk walk(folder, std::filesystem::directory_options::follow_directory_symlink, error);
  for (; !error && walk != Walk(); walk.increment(error)) {
    const std::string name = walk->path().filename();
    if (name == "lost+found") walk.disable_recursion_pending();  // only root can read it
    if (name == "db" || name.ends_with(".db") || name.ends_with(".wal") ||
        name.ends_with(".snap")) {
      return MemberFolder::HasData;
    }
  }
  return error ? MemberFolder::HasData : MemberFolder::NoData;
}

}  // namespace raftdaemon
