// Tests rolling upgrades of three members, and the format checks of a single member.
#include "server/storage/formats.hpp"

#include "rafthttp/format.hpp"
#include "server/testing/servers_test.hpp"

namespace server::test {
namespace {

using rafthttp::markOf;

constexpr unsigned kNewest = rafthttp::kNewestFormat;
constexpr std::chrono::milliseconds kAWhile{500};  // enough for several version checks

class Updates : public Servers {
 protected:
  // Restarts the member from the same directory as a different program version.
  void restart(NodeId id, const char* version, unsigned newestFormat) {
    kill(id);
    version_ = version;
    newestFormat_ = newestFormat;
    start(id);
  }
  void startOld(NodeId id) { restart(id, "3.6.0+raftkv", 0); }
  void startNew(NodeId id) { restart(id, "3.6.0+raftkv", kNewest); }
};

TEST_F(Updates, ActivateANewFormatWhenAllMembersReadIt) {
  for (const NodeId id : {1U, 2U, 3U}) startOld(id);
  startNew(1);
  startNew(2);
  startOld(1);  // a rollback
  startNew(1);
  elect(1);
  (void)csp::after(kAWhile).recv();
  EXPECT_EQ(server(1).format(), 1U);
  EXPECT_EQ(server(2).format(), 1U);
  startNew(3);
  for (const NodeId id : {1U, 2U, 3U}) {
    EXPECT_TRUE(eventually([&] { return server(id).format() == kNewest; }));
  }

  startOld(3);  // too late for a rollback
  add(1, "tea");
  (void)csp::after(kAWhile).recv();
  EXPECT_EQ(lines(3).find("tea"), std::string::npos);
  startNew(3);
  EXPECT_TRUE(eventually([&] { return lines(3).find("tea") != std::string::npos; }));
}

TEST_F(Updates, KeepTheOldFormatWhileAMemberIsDown) {
  kill(3);
  startNew(1);
  startNew(2);
  elect(1);
  add(1, "tea");
  EXPECT_FALSE(allRead(kNewest, founders_, {.id = 1, .urls = {urls_[1]}}));
  (void)csp::after(kAWhile).recv();
  EXPECT_EQ(server(1).format(), 1U);
  startNew(3);
  EXPECT_TRUE(eventually([&] { return server(1).format() == kNewest; }));
}

// The order must hold after every power cut.
TEST_F(Updates, RecordANewFormatBeforeWritingItsEntries) {
  kill(1);
  base::Random random(1);
  std::atomic<int> noted = 0;
  std::atomic<int> missed = 0;
  disks_[1].afterEachChange([&] {
    fs::MemoryDisk after = disks_[1].powerCut(random);
    for (const std::string& name : *after.names()) {
      if (!name.ends_with(".wal")) continue;
      const std::string log = *(*after.open(name))->read(0, 1U << 20U);
      const std::size_t mark = log.find(markOf(kNewest));
      if (mark == std::string::npos) continue;
      const std::string note = markOf(kNewest) + "member";
      const bool mayBeTorn = mark % fs::kSector + note.size() > fs::kSector;
      if (log.substr(mark).starts_with(note)) {
        ++noted;
      } else if (!mayBeTorn) {
        ++missed;
      }
    }
  });
  for (const NodeId id : {1U, 2U, 3U}) startNew(id);
  elect(1);
  EXPECT_TRUE(eventually([&] { return noted > 0; }));
  EXPECT_EQ(missed, 0);
  kill(1);
  disks_[1].afterEachChange([] {});
}

// The old member is already connected when the others activate the new format.
TEST_F(Updates, EndConnectionsWithOldMembers) {
  startOld(3);
  startNew(1);
  startNew(2);
  elect(1);
  add(1, "tea");
  ASSERT_TRUE(eventually([&] { return lines(3).find("tea") != std::string::npos; }));
  add(1, markOf(kNewest));
  add(1, "milk");
  (void)csp::after(kAWhile).recv();
  EXPECT_EQ(lines(3).find("milk"), std::string::npos);
}

raft::Ready readyWith(const std::string& data) {
  raft::Ready rd;
  rd.entries = {{.term = 1, .index = 1, .data = data}};
  return rd;
}

TEST(Formats, NewFormatSurvivesARestart) {
  fs::MemoryDisk disk;
  {
    Lines lines;
    Member member = *Member::open(disk, 7, lines, {.segmentSize = 1024});
    Formats formats(kNewest);
    ASSERT_FALSE(formats.open(member));
    EXPECT_FALSE(*formats.take(readyWith("tea"), member));
    EXPECT_EQ(formats.now(), 1U);
    EXPECT_TRUE(*formats.take(readyWith(markOf(2) + "tea"), member));
    EXPECT_FALSE(*formats.take(readyWith(markOf(2) + "milk"), member))
        << "the format is already active";
    const std::string large(1000, 'x');  // each entry fills a segment
    for (int i = 0; i < 3; ++i) ASSERT_FALSE(member.write(readyWith(large)));
  }
  Lines lines;
  EXPECT_EQ(Member::open(disk, 17, lines).error(), wal::Errc::MetadataConflict);
  Member member = *Member::open(disk, 7, lines);
  Formats again(kNewest);
  ASSERT_FALSE(again.open(member));
  EXPECT_EQ(again.now(), 2U);
}

TEST(Formats, UnreadableFormatReturnsAnError) {
  const Error newer = rafthttp::newerFormat(kNewest + 1);
  const raft::Ready rd = readyWith(markOf(kNewest + 1) + "tea");
  fs::MemoryDisk disk;
  Lines lines;
  Member member = *Member::open(disk, 7, lines);
  EXPECT_EQ(Formats(kNewest).take(rd, member).error(), newer);
  EXPECT_EQ(member.format(), 1U) << "the format must not change";

  ASSERT_FALSE(member.write(rd));  // like a program that does not check formats
  EXPECT_EQ(Formats(kNewest).open(member), newer);
  ASSERT_FALSE(member.saveFormat(kNewest + 1));
  EXPECT_EQ(Formats(kNewest).open(member), newer);
}

}  // namespace
}  // namespace server::test
