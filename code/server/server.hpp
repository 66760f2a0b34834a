// Server: a running member of a cluster, with its disk, its network and its clients.
//
//   clients ──> node ──Ready──> Ready thread ──queue──> apply thread ──> application
//                 ^                  ├──> disk
//                 └───── peers <─────┘
//
// Server has the threads, the timers and the transport. The logic that its two main
// threads run is in server/driver/driver.hpp and server/driver/applier.hpp.
//
//   server.cpp            start, stop, membership, and the calls from the transport
//   server_loop.cpp       the Ready thread, the apply thread and the monitor thread
//   server_requests.cpp   the requests that run on a client's thread
//
// etcd: EtcdServer in server/etcdserver/server.go, raftNode in raft.go. Tested by
// server/server_test.cpp.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "node/node.hpp"
#include "rafthttp/handler.hpp"
#include "server/leadership_transfer.hpp"
#include "server/membership/cluster.hpp"
#include "server/membership/started_members.hpp"
#include "server/storage/application.hpp"
#if STAGE >= API
#include "server/driver/confirmer.hpp"
#endif
#include "server/driver/driver.hpp"
#include "server/driver/reads.hpp"
#include "server/metrics/events.hpp"
#include "server/metrics/measured_directory.hpp"
#include "server/metrics/metrics.hpp"
#include "server/metrics/prober.hpp"
#include "server/recovery/lost_entries.hpp"
#include "server/recovery/recovery.hpp"
#include "server/storage/formats.hpp"
#include "server/storage/member.hpp"
#include "server/storage/options.hpp"
#include "server/storage/state.hpp"
#if STAGE >= SEAT
#include "server/storage/state_files.hpp"
#endif
#if STAGE >= AUTH
#include "server/version/version_monitor.hpp"
#endif
#include "server/driver/waits.hpp"

namespace server {

/// A running cluster member. Any thread may call it.
class Server final : public rafthttp::Raft {
 public:
  /// Opens `directory` and starts the member. `directory` and `application` must outlive
  /// the server. Returns wal::Errc::MetadataConflict if the directory belongs to another
  /// member, and lostEntriesError() if an earlier run found that the log has lost
  /// committed entries. A caller that has run diagnose for this member, and has changed
  /// no log or snapshot since, passes `diagnosis` so that the data is not read again.
  static Result<std::unique_ptr<Server>> start(fs::Directory& directory, Options options,
                                               Application& application,
                                               std::optional<Diagnosis> diagnosis = {});
  ~Server() override { stop(); }

  /// Proposes an entry, as node::Node does, without waiting until it is applied. Returns
  /// std::errc::no_buffer_space, and proposes nothing, while the apply queue is full.
  Error propose(const csp::Context& ctx, std::string data) {
    if (!driver_->acceptsProposals()) return make_error_code(std::errc::no_buffer_space);
    return transfer_.pass(ctx, [&] { return node_->propose(ctx, std::move(data)); });
  }

#if STAGE >= API
  /// Proposes several entries in one message, so they are appended consecutively or not
  /// at all, and waits for the verdict of this member's Raft. Returns ProposalDropped if
  /// Raft drops them, std::errc::no_buffer_space while the apply queue is full, and
  /// otherwise the errors of node::Node::offer. The caller is not notified if the leader
  /// drops a forwarded proposal.
  Error proposeAll(const csp::Context& ctx, raftpb::Entries entries,
                   const node::IsWanted& isWanted = {});

  /// Returns whether this member has no leader, or has learned of its leader after
  /// `then`.
  bool hasLackedLeaderSince(csp::TimePoint then) const {
    return lead() == raft::kNone || leaderKnownAt_.load() > then;
  }

  /// Returns whether the client of a write that arrived at `came` has left. After a
  /// change of leader, every hang-up counts, because the write could otherwise replace a
  /// newer one. `Call` is grpc::Call or raftnet::HttpRequest.
  template <class Call>
  bool hasLeft(const Call& call, csp::TimePoint came) const {
    return hasLackedLeaderSince(came) ? call.hasHungUp() : call.isOver();
  }

  /// Returns the term as of the last Ready, without asking the node.
  raft::Term term() const { return driver_->term(); }

  /// Returns the leader as of the last Ready, without asking the node.
  raft::NodeId lead() const { return driver_->lead(); }

#endif
#if STAGE >= LEASE
  /// Proposes entries that this member created as the leader of `term`, without waiting
  /// for the verdict. If that term has ended, the node ignores the entries and does not
  /// forward them to the new leader.
  Error proposeInTerm(const csp::Context& ctx, raft::Term term, raftpb::Entries entries);

  /// Waits until a quorum has confirmed that this member leads, but not for the
  /// application. If that is not possible at once, performs a linearizable read instead,
  /// which also succeeds on a follower. The caller must therefore check the term.
  Error confirmLeadership(const csp::Context& ctx);

  /// Returns an index up to which the application has applied all entries.
  raft::Index applied() const { return driver_->applier().progress().applied; }

