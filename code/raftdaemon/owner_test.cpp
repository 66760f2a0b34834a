// Which program a directory or a backup belongs to, and what the other programs advise.
#include "raftdaemon/owner.hpp"

#include <gtest/gtest.h>

#include <cerrno>
#include <sstream>
#include <string>
#include <tuple>

#include "fs/flaky_disk_test.hpp"
#include "fs/posix.hpp"
#include "fs/replace.hpp"
#include "raftdaemon/child_process_test.hpp"
#include "raftdaemon/data_dir.hpp"
#include "raftdaemon/overlooked_data.hpp"
#include "rafthttp/format.hpp"
#include "server/recovery/backup.hpp"
#include "snap/disk_storage.hpp"

namespace raftdaemon::test {
namespace {

// Expands the abbreviation in a path such as "d/0.wal" to the name that a member writes.
std::string withFullName(std::string path) {
  const std::size_t at = path.find("0.");
  if (at != path.npos) path.replace(at, 1, "0000000000000000-0000000000000000");
  return path;
}

void createFiles(fs::Directory& directory, const std::string& names) {
  std::istringstream in(names);
  for (std::string name; in >> name;) std::ignore = directory.create(withFullName(name));
}

Flags flagsFor(Program program) {
  return {.dataDir = "d", .data = versionSuffixOf(program)};
}

// Writes the first line of the guard of release 4, whose restores add the member's ID.
void writeOldGuard(fs::Directory& directory, const std::string& id = "0") {
  EXPECT_FALSE(fs::replaceFile(directory, "member", "etcd-guard 1 " + id + "\n"));
}

bool hasGuard(fs::Directory& directory, const char* name) {
  const auto file = directory.open(name);
  return file && *(*file)->read(0, 15) == "etcd-guard 1 0\n";
}

TEST(FindOwner, TheFileNamesIdentifyTheProgram) {
  const struct {
    const char* names;
    Owner owner;
    const char* database = "";
  } cases[] = {{"", Owner::None},
               {"snap", Owner::None},
               {"wal", Owner::None},
               {"identity member", Owner::None},
               {"program raftkv.owner", Owner::Raftkv},
               {"raftwitness.owner", Owner::Raftwitness},
               {"raftetcd.owner", Owner::Raftetcd},
               {"program", Owner::Raftetcd},
               {"member", Owner::Etcd, "member/snap/db"},
               {"lock member program", Owner::Etcd, "member/snap/db"},
               {"0.wal member program", Owner::Raftetcd},
               {"snap wal", Owner::Etcd, "snap/db"},
               {"db", Owner::Etcd, "db"},
               {"0.wal", Owner::Unknown},
               {"0.snap", Owner::RaftkvOrWitness},
               {"0.snap 0.snap.db", Owner::RaftetcdOrWitness}};
  for (const auto& each : cases) {
    fs::MemoryDisk disk;
    createFiles(disk, each.names);
    const Ownership found = *findOwner(disk);
    EXPECT_TRUE(found.owner == each.owner && found.etcdDatabase == each.database)
        << each.names;
  }
}

Ownership ownerOfLogWith(const std::string& metadata, raftpb::Entries entries,
                         const std::string& otherFiles = "") {
  fs::MemoryDisk disk;
  raft::Index index = 0;
  for (raftpb::Entry& entry : entries) entry.index = ++index;
  EXPECT_FALSE(
      snap::DiskStorage::create(disk, metadata, 4096)->save({.term = 1}, entries));
  createFiles(disk, otherFiles);
  return *findOwner(disk);
}

TEST(FindOwner, TheFirstRequestInTheLogDecides) {
  const std::string id(8, '\0'), emptyFrame(8, '\0');
  const raftpb::Entry deletion{.data = id + '\0' + emptyFrame};
  const raftpb::Entry etcdRequest{.data = std::string("\x22\x01x")};
  const raftpb::Entry change{.type = raftpb::EntryType::EntryConfChange,
                             .data = etcdRequest.data};
  const auto ownerOf = [](const raftpb::Entries& entries) {
    return ownerOfLogWith("member 1", entries).owner;
  };
  EXPECT_EQ(ownerOf({change, {}, deletion, etcdRequest}), Owner::RaftkvOrWitness);
  EXPECT_EQ(ownerOf({etcdRequest, deletion}), Owner::RaftetcdOrWitness);
  EXPECT_EQ(ownerOf({{.data = rafthttp::markOf(2)}}), Owner::RaftkvOrWitness);
  for (const std::string& malformed : {id + '\2' + emptyFrame, id + '\0'}) {
    EXPECT_EQ(ownerOf({{.data = malformed}}), Owner::RaftetcdOrWitness);
  }
}

TEST(FindOwner, EtcdsLogCountsOnlyInADirectoryWithoutOurIdentity) {
  const std::string metadata = "\x08\x01\x10\x02";
  EXPECT_EQ(ownerOfLogWith(metadata, {}).etcdDatabase, "../snap/db");
  EXPECT_EQ(ownerOfLogWith(metadata, {}, "identity").owner, Owner::Unknown);
}

TEST(ClaimDirectory, IsDurableAndReportsEveryDiskError) {
  fs::withEachCallFailing([](fs::FlakyDisk& disk) {
    disk.arm();
    fs::expectReported(disk, saveOwner(disk, "raftkv"));
  });
  fs::MemoryDisk disk;
  for (int claim = 0; claim < 2; ++claim) {
    EXPECT_FALSE(claimDirectory(flagsFor(Program::Etcd), disk));
    disk.powerCuts([](fs::MemoryDisk& after) {
      EXPECT_EQ(linesOf(*after.names()), "program\nproxy\nraftetcd.owner\n");
    });
  }
}

TEST(ClaimDirectory, NeverLeavesAPartialGuardOrAGuardWithoutAnOwner) {
  fs::MemoryDisk disk;
  disk.afterEachChange([&disk] {
    disk.powerCuts([](fs::MemoryDisk& after) {
      if (!after.open("proxy")) return;
      EXPECT_TRUE(hasGuard(after, "proxy"));
      EXPECT_TRUE(after.open("raftkv.owner"));
    });
  });
  EXPECT_FALSE(claimDirectory(flagsFor(Program::Kv), disk));
  EXPECT_TRUE(hasGuard(disk, "proxy"));
}

TEST(ClaimDirectory, ReplacesTheOldGuardAndAlwaysLeavesOneAfterAPowerCut) {
  const Flags flags = flagsFor(Program::Kv);
  for (const bool hasCrashed : {false, true}) {
    fs::MemoryDisk disk;
    createFiles(disk, "0.wal raftkv.owner");
    writeOldGuard(disk);
    if (hasCrashed) {  // before the name of the new guard was durable
      const fs::FilePtr file = *disk.create("proxy");
      ASSERT_FALSE(file->write(0, "etcd-guard 1 0\n") || file->sync());
    }
    disk.afterEachChange([&disk] {
      disk.powerCuts([](fs::MemoryDisk& after) {
        EXPECT_TRUE(hasGuard(after, "member") || hasGuard(after, "proxy"));
      });
    });
    for (int update = 0; update < 2; ++update) {
      expectLike(outcomeOf([&] { checkDataDirOwner(flags, disk); }), "returned: ");
      EXPECT_FALSE(claimDirectory(flags, disk));
      disk.powerCuts([](fs::MemoryDisk& after) {
        EXPECT_EQ(linesOf(*after.names()), withFullName("0.wal\nproxy\nraftkv.owner\n"));
      });
      writeOldGuard(disk);  // a rollback
    }
  }
}

TEST(ClaimDirectory, KeepsMemberUnlessBothFilesAreGuards) {
  for (const char* foreign : {"member", "proxy"}) {
    fs::MemoryDisk disk;
    writeOldGuard(disk);
    ASSERT_FALSE(fs::replaceFile(disk, foreign, "notes"));
    EXPECT_FALSE(claimDirectory(flagsFor(Program::Kv), disk));
    EXPECT_EQ(linesOf(*disk.names()), "member\nproxy\nraftkv.owner\n");
    EXPECT_FALSE(hasGuard(disk, foreign));
  }
}

TEST(ClaimDirectory, WritesNoGuardBesideEtcdsDataAndWarnsAboutIt) {
  const WorkingFolder folder;
  const Flags flags = flagsFor(Program::Kv);
  writeFile("d/member/snap/db", "keys");
  EXPECT_FALSE(claimDirectory(flags, **fs::openDirectory("d")));
  EXPECT_EQ(filesIn("d"), "member member/snap member/snap/db raftkv.owner ");
  expectLike(linesOf(findUnusedData(flags)), "ignoring etcd's data in d/member: *");
  std::filesystem::remove("d/member/snap/db");
  EXPECT_FALSE(claimDirectory(flags, **fs::openDirectory("d")));
  EXPECT_EQ(filesIn("d"), "member member/snap proxy raftkv.owner ");
  expectLike(linesOf(findUnusedData(flags)), "ignoring the directory d/member: *");
}

TEST(OverlookedData, RaftetcdRejectsEtcdsDataBesideItsOwn) {
  const auto start = [](Program program, const std::string& own,
                        const std::string& file) {
    return outcomeOf([&] {
      writeFile("d/program");
      writeFile("d/" + withFullName(own));
      writeFile("d/member/" + file);
      rejectOverlookedData(flagsFor(program));
    });
  };
  for (const char* file : {"snap/db", "wal/0.wal", "snap/0.snap", "member/snap/db"}) {
    for (const char* own : {"0.wal", "identity"}) {
      expectLike(start(Program::Etcd, own, file),
                 "exit 1: d/member has etcd's data, * mv d/member d.from-etcd`*");
    }
  }
  expectLike(start(Program::Etcd, "0.wal", "snap/notes"), "returned: ");
  expectLike(start(Program::Kv, "0.wal", "snap/db"), "returned: ");
}

TEST(ForeignDirectory, AGuardThatWasMovedWithoutTheDataIsRejected) {
  for (const bool hasOwner : {false, true}) {
    fs::MemoryDisk disk;
    ASSERT_FALSE(hasOwner && claimDirectory(flagsFor(Program::Etcd), disk));
    writeOldGuard(disk);
    expectLike(outcomeOf([&] { checkDataDirOwner(flagsFor(Program::Etcd), disk); }),
               "exit 1: d/member is from another data directory, * — move the whole *");
  }
  fs::MemoryDisk restored;
  createFiles(restored, "raftkv.owner 0.wal");
  writeOldGuard(restored, "44");
  for (const raft::NodeId id : {0x44U, 0x45U}) {
    ASSERT_FALSE(server::saveIdentity(restored, {id, 7}));
    expectLike(outcomeOf([&] { checkDataDirOwner(flagsFor(Program::Kv), restored); }),
               id == 0x44 ? "returned: " : "exit 1: d/member is from another *");
  }
}

TEST(OverlookedData, ANewDefaultDirectoryBesideAMembersDataIsRejected) {
  const struct {
    const char* files;
    const char* dataDir;  // empty for the default of a program that is named raftetcd
    const char* outcome;
  } cases[] = {
      {"m.etcd/member/snap/db", "",
       "exit 1: m.etcd has * `raftetcd convert from-etcd m.etcd --data-dir m.raftetcd`*"},
      {"m.etcd/member/snap/db m.raftetcd/lock", "", "exit 1: m.etcd has *"},
      {"m.etcd/0.wal", "", "exit 1: m.etcd has * pass --data-dir m.etcd; *"},
      {"m.etcd/member/snap/db m.raftetcd/0.wal", "", "returned: ignoring * m.etcd: *"},
      {"m.etcd/member/snap/db", "m.raftetcd", "returned: \n"},
      {"m.etcd/notes other.etcd/member/snap/db m.raftkv/0.wal", "", "returned: \n"},
      {"m.etcd/member/notes", "", "returned: \n"},
      {"m.raftetcd/0.wal", "", "returned: \n"},
      {"d.converting/identity", "d/",
       "exit 1: d/ has no data, * move d.converting aside *"},
      {"d.converting/identity d/0.wal", "d", "returned: \n"}};
  for (const auto& each : cases) {
    const auto start = [&each] {
      std::istringstream files(each.files);
      for (std::string file; files >> file;) writeFile(withFullName(file));
      program_invocation_short_name = const_cast<char*>("raftetcd");
      CommandLine line(std::string("--name m --data-dir=") + each.dataDir);
      const Flags flags = parseFlags(line.argc(), line.argv(), flagsFor(Program::Etcd));
      rejectOverlookedData(flags);
      print(linesOf(findUnusedData(flags)));
    };
    std::string outcome = outcomeOf(start);
    if (const auto at = outcome.find("raftetcd: "); at == 8) outcome.erase(at, 10);
    expectLike(outcome, each.outcome);
  }
}

TEST(ForeignDirectory, TheRemedyNamesTheProgramAndTheCommandThatCanReadIt) {
  using enum Program;
  const struct {
    const char* names;
    Program program;
    const char* command;
    const char* outcome;
  } cases[] = {
      {"member", Etcd, "",
       "exit 1: d belongs to etcd — to continue as the same member, stop etcd and run "
       "`raftetcd convert from-etcd d *run `raftetcd snapshot restore "
       "d/member/snap/db`\n"},
      {"member", Kv, "",
       "exit 1: d belongs to etcd — give another --data-dir; to read *"},
      {"db", Etcd, "", "exit 1: d belongs to etcd — give another * restore d/db`\n"},
      {"member", Etcd, "status",
       "exit 1: d belongs to etcd — to read *snapshot status *"},
      {"raftkv.owner", Etcd, "restore",
       "exit 1: d belongs to raftkv — run `raftkv snapshot restore d`\n"},
      {"raftwitness.owner", Kv, "status",
       "exit 1: d belongs to raftwitness — a witness has no store; *"},
      {"0.snap", Etcd, "", "exit 1: d belongs to raftkv or raftwitness — start raftkv *"},
      {"0.snap", Kv, "", "returned: "},
      {"0.snap", Witness, "", "returned: "},
      {"0.snap 0.snap.db", Kv, "", "exit 1: d belongs to raftetcd or raftwitness — *"},
      {"0.snap 0.snap.db", Witness, "", "returned: "},
      {"0.snap 0.snap.db", Etcd, "",
       "exit 1: d/program is missing — if raftetcd wrote *"},
      {"raftetcd.owner", Etcd, "", "exit 1: d/program is missing — run `echo *"},
      {"notes", Etcd, "", "returned: "}};
  for (const auto& each : cases) {
    fs::MemoryDisk disk;
    createFiles(disk, each.names);
    const Flags flags = flagsFor(each.program);
    expectLike(outcomeOf([&] { rejectForeignDirectory(flags, disk, "d", each.command); }),
               each.outcome);
  }
}

TEST(ForeignDirectory, WhiteSpaceAfterTheFormatIsAccepted) {
  fs::MemoryDisk disk;
  ASSERT_FALSE(fs::replaceFile(disk, "program", "raftetcd 1 \r\n"));
  expectLike(outcomeOf([&] { checkDataDirOwner(flagsFor(Program::Etcd), disk); }),
             "returned: ");
}

TEST(ForeignDirectory, ADiskErrorIsReportedWithItsPath) {
  const auto outcomeIfCallFails = [](std::size_t call, const char* names) {
    return outcomeOf([=] {
      fs::FlakyDisk disk(call);
      createFiles(disk, names);
      disk.arm();
      checkDataDirOwner(flagsFor(Program::Etcd), disk);
    });
  };
  // The directory is listed twice, and then the file `program` is opened and read.
  const std::string error = ": Input/output error — check the disk\n";
  expectLike(outcomeIfCallFails(1, "0.wal program"), "exit 1: d" + error);
  expectLike(outcomeIfCallFails(2, "0.wal program"), "exit 1: d/program" + error);
  expectLike(outcomeIfCallFails(3, "0.wal program"), "exit 1: d/program" + error);
  expectLike(outcomeIfCallFails(5, "notes"), "exit 1: d" + error);
}

TEST(ForeignBackup, IsRecognizedByItsFirstBytes) {
  const std::string database =
      std::string(16, '\0') + "\xed\xda\x0c\xed" + std::string(60, '\0');
  const std::string backup = server::backupOf({.data = std::string(100, 'x')});
  const auto outcomeFor = [](Program program, const std::string& content) {
    return outcomeOf([&] {
      writeFile("b", content);
      rejectForeignBackup(flagsFor(program), "b", "status");
    });
  };
  expectLike(outcomeFor(Program::Kv, database),
             "exit 1: b is a database of etcd * — run `raftetcd snapshot status b`\n");
  expectLike(outcomeFor(Program::Etcd, backup),
             "exit 1: b is a backup of raftkv — run `raftkv snapshot status b`\n");
  expectLike(outcomeFor(Program::Kv, backup), "returned: ");
  expectLike(outcomeFor(Program::Etcd, database), "returned: ");
}

}  // namespace
}  // namespace raftdaemon::test
