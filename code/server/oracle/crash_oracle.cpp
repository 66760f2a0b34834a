// Compares a damaged directory with the states in which a crash could have left it.
// Tested by server/recovery/recovery_damage_test.cpp and sim/damage_test.cpp.
#include "server/oracle/crash_oracle.hpp"

#include <algorithm>

#include "raftpb/codec.hpp"
#include "snap/disk_storage.hpp"
#include "wal/files.hpp"
#include "wal/record.hpp"
#include "wal/snapshot.hpp"

namespace server::oracle {
namespace {

using enum wal::RecordType;

constexpr std::size_t kLengthBytes = 8;  // in front of each record

struct Frame {
  std::size_t begin = 0;
  std::size_t end = 0;
  wal::RecordType type = wal::RecordType();
  raftpb::Index index = 0;   // of an entry or a snapshot
  bool changesVote = false;  // a hard state with a new term or vote, which is fsynced
};

std::vector<Frame> framesIn(const std::string& segment) {
  wal::Decoder decoder;
  decoder.open(segment, true);
  std::vector<Frame> frames;
  raftpb::HardState previous;
  for (auto record = decoder.decode(); record && *record; record = decoder.decode()) {
    const std::size_t begin = frames.empty() ? 0 : frames.back().end;
    const std::string_view data = (*record)->data;
    Frame frame = {begin, decoder.lastOffset(), (*record)->type};
    raftpb::Entry entry;
    raftpb::HardState state;
    wal::Snapshot snapshot;
    if (frame.type == EntryType && !unmarshal(data, entry)) frame.index = entry.index;
    if (frame.type == SnapshotType && !unmarshal(data, snapshot)) {
      frame.index = snapshot.index;
    }
    if (frame.type == StateType && !unmarshal(data, state)) {
      frame.changesVote = state.term != previous.term || state.vote != previous.vote;
      previous = state;
    }
    frames.push_back(frame);
  }
  return frames;
}

std::size_t usedBytes(const std::string& bytes) {
  return bytes.find_last_not_of('\0') + 1;
}

// A segment that was repaired once is no longer preallocated in earlier releases, so the
// zeros at the end of a file are no evidence.
Files withoutFinalZeros(Files files) {
  for (auto& [name, bytes] : files) bytes.resize(usedBytes(bytes));
  return files;
}

// A sector that holds only zeros of a record may never have been written.
bool hasSectorOfZeros(const std::string& bytes, const Frame& frame) {
  for (std::size_t at = frame.begin + kLengthBytes, next = 0; at < frame.end; at = next) {
    next = std::min(frame.end, at + fs::kSector - at % fs::kSector);
    if (bytes.find_first_not_of('\0', at) >= next) return true;
  }
  return false;
}

// Returns the earliest offset at which the last write can have started. The log does not
// mark where a write ends, and one write may hold buffered commit indexes, followed by
// either a snapshot or metadata record, or entries and a hard state.
std::size_t lastWriteIn(const std::vector<Frame>& frames, raftpb::Index lastIndex) {
  std::size_t first = frames.size();
  const auto follows = [&](wal::RecordType type) {
    return first > 0 && frames[first - 1].type == type;
  };
  if (follows(SnapshotType) || follows(MetadataType)) {
    --first;
  } else {
    if (follows(StateType)) --first;
    while (follows(EntryType)) --first;
  }
  if (first == frames.size()) return frames.empty() ? 0 : frames.back().end;
  // If the first of these entries leaves a gap, an earlier write had the missing entries.
  const bool continuesLog = frames[first].index <= lastIndex + 1;
  while (continuesLog && follows(StateType) && !frames[first - 1].changesVote) --first;
  return frames[first].begin;
}

// In another history, the last write would have started in or before the damaged bytes,
// and a power cut would have left a sector of that write unwritten.
bool looksTorn(const Files& before, const Files& after, const DiskFault& fault,
               const Started& started) {
  if (fault.file != newest(before, ".wal")) return false;
  const std::string& bytes = before.at(fault.file);
  const std::vector<Frame> frames = framesIn(bytes);
  const std::size_t lastWrite = lastWriteIn(frames, started.lastIndex);
  const auto onlyLastWriteFollows = [&](std::size_t offset) {
    return std::ranges::none_of(frames, [&](const Frame& frame) {
      return frame.begin >= offset && frame.begin < lastWrite;
    });
  };
  if (fault.kind == DiskFault::Kind::ZeroSector) {
    return fault.offset != 0 && onlyLastWriteFollows(fault.offset + fs::kSector);
  }
  const auto hit = std::ranges::upper_bound(frames, fault.offset, {}, &Frame::end);
  return fault.kind == DiskFault::Kind::FlipBit && hit != frames.end() &&
         fault.offset >= hit->begin + kLengthBytes &&
         hasSectorOfZeros(after.at(fault.file), *hit) && onlyLastWriteFollows(hit->end);
}

bool isRecorded(const Files& files, const std::string& snapshot) {
  const auto isItsRecord = [&](const Frame& frame) {
    return frame.type == SnapshotType && frame.index == indexIn(snapshot);
  };
  return std::ranges::any_of(files, [&](const auto& file) {
    return file.first.ends_with(".wal") &&
           std::ranges::any_of(framesIn(file.second), isItsRecord);
  });
}

// Removes all but the `count` newest snapshots.
Files withNewestSnapshots(Files files, std::size_t count) {
  std::vector<std::string> snapshots;
  for (const auto& [name, bytes] : files) {
    if (name.ends_with(".snap")) snapshots.push_back(name);
  }
  for (std::size_t i = 0; i + count < snapshots.size(); ++i) {
    files.erase(snapshots[i]);
    files.erase(snapshots[i] + ".db");
  }
  return files;
}

}  // namespace

std::vector<std::size_t> recordOffsets(const std::string& segment) {
  std::vector<std::size_t> offsets;
  for (const Frame& frame : framesIn(segment)) offsets.push_back(frame.begin);
  return offsets;
}

raftpb::Index indexIn(const std::string& snapshot) {
  return *wal::readHex(snapshot.substr(17, 16));
}

void CrashOracle::addPowerCut(const Files& files) {
  powerCuts_.insert(withoutFinalZeros(files));
}

std::optional<std::string_view> CrashOracle::whyUndetectable(
    const Files& before, const DiskFault& fault, const Started& started) const {
  const Files after = withFault(before, fault);
  if (isPowerCut(after)) return "a power cut left exactly these bytes";
  if (isPowerCutWithSnapshot(after, started)) {
    return "a power cut, plus a snapshot whose record a crash could have lost";
  }
  if (!started.isAlone && isPowerCutWithOvertakenSnapshot(after)) {
    return "a power cut, plus an unrecorded snapshot that the leader's had overtaken";
  }
  if (looksTorn(before, after, fault, started)) {
    return "a sector of zeros followed only by the last write";
  }
  return std::nullopt;
}

// If a crash interrupted a purge of old snapshots, another history has completed it.
bool CrashOracle::isPowerCut(const Files& files) const {
  const Files wanted = withoutFinalZeros(files);
  return powerCuts_.contains(wanted) ||
         std::ranges::any_of(powerCuts_, [&](const Files& powerCut) {
           return withNewestSnapshots(powerCut, snap::kKept) == wanted;
         });
}

// In another history, the leader would have sent a snapshot beyond the log's end, or the
// member would have taken one while its commit index was still buffered. Both can happen
// at once, because a member writes its own snapshots in the background.
bool CrashOracle::isPowerCutWithSnapshot(Files files, const Started& started) const {
  const auto dropNewest = [&](bool mayBeLeaders) {
    const std::string snapshot = newest(files, ".snap");
    if (snapshot.empty()) return false;
    files.erase(snapshot);
    files.erase(snapshot + ".db");
    return mayBeLeaders || indexIn(snapshot) <= started.lastIndex;
  };
  if (!dropNewest(!started.isAlone)) return false;
  return isPowerCut(files) ||
         (!started.isAlone && dropNewest(false) && isPowerCut(files));
}

// In another history, the member's own snapshot would have got its name just before the
// leader's newer one arrived. The purge would then have kept these two files, although
// the log had no record of the older one yet.
bool CrashOracle::isPowerCutWithOvertakenSnapshot(const Files& files) const {
  Files older = files;
  older.erase(newest(files, ".snap"));
  const std::string overtaken = newest(older, ".snap");
  if (overtaken.empty() || isRecorded(files, overtaken)) return false;
  const Files rest = withNewestSnapshots(withoutFinalZeros(files), 1);
  return std::ranges::any_of(powerCuts_, [&](const Files& powerCut) {
    return withNewestSnapshots(powerCut, 1) == rest;
  });
}

}  // namespace server::oracle
