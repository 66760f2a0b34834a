// Writes, reads and restores backups. Tested by server/recovery/backup_test.cpp.
#include "server/recovery/backup.hpp"

#include <algorithm>
#include <charconv>

#include "base/crc32c.hpp"
#include "base/text.hpp"
#include "raft/confchange/entry.hpp"
#include "rafthttp/format.hpp"
#include "raftpb/codec.hpp"
#include "server/recovery/dry_run.hpp"
#include "server/recovery/recovery.hpp"
#include "server/storage/formats.hpp"
#include "server/storage/member.hpp"
#include "server/storage/state.hpp"
#include "wal/files.hpp"

namespace server {
namespace {

constexpr std::string_view kFirstWords = "raftkv backup ";

// The header has the size and the checksum, so a reader verifies by recomputing it.
std::string headOf(std::string_view bytes) {
  const std::string sum = raft::hex(base::crc32c(0, bytes));
  return base::text(kFirstWords, "1: ", bytes.size(), " bytes, sum ", sum, "\n");
}

}  // namespace

std::string backupOf(const raftpb::Snapshot& state) {
  const std::string bytes = marshal(state);
  return headOf(bytes) + bytes;
}

Result<raftpb::Snapshot> readBackup(std::string_view file) {
  if (!file.starts_with(kFirstWords)) {
    return make_error_code(std::errc::invalid_argument);
  }
  const std::size_t end = std::min(file.find('\n'), file.size() - 1) + 1;
  const std::string_view bytes = file.substr(end);
  raftpb::Snapshot state;
  if (file.substr(0, end) != headOf(bytes) || unmarshal(bytes, state)) {
    return make_error_code(std::errc::illegal_byte_sequence);
  }
  return state;
}

Result<raft::NodeId> memberIdOf(fs::Directory& directory) {
  const Result<Identity> identity = loadIdentity(directory);
  if (identity) return identity->id;
  if (rafthttp::isNewerFormat(identity.error())) return identity.error();
  const Result<LogScan> log = scanLog(directory);
  if (!log) return log.error();
  const std::string& metadata = log->metadata;  // it ends with "member ID"
  const std::string_view digits =
      std::string_view(metadata).substr(metadata.rfind(' ') + 1);
  raft::NodeId id = raft::kNone;
  std::from_chars(digits.data(), digits.data() + digits.size(), id);
  if (id == raft::kNone) return identity.error();
  return id;
}

// Entries beyond the local commit index are applied too. The leader may have acknowledged
// them to a client and failed before this member learned that they were committed.
// (etcd's --force-new-cluster drops them.)
Result<raftpb::Snapshot> readMember(fs::Directory& directory, Application& application) {
  const Result<raft::NodeId> id = memberIdOf(directory);
  if (!id) return id.error();
  const auto names = directory.names();
  if (!names) return names.error();
  const auto isLog = [](const std::string& name) { return wal::isOwnName(name, ".wal"); };
  if (std::ranges::none_of(*names, isLog)) {  // or a new log would be created
    return make_error_code(std::errc::no_such_file_or_directory);
  }
  Result<Diagnosis> found = diagnose(directory, *id, wal::kSegmentSize);
  if (!found) return found.error();
  if (found->damage) return found->damage->error;
  // The directory may be the only copy of the data, so nothing in it is repaired.
  DryRunDirectory source(directory, found->log.segment, found->log.validBytes);
  Cluster cluster;
  State state(cluster, application);
  Result<Member> member = openDiagnosed(source, *std::move(found), *id, state);
  if (!member) return member.error();
  if (const Error error = Formats(application.newestFormat()).open(*member)) return error;
  const auto log = member->config().storage;
  const raft::Index last = log->lastIndex();
  for (raft::Index next = member->handedOver() + 1; next <= last;) {
    constexpr std::uint64_t kAtATime = 1U << 20U;
    const auto entries = log->entries(next, last + 1, kAtATime);
    if (!entries) return entries.error();
    for (const raftpb::Entry& entry : *entries) {
      const bool isOurs = !raft::confchange::changeIn(entry) && !entry.data.empty();
      if (isOurs) state.apply(entry);
      next = entry.index + 1;
    }
  }
  return raftpb::Snapshot{.data = state.save(),
                          .metadata = {.index = last, .term = *log->term(last)}};
}

Result<std::vector<MemberInfo>> membersFor(const raftpb::Snapshot& state,
                                           std::string_view cluster,
                                           std::string_view token) {
  const std::string sum = raft::hex(base::crc32c(0, marshal(state)));
  return initialCluster(cluster, base::text(token, " ", sum));
}

// The identity is saved first, because a member with an identity but no log refuses to
// start.
Error beginWith(const raftpb::Snapshot& state, const std::vector<MemberInfo>& members,
                const Identity& identity, fs::Directory& directory,
                Application& application, std::uint64_t segmentSize) {
  const unsigned format = formatOfState(state.data);
  if (format > rafthttp::kNewestFormat) return rafthttp::newerFormat(format);
  Cluster cluster;
  State begun(cluster, application);
  begun.restore(state.data);
  Cluster now;
  raftpb::ConfState voters;
  for (const MemberInfo& member : members) {
    const auto type = raftpb::ConfChangeType::ConfChangeAddNode;
    now.apply(
        {.changes = {{.type = type, .nodeId = member.id}}, .context = toJson(member)});
    voters.voters.push_back(member.id);
  }
  cluster.restore(now.save());
  raftpb::SnapshotMetadata at = state.metadata;
  at.confState = voters;
  const raftpb::Snapshot snapshot{.data = begun.save(), .metadata = at};

  if (const Error error = saveIdentity(directory, identity)) return error;
  Result<Member> member =
      Member::open(directory, identity.id, begun, {.segmentSize = segmentSize});
  if (!member) return member.error();
  if (!member->isNew()) return make_error_code(std::errc::file_exists);
  const raft::Ready rd{.hardState = raft::HardState{.term = at.term, .commit = at.index},
                       .snapshot = std::make_shared<const raftpb::Snapshot>(snapshot)};
  return member->carryOut(
      rd, [](const raftpb::Message&) {},
      [](const raftpb::ConfChangeV2&) { return raftpb::ConfState(); });
}

}  // namespace server
