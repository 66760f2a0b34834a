// Applies every single fault of five kinds to small data directories, and every power cut
// to the members that write them. RAFT_ROUNDS=500 uses the directory of every step.
#include <gtest/gtest.h>

#include <algorithm>
#include <cstddef>
#include <cstdio>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/rounds_test.hpp"
#include "server/recovery_test.hpp"
#include "wal/files.hpp"
#include "wal/record.hpp"

namespace server::recovery_test {
namespace {

std::vector<std::size_t> recordOffsets(const std::string& segment) {
  wal::Decoder decoder;
  decoder.open(segment, true);
  std::vector<std::size_t> offsets;
  for (std::size_t at = 0; *decoder.decode(); at = decoder.lastOffset()) {
    offsets.push_back(at);
  }
  return offsets;
}

raft::Index indexIn(const std::string& snapshot) {
  return *wal::readHex(snapshot.substr(17, 16));
}

// A segment that was repaired once is no longer preallocated in earlier releases, so the
// zeros at the end of a file are no evidence.
Files withoutFinalZeros(Files files) {
  for (auto& [name, bytes] : files) bytes.resize(bytes.find_last_not_of('\0') + 1);
  return files;
}

// Decides from the recorded history, without the code under test, whether a crash could
// have left a directory.
class CrashOracle {
 public:
  explicit CrashOracle(const History& history) : isAlone_(history.isAlone) {
    for (const auto& [files, acknowledged] : history.powerCuts) {
      images_.insert(withoutFinalZeros(files));
    }
  }

  bool isPowerCut(const Files& files) const {
    return images_.contains(withoutFinalZeros(files));
  }

  // In another history, the leader would have sent a snapshot beyond the log's end, or
  // the member would have taken one while its commit index was still buffered.
  bool isPowerCutWithSnapshot(Files files, raft::Index lastIndex) const {
    const std::string snapshot = newest(files, ".snap");
    if (snapshot.empty()) return false;
    files.erase(snapshot);
    files.erase(snapshot + ".db");
    return (!isAlone_ || indexIn(snapshot) <= lastIndex) && isPowerCut(files);
  }

  // A record of the last write could have had other bytes where it has a sector of zeros.
  static bool looksTorn(const Checkpoint& before, const std::string& name,
                        std::size_t record) {
    if (name != newest(before.files, ".wal") || record < before.lastWrite) return false;
    const std::string& bytes = before.files.at(name);
    const std::size_t zeros = bytes.find(std::string(fs::kSector, '\0'), record);
    return zeros < bytes.find_last_not_of('\0');
  }

  // In another history, the last write would have started in or before the zeroed sector.
  static bool precedesOnlyLastWrite(const Checkpoint& before, const std::string& name,
                                    std::size_t sector) {
    if (name != newest(before.files, ".wal") || sector == 0) return false;
    return std::ranges::none_of(
        recordOffsets(before.files.at(name)), [&](std::size_t at) {
          return at >= sector + fs::kSector && at < before.lastWrite;
        });
  }

 private:
  bool isAlone_;
  std::set<Files> images_;
};

class DamageRun {
 public:
  explicit DamageRun(const History& history) : history_(history), oracle_(history) {}

  void damageCheckpoint(std::size_t step) {
    step_ = step;
    for (const auto& [name, bytes] : before().files) {
      zeroEachSector(name, bytes);
      flipBits(name, bytes);
      for (std::size_t at = 0; at < bytes.size(); at += fs::kSector) {
        tryWith(name, bytes.substr(0, at), base::text("truncated at ", at));
      }
      for (const std::string& older : olderCopiesOf(name)) {
        tryWith(name, older, "replaced by an older copy");
      }
      Files rest = before().files;
      rest.erase(name);
      count(rest, name + " deleted", false);
    }
  }

  std::map<std::string, std::size_t> outcomes;

 private:
  const Checkpoint& before() const { return history_.checkpoints[step_]; }

  void zeroEachSector(const std::string& name, const std::string& bytes) {
    for (std::size_t at = 0; at < bytes.size(); at += fs::kSector) {
      std::string changed = bytes;
      const std::size_t size = std::min(fs::kSector, bytes.size() - at);
      changed.replace(at, size, size, '\0');
      tryWith(name, changed, base::text("zeroed at ", at),
              CrashOracle::precedesOnlyLastWrite(before(), name, at));
    }
  }

  // In each record: the length, each bit of the type, the checksum and the data.
  void flipBits(const std::string& name, const std::string& bytes) {
    const auto flip = [&](std::size_t bit, bool mayBeTorn) {
      std::string changed = bytes;
      changed.at(bit / 8) = static_cast<char>(changed.at(bit / 8) ^ (1 << bit % 8));
      tryWith(name, changed, base::text("bit ", bit % 8, " flipped at ", bit / 8),
              mayBeTorn);
    };
    if (!name.ends_with(".wal")) {
      for (std::size_t bit = 0; bit < 8 * bytes.size(); bit += 61) flip(bit, false);
      return;
    }
    for (const std::size_t at : recordOffsets(bytes)) {
      for (const std::size_t bit : {3U, 72U, 73U, 74U}) flip(8 * at + bit, false);
      for (const std::size_t bit : {88U, 160U}) {
        flip(8 * at + bit, CrashOracle::looksTorn(before(), name, at));
      }
    }
  }

