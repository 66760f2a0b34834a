// Applies every single fault of five kinds to small data directories, and every power cut
// to the members that write them. RAFT_ROUNDS=500 uses the directory of every step.
#include <gtest/gtest.h>

#include <algorithm>
#include <cstddef>
#include <cstdio>
#include <map>
#include <set>
#include <string>

#include "base/rounds_test.hpp"
#include "server/testing/recovery_test.hpp"

namespace server::recovery_test {
namespace {

using oracle::DiskFault;
using oracle::indexIn;

class DamageRun {
 public:
  explicit DamageRun(const History& history) : history_(history) {}

  void damageCheckpoint(std::size_t step) {
    using enum DiskFault::Kind;
    step_ = step;
    for (const auto& [name, bytes] : before().files) {
      for (std::size_t at = 0; at < bytes.size(); at += fs::kSector) {
        inject({ZeroSector, name, at});
        inject({Truncate, name, at});
      }
      flipBits(name, bytes);
      for (const std::string& older : olderCopiesOf(name)) {
        inject({.kind = OlderCopy, .file = name, .older = older});
      }
      inject({Delete, name});
    }
  }

  std::map<std::string, std::size_t> outcomes;

 private:
  const Checkpoint& before() const { return history_.checkpoints[step_]; }

  // In each record: the length, each bit of the type, the checksum and the data.
  void flipBits(const std::string& name, const std::string& bytes) {
    const auto flip = [&](std::size_t bit) {
      inject({DiskFault::Kind::FlipBit, name, bit / 8, static_cast<unsigned>(bit % 8)});
    };
    if (!name.ends_with(".wal")) {
      for (std::size_t bit = 0; bit < 8 * bytes.size(); bit += 61) flip(bit);
      return;
    }
    for (const std::size_t at : oracle::recordOffsets(bytes)) {
      for (const std::size_t bit : {3U, 72U, 73U, 74U, 88U, 160U}) flip(8 * at + bit);
    }
  }

  std::set<std::string> olderCopiesOf(const std::string& name) const {
    std::set<std::string> copies;
    for (std::size_t step = 0; step < step_; ++step) {
      for (const auto& [older, bytes] : history_.checkpoints[step].files) {
        if (oracle::isVersionOf(older, name)) copies.insert(bytes);
      }
    }
    return copies;
  }

  void inject(const DiskFault& fault) {
    const Files files = withFault(before().files, fault);
    if (files == before().files) return;
    SCOPED_TRACE(base::text("step ", step_, ": ", describe(fault)));
    ++outcomes[outcomeOf(files, fault)];
  }

  std::string outcomeOf(const Files& files, const DiskFault& fault) const {
    fs::MemoryDisk disk = diskWith(files);
    const Restart result = restart(disk);
    if (result.error) {
      EXPECT_TRUE(filesOf(disk) == files) << "a rejected directory was changed";
      const auto found = diagnose(disk, kSelf, kSegmentBytes);
      EXPECT_TRUE(found && found->damage) << "no file is named";
      return "refused, directory unchanged";
    }
    expectRepairsWereSafe(files, filesOf(disk), result);
    expectSameAsReadingAgain(files, filesOf(disk), result);
    if (result.found.includes(before().acknowledged)) return "all writes present";
    const auto reason = history_.crashOracle.whyUndetectable(
        before().files, fault, {result.lastIndex, history_.isAlone});
    if (reason) return std::string(*reason);
    ADD_FAILURE() << "acknowledged writes were lost; warnings: " << result.warnings;
    return "lost";
  }

  static void expectSameAsReadingAgain(const Files& found, const Files& left,
                                       const Restart& result) {
    fs::MemoryDisk disk = diskWith(found);
    const Restart again = restart(disk, /*readsAgain=*/true);
    EXPECT_TRUE(filesOf(disk) == left);
    EXPECT_EQ(again.found.digests, result.found.digests);
    EXPECT_TRUE(again.found.state == result.found.state);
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

// A diagnosis must continue the log with the same bytes as a full read would.
TEST(OpenDiagnosed, ContinuesTheLogAndRejectsAnOutdatedDiagnosis) {
  const Limits limits = {.segmentSize = kSegmentBytes};
  for (const Checkpoint& checkpoint : historyOf(false).checkpoints) {
    for (const std::size_t bytes : {std::size_t{1}, kSegmentBytes}) {
      fs::MemoryDisk resumed = diskWith(checkpoint.files);
      fs::MemoryDisk reread = diskWith(checkpoint.files);
      Diagnosis found = *diagnose(resumed, kSelf, kSegmentBytes);
      const raftpb::Entry next{.term = found.log.end.state.term,
                               .index = found.log.end.lastIndex + 1,
                               .data = std::string(bytes, 'x')};
      Digests digests;
      const auto open = [&] {
        return openDiagnosed(resumed, found, kSelf, digests, limits);
      };
      EXPECT_FALSE(open()->write({.entries = {next}}));
      EXPECT_FALSE(
          Member::open(reread, kSelf, digests, limits)->write({.entries = {next}}));
      found.leftovers.clear();  // they are gone now
      EXPECT_EQ(open().error(), std::errc::device_or_resource_busy);
      EXPECT_TRUE(filesOf(resumed) == filesOf(reread));
    }
  }
}

TEST(RecoveryFromPowerCuts, LoneMemberIsNeverRefused) {
  expectNoRefusal(historyOf(true));
}

TEST(RecoveryFromPowerCuts, FollowerIsNeverRefused) {
  expectNoRefusal(historyOf(false));
}

}  // namespace
}  // namespace server::recovery_test
