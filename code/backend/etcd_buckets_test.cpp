#include "backend/etcd_buckets.hpp"

#include <gtest/gtest.h>

#include "apply/requests_test.hpp"
#include "backend/backend.hpp"
#include "bolt/memory_file.hpp"
#include "server/version/etcd_snapshot.hpp"

namespace backend {
namespace {

// Saves `backend` for a snapshot at `index` in term 2, and loads the file again.
apply::State stateInSnapshot(const Backend& backend, raftpb::Index index) {
  server::Cluster cluster;
  cluster.applyEntry({.version = rafthttp::Version{3, 4}});
  bolt::MemoryFile file;
  EXPECT_FALSE(
      backend.saveFileWith(bucketsOf(cluster, {.index = index, .term = 2}))(file));
  return contentsOf(*load(file))->state;
}

// INV-JOIN_ETCD-2
TEST(EtcdBuckets, RaiseTheConsistentIndexToTheSnapshotButNeverLowerIt) {
  Backend backend;
  backend.apply(apply::test::entryOf(255, apply::test::putOf("k", "1")));
  const apply::State later = stateInSnapshot(backend, 256);
  EXPECT_EQ(later.consistentIndex, 256U);
  EXPECT_EQ(later.term, 2U);
  EXPECT_EQ(later.clusterVersion, "3.4.0");
  EXPECT_EQ(apply::test::keysOf(later), "k=1 ");
  const apply::State earlier = stateInSnapshot(backend, 127);
  EXPECT_EQ(earlier.consistentIndex, 255U);
  EXPECT_EQ(earlier.term, 1U);
}

// INV-JOIN_ETCD-3
TEST(EtcdBuckets, ClearingCheckpointsKeepsTheLeases) {
  Contents contents;
  contents.state.leases[-7] = {.ttl = 600, .remainingTtl = 20};
  Database database = databaseOf(contents);
  clearCheckpoints(database);
  const apply::Lease lease = contentsOf(database)->state.leases.at(-7);
  EXPECT_EQ(lease.ttl, 600);
  EXPECT_EQ(lease.remainingTtl, 0);
}

}  // namespace
}  // namespace backend
