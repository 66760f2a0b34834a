// Builds log segments record by record, including segments that no Wal would write.
#pragma once

#include <string>
#include <vector>

#include "raftpb/codec.hpp"
#include "wal/files.hpp"
#include "wal/record.hpp"
#include "wal/snapshot.hpp"

namespace server::test {

struct WalRecord {
  wal::RecordType type;
  std::string data = {};
};
using WalRecords = std::vector<WalRecord>;

inline WalRecord entryRecord(raftpb::Index index, raftpb::Term term = 1,
                             const std::string& data = "x") {
  return {wal::RecordType::EntryType,
          marshal(raftpb::Entry{.term = term, .index = index, .data = data})};
}

inline WalRecord stateRecord(raftpb::Term term, raftpb::NodeId vote,
                             raftpb::Index commit) {
  return {wal::RecordType::StateType, marshal(raftpb::HardState{term, vote, commit})};
}

inline WalRecord snapshotRecord(raftpb::Index index, raftpb::Term term = 1) {
  return {wal::RecordType::SnapshotType, marshal(wal::Snapshot{index, term})};
}

inline WalRecord metadataRecord(const std::string& text = "member 1") {
  return {wal::RecordType::MetadataType, text};
}

inline WalRecord checksumRecord() {
  return {wal::RecordType::CrcType};
}

// Continues the running checksum of `encoder`, as a later segment does.
inline std::string encodeRecords(const WalRecords& records, wal::Encoder& encoder) {
  for (const WalRecord& record : records) encoder.encode(record.type, record.data);
  return encoder.take();
}

inline std::string encodeRecords(const WalRecords& records) {
  wal::Encoder encoder;
  return encodeRecords(records, encoder);
}

// Returns the first segment of member 1: its header, followed by `records`.
inline std::string firstSegmentWith(WalRecords records) {
  records.insert(records.begin(),
                 {checksumRecord(), metadataRecord(), snapshotRecord(0, 0)});
  return encodeRecords(records);
}

inline std::string snapshotFileName(raftpb::Index index, raftpb::Term term = 1) {
  return wal::hex(term) + "-" + wal::hex(index) + ".snap";
}

}  // namespace server::test
