// Tests the file with the releases of the etcds, under power cuts and damage.
#include "server/version/etcd_releases.hpp"

#include <gtest/gtest.h>

#include <set>
#include <string>

#include "fs/memory_disk.hpp"
#include "fs/replace.hpp"

namespace server::test::etcd_releases {
namespace {

using ById = EtcdReleases::ById;

constexpr raft::NodeId kId = 0xfedc'ba98'7654'3210;
constexpr Release kOld{{3, 5}, 21};
constexpr Release kNew{{3, 6}, 17};

class StoredReleases : public testing::Test {
 protected:
  void store(const PeerVersion& version) {
    releases_.set(kId, version);
    releases_.save(disk_, logger_);
  }

  ById load(fs::Directory& disk) {
    EtcdReleases loaded;
    loaded.load(disk, logger_);
    return loaded.all();
  }

  fs::MemoryDisk disk_;
  EtcdReleases releases_;
  std::string logged_;
  raft::Logger logger_ = [this](raft::Level, const std::string& line) {
    logged_ += line;
  };
};

TEST_F(StoredReleases, APowerCutLeavesTheOldOrTheNewRelease) {
  store({.release = kOld});
  std::set<ById> found;
  const auto cutPower = [&] {
    disk_.powerCuts([&](fs::MemoryDisk& after) { found.insert(load(after)); });
  };
  disk_.afterEachChange(cutPower);
  store({.release = kNew});
  EXPECT_EQ(found, (std::set{ById{{kId, kOld}}, ById{{kId, kNew}}}));
  found.erase(ById{{kId, kOld}});
  cutPower();
  EXPECT_EQ(found.size(), 1U);
  EXPECT_EQ(logged_, "");
}

TEST_F(StoredReleases, AreWrittenOnlyWhenAnEtcdChanges) {
  store({.program = PeerProgram::Raftetcd});
  EXPECT_TRUE(disk_.names()->empty());
  store({.release = kOld});
  int changes = 0;
  disk_.afterEachChange([&] { ++changes; });
  store({.release = kOld});
  EXPECT_EQ(changes, 0);
  store({.program = PeerProgram::Raftetcd});
  EXPECT_EQ(load(disk_), ById());
}

TEST_F(StoredReleases, AFailedWriteIsRepeatedAfterTheNextReport) {
  disk_.failNextSync();
  store({.release = kOld});
  EXPECT_TRUE(logged_.starts_with("cannot update etcd-releases: ")) << logged_;
  store({.release = kOld});
  EXPECT_EQ(load(disk_), (ById{{kId, kOld}}));
}

TEST_F(StoredReleases, ADamagedOrNewerFileIsIgnoredWithAWarning) {
  EXPECT_EQ(EtcdReleases::decode(R"({"etcds":[[2,3,5,21]],"format":1})"),
            (ById{{2, kOld}}));
  for (const char* text :
       {"", "[]", R"({"format":1})", R"({"etcds":[[2,3,5,21]],"format":2})",
        R"({"etcds":[[2,3,5]],"format":1})", R"({"etcds":[[2,3,5,"x"]],"format":1})"}) {
    ASSERT_FALSE(fs::replaceFile(disk_, kEtcdReleasesFile, text));
    logged_.clear();
    EXPECT_EQ(load(disk_), ById()) << text;
    EXPECT_EQ(logged_, "ignoring etcd-releases: it is damaged or too new");
  }
}

}  // namespace
}  // namespace server::test::etcd_releases
