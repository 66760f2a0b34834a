// The clients of a simulated cluster with authentication. An administrator enables it and
// keeps changing users and roles, while users write with the auth revision of the member
// that they are connected to, which may be behind. sim/auth_model.hpp checks the results.
//
// Tested by sim/auth_test.cpp.
#include <cstdint>
#include <limits>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/random.hpp"
#include "base/text.hpp"
#include "etcdserverpb/codec.hpp"
#include "sim/cluster.hpp"

namespace sim {
namespace {

namespace pb = etcdserverpb;

constexpr std::uint32_t kKeysOfUsers = 6;  // k0 to k5, which Cluster::get reads

// Only one range starts at each key, as the model requires.
pb::Permission permissionAt(std::uint32_t key, pb::PermissionType type) {
  return {type, base::text("k", key), key % 2 == 0 ? base::text("k", key + 3) : ""};
}

// A run commits few entries, so the administrator sends the whole setup at once.
std::vector<pb::AuthRequest> authSetup() {
  const pb::Permission firstKeys = permissionAt(0, pb::PermissionType::ReadWrite);
  return {pb::AuthUserAddRequest{"root"},
          pb::AuthUserGrantRoleRequest{"root", "root"},
          pb::AuthUserAddRequest{"u0"},
          pb::AuthRoleAddRequest{"r0"},
          pb::AuthRoleGrantPermissionRequest{"r0", firstKeys},
          pb::AuthUserGrantRoleRequest{"u0", "r0"},
          pb::AuthEnableRequest()};
}

pb::AuthRequest anyAuthChange(base::Random& random) {
  const pb::Text user = base::text("u", random.below(2));
  const pb::Text role = base::text("r", random.below(2));
  const auto type = static_cast<pb::PermissionType>(random.below(3));
  const pb::Permission perm = permissionAt(random.below(kKeysOfUsers), type);
  const std::vector<pb::AuthRequest> changes = {
      pb::AuthDisableRequest(),
      pb::AuthUserAddRequest{user},
      pb::AuthUserAddRequest{user},
      pb::AuthUserDeleteRequest{user},
      pb::AuthUserChangePasswordRequest{user},
      pb::AuthUserGrantRoleRequest{user, role},
      pb::AuthUserGrantRoleRequest{user, role},
      pb::AuthUserRevokeRoleRequest{user, role},
      pb::AuthRoleAddRequest{role},
      pb::AuthRoleAddRequest{role},
      pb::AuthRoleDeleteRequest{role},
      pb::AuthRoleGrantPermissionRequest{role, perm},
      pb::AuthRoleGrantPermissionRequest{role, perm},
      pb::AuthRoleGrantPermissionRequest{role, perm},
      pb::AuthRoleRevokePermissionRequest{role, perm.key, perm.rangeEnd}};
  return changes[random.below(static_cast<std::uint32_t>(changes.size()))];
}

// Some clients have a token from before the last change, and some have no token.
pb::RequestHeader anyUser(base::Random& random, std::uint64_t revision) {
  constexpr const char* kUsers[] = {"root", "root", "u0", "u0", "u0", "u0", "u1", ""};
  const pb::Text user = kUsers[random.below(8)];
  if (user.empty()) return {};
  return {.username = user, .authRevision = revision - (random.below(8) == 0 ? 1 : 0)};
}

}  // namespace

// Returns false if put() should handle the event, because the member rejects proposals or
// because a compaction, which needs no user, is due.
bool Cluster::proposeAsUser(NodeId id) {
  Memory& memory = node(id).process->memory();
  if (!memory.driver->acceptsProposals()) return false;
  if (memory.store.chore(proposals_ + 1)) return false;
  if (!manageUsers(id)) putAsUser(id);
  return true;
}

// Proposes the requests of the administrator, if it is the administrator's turn.
bool Cluster::manageUsers(NodeId id) {
  const auto store = node(id).process->memory().store.etcds()->authStore();
  base::Random random(now_);
  if (random.below(store->isEnabled() ? 4 : 2) != 0) return false;
  std::vector<pb::AuthRequest> requests = {anyAuthChange(random)};
  if (!store->isEnabled()) requests = authSetup();
  const char* const user = random.below(8) == 0 ? "u0" : auth::kRoot;
  for (const pb::AuthRequest& request : requests) {
    say("propose ", id, " p", ++proposals_);
    const pb::InternalRaftRequest entry{.header = {.username = user}, .auth = request};
    if (node(id).raw->propose(pb::marshal(entry))) sights_.saw(Sight::ProposalRefused);
  }
  return true;
}

// Proposes a write of a random user. The client gets no acknowledgement for a write that
// is rejected, so the history of the clients treats it like a write that timed out.
void Cluster::putAsUser(NodeId id) {
  Memory& memory = node(id).process->memory();
  backend::Backend& backend = *memory.store.etcds();
  const std::uint64_t number = ++proposals_;
  const std::string key = base::text("k", number % kKeysOfUsers);
  const std::string value = base::text(number);
  say("propose ", id, " p", number);
  auto entry =
      *pb::unmarshal<pb::InternalRaftRequest>(memory.store.entryOf(number, key, value));
  base::Random random(~now_);
  entry.header = anyUser(random, backend.authStore()->revision());
  entry.header.id = number;
  if (node(id).raw->propose(pb::marshal(entry))) {
    return sights_.saw(Sight::ProposalRefused);
  }
  const auto isDone = [outcomes = backend.applied.add(number)] {
    if (outcomes.size() == 0) return false;
    const auto outcome = outcomes.recv();
    return outcome && !outcome->refusal;
  };
  const std::size_t request =
      clients_.ask({.isWrite = true, .key = key, .value = value, .call = now_});
  memory.writes.push_back({.isDone = isDone, .request = request});
}

// A lease gets its key from root, so that revoking the lease needs a permission.
raftpb::Entry Cluster::withUserIfPut(raftpb::Entry entry) const {
  if (!authModel_) return entry;
  pb::InternalRaftRequest request = *apply::requestIn(entry);
  if (!std::holds_alternative<pb::PutRequest>(request.request)) return entry;
  request.header.username = auth::kRoot;
  request.header.authRevision = std::numeric_limits<std::uint64_t>::max();
  entry.data = pb::marshal(request);
  return entry;
}

void Cluster::compareAuth(NodeId id) {
  if (!authModel_) return;
  Memory& memory = node(id).process->memory();
  backend::Backend& backend = *memory.store.etcds();
  const AuthView& expected = authModel_->after(memory.applied());
  const auto shown = backend.authStore();
  const bool isRight = backend.read([&](const apply::State& state) {
    return viewOf(state) == expected && shown->revision() == expected.revision &&
           shown->isEnabled() == expected.isEnabled;
  });
  if (isRight) return;
  judge_.complain(base::text("AU: node ", id, " has other users, keys or leases than ",
                             "the permissions allow after entry ", memory.applied()));
}

}  // namespace sim
