// Encoding and decoding of configuration changes. Tested by
// raft/confchange/entry_test.cpp.
#include "raft/confchange/entry.hpp"

#include <string_view>

#include "base/check.hpp"
#include "base/result.hpp"
#include "base/text.hpp"
#include "raftpb/codec.hpp"
#include "raftpb/describe.hpp"

namespace raft::confchange {

using base::text;
using raftpb::ConfChange;
using raftpb::ConfChangeV2;
using raftpb::Entry;
using raftpb::EntryType;

Entry entryOf(const ConfChange& change) {
  return {.type = EntryType::EntryConfChange, .data = marshal(change)};
}

Entry entryOf(const ConfChangeV2& change) {
  return {.type = EntryType::EntryConfChangeV2, .data = marshal(change)};
}

ConfChangeV2 asV2(const ConfChange& change) {
  return {.changes = {{.type = change.type, .nodeId = change.nodeId}},
          .context = change.context};
}

namespace {

bool isChange(const Entry& entry) {
  return entry.type == EntryType::EntryConfChange ||
         entry.type == EntryType::EntryConfChangeV2;
}

// Decodes an entry for which isChange is true.
base::Result<ConfChangeV2> read(const Entry& entry) {
  ConfChangeV2 change;
  ConfChange older;
  const bool isOlder = entry.type == EntryType::EntryConfChange;
  const std::string_view bytes = entry.data.view();
  const base::Error refused =
      isOlder ? unmarshal(bytes, older) : unmarshal(bytes, change);
  if (refused) return refused;
  return isOlder ? asV2(older) : change;
}

}  // namespace

bool isReadable(const Entry& entry) {
  return !isChange(entry) || read(entry);
}

std::optional<ConfChangeV2> changeIn(const Entry& entry) {
  if (!isChange(entry)) return std::nullopt;
  base::Result<ConfChangeV2> change = read(entry);
  RAFT_CHECK(change, "an entry that changes the members says how");
  return *std::move(change);
}

std::string describe(const ConfChangeV2& change) {
  std::string out = text("transition:", name(change.transition));
  for (const auto& [type, nodeId] : change.changes) {
    out += text(" changes:{type:", name(type), " node_id:", nodeId, "}");
  }
  if (!change.context.empty()) out += " context:" + raftpb::quote(change.context);
  return out;
}

}  // namespace raft::confchange
