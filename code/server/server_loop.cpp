// A Server's Ready thread, apply thread and monitor thread, and the hooks through which
// its parts call it. Tested by server/server_test.cpp,
// server/testing/slow_application_test.cpp and server/storage/formats_test.cpp.
#include <chrono>
#include <memory>
#include <tuple>
#include <utility>

#include "base/text.hpp"
#include "csp/select.hpp"
#include "csp/timer.hpp"
#include "fs/replace.hpp"
#include "rafthttp/client_pool.hpp"
#include "rafthttp/format.hpp"
#include "server/server.hpp"
#if STAGE >= PERFORMANCE
#include "server/driver/merged_appends.hpp"
#endif

namespace server {

using csp::recv;
using csp::select;

namespace {

constexpr std::chrono::seconds kFarewell{1};  // a removed member still answers its peers

// One pending signal is enough, because the receiver does all the work that there is.
void wakeThrough(const csp::Channel<csp::Unit>& channel) {
  select(csp::send(channel, csp::Unit(), [] {}), csp::otherwise([] {}));
}

Error passToDriver(Driver& driver, const raft::ReadyPtr& rd) {
#if STAGE >= PERFORMANCE
  return driver.process(*withMergedAppends(rd));
#else
  return driver.process(*rd);
#endif
}

#if STAGE >= API
// Sets a deadline for a step of the Ready thread that may wait for the disk.
class ScopedDeadline {
 public:
  ScopedDeadline(csp::Atomic<csp::TimePoint>& deadline, csp::Duration timeout)
      : deadline_(deadline) {
    deadline_ = csp::fromNow(timeout);
  }
  ~ScopedDeadline() { deadline_ = csp::TimePoint::max(); }
  ScopedDeadline(const ScopedDeadline&) = delete;

