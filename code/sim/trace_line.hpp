// TraceLine: the fields of one line that StateTrace has written.
//
// The parser reads only StateTrace's own output, which has no white space and whose
// fields have a fixed order. Tested by sim/ack_spec_test.cpp.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/check.hpp"
#include "base/text.hpp"
#include "raft/util.hpp"

namespace sim {

/// The message of a trace line.
struct TracedMessage {
  std::string type = {};      ///< A name such as "MsgApp"; empty if there is no message.
  raft::NodeId from = 0;      ///< The sender.
  raft::NodeId to = 0;        ///< The receiver.
  raft::Term term = 0;        ///< The sender's term.
  raft::Index index = 0;      ///< The entry before a MsgApp's, or the one acknowledged.
  std::uint64_t entries = 0;  ///< The number of entries in the message.
  bool reject = false;        ///< Whether the message is a rejection.
};

/// One event of one node, with that node's state.
struct TraceLine {
  std::string event = {};                 ///< A name such as "Commit".
  raft::NodeId node = 0;                  ///< The node that took the step.
  raft::Term term = 0;                    ///< The node's term.
  raft::Index commit = 0;                 ///< The node's commit index.
  raft::Index lastIndex = 0;              ///< The index of the node's last entry.
  std::vector<raft::NodeId> voters = {};  ///< The voters in the node's configuration.
  TracedMessage message = {};             ///< The message that is sent or received.
};

/// Returns the text of `json` that follows the first member called `name`.
inline std::string_view afterName(std::string_view json, std::string_view name) {
  const std::string key = base::text("\"", name, "\":");
  const std::size_t at = json.find(key);
  RAFT_CHECK(at != json.npos, "the trace line has the field");
  return json.substr(at + key.size());
}

/// Returns the first string, number or boolean called `name` in `json`, without quotes.
inline std::string fieldOf(std::string_view json, std::string_view name) {
  std::string_view value = afterName(json, name);
  if (value.starts_with('"')) value.remove_prefix(1);
  return std::string(value.substr(0, value.find_first_of("\",}")));
}

/// Parses one line of StateTrace's output.
inline TraceLine parseTraceLine(std::string_view json) {
  json = afterName(json, "event");
  const auto number = [&json](std::string_view name) -> std::uint64_t {
    return std::stoull(fieldOf(json, name));
  };
  TraceLine line{.event = fieldOf(json, "name"),
                 .node = number("nid"),
                 .term = number("term"),
                 .commit = number("commit"),
                 .lastIndex = number("log")};
  std::string_view voters = afterName(json, "conf").substr(2);  // skips "[["
  while (!voters.starts_with(']')) {
    voters.remove_prefix(voters.find('"') + 1);
    line.voters.push_back(std::stoull(std::string(voters)));
    voters.remove_prefix(voters.find('"') + 1);
  }
  if (json.find("\"msg\":") == json.npos) return line;
  json = afterName(json, "msg");
  line.message = {.type = fieldOf(json, "type"),
                  .from = number("from"),
                  .to = number("to"),
                  .term = number("term"),
                  .index = number("index"),
                  .entries = number("entries"),
                  .reject = fieldOf(json, "reject") == "true"};
  return line;
}

}  // namespace sim
