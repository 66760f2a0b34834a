
// The file's bytes are synced, but its directory entry is not.
TEST(PowerCut, MayLoseASyncedFileWhoseNameWasNotSynced) {
  fs::MemoryDisk disk;
  const fs::FilePtr file = *disk.create("log");
  ASSERT_FALSE(file->write(0, "one"));
  ASSERT_FALSE(file->sync());
  EXPECT_EQ(leftOf(disk, "log"), (std::set<std::string>{"no file", "one"}));
}

TEST(PowerCut, MayLeaveTheSecondSectorWithoutTheFirst) {
  const std::string old(fs::kSector, 'o');
  const std::string now(fs::kSector, 'n');
  fs::MemoryDisk disk;
  const fs::FilePtr file = *disk.create("log");
  ASSERT_FALSE(file->write(0, old + old));
  ASSERT_FALSE(file->sync());
  ASSERT_FALSE(disk.sync());
  ASSERT_FALSE(file->write(0, now + now));
  EXPECT_TRUE(leftOf(disk, "log").contains(old + now));
}

}  // namespace
