// Cluster: simulated nodes with their disks, threads and network, driven by Ops.
//
// A Cluster behaves like rafttest::InteractionEnv, but prints nothing. Every Op except a
// power cut corresponds to one directive of a scenario file, which an optional Scribe
// writes. InteractionEnv can then replay, describe and draw the same run.
//
// The simulated application has one duty that InteractionEnv's application does not have.
// With asynchronous storage writes, a Ready's messages may carry a term that is not on
// disk yet. Those messages wait until the term is written, and an earlier crash drops
// them.
//
// Tested by sim/sim_test.cpp.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "base/text.hpp"
#include "raft/memory_storage.hpp"
#include "raft/rawnode.hpp"
#if STAGE >= AUTH
#include "sim/auth_model.hpp"
#endif
#if STAGE >= THREE_PROCESSES
#include "sim/clients.hpp"
#endif
#if STAGE >= RESTART
#include "sim/files.hpp"
#endif
#include "sim/judge.hpp"
#include "sim/op.hpp"
#if STAGE >= THREE_PROCESSES
#include "sim/process.hpp"
#endif
#include "sim/sights.hpp"

namespace sim {

/// The initial configuration of a cluster. The `add-nodes` directive has the same
/// options.
struct Shape {
  std::uint8_t nodes = 3;
  /// The first `voters` nodes are voters; others may join later.
  std::uint8_t voters = 3;
  /// The maximum MsgApps in flight to one follower; 0: no limit.
  std::uint8_t inflight = 0;
  /// This limit and the following options are those of raft::Config.
  std::uint64_t maxSizePerMsg = raft::kNoLimit;
  std::uint64_t maxCommittedSizePerReady = 0;
  std::uint64_t maxUncommittedEntriesSize = 0;
  std::uint64_t maxInflightBytes = 0;
  bool preVote = false;
  bool checkQuorum = false;
  bool stepDownOnRemoval = false;
  bool async = false;  ///< Enables asynchronous storage writes.
#if STAGE >= THREE_PROCESSES
  /// If set, each node is a full server member (see Process) with these limits.
  std::optional<server::Limits> members = {};
  bool damagesDisks = false;  ///< Allows What::Damage to corrupt the members' files.
#endif
#if STAGE >= AUTH
  bool authenticates = false;  ///< Adds users and roles; it requires etcd's store.
#endif
};

/// Writes a run as the directives of a scenario file, without expected output.
class Scribe {
 public:
  using Paper = std::function<void(const std::string& text)>;
  /// Writes the directives that create the cluster.
  Scribe(const Shape& shape, Paper paper);
  void say(std::string line);  ///< Writes one directive.

  /// Ends the scenario, because no directive can express the next event. All later
  /// directives are written as comments.
  void end(const std::string& why);

 private:
  Paper paper_;
  bool isEnded_ = false;
};

#if STAGE >= THREE_PROCESSES
class Tale;

#endif
/// A simulated cluster that executes Ops, while a Judge checks the invariants.
class Cluster {
 public:
  explicit Cluster(const Shape& shape, Scribe* scribe = nullptr);

  /// Executes `op`. Returns false, and changes nothing, if `op` is not possible now.
  bool carryOut(const Op& op);

  /// Runs all remaining members without faults, until they have all applied a new entry
  /// and a read has completed. Returns false if recovery takes too many rounds.
  bool recover();

  /// Returns the number of nodes, including stopped nodes.
  std::size_t size() const { return nodes_.size(); }
  /// Returns whether the node is running.
  bool isUp(NodeId id) const { return node(id).raw.has_value(); }
  /// Returns whether the node is running and in the leader state.
  bool leads(NodeId id) const;
  /// Returns whether the node is running and has work for What::Ready.
  bool hasReady(NodeId id) const;
  /// Returns the entries that the node will write to its disk next.
  std::span<const raftpb::Entry> writesNext(NodeId id) const;
#if STAGE >= THREE_PROCESSES
  /// Returns whether the nodes are full server members.
  bool hasMembers() const { return nodes_[0].process != nullptr; }
  /// Returns whether What::Damage can be applied to the node now.
  bool canDamageDisk(NodeId id) const;
#endif
  /// Returns the number of messages in flight to the node `to`.
  std::size_t onTheWay(NodeId to) const { return node(to).inbox.size(); }

