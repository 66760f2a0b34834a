// Injects a disk fault into the files of a stopped member. Tested by
// server/recovery/recovery_damage_test.cpp and sim/damage_test.cpp.
#include "server/oracle/disk_fault.hpp"

#include <algorithm>

#include "base/check.hpp"
#include "base/text.hpp"

namespace server::oracle {

Files filesOf(fs::Directory& disk) {
  Files files;
  const auto names = disk.names();
  for (const std::string& name : *names) {
    const fs::FilePtr file = *disk.open(name);
    files[name] = *file->read(0, *file->size());
  }
  return files;
}

fs::MemoryDisk diskWith(const Files& files) {
  fs::MemoryDisk disk;
  for (const auto& [name, bytes] : files) {
    const fs::FilePtr file = *disk.create(name);
    RAFT_CHECK(!file->write(0, bytes) && !file->sync(), "a MemoryDisk never fills up");
  }
  RAFT_CHECK(!disk.sync(), "a MemoryDisk never fills up");
  return disk;
}

std::string newest(const Files& files, std::string_view suffix) {
  std::string found;
  for (const auto& [name, bytes] : files) {
    if (name.ends_with(suffix)) found = name;
  }
  return found;
}

Files withFault(Files files, const DiskFault& fault) {
  std::string& bytes = files.at(fault.file);
  switch (fault.kind) {
    case DiskFault::Kind::ZeroSector: {
      const std::size_t size = std::min(fs::kSector, bytes.size() - fault.offset);
      bytes.replace(fault.offset, size, size, '\0');
      break;
    }
    case DiskFault::Kind::FlipBit:
      bytes.at(fault.offset) = static_cast<char>(bytes.at(fault.offset) ^ 1 << fault.bit);
      break;
    case DiskFault::Kind::Truncate:
      bytes.resize(fault.offset);
      break;
    case DiskFault::Kind::Delete:
      files.erase(fault.file);
      break;
    case DiskFault::Kind::OlderCopy:
      bytes = fault.older;
      break;
  }
  return files;
}

std::string describe(const DiskFault& fault) {
  switch (fault.kind) {
    case DiskFault::Kind::ZeroSector:
      return base::text(fault.file, " zeroed at ", fault.offset);
    case DiskFault::Kind::FlipBit:
      return base::text(fault.file, " with bit ", fault.bit, " flipped at ",
                        fault.offset);
    case DiskFault::Kind::Truncate:
      return base::text(fault.file, " truncated at ", fault.offset);
    case DiskFault::Kind::Delete:
      return fault.file + " deleted";
    case DiskFault::Kind::OlderCopy:
      break;
  }
  return fault.file + " replaced by an older copy";
}

bool isVersionOf(const std::string& older, const std::string& name) {
  if (name.ends_with(".wal")) return older == name;
  return older < name && older.ends_with(name.substr(name.find('.')));
}

}  // namespace server::oracle
