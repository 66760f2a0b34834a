// Options: the configuration of a Server, which the Server shares with its parts.
//
// etcd: ServerConfig in server/config/config.go. Tested by server/server_test.cpp.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "rafthttp/config.hpp"
#include "server/membership/cluster.hpp"
#include "server/storage/member.hpp"

namespace server {

/// The configuration of a Server. The defaults for timeouts and learners are etcd's.
struct Options {
  rafthttp::Config peer = {};  ///< This member's ID, cluster ID and peer URLs.

  /// The initial members of a new cluster, including this one. The list must be the same
  /// on all of them. It is empty if the cluster already exists.
  std::vector<MemberInfo> members = {};

  /// The URLs at which clients reach this member. It publishes them to all members.
  std::vector<std::string> clientUrls = {};
  std::string name = {};  ///< The member's name, which it publishes unless it is empty.

  std::chrono::milliseconds heartbeatInterval{100};
  std::chrono::milliseconds electionTimeout{1000};
  /// The time after which a ReadIndex request without a response is retried.
  std::chrono::milliseconds readIndexRetry{500};
  Limits limits = {};
  int maxLearners = 1;              ///< The maximum number of learners: see Cluster.
  bool strictReconfigCheck = true;  ///< Whether to reject changes that lose the quorum.

  /// Peers to connect to at the start, before the log lists them. Without streams, each
  /// message needs its own request, and a busy leader's heartbeats crowd out its
  /// snapshot.
  std::vector<MemberInfo> others = {};

  /// Tests set this to false to decide each election with Server::campaign. Raft then
  /// never times out: no follower campaigns, and no leader steps down or abandons a
  /// transfer. The server's own deadlines still follow `electionTimeout`.
  bool hasElectionTimer = true;
};

}  // namespace server
