// Converts between the state and the buckets' rows. Tested by backend/database_test.cpp.
#include "backend/schema.hpp"

#include <algorithm>
#include <array>
#include <memory>
#include <utility>

#if STAGE >= AUTH
#include "backend/auth_schema.hpp"
#include "backend/cluster_buckets.hpp"
#endif
#include "base/endian.hpp"
#include "bolt/error.hpp"
#include "etcdserverpb/codec.hpp"

namespace backend {
namespace {

namespace pb = etcdserverpb;
using bolt::Errc;

constexpr std::array kOfAuth = {"auth", "authUsers", "authRoles"};
constexpr std::array kOfMembers = {"members", "members_removed", "cluster"};
constexpr const char* kIndex = "consistent_index";
constexpr const char* kTerm = "term";
constexpr const char* kScheduled = "scheduledCompactRev";
constexpr const char* kFinished = "finishedCompactRev";

struct StoredLease {
  std::int64_t id = 0;
  std::int64_t ttl = 0;
  std::int64_t remainingTtl = 0;

  static void fields(auto& m, auto field) {
    field(1, "ID", m.id);
    field(2, "TTL", m.ttl);
    field(3, "RemainingTTL", m.remainingTtl);
  }
};

// Encodes a number as eight big-endian bytes. An encoded revision starts the same way.
std::string bytesOf(std::uint64_t number) {
  return base::bigEndian(number);
}

std::uint64_t numberIn(std::string_view bytes) {
  return base::readBigEndian(bytes);
}

Error readMeta(const Rows& rows, mvcc::Bucket keys, apply::State& state) {
  std::int64_t compactRev = -1;
  for (const auto& [key, value] : rows) {
    if (key == kIndex) {
      state.consistentIndex = numberIn(value);
    } else if (key == kTerm) {
      state.term = numberIn(value);
    } else if (key == kScheduled || key == kFinished) {
      compactRev = std::max(compactRev, static_cast<std::int64_t>(numberIn(value)));
    } else if (key == "storageVersion") {  // since 3.6
      if (!value.starts_with("3.6.") && !value.starts_with("3.7.")) return Errc::Unknown;
    } else if (key != "confState") {
      return Errc::Unknown;
    }
  }
  state.kv = mvcc::Store(std::move(keys), compactRev);
  return {};
}

Error readLeases(const Rows& rows, apply::State& state) {
  for (const auto& [key, value] : rows) {
    const auto lease = pb::unmarshal<StoredLease>(value, {.isStrict = true});
    if (!lease) return Errc::Damaged;
    state.leases[lease->id] = {.ttl = lease->ttl, .remainingTtl = lease->remainingTtl};
  }
  for (const auto& [at, kv] : state.kv.bucket()) {
    const auto lease = state.leases.find(kv.lease);
    if (lease == state.leases.end()) continue;
    const auto now = *state.kv.range({.key = kv.key});
    if (!now.empty() && now.front().lease == kv.lease) lease->second.keys.insert(kv.key);
  }
  return {};
}

Error readAlarms(const Rows& rows, apply::State& state) {
  for (const auto& [key, nothing] : rows) {
    const auto alarm = pb::unmarshal<pb::AlarmMember>(key, {.isStrict = true});
    if (!alarm || alarm->alarm == pb::AlarmType::None) return Errc::Damaged;
    state.alarms.insert(*alarm);
  }
  return {};
}

}  // namespace

Database databaseOf(const Contents& contents) {
  const apply::State& state = contents.state;
  Database database{.keys = state.kv.bucket(), .buckets = contents.auth};
  for (const char* name : kOfAuth) database.buckets.try_emplace(name);
#if STAGE >= AUTH
  writeAuthStore(*state.auth, database.buckets);
#endif
  for (const char* name : kOfMembers) database.buckets.try_emplace(name);

  Rows& meta = database.buckets["meta"];
  meta[kIndex] = bytesOf(state.consistentIndex);
  meta[kTerm] = bytesOf(state.term);
  // If the two revisions differ, the member that loads the file finishes the compaction.
  for (const auto& [name, main] : {std::pair(kScheduled, state.kv.compactRev()),
                                   std::pair(kFinished, state.kv.finishedCompactRev())}) {
    if (main >= 0) meta[name] = mvcc::BucketKey{.revision = {.main = main}}.encode();
  }
  Rows& leases = database.buckets["lease"];
  for (const auto& [id, lease] : state.leases) {
    leases[bytesOf(static_cast<std::uint64_t>(id))] =
        pb::marshal(StoredLease{id, lease.ttl, lease.remainingTtl});
  }
  Rows& alarms = database.buckets["alarm"];
  for (const pb::AlarmMember& alarm : state.alarms) alarms[pb::marshal(alarm)] = {};
  return database;
}

Result<Contents> contentsOf(Database database) {
  const auto take = [&](const char* name) {
    auto bucket = database.buckets.extract(name);
    return bucket ? std::move(bucket.mapped()) : Rows();
  };
  Contents contents;
#if STAGE >= AUTH
  takeClusterBuckets(database, contents.state);
  for (const char* name : kOfAuth) contents.auth[name] = take(name);
  Result<auth::Store> store = takeAuthStore(contents.auth);
  if (!store) return store.error();
  contents.state.auth = std::make_shared<const auth::Store>(*std::move(store));
#else
  for (const char* name : kOfMembers) take(name);
  for (const char* name : kOfAuth) contents.auth[name] = take(name);
  const Rows& auth = contents.auth["auth"];
  if (auth.contains("authEnabled") && auth.at("authEnabled") == "\x01") {
    return Error(Errc::AuthEnabled);
  }
#endif
  Error error = readMeta(take("meta"), std::move(database.keys), contents.state);
  if (!error) error = readLeases(take("lease"), contents.state);
  if (!error) error = readAlarms(take("alarm"), contents.state);
  if (!error && !database.buckets.empty()) error = Errc::Unknown;
  if (error) return error;
  return contents;
}

}  // namespace backend