  // A snapshot's files never change, so their older copies are those of older snapshots.
  std::set<std::string> olderCopiesOf(const std::string& name) const {
    const std::string kind = name.ends_with(".wal") ? name : name.substr(name.find('.'));
    std::set<std::string> copies;
    for (std::size_t step = 0; step < step_; ++step) {
      const Files& files = history_.checkpoints[step].files;
      const std::string older = newest(files, kind);
      if (!older.empty() && older <= name) copies.insert(files.at(older));
    }
    return copies;
  }

  void tryWith(const std::string& name, const std::string& bytes, const std::string& how,
               bool mayBeTorn = false) {
    Files files = before().files;
    if (std::exchange(files[name], bytes) == bytes) return;
    count(files, base::text(name, " ", how), mayBeTorn);
  }

  void count(const Files& files, const std::string& fault, bool mayBeTorn) {
    SCOPED_TRACE(base::text("step ", step_, ": ", fault));
    ++outcomes[outcomeOf(files, mayBeTorn)];
  }

  std::string outcomeOf(const Files& files, bool mayBeTorn) const {
    fs::MemoryDisk disk = diskWith(files);
    const Restart result = restart(disk);
    if (result.error) {
      EXPECT_TRUE(filesOf(disk) == files) << "a rejected directory was changed";
      const auto found = diagnose(disk, kSelf, kSegmentBytes);
      EXPECT_TRUE(found && found->damage) << "no file is named";
      return "refused, directory unchanged";
    }
    expectRepairsWereSafe(files, filesOf(disk), result);
    if (result.found.includes(before().acknowledged)) return "all writes present";
    if (oracle_.isPowerCut(files)) return "a power cut left exactly these bytes";
    if (oracle_.isPowerCutWithSnapshot(files, result.lastIndex)) {
      return "a power cut, plus a snapshot whose record a crash could have lost";
    }
    if (mayBeTorn) return "a sector of zeros followed only by the last write";
    ADD_FAILURE() << "acknowledged writes were lost; warnings: " << result.warnings;
    return "lost";
  }

  static void expectRepairsWereSafe(const Files& found, const Files& left,
                                    const Restart& result) {
    for (const auto& [name, bytes] : found) {
      if (left.contains(name) && !left.contains(name + ".broken")) continue;
      const std::string stem = name.substr(0, name.find('.'));
      EXPECT_NE(result.warnings.find(stem), std::string::npos) << name;
      if (!name.ends_with(".snap") || left.contains(name + ".broken")) continue;
      EXPECT_LE(indexIn(name), result.lastIndex) << name << " is gone";
    }
  }

  const History& history_;
  const CrashOracle oracle_;
  std::size_t step_ = 0;
};

void expectNoSilentLoss(const History& history) {
  const std::size_t stride =
      std::max<std::size_t>(1, 500 / std::max<std::size_t>(1, base::rounds(100U)));
  DamageRun run(history);
  const std::size_t last = history.checkpoints.size() - 1;
  for (std::size_t step = last % stride; step <= last; step += stride) {
    run.damageCheckpoint(step);
  }
  for (const auto& [outcome, cases] : run.outcomes) {
    testing::Test::RecordProperty(outcome, static_cast<int>(cases));
    if (!GTEST_FLAG_GET(brief)) std::printf("%6zu  %s\n", cases, outcome.c_str());
  }
  EXPECT_GT(run.outcomes["refused, directory unchanged"], 0U);
  EXPECT_GT(run.outcomes["all writes present"], 0U);
}

// Some of the recoveries that repair something lose their power too.
void expectNoRefusal(const History& history) {
  std::size_t repaired = 0;
  std::size_t images = 0;
  for (const auto& [files, acknowledged] : history.powerCuts) {
    const auto expectComplete = [&, &owed = acknowledged](fs::MemoryDisk& disk) {
      const Restart result = restart(disk);
      EXPECT_FALSE(result.error)
          << describe(*diagnose(disk, kSelf, kSegmentBytes)->damage, "");
      EXPECT_TRUE(result.found.includes(owed)) << result.warnings;
      ++images;
      return !result.warnings.empty();
    };
    fs::MemoryDisk disk = diskWith(files);
    if (!expectComplete(disk) || ++repaired % 50 != 0) continue;
    fs::MemoryDisk again = diskWith(files);
    base::Random random(repaired);
    again.afterEachChange([&] {
      fs::MemoryDisk after = again.powerCut(random);
      expectComplete(after);
    });
    EXPECT_FALSE(restart(again).error);
  }
  if (!GTEST_FLAG_GET(brief)) std::printf("%6zu  power cuts, none refused\n", images);
  EXPECT_GT(repaired, 50U);
}

TEST(RecoveryFromDamage, LoneMemberLosesNoWriteSilently) {
  expectNoSilentLoss(historyOf(true));
}

TEST(RecoveryFromDamage, FollowerLosesNoWriteSilently) {
  expectNoSilentLoss(historyOf(false));
}

TEST(RecoveryFromPowerCuts, LoneMemberIsNeverRefused) {
  expectNoRefusal(historyOf(true));
}

TEST(RecoveryFromPowerCuts, FollowerIsNeverRefused) {
  expectNoRefusal(historyOf(false));
}

}  // namespace
}  // namespace server::recovery_test