 private:
  csp::Atomic<csp::TimePoint>& deadline_;
};

#endif
}  // namespace

Driver::Hooks Server::driverHooks() {
#if STAGE >= JOIN_ETCD
  // The Driver is about to open, and replays the log with the stored releases.
  versionMonitor_.etcdRules().releases().load(*disk_, options_.peer.logger);
#endif
  return {.send =
              [this](const raftpb::Message& m) {
                events_.sent(m);
                transport_.send(m);
              },
          .applyConfChange =
              [this](const auto& change) { return node_->applyConfChange(change); },
          .readIndex =
              [this](const base::Bytes& requestCtx) {
                std::ignore = node_->readIndex(until_.context, requestCtx);
                readRetry_ = csp::after(options_.readIndexRetry);
              },
          .onMembersChanged = [this] { connect(); },
          .onNewFormat = [this] { reconnect(); },
          .wakeApplier = [this] { wakeApplier(); },
          .wakeDriver = [this] { wakeThrough(driverWork_); }};
}

LeadershipTransfer::Hooks Server::transferHooks() {
  return {
      .status = [this] { return node_->status(); },
      .step =
          [this](const csp::Context& ctx, raftpb::Message m) {
#if STAGE >= JOIN_ETCD
            EtcdRules& rules = versionMonitor_.etcdRules();
            if (state_.askEtcds && !rules.prepareFor(m)) return Error();
#endif
            return node_->step(ctx, std::move(m));
          },
      .transferLeadership =
          [this](const csp::Context& ctx, raft::NodeId id) {
            return node_->transferLeadership(ctx, id);
          },
      .read = [this](const csp::Context& ctx) { return linearizableReadNotify(ctx); }};
}

#if STAGE >= AUTH
VersionMonitor::Hooks Server::versionHooks() {
  // The flipped bit keeps these IDs apart from the IDs of client requests.
  const auto ids = std::make_shared<RequestIds>(options_.peer.id ^ 0x4000U);
  return {.leader = [this] { return lead(); },
          .read = [this](const csp::Context& ctx) { return catchUp(ctx); },
          .propose = [this](std::string data) { proposeOwnEntry(std::move(data)); },
          .nextRequestId = [ids] { return ids->next(); },
          .ownVersion = [this] { return transport_.config().saidVersion(); }};
}

#endif
// The version that this member reports changes when a new format is activated.
rafthttp::Config Server::peerConfig() const {
  rafthttp::Config config = options_.peer;
#if STAGE >= JOIN_ETCD
  if (options_.limits.isEtcdMember) {
    config.versionNow = [this] { return versions().serverVersionForPeers(); };
  }
#endif
  if (state_.newestFormat() == 0) return config;
  config.versionNow = [this] {
    return rafthttp::withFormats(options_.peer.version, format());
  };
  return config;
}

// The Ready thread.
void Server::run() {
  csp::RecvChannel<csp::TimePoint> leave;  // nil while this member is in the cluster
  bool isRunning = true;

  const auto endOn = [&](Error error) {
    if (!error) return;
    select(csp::send(ended_, error, [] {}), csp::otherwise([] {}));
    isRunning = false;
  };
  const auto process = [&](const raft::ReadyPtr& rd) {
    if (const Error error = processReady(rd)) return endOn(error);
    node_->advance();
    if (member_->isRemoved() && !leave) leave = csp::after(kFarewell);
  };
  const auto read = [&](const AddRead& add) {
    add();
    while (readers_.size() > 0) (*readers_.recv())();
    driver_->startReads();
  };
  const auto retry = [&] {
    readRetry_ = {};
    driver_->retryReads();
  };
  const auto handleEvent = [&](const auto& onReady) {
    select(recv(node_->ready(), onReady), recv(readers_, read), recv(readRetry_, retry),
           recv(driverWork_, [&] { endOn(maintain()); }),
           recv(lost_, [&](const std::string& evidence) { endOn(recordLoss(evidence)); }),
           recv(leave, [&] { endOn(rafthttp::Errc::MemberRemoved); }),
           recv(until_.context.done(), [&] { isRunning = false; }));
  };
#if STAGE >= JOIN_ETCD
  while (isRunning) {
    handleEvent([&](const raft::ReadyPtr& rd) {
      saveEtcdReleases();  // before the entries that depend on them
      versionMonitor_.etcdRules().noteRemovals(rd->committedEntries);
      process(rd);
      const ScopedDeadline deadline(diskDeadline_, options_.electionTimeout);
      if (isRunning) endOn(member_->syncVoterChange(*rd));
    });
    saveEtcdReleases();
  }
  driver_->stop();
  if (until_.context.err()) saveCommitIndex();  // but not after an error
#else
  while (isRunning) handleEvent(process);
  driver_->stop();
#endif
}

Error Server::processReady(const raft::ReadyPtr& rd) {
#if STAGE >= API
  const ScopedDeadline deadline(diskDeadline_, options_.electionTimeout);
#endif
  recordRole(*rd);
  return passToDriver(*driver_, rd);
}

Error Server::maintain() {
#if STAGE >= API
  const ScopedDeadline deadline(diskDeadline_, options_.electionTimeout);
#endif
  return driver_->maintain();
}

#if STAGE >= JOIN_ETCD
void Server::saveEtcdReleases() {
  const ScopedDeadline deadline(diskDeadline_, options_.electionTimeout);
  versionMonitor_.etcdRules().releases().save(*disk_, options_.peer.logger);
}

// A member that restarts without a quorum applies only what it knows to be committed.
void Server::saveCommitIndex() {
  if (const Error error = member_->syncCommitIndex()) {
    options_.peer.logger(raft::Level::Warning,
                         "cannot save the commit index: " + error.message());
  }
}

#endif
void Server::recordRole(const raft::Ready& rd) {
  if (!rd.softState) return;
  const raft::Term term = rd.hardState ? rd.hardState->term : driver_->term();
  events_.became(rd.softState->raftState, term);
  const raft::NodeId lead = rd.softState->lead;
  if (lead != raft::kNone && lead != driver_->lead()) ++metrics_.leaderChanges;
#if STAGE >= API
  if (lead != driver_->lead()) leaderKnownAt_ = csp::Clock::now();
#endif
}

Error Server::recordLoss(const std::string& evidence) {
#if STAGE >= API
  const ScopedDeadline deadline(diskDeadline_, options_.electionTimeout);
#endif
  const Error error = fs::replaceFile(*disk_, kLostEntriesFile, evidence + "\n");
  if (error) {
    options_.peer.logger(raft::Level::Warning,
                         evidence + "; cannot record the loss: " + error.message());
  }
  return lostEntriesError();
}

// Drops all connections, because older programs may be connected. Compatible peers
// reconnect.
void Server::reconnect() {
  options_.peer.logger(
      raft::Level::Info,
      base::text("format ", format(), " is active: older programs are rejected"));
  for (const MemberInfo& each : cluster_.members()) transport_.removePeer(each.id);
  connect();
}

// The apply thread. At a stop it leaves the queued entries to the next start.
void Server::runApplier() {
  while (!isStopping_) {
    const Result<bool> hasRun = driver_->applier().runNext();
    if (!hasRun) return wakeThrough(driverWork_);  // Driver::maintain returns the error
    if (!*hasRun) std::ignore = applierWork_.recv();
  }
}

void Server::wakeApplier() {
  wakeThrough(applierWork_);
}

// Starts the periodic work. It may block, so it does not share the ticker's thread.
void Server::monitor() {
#if STAGE >= AUTH
  if (options_.limits.isEtcdMember) versionMonitor_.start();
#endif
  const auto isTime = [] { return true; };
  const auto stop = [] { return false; };
  while (select(recv(csp::after(options_.electionTimeout), isTime),
                recv(until_.context.done(), stop))) {
    if (driver_->needsEmptyEntry()) proposeOwnEntry({});
    wakeThrough(driverWork_);
    monitorFormats();
  }
}

// The leader activates a new format when all members read it.
void Server::monitorFormats() {
  if (!driver_->wantsNewFormat()) return;
  // A missing response only postpones the format, and this thread has other work.
  const auto peer = rafthttp::withPeerWait(options_.peer, rafthttp::PeerWait::Brief);
  const auto entry = driver_->newFormatEntry(askVersions(members(), peer));
  if (entry) proposeOwnEntry(*entry);
}

// If the entry is lost, the next round of monitor() proposes it again.
void Server::proposeOwnEntry(std::string data) {
  const auto [soon, cancel] = csp::withTimeout(until_.context, options_.electionTimeout);
  std::ignore = propose(soon, std::move(data));
  cancel();
}

}  // namespace server
