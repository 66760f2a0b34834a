// Tested by backend/auth_schema_test.cpp.
#include "backend/auth_schema.hpp"

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "base/endian.hpp"
#include "bolt/error.hpp"
#include "etcdserverpb/codec.hpp"

namespace backend {
namespace {

constexpr const char* kAuthEnabled = "authEnabled";
constexpr const char* kAuthRevision = "authRevision";

// Decodes and removes all rows. Returns false if a row is not the record of its name.
// Unknown fields are skipped, because etcd stores those of a client's UserAddOptions.
template <class Record>
bool takeRecords(Rows& rows, std::vector<Record>& records) {
  for (const auto& [name, bytes] : std::exchange(rows, {})) {
#if STAGE >= JOIN_ETCD
    auto record = etcdserverpb::unmarshal<Record>(bytes, {.allowsInvalidUtf8 = true});
#else
    Result<Record> record = etcdserverpb::unmarshal<Record>(bytes);
#endif
    if (!record || record->name != name) return false;
    records.push_back(*std::move(record));
  }
  return true;
}

// The store uses binary search on a user's roles and on a role's permissions.
bool areListsSorted(const auth::Records& records) {
  const auto hasSortedRoles = [](const etcdserverpb::User& user) {
    return std::ranges::is_sorted(user.roles);
  };
  const auto hasSortedPermissions = [](const etcdserverpb::Role& role) {
    return std::ranges::is_sorted(role.keyPermission, {}, &etcdserverpb::Permission::key);
  };
  return std::ranges::all_of(records.users, hasSortedRoles) &&
         std::ranges::all_of(records.roles, hasSortedPermissions);
}

}  // namespace

void writeAuthStore(const auth::Store& store, std::map<std::string, Rows>& buckets) {
  const auth::Records records = store.records();
  Rows& rows = buckets["auth"];
  if (records.enabled)
    rows[kAuthEnabled] = std::string(1, *records.enabled ? '\1' : '\0');
  rows[kAuthRevision] = base::bigEndian(records.revision);
  for (const etcdserverpb::User& user : records.users) {
    buckets["authUsers"][user.name] = etcdserverpb::marshal(user);
  }
  for (const etcdserverpb::Role& role : records.roles) {
    buckets["authRoles"][role.name] = etcdserverpb::marshal(role);
  }
}

Result<auth::Store> takeAuthStore(std::map<std::string, Rows>& buckets) {
  const Error damaged = bolt::Errc::Damaged;
  auth::Records records;
  if (const auto row = buckets["auth"].extract(kAuthEnabled)) {
    // A damaged value must not turn authentication off.
    const std::string& flag = row.mapped();
    if (flag != "\1" && flag != std::string(1, '\0')) return damaged;
    records.enabled = flag == "\1";
  }
  if (const auto row = buckets["auth"].extract(kAuthRevision)) {
    if (row.mapped().size() != 8) return damaged;
    const std::uint64_t revision = base::readBigEndian(row.mapped());
    records.revision = std::max<std::uint64_t>(revision, 1);
  }
  if (!takeRecords(buckets["authUsers"], records.users)) return damaged;
  if (!takeRecords(buckets["authRoles"], records.roles)) return damaged;
  if (!areListsSorted(records)) return damaged;
  return auth::Store(std::move(records));
}

}  // namespace backend
