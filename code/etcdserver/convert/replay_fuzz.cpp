// Puts arbitrary bytes where an etcd directory has a valid checksum around them. The
// conversion must reject the directory or convert it, and must never abort.
#include <cstddef>
#include <cstdint>
#include <string>
#include <tuple>

#include "etcdserver/convert/fixtures_test.hpp"
#include "etcdserver/convert/replay.hpp"
#include "fs/memory_disk.hpp"

// The first byte chooses whether the rest is an entry of one of the three types, the
// log's metadata or the snapshot's data.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace convert = etcdserver::convert;
  if (size == 0) return 0;
  const int place = data[0] % 5;
  const std::string bytes(data + 1, data + size);
  convert::TestHistory history;
  if (place < 3)
    history.append({.type = static_cast<raftpb::EntryType>(place), .data = bytes});
  const raftpb::HardState state{.term = 2, .commit = history.entries.size()};
  fs::MemoryDisk snapDisk;
  fs::MemoryDisk logDisk;
  history.writeEtcdFiles(snapDisk, logDisk, 3, 3, state);
  if (place == 3) {
    logDisk = {};
    history.writeLog(logDisk, bytes, 3, state);
  }
  if (place == 4) {
    convert::mustSucceed(snap::Snapshotter(snapDisk).saveSnap(
        {.data = bytes, .metadata = {.index = 3, .term = 2}}));
  }
  convert::Source source;
  if (convert::readEtcd({snapDisk, "snap"}, {logDisk, "wal"}, source)) return 0;
  convert::Replayed result;
  std::ignore = convert::replay(source, convert::Direction::FromEtcd, result);
  return 0;
}