  /// Transfers leadership to `transferee`, and waits until it is the leader.
  Error moveLeader(const csp::Context& ctx, raft::NodeId transferee);

  /// Returns whether the member `id` has been reachable continuously since `then`.
  bool isActiveSince(raft::NodeId id, csp::TimePoint then) const;

  /// Returns whether this member is a learner, without taking a lock.
  bool isLearner() const { return isLearner_; }

#endif
#if STAGE >= AUTH
  /// Returns what this member knows about its peers' programs, without asking them. The
  /// result lists no peers unless Limits::isEtcdMember is set.
  Versions versions() const { return versionMonitor_.versions(); }

  /// Returns whether it is known that no member runs the first release of raftetcd, which
  /// stops at the entries that manage users. It does not ask the peers.
  bool allMembersAreUpdated() const { return versions().allAreUpdated(); }

  /// Like allMembersAreUpdated(), but asks the peers before it returns false. That can
  /// take a second for each peer that does not respond.
  bool confirmAllMembersAreUpdated() { return versionMonitor_.confirmAllAreUpdated(); }

#endif
  /// Returns a channel that is closed when an entry of a later leader is applied. An
  /// entry that was proposed before this call and is not applied by then is lost, unless
  /// a delayed message still delivers it or a leader's snapshot contained it.
  csp::RecvChannel<csp::Unit> termIsOver() { return driver_->termIsOver(); }

  /// Waits until the application has applied every write that was acknowledged before
  /// this call. Give `ctx` a deadline, because a read that gets no response is eventually
  /// dropped without notice.
  Error linearizableReadNotify(const csp::Context& ctx);

  /// Proposes a membership change, and waits until this member has applied it. Returns a
  /// ChangeRejection (see membership/rejection.hpp) if the change is or becomes invalid.
  Error changeMembers(const csp::Context& ctx, raftpb::ConfChangeType type,
                      const MemberInfo& member);

  /// Returns whether the change is valid for the current membership.
  bool allows(raftpb::ConfChangeType type, const MemberInfo& member) const;

  /// Returns whether the reachable voters would still be a quorum after the change. If
  /// not, the change could not be undone. Always true without strictReconfigCheck.
  bool keepsQuorum(raftpb::ConfChangeType type, const MemberInfo& member) const;

  /// Returns whether `learner` has at least 90% of the leader's log. Only the leader
  /// tracks that, so other members return false.
  bool isReadyToPromote(raft::NodeId learner) const;

  /// Returns the node's status, in which `applied` is the application's last entry.
  raft::Status status() const;

  const raft::Storage& log() const { return driver_->log(); }  ///< Returns the Raft log.

  /// Starts an election as if the election timeout had passed, without waiting for its
  /// end.
  Error campaign(const csp::Context& ctx) { return node_->campaign(ctx); }

  /// Returns the current members, sorted by ID.
  std::vector<MemberInfo> members() const { return cluster_.members(); }

#if STAGE >= SEAT
  /// Returns this member's transport configuration.
  const rafthttp::Config& peer() const { return options_.peer; }
#endif

  /// The application's hash of its state, as it was after one entry.
  struct StateHash {
    raft::Index applied = 0;
    std::uint64_t hash = 0;
  };
  /// Returns the application's state hash, or nothing if it provides none.
  std::optional<StateHash> stateHash() const;

  /// Returns the format in which to encode client requests: see
  /// server/storage/formats.hpp.
  unsigned format() const { return driver_->format(); }

  /// Returns the recent messages and role changes.
  const Events& events() const { return events_; }
  /// Returns this member's counters and histograms.
  Metrics& metrics() { return metrics_; }
  /// Returns whether the member `id` is currently reachable.
  bool isActive(raft::NodeId id) const;
  /// Returns the bytes exchanged with the member `id`.
  rafthttp::Traffic trafficWith(raft::NodeId id) const {
    const auto peer = transport_.find(id);
    return peer ? peer->traffic() : rafthttp::Traffic();
  }

  /// Returns a copy of the state that includes every write acknowledged before this call,
  /// with the index and term of its last entry. See server/recovery/backup.hpp.
  Result<raftpb::Snapshot> backup(const csp::Context& ctx);

  /// Registers the peer endpoints on an HTTP server: see rafthttp/handler.hpp.
  void handle(httplib::Server& peers);

  /// Returns a channel that is closed when stop() is called.
  csp::RecvChannel<csp::Unit> done() const { return until_.context.done(); }

  /// Returns a channel that delivers the reason if the server ends by itself: its disk
  /// has failed, it was removed, or its log has lost committed entries (see
  /// server/recovery/lost_entries.hpp).
  csp::RecvChannel<Error> ended() const { return ended_; }

  /// If this member leads, transfers leadership to the most up-to-date reachable voter,
  /// so that clients need not wait for an election timeout after the shutdown.
  void tryTransferLeadershipOnShutdown();

