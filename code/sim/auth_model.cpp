// Tested by sim/auth_test.cpp.
#include "sim/auth_model.hpp"

#include <iterator>
#include <variant>

#include "apply/apply.hpp"

namespace sim {
namespace {

namespace pb = etcdserverpb;

bool isRootIn(const AuthView& view, const std::string& user) {
  return view.users.contains(user) && view.users.at(user).contains("root");
}

// Searches all permissions of all of the user's roles for one that includes `key`.
bool isGranted(const AuthView& view, const std::string& user, const std::string& key,
               pb::PermissionType needed) {
  if (isRootIn(view, user)) return true;
  if (!view.users.contains(user)) return false;
  for (const std::string& role : view.users.at(user)) {
    for (const auto& [begin, grant] : view.roles.at(role)) {
      const auto& [end, type] = grant;
      if (type != needed && type != pb::PermissionType::ReadWrite) continue;
      if (key == begin || (key > begin && key < end)) return true;
    }
  }
  return false;
}

// Each call applies a request of an administrator, and returns whether the revision
// grows.
struct ModelChange {
  AuthView& view;

  bool operator()(const pb::AuthEnableRequest&) {
    view.isEnabled = isRootIn(view, "root");
    return false;
  }
  bool operator()(const pb::AuthDisableRequest&) {
    return std::exchange(view.isEnabled, false);
  }
  bool operator()(const pb::AuthUserAddRequest& r) {
    return view.users.try_emplace(r.name).second;
  }
  bool operator()(const pb::AuthUserDeleteRequest& r) {
    return view.users.erase(r.name) > 0;
  }
  bool operator()(const pb::AuthUserChangePasswordRequest& r) {
    return view.users.contains(r.name);
  }
  bool operator()(const pb::AuthUserGrantRoleRequest& r) {
    return view.users.contains(r.user) &&
           (r.role == "root" || view.roles.contains(r.role)) &&
           view.users[r.user].insert(r.role).second;
  }
  bool operator()(const pb::AuthUserRevokeRoleRequest& r) {
    return view.users.contains(r.name) && view.users[r.name].erase(r.role) > 0;
  }
  bool operator()(const pb::AuthRoleAddRequest& r) {
    return view.roles.try_emplace(r.name).second;
  }
  bool operator()(const pb::AuthRoleDeleteRequest& r) {
    for (auto& [name, roles] : view.users) roles.erase(r.role);
    return view.roles.erase(r.role) > 0;
  }
  bool operator()(const pb::AuthRoleGrantPermissionRequest& r) {
    if (!r.perm || !view.roles.contains(r.name)) return false;
    view.roles[r.name][r.perm->key] = {r.perm->rangeEnd, r.perm->permType};
    return true;
  }
  bool operator()(const pb::AuthRoleRevokePermissionRequest& r) {
    return view.roles.contains(r.role) && view.roles[r.role].erase(r.key) > 0;
  }
  bool operator()(const auto& /*query*/) { return false; }
};

// A simulated transaction compares one key and writes it in both branches.
void modelWrite(AuthView& view, const pb::InternalRaftRequest& entry, Sights& sights) {
  const auto* put = std::get_if<pb::PutRequest>(&entry.request);
  const auto* txn = std::get_if<pb::TxnRequest>(&entry.request);
  if (txn == nullptr && (put == nullptr || put->lease != 0)) return;
  const std::string& key = txn != nullptr ? txn->compare.front().key : put->key;
  if (view.isEnabled) {
    const std::string& user = entry.header.username;
    if (entry.header.authRevision < view.revision) {
      return sights.saw(Sight::AuthRevisionOld);
    }
    if (!isGranted(view, user, key, pb::PermissionType::Write) ||
        (txn != nullptr && !isGranted(view, user, key, pb::PermissionType::Read))) {
      return sights.saw(Sight::WriteDenied);
    }
    sights.saw(Sight::WritePermitted);
  }
  ++view.versions[key];
}

}  // namespace

AuthView viewOf(const apply::State& state) {
  AuthView view{.isEnabled = state.auth->isEnabled(), .revision = state.auth->revision()};
  const auth::Records records = state.auth->records();
  for (const pb::User& user : records.users) {
    view.users[user.name].insert(user.roles.begin(), user.roles.end());
  }
  for (const pb::Role& role : records.roles) {
    AuthView::Grants& grants = view.roles[role.name];
    for (const auto& [type, key, end] : role.keyPermission) grants[key] = {end, type};
  }
  const auto all = *state.kv.range({"a", "z"});
  for (const mvcc::KeyValue& kv : all) {
    if (kv.lease == 0) view.versions[kv.key] = kv.version;
  }
  for (const auto& [id, lease] : state.leases) view.leases.insert(id);
  return view;
}

void AuthModel::commit(const raftpb::Entry& entry, Sights& sights) {
  const auto& [lastIndex, last] = *views_.rbegin();
  if (entry.index <= lastIndex || entry.type != raftpb::EntryType::EntryNormal) return;
  const auto request = apply::requestIn(entry);
  if (!request) return;
  AuthView& view = views_.emplace(entry.index, last).first->second;
  if (!view.isEnabled || isRootIn(view, request->header.username)) {
    if (std::visit(ModelChange{view}, request->auth)) ++view.revision;
  }
  modelWrite(view, *request, sights);
  if (const auto* r = std::get_if<pb::LeaseGrantRequest>(&request->request)) {
    view.leases.insert(r->id);
  }
  if (const auto* r = std::get_if<pb::LeaseRevokeRequest>(&request->request)) {
    const bool existed = view.leases.erase(r->id) > 0;
    if (existed && view.isEnabled) sights.saw(Sight::LeaseRevokedAsRoot);
  }
}

const AuthView& AuthModel::after(raftpb::Index index) const {
  return std::prev(views_.upper_bound(index))->second;
}

}  // namespace sim
