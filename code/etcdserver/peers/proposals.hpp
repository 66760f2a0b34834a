// The last checks before a client's request enters a log that etcds share, or may replay.
//
// Invariant: raftetcd proposes only entries that every member applies alike.
//
// Members normally check permissions when they apply an entry. Beside an etcd that checks
// them differently, the proposer decides instead, for every request. A write then names
// the user root with the largest auth revision, for which every release permits
// everything. With the client's name in the entry, a change of a role between the check
// and the entry would make each member decide again, by its own rules.
//
// Tested by etcdserver/peers/proposals_test.cpp.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "etcdserver/rpc/service.hpp"

namespace etcdserver {

/// Prepares a valid request of a client for the log. Returns an error if an etcd that is
/// a member, or that could join later, could not apply the request. It does not block.
Error prepareForLog(const Service& service, pb::Request& request);

/// Returns a rejection if an etcd might apply `request` differently. It does not block.
std::optional<grpc::Status> rejectionForEtcd(const Service& service,
                                             const pb::AuthRequest& request);

/// A request that must not be proposed.
struct Rejected {
  std::uint64_t id;  ///< The request ID in the header of its entry.
  grpc::Status status;
};

/// Removes the entries that must not be proposed beside the cluster's etcds, and rewrites
/// the headers of the others if necessary. It may wait for a linearizable read.
std::vector<Rejected> admitAmongEtcds(const Service& service, const csp::Context& ctx,
                                      raftpb::Entries& entries);

/// Like the other overload, for one request of the Auth service. It also rejects the
/// strings at which an etcd would stop, unless root is deleting an unusable name.
Error admitAmongEtcds(const Service& service, const csp::Context& ctx,
                      pb::InternalRaftRequest& entry);

/// Returns whether `request` deletes a user or a role that exists in `store`.
bool deletesStoredName(const auth::Store& store, const pb::AuthRequest& request);

/// A stored name that etcd cannot use, as two halves of a message for the operator.
struct UnusableName {
  std::string problem;  ///< Names the user or the role, and says what is wrong.
  std::string remedy;   ///< Gives the command that deletes the name.
};

/// Returns the first user or role whose name apply::checkNameForEtcd rejects. Only older
/// programs have accepted such names.
std::optional<UnusableName> findUnusableName(const auth::Store& store);

}  // namespace etcdserver
