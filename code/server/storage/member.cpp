// Opens a member's storage, processes its Readies and takes its snapshots. Tested by
// server/storage/member_test.cpp.
#include "server/storage/member.hpp"

#include <algorithm>
#include <system_error>
#include <tuple>
#include <utility>

#include "base/check.hpp"
#include "base/text.hpp"
#include "raft/confchange/entry.hpp"

namespace server {
namespace {

bool contains(const raftpb::ConfState& members, raft::NodeId id) {
  const auto has = [id](const std::vector<raft::NodeId>& some) {
    return std::ranges::find(some, id) != some.end();
  };
  return has(members.voters) || has(members.learners) || has(members.votersOutgoing);
}

// A leader appends a membership change only after it has applied the previous one, so all
// changes but the newest are committed.
raft::Index committedChanges(const raftpb::Entries& entries) {
  raft::Index newest = 0;
  raft::Index before = 0;
  for (const raftpb::Entry& entry : entries) {
    if (raft::confchange::changeIn(entry)) before = std::exchange(newest, entry.index);
  }
  return before;
}

// Entries are written before their hard state, so a power cut can leave them without it.
// This function infers the lost term and commit index from the entries.
raftpb::HardState completed(raftpb::HardState state, const raftpb::Entries& entries) {
  const raft::Term term = entries.empty() ? 0 : entries.back().term;
  if (term > state.term) state = {.term = term, .commit = state.commit};
  if (state.commit == 0) return state;  // the founding changes may be incomplete
  state.commit = std::max(state.commit, committedChanges(entries));
  return state;
}

#if STAGE >= SERVER
// A follower also responds to a new commit index, but that response only repeats an
// earlier acknowledgement. If the earlier one was lost, the leader's next heartbeat
// recovers it.
bool repeatsItself(const raft::Ready& rd) {
  const auto isKnown = [&](const raftpb::Message& m) {
    return m.type == raftpb::MessageType::MsgAppResp && !m.reject &&
           m.index <= rd.hardState->commit;
  };
  const bool hasNews = rd.softState || rd.snapshot || !rd.entries.empty();
  return !hasNews && rd.hardState && std::ranges::all_of(rd.messages, isKnown);
}

#endif
}  // namespace

Result<Member> Member::open(fs::Directory& directory, raft::NodeId id,
                            Application& application, Limits limits) {
  snap::Found found;
  const std::string metadata = base::text("member ", id);
  auto disk = snap::DiskStorage::create(directory, metadata, limits.segmentSize);
  if (!disk && disk.error() == std::errc::file_exists) {
    disk = snap::DiskStorage::open(directory, found, limits.segmentSize);
    if (disk && !found.metadata.ends_with(metadata)) {
      return make_error_code(wal::Errc::MetadataConflict);
    }
  }
#if STAGE >= SERVER
  return load(std::move(disk), std::move(found), id, application, limits);
}

Result<Member> Member::load(Result<snap::DiskStorage> disk, snap::Found found,
                            raft::NodeId id, Application& application, Limits limits) {
#endif
  if (!disk) return disk.error();

  Member member(id, application, limits, *std::move(disk));
  raft::MemoryStorage log;
  if (found.snapshot.metadata.index != 0) {
    std::ignore = log.applySnapshot(found.snapshot);  // cannot fail: the log is empty
    member.restore(found.snapshot);
#if STAGE >= SERVER
    const Error error = member.restoreFile(found.snapshot.metadata);
    if (error) return error;
#endif
  }
  // Entries without a hard state come from an interrupted first start.
  if (found.state != raftpb::HardState()) {
    const raftpb::HardState state = completed(found.state, found.entries);
    if (state != found.state) {
      if (const Error error = member.disk_.save(state, {})) return error;
    }
    log.setHardState(state);
    log.append(std::move(found.entries));
  }
  member.log_ = std::make_shared<Log>(std::move(log));
  return member;
}

raft::Config Member::config() const {
  return {.id = id_, .storage = log_};
}

bool Member::isNew() const {
  return log_->initialState().hardState == raftpb::HardState();
}

Error Member::write(const raft::Ready& rd) {
  const raftpb::HardState state = rd.hardState.value_or(raftpb::HardState());
  const raftpb::Snapshot snapshot = rd.snapshot ? *rd.snapshot : raftpb::Snapshot();
  if (const Error error = disk_.save(state, rd.entries, snapshot)) return error;
#if STAGE >= SERVER
  log_->save(rd);
  dropCompactedEntries(rd.entries);
#else
  if (rd.snapshot) {
    const Error refused = log_->applySnapshot(snapshot);
    RAFT_CHECK(!refused, "a node asks for no snapshot that it has");
  }
  if (!rd.entries.empty()) log_->append(rd.entries);
  if (rd.hardState) log_->setHardState(state);
#endif
  return {};
}

Error Member::apply(const raft::Ready& rd, const ApplyConfChange& applyConfChange) {
  if (rd.snapshot) restore(*rd.snapshot);
  for (const raftpb::Entry& entry : rd.committedEntries) {
    if (const auto change = raft::confchange::changeIn(entry)) {
      raftpb::ConfState members = applyConfChange(*change);
      if (members.voters.empty()) return {};  // the next Ready has a snapshot
      setMembers(std::move(members));
    } else if (!entry.data.empty()) {  // a new leader's first entry is empty
      application_->apply(entry);
    }
    applied_ = entry.index;
  }
#if STAGE >= SEAT
  if (!limits_.makesSnapshots) return {};
#endif
  return needsSnapshot() ? makeSnapshot() : Error();
}

void Member::restore(const raftpb::Snapshot& snapshot) {
  application_->restore(snapshot.data);
  applied_ = snapshot.metadata.index;
  setMembers(snapshot.metadata.confState);
}

void Member::setMembers(raftpb::ConfState members) {
  isRemoved_ = (isRemoved_ || contains(members_, id_)) && !contains(members, id_);
  members_ = std::move(members);
}

// A new member can use neither a compacted log nor a snapshot that does not list it.
bool Member::needsSnapshot() const {
#if STAGE >= SERVER
  if (disk_.isSavingAside()) return false;  // the next Ready checks again
#endif
  const auto snapshot = log_->snapshot();
  const auto& [members, index, term] = snapshot->metadata;
  const bool isIncomplete = log_->firstIndex() > 1 && members != members_;
  return isIncomplete || applied_ - index >= limits_.snapshotCount;
}

// Some entries stay in memory for followers that are slightly behind. A follower that is
// further behind receives the snapshot.
Error Member::makeSnapshot() {
  const auto snapshot = log_->createSnapshot(applied_, members_, application_->save());
  RAFT_CHECK(snapshot, "a snapshot is of what was applied since the last one");
#if STAGE >= SERVER
  if (const Error error = writeSnapshot(*snapshot)) return error;
#else
  if (const Error error = disk_.save({}, {}, *snapshot)) return error;
#endif
  if (applied_ > limits_.catchUpEntries) {
    // This fails only if the log was compacted that far already.
    std::ignore = log_->compact(applied_ - limits_.catchUpEntries);
  }
  return {};
}

#if STAGE >= SERVER
// One Ready may hold a hundred acknowledgements. Only the last is sent. It normally
// implies the earlier ones, and otherwise Raft treats those as lost messages.
void Member::sendAll(const std::vector<raftpb::Message>& messages, const Send& send) {
  const auto isAnswer = [](const raftpb::Message& m) {
    return m.type == raftpb::MessageType::MsgAppResp;
  };
  const auto last = std::find_if(messages.rbegin(), messages.rend(), isAnswer);
  for (const raftpb::Message& m : messages) {
    if (isAnswer(m) && &m != &*last) continue;
    if (m.type == raftpb::MessageType::MsgSnap) {
      snapshots_.push_back(m);  // its state may be in a file
    } else {
      send(m);
    }
  }
}

// A leader sends its entries while it writes them. That is safe because its own copy
// counts towards the quorum only after the write.
Error Member::persist(const raft::Ready& rd, const Send& send) {
  if (rd.softState) {
    isLeader_ = rd.softState->raftState == raft::StateType::StateLeader;
  }
  if (const Error error = syncRemovalOfSecondVoter(rd)) return error;
  if (isLeader_) sendAll(rd.messages, send);
  if (const Error error = write(rd)) return error;
  if (!isLeader_ && !repeatsItself(rd)) sendAll(rd.messages, send);
  if (rd.snapshot) snapshots_.clear();  // from an old term; files may be gone
  return sendSnapshots(send);
}

Error Member::carryOut(const raft::Ready& rd, const Send& send,
                       const ApplyConfChange& applyConfChange) {
  const std::string_view file =
      rd.snapshot ? application_->fileIn(rd.snapshot->data) : "";
  if (!file.empty()) {
    const Result<raft::Ready> rest = saveReceivedFile(rd, file.size());
    if (!rest) return rest.error();
    RAFT_CHECK(application_->fileIn(rest->snapshot->data).empty(),
               "the file is taken out once");
    return carryOut(*rest, send, applyConfChange);
  }
  if (const Error error = persist(rd, send)) return error;
  if (const Error error = apply(rd, applyConfChange)) return error;
  return rd.snapshot ? restoreFile(rd.snapshot->metadata) : Error();
}

#endif
Error carryOut(raft::RawNode& node, Member& member,
               const std::function<void(const raftpb::Message&)>& send) {
  while (node.hasReady()) {
    const raft::Ready rd = node.ready();
#if STAGE >= SERVER
    const Error error = member.carryOut(
        rd, send, [&](const auto& change) { return node.applyConfChange(change); });
#else
    if (const Error error = member.write(rd)) return error;
    for (const raftpb::Message& m : rd.messages) send(m);
    const Error error = member.apply(rd, [&](const raftpb::ConfChangeV2& change) {
      return node.applyConfChange(change);
    });
#endif
    if (error) return error;
    node.advance(rd);
  }
  return {};
}

}  // namespace server