  /// Returns the message that the node would receive from a delivery at position `place`
  /// of its inbox, if any.
  std::optional<raftpb::Message> arriving(NodeId to, std::size_t place) const;

#if STAGE >= THREE_PROCESSES
  /// Checks that the history of the clients' requests is linearizable.
  void judgeClients();

#endif
  const Judge& judge() const { return judge_; }  ///< Returns the invariant checker.

  /// Returns a score for how much the nodes' logs and terms differ.
  std::size_t disagreements() const;
  /// Returns the counts of the rare situations that have occurred.
  const Sights& sights() const { return sights_; }
  /// Returns the RawNode of a node, which must be running.
  const raft::RawNode& raw(NodeId id) const { return *node(id).raw; }
  /// Returns the storage of a node, which may be running or stopped.
  const raft::MemoryStorage& disk(NodeId id) const { return *node(id).disk; }

 private:
  struct Letter {
    raftpb::Message message;
    NodeId sender = 0;           // may differ from message.from
    std::uint64_t waitsFor = 0;  // the sender's write that must finish first
    std::uint64_t sentAt = 0;
  };
  struct Sent {
    NodeId to = 0;
    bool arrived = false;
  };
  struct Node {
    std::shared_ptr<raft::MemoryStorage> disk;
#if STAGE >= RESTART
    Files files;  // the same data, in a member's file formats
#endif
#if STAGE >= THREE_PROCESSES
    std::unique_ptr<Process> process;  // if set, replaces `disk` and `files`
#endif
    raft::Config config;
    std::optional<raft::RawNode> raw;
    std::deque<raftpb::Message> appendWork, applyWork;
    std::uint64_t handedOut = 0, written = 0;  // append tasks queued and completed
    std::uint64_t stateWrite = 0;  // the last append task with a new term or vote
    std::deque<Letter> inbox;      // messages in flight, oldest first
    std::deque<Sent> snapshots;    // results of snapshot transfers, not yet reported
    raft::StateType state = raft::StateType::StateFollower;  // last observed
    Index commit = 0;
  };

  Node& node(NodeId id) { return nodes_[id - 1]; }
  const Node& node(NodeId id) const { return nodes_[id - 1]; }
  bool carryOutNow(const Op& op);
  void beginNode(NodeId id, const raftpb::Snapshot& begin);
  void start(NodeId id);
  void look(NodeId id);  // passes the node's current state to the judge
  void notice(NodeId id);
  void ready(NodeId id);
  void handOut(NodeId id, raft::Ready& rd);
  void write(NodeId id, const raft::HardState& hardState, const raftpb::Entries& entries,
             const raft::SnapshotPtr& snapshot);
#if STAGE >= RESTART
  static Write begun(const Node& own);
  void losePower(NodeId id, std::uint64_t chance);
#endif
  void apply(NodeId id, const raftpb::Entries& entries);
  void answerReads(const std::vector<raft::ReadState>& readStates);
  bool work(NodeId id, std::deque<raftpb::Message> Node::*queue);
  void post(NodeId sender, raftpb::Message m, std::uint64_t waitsFor);
  bool letter(NodeId to, std::size_t place, What what);
  std::size_t turnOf(NodeId to, std::size_t place) const;
  bool canRepeat(const raftpb::Message& m) const;
  bool isCut(const raftpb::Message& m) const;
  void noticeMembers(NodeId id, const raft::tracker::Config& before, bool led);
  void noticeCrash(NodeId id);
  bool crash(NodeId id, std::uint64_t chance);
  bool restart(NodeId id, std::uint64_t how);
  bool client(const Op& op);
  bool change(NodeId id, const Change& change);
  void learn(const Letter& letter, bool arrived);
  static bool isInside(const raftpb::Message& m);  // true if `m` bypasses the network
  bool report(NodeId id);
  bool compact(NodeId id, std::uint64_t keep);
  NodeId newestLeader() const;
  bool everybodyHas(Index index, NodeId leader) const;
  void round();
#if STAGE >= THREE_PROCESSES

