// Starts and stops a Server, changes its membership, and handles the calls from its
// transport. Tested by server/server_test.cpp.
#include "server/server.hpp"

#include <algorithm>
#include <chrono>
#include <limits>
#include <tuple>
#include <utility>

#include "base/text.hpp"
#include "csp/select.hpp"
#include "csp/timer.hpp"
#include "node/start.hpp"
#include "raft/confchange/entry.hpp"
#if STAGE >= SEAT
#include "rafthttp/merge.hpp"
#endif
#include "server/membership/identity.hpp"
#include "server/membership/json_text.hpp"
#include "server/membership/reconfig.hpp"
#include "server/membership/rejection.hpp"
#include "server/recovery/recovery.hpp"
#include "server/recovery/segment_marker.hpp"
#include "server/storage/formats.hpp"
#include "server/storage/throttled_directory.hpp"

namespace server {

using csp::recv;
using csp::select;
using csp::send;
using raftpb::ConfChangeType;

namespace {

constexpr std::size_t kReaders = 4096;
constexpr std::size_t kAtTheDoor = 1024;
constexpr std::uint64_t kMaxSizePerMsg = 1U << 20U;
constexpr std::size_t kMaxInflightMsgs = 512;
constexpr double kReadyPercent = 0.9;
constexpr int kProbes = 4;  // election timeouts between two probes

}  // namespace

Server::Server(Options options, Application& application)
    : options_(std::move(options)),
      cluster_(options_.maxLearners),
      state_(cluster_, application),
      transport_(peerConfig(), *this),
      readers_(csp::Channel<AddRead>::make(kReaders, "readers")),
      ended_(csp::Channel<Error>::make(1, "ended")) {
#if STAGE >= JOIN_ETCD
  const bool isWitness = !options_.limits.makesSnapshots;
  if (!options_.limits.isEtcdMember && !isWitness) return;
  state_.askEtcds = [this](EtcdFix fix) {
    if (fix == EtcdFix::LearnerUpdate) return versionMonitor_.askEtcds(fix);
    return versionMonitor_.etcdRules().ask(fix, state_.applyingIndex);
  };
  state_.knowsEtcds = [this] { return versionMonitor_.etcdRules().areKnown(); };
#endif
}

Result<std::unique_ptr<Server>> Server::start(fs::Directory& directory, Options options,
                                              Application& application,
                                              std::optional<Diagnosis> diagnosis) {
  const MemberInfo self{.name = options.name,
                        .peerUrls = options.peer.urls,
                        .clientUrls = options.clientUrls};
  if (!hasOnlyUtf8({self}) || !hasOnlyUtf8(options.members)) {
    return make_error_code(std::errc::invalid_argument);
  }
  if (recordedLoss(directory)) return lostEntriesError();
  const raft::NodeId id = options.peer.id;
  const std::uint64_t segmentSize = options.limits.segmentSize;
  if (!diagnosis) {
    Result<Diagnosis> found = diagnose(directory, id, segmentSize);
    if (!found) return found.error();
    diagnosis = *std::move(found);
  }
  const Error failure = repair(directory, *diagnosis, segmentSize, options.peer.logger);
  if (failure) return failure;
  std::unique_ptr<Server> server(new Server(std::move(options), application));
  if (server->options_.limits.savesAside) {
    server->throttled_ = withThrottling(directory, server->options_.peer.logger);
  }
  server->marked_ = withSegmentMarker(
      server->throttled_ ? *server->throttled_ : directory, server->options_.peer.id);
  server->disk_.emplace(*server->marked_, server->metrics_);
  auto member = openDiagnosed(*server->disk_, *std::move(diagnosis), id, server->state_,
                              server->options_.limits);
  if (!member) return member.error();
  if (!server->isOurs(*member)) return make_error_code(wal::Errc::MetadataConflict);
  server->member_.emplace(*std::move(member));
  // A crash or an older release may have left the marker behind. The member can run with
  // that marker, so a full disk must not prevent the start.
  if (const Error error = markNewestSegment(directory, server->options_.peer.id)) {
    server->options_.peer.logger(
        raft::Level::Warning,
        base::text("cannot update ", kSegmentMarkerFile, ": ", error.message()));
  }
  const auto now = std::chrono::duration_cast<std::chrono::milliseconds>(
      std::chrono::system_clock::now().time_since_epoch());
  auto driver = Driver::open(*server->member_, server->cluster_, server->state_,
                             server->options_.limits, server->driverHooks(), now);
  if (!driver) return driver.error();
  server->driver_ = *std::move(driver);
#if STAGE >= SEAT
  if (!server->options_.limits.makesSnapshots) {
    server->states_.emplace(*server->marked_, server->member_->config().storage,
                            server->options_.peer.logger);
  }
  server->member_->setReceivedChecksums(
      [&states = server->states_](const auto& snapshot) {
        return states ? states->checksumOf(snapshot) : std::nullopt;
      });
#endif
  server->begin();
  return server;
}

// The flags may name another member's directory, or a copy of it. The log records the
// peer URLs of its member. If the URLs have changed since then, the peers know the new
// ones.
bool Server::isOurs(const Member& member) const {
  const rafthttp::Config& peer = options_.peer;
  const auto members = membersAfter(*member.config().storage, cluster_.save());
  const auto self = std::ranges::find(members, peer.id, &MemberInfo::id);
  if (self == members.end() || isOwnMember(*self, peer)) return true;
  const auto told = askWhoWeAre(members, peer);
  return told && told->id == peer.id;
}

void Server::begin() {
#if STAGE >= DATABASE_FILE
  if (options_.limits.streamsFiles) {
    states_.emplace(*disk_, member_->config().storage, options_.peer.logger);
    states_->makesItsOwn();
  }
#endif
  raft::Config config = member_->config();
  // Applying the log takes a while. A removed member may still lead a cluster with other
  // entries (see forceNewCluster), so no message from it may arrive in the meantime.
  removedAtStart_ = removedAfter(*config.storage, cluster_.save(), options_.maxLearners);
  config.electionTick =
      static_cast<int>(options_.electionTimeout / options_.heartbeatInterval);
  if (!options_.hasElectionTimer) config.electionTick = std::numeric_limits<int>::max();
  config.maxSizePerMsg = kMaxSizePerMsg;
  config.maxInflightMsgs = kMaxInflightMsgs;
  config.maxUncommittedEntriesSize = options_.limits.maxUncommittedBytes;
  config.checkQuorum = true;
  config.preVote = true;
  config.seed = RequestIds(config.id).next();
  config.logger = options_.peer.logger;

  std::vector<raft::Peer> peers;
  for (const MemberInfo& each : options_.members) {
    peers.push_back({.id = each.id, .context = toJson(each)});
  }
  const bool isFirst = member_->isNew() && !peers.empty();
  // recvc is buffered so that peers need not wait for the node's loop. The proposal
  // channel stays unbuffered: if a caller gives up while there is no leader, its proposal
  // must not stay queued and be committed an hour later.
  node::Doors doors;
  doors.recvc = csp::Channel<raftpb::Message>::make(kAtTheDoor, "recvc");
  doors.advancec = csp::Channel<csp::Unit>::make(1, "advancec");
  node_ =
      isFirst ? node::startNode(config, peers, doors) : node::restartNode(config, doors);
  for (const MemberInfo& each : options_.others) {
    if (!isIdRemoved(each.id)) transport_.addPeer(each.id, each.peerUrls);
  }
  connect();  // the log adds further peers later
  readyThread_ = csp::Thread([this] { run(); });
  applyThread_ = csp::Thread([this] { runApplier(); });
  ticker_ = csp::Thread([this] { tick(); });
  monitor_ = csp::Thread([this] {
    publish();
    monitor();
  });
  prober_.emplace(transport_.config(), cluster_, metrics_,
                  kProbes * options_.electionTimeout);
}

void Server::connect() {
  for (const MemberInfo& each : cluster_.members()) {
    const bool isPeer = each.id != options_.peer.id && !each.peerUrls.empty();
    if (isPeer && !isIdRemoved(each.id)) transport_.addPeer(each.id, each.peerUrls);
#if STAGE >= LEASE
    if (each.id == options_.peer.id) isLearner_ = each.isLearner;
#endif
  }
  for (const raft::NodeId id : cluster_.removed()) transport_.removePeer(id);
}

raft::Status Server::status() const {
  raft::Status status = node_->status();
  status.applied = std::min(status.applied, driver_->applier().progress().applied);
  return status;
}

std::optional<Server::StateHash> Server::stateHash() const {
  const ApplyProgress progress = driver_->applier().progress();
  if (!progress.hash) return std::nullopt;
  return StateHash{.applied = progress.applied, .hash = *progress.hash};
}

void Server::tick() {
  const auto isTime = [this] {
    tickNode();
#if STAGE >= LEASE
    if (lead() == raft::kNone) campaignIfAlone();
#endif
    return true;
  };
  const auto stop = [] { return false; };
  while (select(recv(csp::after(options_.heartbeatInterval), isTime),
                recv(until_.context.done(), stop))) {
  }
}

void Server::tickNode() {
#if STAGE >= API
  const csp::TimePoint deadline = diskDeadline_.load();
  if (csp::Clock::now() >= deadline) driver_->suspendFastReads();
  const bool isSameStep = std::exchange(deadlineAtLastTick_, deadline) == deadline;
  if (isSameStep && deadline != csp::TimePoint::max()) return;
#endif
  node_->tick();
}

#if STAGE >= LEASE
// The only voter has no competing candidates, so it need not wait for an election
// timeout. A candidate does not campaign again, because its vote's fsync may outlast a
// tick.
void Server::campaignIfAlone() {
  auto voters = members();
  std::erase_if(voters, [](const MemberInfo& each) { return each.isLearner; });
  if (voters.size() != 1 || voters.front().id != options_.peer.id) return;
  if (status().softState.raftState != raft::StateType::StateFollower) return;
  std::ignore = campaign(until_.context);
}

#endif
// Performs a linearizable read for background work that retries until it succeeds. On a
// busy member, every read can take longer than an election timeout. If there is a leader,
// this read therefore waits for as long as Reads repeats the request.
Error Server::catchUp(const csp::Context& ctx) {
  const int attempts = driver_->lead() == raft::kNone ? 0 : int{Reads::kMostQuestions};
  const auto timeout = options_.electionTimeout + attempts * options_.readIndexRetry;
  const auto [limited, cancel] = csp::withTimeout(ctx, timeout);
  const Error error = linearizableReadNotify(limited);
  cancel();
  return error;
}

// Publishing also tells the peers that this member has started: see isMemberBootstrapped.
// The linearizable read comes first, because the local membership may be stale. Each
// attempt reads the membership again, because the proposal includes the peer URLs, and
// repeating an old proposal would undo a later update of those URLs.
void Server::publish() {
  const auto again = [] { return true; };
  const auto stop = [] { return false; };
  do {
    if (catchUp(until_.context)) continue;  // there is no leader yet
#if STAGE >= JOIN_ETCD
    if (versionMonitor_.publishesAttributes()) return;
#endif
    const auto [soon, cancel] =
        csp::withTimeout(until_.context, options_.electionTimeout);
    for (MemberInfo member : cluster_.members()) {
      if (member.id != options_.peer.id) continue;
      member.clientUrls = options_.clientUrls;
      if (!options_.name.empty()) member.name = options_.name;
      const auto error =
          changeMembers(soon, ConfChangeType::ConfChangeUpdateNode, member);
      if (error != base::Errc::DeadlineExceeded) return;
    }
  } while (select(recv(csp::after(options_.heartbeatInterval), again),
                  recv(until_.context.done(), stop)));
}

// Raft silently drops a membership change while another one is pending, so the change is
// proposed again until the Cluster reflects it or no longer allows it.
Error Server::changeMembers(const csp::Context& ctx, ConfChangeType type,
                            const MemberInfo& member) {
  if (!hasOnlyUtf8({member})) return make_error_code(std::errc::invalid_argument);
  const auto yes = [] { return true; };
  const auto no = [] { return false; };
  const auto isRejected = [&] {  // an addition that has just been applied is invalid too
    return !allows(type, member) && !cluster_.has(type, member);
  };
  while (!cluster_.has(type, member)) {
    if (cluster_.isIdRemoved(member.id)) {
      if (type == ConfChangeType::ConfChangeRemoveNode) break;  // applied since has()
      return rafthttp::Errc::MemberRemoved;
    }
    if (ctx.err()) return ctx.err();
    if (until_.context.err()) return base::Errc::Stopped;
    if (isRejected()) {
      if (const Error error = linearizableReadNotify(ctx)) return error;
      if (isRejected()) return whyRejected(members(), type, member);
      continue;
    }
#if STAGE >= JOIN_ETCD
    if (const Error error = checkUpdatedLearners(type, member.id)) return error;
#endif
    // Use the old ConfChange type, because real etcd members do not support ConfChangeV2.
    const raftpb::Entry change = raft::confchange::entryOf(raftpb::ConfChange{
        .type = type, .nodeId = member.id, .context = cluster_.contextOf(type, member)});
    const Error error =
        node_->step(ctx, {.type = raftpb::MessageType::MsgProp, .entries = {change}});
    if (error) return error;
    const auto again = csp::after(options_.electionTimeout);
    while (!cluster_.has(type, member) && allows(type, member) &&
           select(recv(csp::after(options_.heartbeatInterval), yes), recv(again, no),
                  recv(ctx.done(), no), recv(until_.context.done(), no))) {
    }
  }
  return {};
}

bool Server::allows(ConfChangeType type, const MemberInfo& member) const {
  return cluster_.allows({.type = type, .nodeId = member.id},
                         cluster_.contextOf(type, member));
}

bool Server::isActive(raft::NodeId id) const {
  const auto peer = transport_.find(id);
  return id == options_.peer.id || (peer && peer->isActive());
}

#if STAGE >= LEASE
bool Server::isActiveSince(raft::NodeId id, csp::TimePoint then) const {
  const auto peer = transport_.find(id);
  return id == options_.peer.id || (peer && peer->status().isActiveSince(then));
}

#endif
bool Server::keepsQuorum(ConfChangeType type, const MemberInfo& member) const {
  return !options_.strictReconfigCheck ||
         server::keepsQuorum(members(), type, member,
                             [this](raft::NodeId id) { return isActive(id); });
}

bool Server::isReadyToPromote(raft::NodeId learner) const {
  const raft::Status status = node_->status();
  const auto its = status.progress.find(learner);
  const auto ours = status.progress.find(status.id);
  return its != status.progress.end() && ours != status.progress.end() &&
         static_cast<double>(its->second.match()) >=
             kReadyPercent * static_cast<double>(ours->second.match());
}

Error Server::process(const csp::Context& ctx, raftpb::Message m) {
#if STAGE >= SEAT
  if (m.type == raftpb::MessageType::MsgSnap &&
      (!m.snapshot || rafthttp::split(m.snapshot->data.view()).members.empty())) {
    return rafthttp::Errc::IncompatibleVersion;
  }
#endif
  const Driver::Admission admission = driver_->admit(m);
  if (admission.lossEvidence) {
    select(send(lost_, *admission.lossEvidence, [] {}), csp::otherwise([] {}));
    return base::Errc::Stopped;
  }
  if (!admission.isAccepted) return {};
  events_.received(m);
  return transfer_.step(ctx, std::move(m));
}

void Server::reportUnreachable(raft::NodeId id) {
  metrics_.with(id, [](Metrics::OfPeer& its) { ++its.sendFailures; });
  node_->reportUnreachable(id);
}

void Server::reportRemoved() {
  select(send(ended_, Error(rafthttp::Errc::MemberRemoved), [] {}),
         csp::otherwise([] {}));
}

void Server::handle(httplib::Server& peers) {
#if STAGE >= AUTH
  if (options_.limits.isEtcdMember) versionMonitor_.handle(peers);
#endif
  rafthttp::handle(peers, transport_);
  peers.Get("/members", [this](const httplib::Request&, httplib::Response& response) {
    response.set_header("X-Etcd-Cluster-ID", raft::hex(options_.peer.clusterId));
    response.set_header(kTermHeader, raft::hex(status().hardState.term));
    response.set_content(toJson(driver_->startedMembers()) + "\n", "application/json");
  });
}

void Server::tryTransferLeadershipOnShutdown() {
  const raft::Status status = node_->status();
  if (status.softState.lead != status.id) return;
  raft::NodeId best = raft::kNone;
  raft::Index match = 0;
  for (const auto& [id, progress] : status.progress) {
    if (id == status.id || !isActive(id) || progress.isLearner() ||
        progress.match() < match)
      continue;
    best = id;
    match = progress.match();
  }
  if (best == raft::kNone) return;
  // The transfer fails only if the server has stopped.
  std::ignore = transfer_.transferTo(until_.context, best);
}

// The server's threads stop first, because they need the node and the transport to
// finish.
void Server::stop() {
  until_.cancel();
  isStopping_ = true;
  wakeApplier();
  if (prober_) prober_->stop();
  for (csp::Thread* thread : {&readyThread_, &applyThread_, &ticker_, &monitor_}) {
    if (thread->joinable()) thread->join();
  }
#if STAGE >= AUTH
  versionMonitor_.stop();  // monitor_ has started it
#endif
  if (node_) node_->stop();
  transport_.stop();
}

}  // namespace server
