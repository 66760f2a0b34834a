// A program replaces the content of a small file in four ways, and the power fails each
// time. Each letter represents one sector.
#include <string>

#include "base/text.hpp"
#include "fs/memory_disk.hpp"
#include "strips.hpp"

namespace {

using base::text;
using fs::MemoryDisk;

constexpr std::size_t kSectors = 3;

std::string sectors(char letter) {
  return std::string(kSectors * fs::kSector, letter);
}

// Returns the content of the file `state`, with one letter for each sector.
std::string letters(MemoryDisk& disk) {
  const auto file = disk.open("state");
  if (!file) return "no such file";
  const std::string content = *(*file)->read(0, kSectors * fs::kSector);
  if (content.empty()) return "an empty file";
  std::string found;
  for (std::size_t at = 0; at < content.size(); at += fs::kSector) {
    found += content[at] == '\0' ? '0' : content[at];
  }
  return found;
}

// Draws a power cut that leaves the content `wanted`, if such a crash state exists.
void powerFails(scenes::Strips& play, const MemoryDisk& disk, const std::string& wanted) {
  std::string found = "no such crash state";
  disk.powerCuts([&](MemoryDisk& after) {
    if (letters(after) == wanted) found = wanted;
  });
  play.crash("memory");
  play.restart("memory");
  play.send("disk", "program", text("content: ", found));
}

MemoryDisk diskWith(char letter) {
  MemoryDisk disk;
  const fs::FilePtr file = *disk.create("state");
  (void)file->write(0, sectors(letter));
  (void)file->sync();
  (void)disk.sync();
  return disk;
}

}  // namespace

int main() {
  scenes::Strips play(
      "Four ways to overwrite a file, each with a power cut",
      {{"program", "program"}, {"memory", "page cache"}, {"disk", "disk"}});
  const auto asks = [&](const char* what) { play.send("program", "memory", what); };
  for (const bool emptiesFirst : {false, true}) {
    MemoryDisk disk = diskWith('a');
    play.note("disk", text("file state = ", letters(disk)));
    const fs::FilePtr file = *disk.open("state");
    if (emptiesFirst) {
      (void)file->resize(0);
      asks("truncate(state, 0)");
    }
    (void)file->write(0, sectors('b'));
    asks("write(state, bbb)");
    play.send("memory", "disk",
              emptiesFirst ? "file length 0" : "only the second sector");
    powerFails(play, disk, emptiesFirst ? "an empty file" : "aba");
  }
  {
    MemoryDisk disk = diskWith('a');
    play.note("disk", text("file state = ", letters(disk)));
    const fs::FilePtr file = *disk.create("state.tmp");
    (void)file->write(0, sectors('b'));
    asks("write(state.tmp, bbb)");
    (void)file->sync();
    asks("fsync(state.tmp)");
    play.send("memory", "disk", "all three sectors");
    (void)disk.rename("state.tmp", "state");
    asks("rename(state.tmp, state)");
    powerFails(play, disk, "aaa");
    (void)disk.sync();
    play.note("program", "repeats write, fsync and rename");
    asks("fsync(directory)");
    play.send("memory", "disk", "the new directory entry");
    powerFails(play, disk, "bbb");
  }
  play.print();
}