  // Full server members: see sim/process.hpp.
  friend class Tale;
  template <class... Parts>
  void endTale(const Parts&... why) {  // no directive can express what follows
    if (scribe_ != nullptr) scribe_->end(base::text(why...));
  }
  void beginProcess(NodeId id, const Shape& shape, Index begin);
  bool startProcess(NodeId id);
  bool isForgotten(NodeId removed) const;
  bool restartProcess(NodeId id, std::uint64_t how);
  std::optional<bool> askProcess(const Op& op);
  void endProcess(NodeId id);
  bool crashProcess(NodeId id, std::uint64_t chance);
  bool damageDisk(NodeId id, std::uint64_t chance);
  bool tickProcess(NodeId id);

  // Each member's server::Driver.
  server::Driver::Hooks driverHooks(NodeId id);
  void endTaleAtEarlyRead(NodeId id);
  bool runDriver(NodeId id);
  void maintain(NodeId id);
  void readyOfProcess(NodeId id);
  bool runApplier(NodeId id, std::uint64_t tasks);
  bool receive(const Letter& letter);
  bool isRefused(const Letter& letter);
  void monitor(NodeId id);
  raftpb::ConfState applyConfChange(NodeId id, const raftpb::ConfChangeV2& change);
  void lookForItself(NodeId id);
  void compareStates(NodeId id);
  void compareMembers(NodeId id);
  void stopFull(NodeId id, const raft::Ready& rd, server::Error error);

  // The requests of the members' clients.
  void put(NodeId id);
  void get(NodeId id);
  void read(NodeId id, std::function<void()> onReadable);
  void tellClients(NodeId id);
  bool mayRemove(NodeId leader) const;
  bool changeMembers(NodeId id, const Change& change);
#endif
#if STAGE >= API
  bool tryFastRead(NodeId id, const server::Reads::Reader& reader);
#endif
#if STAGE >= LEASE
  void serveEtcdsClients(NodeId id);
  void makeRound(NodeId id);
  void goOnWithRound(NodeId id);
  void beginRound(NodeId id);
  void performAction(NodeId id, lease::Action action);
  std::function<bool()> proposeInTerm(NodeId id, Term term,
                                      const std::vector<etcdserverpb::Request>& requests,
                                      std::uint64_t requestId);
  void endRound(NodeId id);
  void judgeLeases(NodeId id);
#endif
#if STAGE >= WATCH
  void follow(NodeId id);
  void hear(NodeId id, const etcdserverpb::WatchResponse& response);
#endif
#if STAGE >= AUTH
  bool proposeAsUser(NodeId id);
  bool manageUsers(NodeId id);
  void putAsUser(NodeId id);
  raftpb::Entry withUserIfPut(raftpb::Entry entry) const;
  void compareAuth(NodeId id);
#endif
  template <class... Parts>
  void say(const Parts&... parts) {  // formats the line only if there is a scribe
    if (scribe_ != nullptr) scribe_->say(base::text(parts...));
  }

  std::vector<Node> nodes_;
  std::vector<Witness> witnesses_;
  std::vector<std::uint64_t> cuts_;  // for each partition, a bit mask of one side
  std::vector<Index> reads_;         // by read number, the lowest index it may return
  std::size_t lastRead_ = 0;         // the number of the last completed read
  std::uint64_t proposals_ = 0;
  std::uint64_t now_ = 0;
#if STAGE >= THREE_PROCESSES
  Clients clients_;
  Tale* tale_ = nullptr;  // set while a Ready is being processed
  NodeId oldCopy_ = 0;    // the member that restarted from an old copy of its disk
  bool beganAlone_ = false;
  std::unordered_map<Index, std::uint64_t> states_;  // state hashes, by applied index
#endif
#if STAGE >= LEASE
  struct Promise {
    lease::Millis until = 0;
    Index from = 0;  // the lease must exist on members that have applied this index
  };
  std::map<lease::Id, Promise> promises_;
#endif
#if STAGE >= WATCH
  std::map<NodeId, std::int64_t> seen_;  // the last revision of each member's watcher
  std::map<std::int64_t, std::string> heard_;  // the first events seen for each revision
#endif
#if STAGE >= AUTH
  std::optional<AuthModel> authModel_;  // set if the run uses authentication
#endif
  Judge judge_;
  Sights sights_;
  Scribe* scribe_;
};

}  // namespace sim
