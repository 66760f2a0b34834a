// Tested by sim/damage_test.cpp.
#include "sim/damage.hpp"

#include <cstddef>
#include <cstdint>
#include <iterator>
#include <vector>

#include "base/crc32c.hpp"
#include "base/text.hpp"

namespace sim {
namespace {

using server::oracle::DiskFault;

// The log and the snapshots, without the leftovers from which no member reads data.
server::oracle::Files dataIn(server::oracle::Files files) {
  std::erase_if(files, [&](const auto& file) {
    const std::string& name = file.first;
    const std::string stem = name.substr(0, name.find('.'));
    if (name == stem + ".snap.db") return !files.contains(stem + ".snap");
    return name != stem + ".wal" && name != stem + ".snap";
  });
  return files;
}

// A history has hundreds of images, so they hold a checksum in place of a database file.
server::oracle::Files imageOf(const server::oracle::Files& files) {
  server::oracle::Files image = dataIn(files);
  for (auto& [name, bytes] : image) {
    if (name.ends_with(".db")) bytes = base::text(base::crc32c(0, bytes));
  }
  return image;
}

template <class Range>
const auto& anyOf(const Range& range, base::Random& random) {
  return *std::next(range.begin(),
                    random.below(static_cast<std::uint32_t>(range.size())));
}

}  // namespace

void DiskHistory::record(const fs::MemoryDisk& disk) {
  // The first image contains only what has been fsynced.
  disk.powerCuts([&, isFirst = true](fs::MemoryDisk& after) mutable {
    const server::oracle::Files files = dataIn(server::oracle::filesOf(after));
    oracle_.addPowerCut(imageOf(files));
    if (std::exchange(isFirst, false)) versions_.insert(files.begin(), files.end());
  });
}

std::optional<DiskFault> DiskHistory::chooseFault(const server::oracle::Files& files,
                                                  base::Random& random) const {
  const server::oracle::Files data = dataIn(files);
  std::string name = server::oracle::newest(data, ".wal");
  if (name.empty()) return std::nullopt;
  // Damage to the newest segment is the hardest to distinguish from a crash.
  if (random.below(2) == 0) name = anyOf(data, random).first;

  constexpr std::uint32_t kKinds = 5;
  const std::size_t used = data.at(name).find_last_not_of('\0') + 1;
  DiskFault fault{.kind = static_cast<DiskFault::Kind>(random.below(kKinds)),
                  .file = name,
                  .offset = random.below(static_cast<std::uint32_t>(used)),
                  .bit = random.below(8)};
  if (fault.kind != DiskFault::Kind::FlipBit) fault.offset -= fault.offset % fs::kSector;
  if (fault.kind == DiskFault::Kind::OlderCopy) {
    std::vector<const std::string*> copies;
    for (const auto& [older, bytes] : versions_) {
      if (server::oracle::isVersionOf(older, name)) copies.push_back(&bytes);
    }
    if (copies.empty()) return std::nullopt;
    fault.older = *anyOf(copies, random);
  }
  if (used == 0 || withFault(data, fault) == data) return std::nullopt;
  return fault;
}

// A crash never damages a snapshot's files, because they are renamed into place.
bool DiskHistory::isUndetectable(const server::oracle::Files& files,
                                 const DiskFault& fault,
                                 const server::oracle::Started& started) const {
  return fault.file.ends_with(".wal") &&
         oracle_.whyUndetectable(imageOf(files), fault, started).has_value();
}

}  // namespace sim
