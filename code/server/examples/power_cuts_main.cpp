// power_cuts: simulates a power cut after every disk operation of a member.
//
//   power_cuts COUNT [SEED]      runs at least COUNT power cuts; the default seed is 1
//
// Each seed gives a member different notes, limits and record offsets. After every disk
// operation the program tries each outcome of a power cut, and occasionally cuts the
// power again during recovery. The member must then have every applied note, have no
// other note, and accept a new one. On a failure, the program prints the seed.
#include <cstdio>
#include <cstdlib>
#include <string>
#include <string_view>
#include <vector>

#include "base/random.hpp"
#include "fs/memory_disk.hpp"
#include "server/examples/alone.hpp"
#include "server/examples/notes.hpp"
#if STAGE >= SERVER
#include "server/recovery/recovery.hpp"
#endif

namespace {

using fs::MemoryDisk;

constexpr std::string_view kOneMore = "one more\n";
constexpr std::uint32_t kAgain = 3000;  // 1 in kAgain recoveries loses power again

class Life {
 public:
  explicit Life(std::uint64_t seed) : seed_(seed), random_(seed) {
    limits_ = {.snapshotCount = 1 + random_.below(8),
               .catchUpEntries = random_.below(5),
               .segmentSize = 1024U << random_.below(4)};
    for (std::uint32_t i = 2 + random_.below(10); i > 0; --i) {
      notes_.push_back(std::to_string(i) + std::string(random_.below(1500), '.'));
      all_ += notes_.back() + "\n";
    }
  }

  // Runs the member and returns the number of power cuts.
  std::size_t live() {
    MemoryDisk disk;
    disk.afterEachChange([&] { cut(disk, true); });
    server::Notes application;
    auto member = server::Member::open(disk, 1, application, limits_);
    if (!member) fail(member.error().message());
    server::Alone alone(*std::move(member));
    if (const auto error = alone.start()) fail(error.message());
    for (const std::string& note : notes_) {
      if (const auto error = alone.add(note)) fail(error.message());
      applied_ = application.save();
    }
    return cuts_;
  }

 private:
  void cut(const MemoryDisk& disk, bool maybeAgain) {
    cuts_ += disk.powerCuts([&](MemoryDisk& after) {
      if (maybeAgain && random_.below(kAgain) == 0) {
        after.afterEachChange([&] { cut(after, false); });
      }
      comeBack(after);
    });
  }

  void comeBack(MemoryDisk& disk) {
#if STAGE >= SERVER
    const auto refusal = server::recover(disk, 1, limits_.segmentSize, {});
    if (refusal) fail("recovery refuses the directory: " + refusal.message());
#endif
    server::Notes application;
    auto member = server::Member::open(disk, 1, application, limits_);
    if (!member) fail(member.error().message());
    server::Alone alone(*std::move(member));
    if (const auto error = alone.start()) fail(error.message());
    const std::string found = application.save();
    if (!found.starts_with(applied_)) fail("a note that was applied is gone");
    if (!wasWritten(found)) fail("there is a note that nobody wrote");
    if (const auto error = alone.add("one more")) fail(error.message());
    if (application.save() != found + std::string(kOneMore)) fail("it takes no notes");
  }

  // Accepts a prefix of the notes. After a second power cut, the note that was added
  // after the first one may follow.
  bool wasWritten(std::string_view found) const {
    if (found.ends_with(kOneMore)) found.remove_suffix(kOneMore.size());
    return all_.starts_with(found);
  }

  [[noreturn]] void fail(const std::string& why) const {
    std::printf("seed %llu: %s\n", static_cast<unsigned long long>(seed_), why.c_str());
    std::exit(1);
  }

  std::uint64_t seed_;
  base::Random random_;
  server::Limits limits_;
  std::vector<std::string> notes_;
  std::string all_;  // all notes, one per line
  std::string applied_;
  std::size_t cuts_ = 0;
};

}  // namespace

int main(int argc, char** argv) {
  const std::size_t wanted = argc > 1 ? std::strtoull(argv[1], nullptr, 10) : 0;
  std::uint64_t seed = argc > 2 ? std::strtoull(argv[2], nullptr, 10) : 1;
  if (argc > 3 || wanted == 0 || seed == 0) {
    std::fprintf(stderr, "power_cuts: expected a number, as in: power_cuts 100000\n");
    return 2;
  }
  std::size_t cuts = 0;
  std::size_t members = 0;
  for (; cuts < wanted; ++seed, ++members) cuts += Life(seed).live();
  std::printf("%zu members, %zu power cuts, and all notes are there\n", members, cuts);
  return 0;
}
