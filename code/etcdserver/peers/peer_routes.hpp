// The routes on the peer port through which etcd's members use each other's services.
//
//   POST /leases              a follower forwards one keep-alive to the leader
//   POST /leases/internal     a follower asks the leader for a lease's remaining TTL
//   POST /members/promote/ID  a follower asks the leader to promote a learner
//   GET  /members/hashkv      a member compares its hash with that of a peer
//   GET  /raftetcd/sum/REV    the same with the sum, which only raftetcd has
//
// raftetcd serves etcd's routes, and calls the first three while an etcd leads.
// On the lease routes, status 404 means that the lease is gone, and etcd passes that on
// to its client. A member must never respond with 404 merely because it does not lead.
//
// etcd: server/lease/leasehttp/http.go, server/etcdserver/api/etcdhttp/peer.go, and
// hashKVHandler in server/etcdserver/corrupt.go. Tested by
// etcdserver/peers/peer_routes_test.cpp.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>

#include "etcdserver/peers/primary.hpp"

namespace etcdserver {

inline constexpr const char* kRenewPath = "/leases";  ///< The route for keep-alives.
/// The route for remaining TTLs.
inline constexpr const char* kTimeToLivePath = "/leases/internal";
/// The route for promotions, which the learner's ID follows in decimal.
inline constexpr const char* kPromotePath = "/members/promote/";
/// The route for a member's position and sum: see etcdserver/peers/digests.hpp. A
/// revision follows in decimal; a member that has not reached it uses its current
/// revision.
inline constexpr const char* kSumPath = "/raftetcd/sum/";

/// The header with the cluster ID of a request's or a response's sender.
inline constexpr const char* kClusterIdHeader = "X-Etcd-Cluster-ID";

/// The body with which the lease routes report that a lease does not exist.
inline constexpr const char* kLeaseNotFoundText = "lease not found";

/// The request or the response of `/leases/internal`: a message inside another.
template <class Message>
struct LeaseInternal {
  Message message = {};

  static void fields(auto& m, auto field) { field(1, "message", m.message); }
};

/// Returns the leader's answers, or nothing if this member does not lead.
using AskAsLeader = std::function<std::optional<Answers>(const Questions&)>;

/// Registers the routes with `peers`.
void handleEtcdRoutes(httplib::Server& peers, const Service& service, AskAsLeader ask);

/// Returns whether the member `id` has reported that it is an etcd.
bool isEtcd(const server::Server& server, raft::NodeId id);

/// A batch of keep-alives uses at most this many connections to an etcd.
inline constexpr std::size_t kMaxConnectionsToEtcd = 16;

/// Returns a new client for an etcd's peer port. Several threads call it at once.
using ConnectToEtcd = std::function<std::unique_ptr<httplib::Client>()>;

/// Sends the questions about leases to an etcd, and starts no request after `ctx` has
/// ended. Returns nothing if the call must be repeated with the same `renewed`, which
/// keeps the responses that have arrived.
std::optional<Answers> askEtcd(const csp::Context& ctx, const ConnectToEtcd& connect,
                               const Questions& questions, Renewals& renewed);

/// Like ConnectToEtcd, but the client may come from rafthttp::borrowClient.
using BorrowEtcdClient = std::function<std::shared_ptr<httplib::Client>()>;

/// Like askEtcd, for clients that are borrowed.
std::optional<Answers> askEtcdWith(const csp::Context& ctx,
                                   const BorrowEtcdClient& connect,
                                   const Questions& questions, Renewals& renewed);

/// Asks the etcd `leader` to promote `learner`, on behalf of the user with `token`.
grpc::Status promoteAtEtcd(const server::Server& server, raft::NodeId leader,
                           raft::NodeId learner, const std::string& token);

}  // namespace etcdserver
