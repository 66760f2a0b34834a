// Appends what a member does to a file, as one JSON object per line. `./book own run`
// reads the file to draw the page and to check invariants, even after the member crashes.
#pragma once

#include <chrono>
#include <fstream>
#include <string>
#include <utility>

#include "base/text.hpp"
#include "raft/ready.hpp"

namespace driver {

inline const char* roleName(raft::StateType role) {
  if (role == raft::StateType::StateLeader) return "StateLeader";
  return role == raft::StateType::StateFollower ? "StateFollower" : "StateCandidate";
}

class Events {
 public:
  explicit Events(const std::string& path) : file_(path, std::ios::app) {}

  /// Records a message other than a heartbeat. `kind` is "send" or "arrive".
  void message(const char* kind, const raftpb::Message& m) {
    using enum raftpb::MessageType;
    if (m.type == MsgHeartbeat || m.type == MsgHeartbeatResp) return;
    write(kind, m.term,
          base::text(R"("from":")", m.from, R"(","to":")", m.to, R"(","text":")",
                     name(m.type), m.reject ? " reject" : "", "\""));
  }

  /// Records the role and the terms of the log's entries, if the role or the term is new.
  void state(raft::StateType role, raftpb::Term term, const raftpb::Entries& log) {
    if (last_ == std::pair(role, term)) return;
    last_ = {role, term};
    std::string terms;
    for (const auto& entry : log)
      terms += base::text(terms.empty() ? "" : ",", entry.term);
    write("state", term,
          base::text(R"("state":")", roleName(role), R"(","log":[)", terms, "]"));
  }

  /// Records that the member applies an entry while it is in `term`.
  void applied(const raftpb::Entry& entry, raftpb::Term term) {
    std::string bytes;
    for (const char byte : entry.data.view())
      bytes += base::text(bytes.empty() ? "" : ",", byte & 0xff);
    write("apply", term,
          base::text(R"("index":)", entry.index, R"(,"entryTerm":)", entry.term,
                     R"(,"data":[)", bytes, "]"));
  }

 private:
  void write(const char* kind, raftpb::Term term, const std::string& fields) {
    const auto now = std::chrono::system_clock::now().time_since_epoch();
    file_ << base::text(R"({"at":)", now / std::chrono::microseconds(1), R"(,"kind":")",
                        kind, R"(","term":)", term, ",", fields, "}\n")
          << std::flush;
  }

  std::ofstream file_;
  std::pair<raft::StateType, raftpb::Term> last_;
};

}  // namespace driver
