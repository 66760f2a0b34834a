// Formats a node's status as JSON. etcd's server publishes the same JSON as raft.status
// under /debug/vars. Tested by raft/status_test.cpp.
#include "raft/status.hpp"

#include "base/text.hpp"
#include "raft/describe.hpp"
#include "raft/logger.hpp"

namespace raft {

using base::text;

namespace {

// Quotes a name or an ID, neither of which needs escaping. Callers qualify the name, or
// argument-dependent lookup could choose std::quoted.
std::string quoted(std::string_view word) {
  return text("\"", word, "\"");
}

std::string progressJSON(const tracker::ProgressMap& progress) {
  std::string out;
  for (const auto& [id, pr] : progress) {
    out += text(out.empty() ? "" : ",", raft::quoted(hex(id)), R"(:{"match":)",
                pr.match(), R"(,"next":)", pr.next(), R"(,"state":)",
                raft::quoted(name(pr.state())), "}");
  }
  return text("{", out, "}");
}

}  // namespace

std::string marshalJSON(const Status& status) {
  const auto& [term, vote, commit] = status.hardState;
  const auto& [lead, state] = status.softState;
  return text(R"({"id":)", raft::quoted(hex(status.id)), R"(,"term":)", term,
              R"(,"vote":)", raft::quoted(hex(vote)), R"(,"commit":)", commit,
              R"(,"lead":)", raft::quoted(hex(lead)), R"(,"raftState":)",
              raft::quoted(name(state)), R"(,"applied":)", status.applied,
              R"(,"progress":)", progressJSON(status.progress), R"(,"leadtransferee":)",
              raft::quoted(hex(status.leadTransferee)), "}");
}

}  // namespace raft
