// VersionMonitor: asks the peers for their versions, and proposes the entries that follow
// from their responses. server/version/versions.hpp makes the decisions.
//
// The member's view of the cluster may be stale, so the monitor performs a linearizable
// read before each proposal. It does not wait for the proposal's result: if the entry is
// lost, the next step proposes it again.
//
// etcd: Monitor in server/etcdserver/version/monitor.go. Tested by
// server/version/version_monitor_test.cpp and server/version_survey_test.cpp.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "csp/context.hpp"
#include "csp/thread_safety.hpp"
#include "rafthttp/http.hpp"
#include "server/storage/options.hpp"
#include "server/version/versions.hpp"
#if STAGE >= JOIN_ETCD
#include "server/version/etcd_rules.hpp"
#endif

namespace server {

/// Tracks the programs of a member's peers, and keeps the cluster version current. Only
/// one thread at a time may call start(), stop() or step(); any thread may call the rest.
class VersionMonitor {
 public:
  /// The calls to the member. The monitor holds no lock while it makes them.
  struct Hooks {
    std::function<raft::NodeId()> leader;            ///< Returns the current leader.
    std::function<Error(const csp::Context&)> read;  ///< Calls Server::catchUp.
    std::function<void(std::string)> propose;        ///< Proposes an entry.
    std::function<std::uint64_t()> nextRequestId;    ///< Returns an ID for an entry.
    std::function<std::string()> ownVersion;  ///< Returns the version to report to peers.
  };

  /// `options` and `cluster` must outlive the monitor. Its work ends when `ctx` ends.
  VersionMonitor(const Options& options, Cluster& cluster, const csp::Context& ctx,
                 Hooks hooks);
  ~VersionMonitor() { stop(); }

  void start();  ///< Starts a thread that calls step() every 200 ms. Call it only once.
  void stop();   ///< Ends the monitor's work and joins its thread, if it has one.

  /// Asks the peers for their versions, and proposes the entries that are due. It can
  /// take a second for each peer that does not respond.
  void step();

  /// Returns what this member knows about its peers' programs, without asking them. The
  /// result lists no peers unless Limits::isEtcdMember is set.
  Versions versions() const;

  /// Returns Versions::allAreUpdated(), but asks the peers before it returns false.
  bool confirmAllAreUpdated();

  /// Registers the endpoints at which the peers ask this member about versions.
  void handle(httplib::Server& peers);

#if STAGE >= JOIN_ETCD
  /// Returns the rules of the etcds, which the monitor keeps current.
  EtcdRules& etcdRules() { return etcdRules_; }

  /// Calls EtcdRules::ask.
  std::optional<bool> askEtcds(EtcdFix fix) { return etcdRules_.ask(fix); }

  /// Returns whether only step() may publish this member's attributes, because an etcd
  /// would misread the membership change that publishes them. It may ask the peers.
  bool publishesAttributes();

#endif
 private:
  enum class Survey { All, Unsettled };  // the latter skips the peers known to be updated

  raft::NodeId lead() const { return hooks_.leader(); }
  std::vector<MemberInfo> peersToSurvey() const;
  bool askPeerVersions(Survey survey);
  bool catchUp();
  void updateClusterVersion(std::uint64_t request);
  std::optional<rafthttp::Version> confirmNextVersion();
  void proposeVersion(rafthttp::Version version, std::uint64_t request);
  void respondWithVersion(httplib::Response& response) const;
#if STAGE >= JOIN_ETCD
  bool restoreLostVersion(std::uint64_t request);
  bool publishesOnlyForEtcd() const;
  void publishForEtcd(std::uint64_t request);
  void endDowngrade(std::uint64_t request);
  bool anEtcdIsDowngrading(const Versions& known) const;
  void handleDowngrade(httplib::Server& peers);
#endif

  const Options& options_;
  Cluster& cluster_;
  const Hooks hooks_;
  const csp::Cancellable until_;
  mutable csp::AnnotatedMutex versionsLock_;
  std::map<raft::NodeId, PeerVersion> peerVersions_ RAFT_GUARDED_BY(versionsLock_);
  unsigned round_ = 0;  // only step() uses it
#if STAGE >= JOIN_ETCD
  EtcdRules etcdRules_{options_.peer, cluster_, [this] { return peersToSurvey(); },
                       !options_.limits.makesSnapshots};
#endif
  csp::Thread surveyor_;
};

}  // namespace server
