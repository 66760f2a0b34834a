// The same database on LMDB, the library on which bbolt's design is based.
//
// backend::save rewrites the whole file each time. A database that is updated in place
// writes only the changes, so it can be saved ten times a second, as etcd's is. In return
// it must follow one rule: the records and the index of their last entry are written in
// the same transaction.
//
// No program uses this file. It is an exercise, and shows the approach for a store that
// is larger than memory. Tested by backend/on_lmdb_test.cpp.
#pragma once

#include <lmdb.h>

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "backend/database.hpp"
#include "etcdserverpb/codec.hpp"

namespace backend {

/// An LMDB transaction. Its changes take effect only at commit(), and after an error they
/// are all discarded.
class LmdbTxn {
 public:
  /// A callback that receives a key and its value.
  using Visit = std::function<void(std::string_view key, std::string_view value)>;

  explicit LmdbTxn(MDB_env* env) { error_ = mdb_txn_begin(env, nullptr, 0, &txn_); }
  ~LmdbTxn() { mdb_txn_abort(txn_); }
  LmdbTxn(const LmdbTxn&) = delete;

  /// Sets the value of `key`, and creates the bucket if necessary. The bucket named ""
  /// lists all buckets.
  void put(const std::string& bucket, std::string_view key, std::string_view value) {
    MDB_val k = valOf(key), v = valOf(value);
    if (open(bucket)) error_ = mdb_put(txn_, bucket_, &k, &v, 0);
  }

  /// Deletes `key`, which must exist.
  void erase(const std::string& bucket, std::string_view key) {
    MDB_val k = valOf(key);
    if (open(bucket)) error_ = mdb_del(txn_, bucket_, &k, nullptr);
  }

  /// Deletes all keys of a bucket.
  void clear(const std::string& bucket) {
    if (open(bucket)) error_ = mdb_drop(txn_, bucket_, 0);
  }

  /// Calls `visit` for each key of a bucket, in key order. `visit` must not use this
  /// transaction.
  void forEach(const std::string& bucket, const Visit& visit) {
    MDB_cursor* cursor = nullptr;
    if (!open(bucket) || (error_ = mdb_cursor_open(txn_, bucket_, &cursor)) != 0) return;
    for (MDB_val k, v; mdb_cursor_get(cursor, &k, &v, MDB_NEXT) == 0;) {
      visit({static_cast<char*>(k.mv_data), k.mv_size},
            {static_cast<char*>(v.mv_data), v.mv_size});
    }
    mdb_cursor_close(cursor);
  }

  /// Commits the transaction. Unless an Error is returned, the changes are durable.
  Error commit() {
    if (error_ == 0) error_ = mdb_txn_commit(std::exchange(txn_, nullptr));
    if (error_ == 0) return {};
    return make_error_code(error_ == MDB_MAP_FULL ? std::errc::no_space_on_device
                                                  : std::errc::io_error);
  }

 private:
  static MDB_val valOf(std::string_view bytes) {
    return {bytes.size(), const_cast<char*>(bytes.data())};
  }
  bool open(const std::string& bucket) {
    const char* name = bucket.empty() ? nullptr : bucket.c_str();
    if (error_ == 0) error_ = mdb_dbi_open(txn_, name, MDB_CREATE, &bucket_);
    return error_ == 0;
  }

  MDB_txn* txn_ = nullptr;
  MDB_dbi bucket_ = 0;
  int error_ = 0;
};

/// An LMDB database in an existing directory.
class OnLmdb {
 public:
  /// Opens or creates the database in `folder`, with a maximum size of `mostBytes`.
  static Result<OnLmdb> open(const std::string& folder, std::size_t mostBytes) {
    MDB_env* env = nullptr;
    if (mdb_env_create(&env) != 0) return make_error_code(std::errc::not_enough_memory);
    OnLmdb lmdb(env);
    mdb_env_set_maxdbs(env, 16);
    mdb_env_set_mapsize(env, mostBytes);
    if (mdb_env_open(env, folder.c_str(), 0, 0600) != 0)
      return make_error_code(std::errc::io_error);
    return lmdb;
  }

  /// Updates the database to `now`, a later state of the same store. Records that are
  /// already stored are not written again. After an Error the database is unchanged.
  Error save(const Database& now) {
    LmdbTxn txn(env_.get());
    std::vector<std::string> there;
    txn.forEach("key", [&](std::string_view key, auto) { there.emplace_back(key); });
    auto old = there.begin();
    for (const auto& [at, kv] : now.keys) {
      const std::string key = at.encode();
      for (; old != there.end() && *old < key; ++old) txn.erase("key", *old);
      old != there.end() ? void(++old) : txn.put("key", key, kv.encode());
    }
    for (; old != there.end(); ++old) txn.erase("key", *old);
    for (const auto& [name, rows] : now.buckets) {
      txn.clear(name);
      for (const auto& [key, value] : rows) txn.put(name, key, value);
    }
    return txn.commit();
  }

  /// Returns the state that was saved last.
  Result<Database> load() {
    LmdbTxn txn(env_.get());
    Database found;
    txn.forEach("",
                [&](std::string_view name, auto) { found.buckets[std::string(name)]; });
    found.buckets.erase("key");
    for (auto& each : found.buckets) {
      txn.forEach(each.first,
                  [&](auto key, auto value) { each.second.emplace(key, value); });
    }
    txn.forEach("key", [&](std::string_view key, std::string_view value) {
      found.keys.emplace(*mvcc::BucketKey::decode(key),
                         *etcdserverpb::unmarshal<mvcc::KeyValue>(value));
    });
    if (const Error error = txn.commit()) return error;
    return found;
  }

 private:
  explicit OnLmdb(MDB_env* env) : env_(env, &mdb_env_close) {}

  std::unique_ptr<MDB_env, decltype(&mdb_env_close)> env_;
};

}  // namespace backend