  /// After a leadership transfer, waits until the new leader has the proposals that this
  /// member was still forwarding, but for little more than an election timeout.
  void flushForwardedProposals() { transfer_.flushForwardedProposals(); }

  /// Returns for how much longer a leadership transfer can explain a missing leader or a
  /// proposal that outlives its term. The result is zero if there was no recent transfer.
  csp::Duration transferTimeLeft() const { return transfer_.timeLeft(); }

  void stop();  ///< Stops the server and joins its threads. It may be called repeatedly.

  // The transport calls the following functions.
  Error process(const csp::Context& ctx, raftpb::Message m) override;
  bool isIdRemoved(raft::NodeId id) override {
    return removedAtStart_.contains(id) || cluster_.isIdRemoved(id);
  }
  void reportUnreachable(raft::NodeId id) override;
  void reportSnapshot(raft::NodeId id, raft::SnapshotStatus status) override {
    node_->reportSnapshot(id, status);
  }
  void reportRemoved() override;
#if STAGE >= SEAT
  rafthttp::States* states() override { return states_ ? &*states_ : nullptr; }
#endif
#if STAGE >= API
  bool intercept(const raftpb::Message& m) override { return driver_->intercept(m); }
#endif

 private:
  using AddRead = std::function<void()>;  // the Ready thread calls it

  Server(Options options, Application& application);
  rafthttp::Config peerConfig() const;
  Driver::Hooks driverHooks();
  LeadershipTransfer::Hooks transferHooks();
  bool isOurs(const Member& member) const;
  void begin();
  Error submitRead(const csp::Context& ctx, AddRead add);
  void run();
  Error processReady(const raft::ReadyPtr& rd);
  Error maintain();
  void recordRole(const raft::Ready& rd);
  Error recordLoss(const std::string& evidence);
  void runApplier();
  void wakeApplier();
  void connect();
  void reconnect();
  void tick();
  void tickNode();
  Error catchUp(const csp::Context& ctx);
  void publish();
  void monitor();
  void monitorFormats();
  void proposeOwnEntry(std::string data);
#if STAGE >= API
  bool arrivesSoon(const csp::Context& ctx, const csp::Channel<csp::Unit>& signal);
#endif
#if STAGE >= LEASE
  void campaignIfAlone();
#endif
#if STAGE >= AUTH
  VersionMonitor::Hooks versionHooks();
#endif
#if STAGE >= JOIN_ETCD
  Error checkUpdatedLearners(raftpb::ConfChangeType type, raft::NodeId id) const;
  void saveEtcdReleases();
  void saveCommitIndex();
#endif

  const Options options_;
  const csp::Cancellable until_ = csp::withCancel({});
  Cluster cluster_;
  std::set<raft::NodeId> removedAtStart_;  // constant once the threads run
#if STAGE >= AUTH
  VersionMonitor versionMonitor_{options_, cluster_, until_.context, versionHooks()};
#endif
  Events events_;
  Metrics metrics_;
  std::unique_ptr<fs::Directory> throttled_;  // null without Limits::savesAside
  std::unique_ptr<fs::Directory> marked_;     // keeps the segment marker current
  std::optional<MeasuredDirectory> disk_;
  State state_;
  std::optional<Member> member_;  // only the Ready thread uses it
  std::unique_ptr<Driver> driver_;
#if STAGE >= SEAT
  std::optional<StateFiles> states_;  // for state files that are streamed
#endif
#if STAGE >= API
  // If the Ready thread is still busy at this time, the ticker suspends the fast reads.
  // Each step has another deadline, so the ticker can also count a long step as one tick.
  csp::Atomic<csp::TimePoint> diskDeadline_ = csp::TimePoint::max();
  csp::TimePoint deadlineAtLastTick_ = csp::TimePoint::max();  // only the ticker uses it
  csp::Atomic<csp::TimePoint> leaderKnownAt_ = csp::TimePoint::min();
#endif
#if STAGE >= LEASE
  csp::Atomic<bool> isLearner_ = false;
#endif
  std::unique_ptr<node::Node> node_;
  LeadershipTransfer transfer_{options_, until_, transferHooks()};
  rafthttp::Transport transport_;
  csp::Atomic<bool> isStopping_ = false;  // cheaper to check than until_
  const csp::Channel<AddRead> readers_;
  const csp::Channel<std::string> lost_ = csp::Channel<std::string>::make(1, "lost");
  const csp::Channel<csp::Unit> driverWork_ = csp::Channel<csp::Unit>::make(1, "driver");
  const csp::Channel<csp::Unit> applierWork_ = csp::Channel<csp::Unit>::make(1, "apply");
  const csp::Channel<Error> ended_;
  csp::RecvChannel<csp::TimePoint> readRetry_;  // only the Ready thread uses it
  csp::Thread readyThread_;
  csp::Thread applyThread_;
  csp::Thread ticker_;
  csp::Thread monitor_;
  std::optional<Prober> prober_;
};

}  // namespace server
