// Writes the marker files of a restore, and checks a directory that may have them. Tested
// by server/recovery/restored_test.cpp and `./book test --only remedies`.
#include "server/recovery/restored.hpp"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <utility>
#include <vector>

#include "rafthttp/client_pool.hpp"
#include "server/recovery/dry_run.hpp"
#include "server/recovery/no_application.hpp"
#include "server/recovery/recovery.hpp"
#include "server/storage/member.hpp"
#include "server/storage/state.hpp"
#include "wal/wal.hpp"

namespace server {
namespace {

constexpr const char* kIncomplete = "restoring";
constexpr const char* kComplete = "restored";

bool contains(const fs::Directory& directory, const char* name) {
  const auto names = directory.names();
  return names && std::ranges::binary_search(*names, name);
}

// A member publishes its client URLs through the log when it first runs.
bool hasRun(const MemberInfo& member) {
  return member.isPromoted || !member.clientUrls.empty();
}

bool hasRun(const std::vector<MemberInfo>& members, raft::NodeId id) {
  const auto member = std::ranges::find(members, id, &MemberInfo::id);
  return member != members.end() && hasRun(*member);
}

struct OwnView {
  std::vector<MemberInfo> members = {};  // after all committed entries
  std::vector<MemberInfo> latest = {};   // after all entries
  bool isUnused = false;                 // the log is as the restore wrote it
};

std::optional<OwnView> readOwnView(fs::Directory& directory, raft::NodeId id,
                                   const Diagnosis* diagnosis) {
  Result<Diagnosis> found = diagnosis ? Result<Diagnosis>(*diagnosis)
                                      : diagnose(directory, id, wal::kSegmentSize);
  if (!found || found->damage) return std::nullopt;  // the start reports that later
  DryRunDirectory dryRun(directory, found->log.segment, found->log.validBytes);
  NoApplication none;
  Cluster cluster;
  State state(cluster, none);
  const Result<Member> member = openDiagnosed(dryRun, *std::move(found), id, state);
  if (!member) return std::nullopt;
  if (member->isNew()) return OwnView();
  const auto log = member->config().storage;
  OwnView view{.members = membersAfter(*log, cluster.save())};
  const raft::Index last = log->lastIndex();
  replayMembers(*log, cluster, [&](const auto& change) { cluster.apply(change); });
  view.latest = cluster.members();
  view.isUnused =
      last < log->firstIndex() &&
      log->initialState().hardState.term == *log->term(last) &&
      std::ranges::none_of(view.members, [](const MemberInfo& m) { return hasRun(m); });
  return view;
}

}  // namespace

Error restoreAtomically(fs::Directory& directory, const std::function<Error()>& write) {
  if (const Error error = directory.create(kIncomplete).error()) return error;
  if (const Error error = directory.sync()) return error;
  if (const Error error = write()) return error;
  if (const Error error = directory.sync()) return error;
  if (const Error error = directory.rename(kIncomplete, kComplete)) return error;
  return directory.sync();
}

bool isRestoreIncomplete(const fs::Directory& directory) {
  return contains(directory, kIncomplete);
}

bool wasRestored(const fs::Directory& directory) {
  return contains(directory, kComplete);
}

bool isUnusedRestore(fs::Directory& directory, raft::NodeId id,
                     const Diagnosis* diagnosis) {
  if (!wasRestored(directory)) return false;
  const std::optional<OwnView> view = readOwnView(directory, id, diagnosis);
  return view && view->isUnused;
}

// The stored commit index may lag after a crash, and the only member of a cluster commits
// every entry that it has. Server::start still knows only the committed URLs.
std::optional<std::vector<MemberInfo>> storedMembers(fs::Directory& directory,
                                                     raft::NodeId id,
                                                     const Diagnosis* diagnosis) {
  std::optional<OwnView> view = readOwnView(directory, id, diagnosis);
  if (!view) return std::nullopt;
  const auto self = std::ranges::find(view->latest, id, &MemberInfo::id);
  const bool isAlone = view->members.size() == 1 && view->members.front().id == id;
  if (!isAlone || self == view->latest.end()) return std::move(view->members);
  for (const std::string& url : view->members.front().peerUrls) {
    if (std::ranges::count(self->peerUrls, url) == 0) self->peerUrls.push_back(url);
  }
  return std::move(view->latest);
}

// A committed entry is stored on a majority of the voters. If a majority of the other
// voters lacks the entry that published this member, they have a different log.
RestoreConflict findRestoreConflict(fs::Directory& directory, const Identity& identity,
                                    rafthttp::Config peer, const Diagnosis* diagnosis) {
  if (!wasRestored(directory)) return RestoreConflict::None;
  const std::optional<OwnView> own = readOwnView(directory, identity.id, diagnosis);
  if (!own) return RestoreConflict::None;
  peer.clusterId = identity.clusterId;
  std::vector<MemberInfo> voters = own->members;
  std::erase_if(voters, [&](const MemberInfo& each) {
    return each.id == identity.id || each.isLearner;
  });
  const auto hasRecord = [&](const auto& theirs) { return hasRun(theirs, identity.id); };
  auto lists = askEachForMembers(voters, peer);
  // One record settles the question. Without one, a restart must wait for slow peers too.
  if (!own->isUnused && std::ranges::none_of(lists, hasRecord)) {
    lists = askEachForMembers(voters, withPeerWait(peer, rafthttp::PeerWait::Full));
  }
  std::size_t withoutRecord = 0;
  for (const std::vector<MemberInfo>& theirs : lists) {
    if (hasRecord(theirs)) {
      return own->isUnused ? RestoreConflict::PeersAreOlder : RestoreConflict::None;
    }
    // A peer that knows other members is merely behind or ahead of this member.
    if (std::ranges::equal(theirs, own->members, {}, &MemberInfo::id, &MemberInfo::id)) {
      ++withoutRecord;
    }
  }
  const bool isDenied =
      hasRun(own->members, identity.id) && withoutRecord > voters.size() / 2;
  return isDenied ? RestoreConflict::PeersAreNewer : RestoreConflict::None;
}

}  // namespace server
