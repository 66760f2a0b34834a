// One Ready at a time. Tested by raft/rawnode_test.cpp.
#include "raft/rawnode.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "base/check.hpp"
#if STAGE >= MEMBERSHIP
#include "raft/confchange/entry.hpp"
#endif
#include "raft/door.hpp"
#include "raft/validate.hpp"
#include "raftpb/size.hpp"

namespace raft {

using base::Errc;
using raftpb::Message;
using raftpb::MessageType;

namespace {

Config validated(Config config) {
  const std::string complaint(validate(config));
  RAFT_CHECK(complaint.empty(), complaint.c_str());
  return config;
}

}  // namespace

RawNode::RawNode(Config config)
#if STAGE >= ASYNC_STORAGE
    : asyncStorageWrites_(config.asyncStorageWrites),
      raft_(validated(std::move(config))),
#else
    : raft_(validated(std::move(config))),
#endif
      prevSoftState_(raft_.softState()),
      prevHardState_(raft_.hardState()) {
}

void RawNode::bootstrap(const std::vector<Peer>& peers) {
  RAFT_CHECK(!peers.empty(), "a cluster begins with at least one peer");
  std::vector<NodeId> voters;
  for (const Peer& peer : peers) {
    if (peer.id != kNone) voters.push_back(peer.id);  // nobody is no member
  }
  raft_.beginCluster(voters, bootstrapEntries(peers));
}

bool RawNode::hasProgress(NodeId id) const {
  return raft_.tracker().progress.contains(id);
}

Error RawNode::campaign() {
  return raft_.step({.type = MessageType::MsgHup});
}

Error RawNode::propose(base::Bytes data) {
  Message m{.type = MessageType::MsgProp, .from = id()};
  m.entries.push_back({.data = std::move(data)});
  return raft_.step(std::move(m));
}

Error RawNode::step(Message&& m) {
#if STAGE >= ASYNC_STORAGE
  if (asyncStorageWrites_ && isStorageAnswer(m, id())) return raft_.step(std::move(m));
#endif
  if (const Error refused = mayEnter(m, id())) return refused;
  if (isResponseMsg(m.type) && !hasProgress(m.from)) return Errc::StepPeerNotFound;
  return raft_.step(std::move(m));
}

void RawNode::reportUnreachable(NodeId id) {
  std::ignore = raft_.step({.type = MessageType::MsgUnreachable, .from = id});
}
#if STAGE >= PREVOTE

void RawNode::forgetLeader() {
  std::ignore = raft_.step({.type = MessageType::MsgForgetLeader});
}

void RawNode::withProgress(const ProgressVisitor& visitor) const {
  using enum ProgressType;
  for (const auto& [id, pr] : raft_.tracker().progress) {
    visitor(id, pr.isLearner() ? ProgressTypeLearner : ProgressTypePeer, pr);
  }
}
#endif
#if STAGE >= READ_INDEX

void RawNode::readIndex(base::Bytes requestCtx) {
  Message m{.type = MessageType::MsgReadIndex};
  m.entries.push_back({.data = std::move(requestCtx)});
  std::ignore = raft_.step(std::move(m));
}
#endif
#if STAGE >= TRANSFER

void RawNode::transferLeader(NodeId transferee) {
  std::ignore = raft_.step({.type = MessageType::MsgTransferLeader, .from = transferee});
}
#endif
#if STAGE >= SNAPSHOT

void RawNode::reportSnapshot(NodeId id, SnapshotStatus status) {
  std::ignore = raft_.step({.type = MessageType::MsgSnapStatus,
                            .from = id,
                            .reject = status == SnapshotStatus::SnapshotFailure});
}
#endif
#if STAGE >= MEMBERSHIP

Error RawNode::proposeConfChange(const raftpb::ConfChange& change) {
  return proposeEntry(confchange::entryOf(change));
}

Error RawNode::proposeConfChange(const raftpb::ConfChangeV2& change) {
  return proposeEntry(confchange::entryOf(change));
}

Error RawNode::proposeEntry(raftpb::Entry entry) {
  Message m{.type = MessageType::MsgProp};
  m.entries.push_back(std::move(entry));
  return raft_.step(std::move(m));
}

raftpb::ConfState RawNode::applyConfChange(const raftpb::ConfChangeV2& change) {
  return raft_.applyConfChange(change);
}
#endif

bool RawNode::hasReady() const {
  const HardState hardState = raft_.hardState();
  return raft_.softState() != prevSoftState_ ||
         (hardState != prevHardState_ && hardState != HardState()) || hasToSay() ||
         hasToWrite() || raft_.raftLog().hasNextCommittedEnts(applyUnstableEntries());
}

bool RawNode::hasToSay() const {
#if STAGE >= READ_INDEX
  if (!raft_.readStates().empty()) return true;
#endif
  return !raft_.msgs().empty() || !raft_.msgsAfterAppend().empty();
}

bool RawNode::hasToWrite() const {
#if STAGE >= SNAPSHOT
  if (raft_.raftLog().hasNextUnstableSnapshot()) return true;
#endif
  return raft_.raftLog().hasNextUnstableEnts();
}

// May an entry be applied that is committed, and not on our own disk yet? It is on those
// of a majority.
bool RawNode::applyUnstableEntries() const {
#if STAGE >= ASYNC_STORAGE
  return !asyncStorageWrites_;
#else
  return true;
#endif
}

// What changed since the last Ready, without the messages.
Ready RawNode::changes() const {
  const auto ifChanged = [](const auto& before, const auto& now) {
    return now == before ? std::nullopt : std::optional(now);
  };
  const RaftLog& log = raft_.raftLog();
  const HardState hardState = raft_.hardState();
  return {
    .softState = ifChanged(prevSoftState_, raft_.softState()),
    .hardState = ifChanged(prevHardState_, hardState),
#if STAGE >= READ_INDEX
    .readStates = raft_.readStates(),
#endif
    .entries = log.nextUnstableEnts(),
#if STAGE >= SNAPSHOT
    .snapshot = log.nextUnstableSnapshot(),
#endif
    .committedEntries = log.nextCommittedEnts(applyUnstableEntries()),
    .mustSync = mustSync(hardState, prevHardState_, log.unstable().nextEntries().size()),
  };
}

// Promises to others follow the messages that need not wait. Only a leader may send this
// list before the Ready is written; any other node must write first.
Ready RawNode::readyWithoutAccept() const {
  Ready rd = changes();
  rd.messages = raft_.msgs();
#if STAGE >= ASYNC_STORAGE
  if (asyncStorageWrites_) return withWork(std::move(rd));
#endif
  std::ranges::copy_if(raft_.msgsAfterAppend(), std::back_inserter(rd.messages),
                       [this](const Message& m) { return m.to != id(); });
  return rd;
}

void RawNode::acceptReady(const Ready& rd) {
  if (rd.softState) prevSoftState_ = *rd.softState;
  if (rd.hardState) prevHardState_ = *rd.hardState;
  const Applying applying = applyingOf(rd.committedEntries);
#if STAGE >= ASYNC_STORAGE
  if (!asyncStorageWrites_) awaitAdvance(applying);
#else
  awaitAdvance(applying);
#endif
  forgetWhatWasSaid();
  raft_.raftLog().acceptUnstable();
  if (applying.last == 0) return;
  raft_.raftLog().acceptApplying(applying.last, applying.size, applyUnstableEntries());
}

// What counts when the Ready is advanced, and not before.
void RawNode::awaitAdvance(const Applying& applying) {
  RAFT_CHECK(!readyOut_, "a Ready is accepted only after the one before it was advanced");
  readyOut_ = true;
  applying_ = applying;
  setAsideOwnPromises();
}

void RawNode::forgetWhatWasSaid() {
  raft_.msgs().clear();
  raft_.msgsAfterAppend().clear();
#if STAGE >= READ_INDEX
  raft_.readStates().clear();
#endif
}

// They wait until what they promise is written. Last comes the report of the write.
void RawNode::setAsideOwnPromises() {
  for (Message& m : raft_.msgsAfterAppend()) {
    if (m.to == id()) stepsOnAdvance_.push_back(std::move(m));
  }
  if (auto written = storageAppendResp()) stepsOnAdvance_.push_back(*std::move(written));
}

// "The entries are written." It says the term and the last entry of now: if either has
// changed when it arrives, other entries may have taken their place.
std::optional<Message> RawNode::storageAppendResp() const {
  const RaftLog& log = raft_.raftLog();
  const EntryId last =
      log.hasNextOrInProgressUnstableEnts() ? log.lastEntryId() : EntryId();
#if STAGE >= SNAPSHOT
  if (last.index == 0 && !log.hasNextUnstableSnapshot()) return std::nullopt;
#else
  if (last.index == 0) return std::nullopt;
#endif
  return Message {
    .type = MessageType::MsgStorageAppendResp, .to = id(), .from = kLocalAppendThread,
    .term = raft_.term(), .logTerm = last.term, .index = last.index,
#if STAGE >= SNAPSHOT
    .snapshot = log.nextUnstableSnapshot(),
#endif
  };
}

Ready RawNode::ready() {
#if STAGE >= ASYNC_STORAGE
  if (asyncStorageWrites_) {
    Ready withMessages = readyWithoutAccept();
    acceptReady(withMessages);
    return withMessages;
  }
#endif
  Ready rd = changes();
  rd.messages = takeMessages();
  acceptReady(rd);
  return rd;
}

// An outbox that goes out whole is handed over as it is, and no message is moved: a
// leader's, because its promises are to itself, and a follower's promises, which are all
// that it says. The next will hold about as many.
std::vector<Message> RawNode::takeMessages() {
  std::vector<Message>& promises = raft_.msgsAfterAppend();
  const auto toOthers = [this](const Message& m) { return m.to != id(); };
  const bool onlyPromises =
      raft_.msgs().empty() && std::ranges::all_of(promises, toOthers);
  std::vector<Message>& whole = onlyPromises ? promises : raft_.msgs();
  std::vector<Message> out;
  out.swap(whole);
  whole.reserve(out.size());
  for (Message& m : promises) {
    if (toOthers(m)) out.push_back(std::move(m));
  }
  return out;
}

void RawNode::advance(const Ready&) {
#if STAGE >= ASYNC_STORAGE
  RAFT_CHECK(!asyncStorageWrites_, "the storage threads' answers take advance's place");
#endif
  RAFT_CHECK(readyOut_, "only a Ready that was accepted can be advanced");
  readyOut_ = false;
  for (Message& m : stepsOnAdvance_) std::ignore = raft_.step(std::move(m));
  stepsOnAdvance_.clear();
  raft_.appliedTo(applying_);
  applying_ = {};
}

Status RawNode::status() const {
  return {
    .id = id(), .hardState = raft_.hardState(), .softState = raft_.softState(),
    .applied = raft_.raftLog().applied(),
#if STAGE >= TRANSFER
    .leadTransferee = raft_.leadTransferee(),
#endif
  };
}

tracker::ProgressMap RawNode::progress() const {
  const bool leads = raft_.state() == StateType::StateLeader;
  return leads ? raft_.tracker().progress : tracker::ProgressMap();
}

void RawNode::setRandomizedElectionTimeout(std::int64_t ticks) {
  raft_.setRandomizedElectionTimeout(ticks);
}

}  // namespace raft
