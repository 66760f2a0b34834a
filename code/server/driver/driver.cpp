// The Driver's handling of Readies, reads and incoming messages. Tested by
// server/driver/driver_test.cpp.
#include "server/driver/driver.hpp"

#include <algorithm>
#include <system_error>

#include "base/check.hpp"
#include "rafthttp/format.hpp"

namespace server {
namespace {

using raftpb::MessageType;

bool isMembershipChange(const raftpb::Entry& entry) {
  return entry.type != raftpb::EntryType::EntryNormal;
}

// Entries that an earlier Ready has written need not wait for this Ready's fsync.
bool canApplyBeforeWriting(const raft::Ready& rd) {
  const raftpb::Entries& committed = rd.committedEntries;
  if (rd.snapshot || committed.empty()) return false;
  if (std::ranges::any_of(committed, isMembershipChange)) return false;
  return rd.entries.empty() || committed.back().index < rd.entries.front().index;
}

}  // namespace

Result<std::unique_ptr<Driver>> Driver::open(Member& member, Cluster& cluster,
                                             State& state, const Limits& limits,
                                             Hooks hooks, std::chrono::milliseconds now) {
  std::unique_ptr<Driver> driver(
      new Driver(member, cluster, state, limits, std::move(hooks), now));
  if (const Error error = driver->formats_.open(member)) return error;
  driver->started_.open(*driver->log_);
  return driver;
}

Driver::Driver(Member& member, Cluster& cluster, State& state, const Limits& limits,
               Hooks hooks, std::chrono::milliseconds now)
    : limits_(limits),
      hooks_(std::move(hooks)),
      log_(member.config().storage),
      id_(member.config().id),
      send_([this](const raftpb::Message& m) {
        lossDetector_.onSend(m);
        hooks_.send(m);
      }),
      cluster_(cluster),
      state_(state),
      formats_(state.newestFormat()),
      started_(cluster),
      lossDetector_(log_),
      applier_(state, *log_->snapshot(), hooks_.wakeApplier),
      term_(log_->initialState().hardState.term),
      member_(member),
      reads_(id_, now),
      policy_(limits),
      commit_(log_->initialState().hardState.commit),
      newestSnapshot_(log_->snapshot()->metadata) {
  RAFT_CHECK(member.handedOver() == newestSnapshot_.index, "the member was just opened");
}

Error Driver::process(const raft::Ready& rd) {
  advancedIndex_ = member_.handedOver();  // the node has seen the last Ready advanced
  hasSavedSinceReady_ = false;
#if STAGE >= API
  updateConfirmer(rd);
  const Error error = processSteps(rd);
  if (error) {
    stop();
  } else {
    openConfirmer();
  }
  return error;
#else
  return processSteps(rd);
#endif
}

void Driver::stop() {
#if STAGE >= API
  confirmer_.close();
#endif
}

Error Driver::processSteps(const raft::Ready& rd) {
  if (const Error error = inspect(rd)) return error;
  for (const raft::ReadState& response : rd.readStates) reads_.confirm(response);
  releaseReads();
  const bool appliesFirst = canApplyBeforeWriting(rd);
  if (appliesFirst) applyCommitted(rd.committedEntries);
  const Error error = rd.snapshot ? persistAndRestore(rd) : member_.persist(rd, send_);
  if (error) return error;
  if (!appliesFirst) applyCommitted(rd.committedEntries);
  startReads();
  return advanceSnapshot();
}

// Records what must be known before any part of the Ready is written, sent or applied.
Error Driver::inspect(const raft::Ready& rd) {
#if STAGE >= JOIN_ETCD
  if (const Error error = checkEtcdSupport(rd)) return error;
#endif
  const Result<bool> hasNewFormat = formats_.take(rd, member_);
  if (!hasNewFormat) return hasNewFormat.error();
  if (*hasNewFormat) hooks_.onNewFormat();
  started_.take(rd.entries);
  if (rd.hardState) {
    term_ = rd.hardState->term;
    commit_ = rd.hardState->commit;
  }
  if (rd.softState) lead_ = rd.softState->lead;
  lossDetector_.onReady(lead_ == id_ ? term_.load() : 0, rd.entries);
  return {};
}

// If the node has meanwhile received a snapshot, it rejects a membership change, and the
// entries from that change on are skipped.
void Driver::applyCommitted(const raftpb::Entries& entries) {
  const auto applyConfChange = [this](const raftpb::ConfChangeV2& change) {
    raftpb::ConfState members = state_.applyConfChange(change, hooks_.applyConfChange);
    hooks_.onMembersChanged();
    return members;
  };
#if STAGE >= AUTH
  const std::ptrdiff_t count = applyToCluster(entries, applyConfChange);
#else
  const std::ptrdiff_t count = member_.applyMembership(entries, applyConfChange);
#endif
  if (count < std::ssize(entries)) awaitsSnapshot_ = true;
  if (count > 0) {
    raftpb::Entries applicable(entries.begin(), entries.begin() + count);
    RAFT_CHECK(applicable.back().index <= commit_, "only committed entries are applied");
    policy_.onCommitted(applicable);
    applier_.enqueueEntries(std::move(applicable));
  }
  releaseReads();
}

// Passes the confirmed reads to the applier once their read index is in its queue.
void Driver::releaseReads() {
  if (!awaitsSnapshot_) reads_.apply(member_.handedOver());
}

void Driver::addRead(Reads::Reader reader) {
  reads_.add([this, reader = std::move(reader)] {
    applier_.whenApplied(member_.handedOver(), reader);
  });
}

void Driver::addBackup(OnBackup onBackup, const csp::Context& ctx) {
  reads_.add([this, ctx, onBackup = std::move(onBackup)] {
    const raft::Index index = member_.handedOver();
    const raft::Term term = *log_->term(index);
    const auto onCapture = [=](const CapturedState& state) {
      if (state.file) return onBackup(make_error_code(std::errc::not_supported));
      onBackup(raftpb::Snapshot{state.data, {.index = index, .term = term}});
    };
    applier_.enqueueCapture(cluster_.save(), onCapture, ctx);
  });
}

void Driver::startReads() {
  if (const auto requestCtx = reads_.ask()) hooks_.readIndex(*requestCtx);
}

void Driver::retryReads() {
  if (const auto requestCtx = reads_.askAgain()) hooks_.readIndex(*requestCtx);
}

// Raft treats a dropped message as lost. Heartbeats and votes always pass, so a member
// with a full queue neither starts an election nor prevents one.
Driver::Admission Driver::admit(const raftpb::Message& m) {
  if (auto evidence = lossDetector_.check(m))
    return {.lossEvidence = std::move(evidence)};
  const bool extendsLog = m.type == MessageType::MsgProp ||
                          (m.type == MessageType::MsgApp && !m.entries.empty());
  if (extendsLog && !acceptsProposals()) return {};
  if (m.type == MessageType::MsgSnap && m.snapshot) noteReceivedFile(m.snapshot);
  if (m.type == MessageType::MsgApp || m.type == MessageType::MsgHeartbeat ||
      m.type == MessageType::MsgSnap) {
    raft::Term known = newestLeaderTerm_;
    while (known < m.term && !newestLeaderTerm_.compare_exchange_weak(known, m.term)) {
    }
  }
  return {.isAccepted = true};
}

// The node accepts proposals only if it knows a leader. Either that leader's message has
// passed admit(), or this member was elected, which required a Ready with the new term.
csp::RecvChannel<csp::Unit> Driver::termIsOver() {
  return applier_.termIsOver(std::max<raft::Term>(term_, newestLeaderTerm_));
}

std::optional<std::string> Driver::newFormatEntry(
    const std::vector<std::string>& versions) const {
  if (!wantsNewFormat() || !allRead(formats_.newest(), versions)) return std::nullopt;
  return rafthttp::markOf(formats_.newest());
}

}  // namespace server
