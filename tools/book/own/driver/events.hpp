// Appends what a member does to a file, as one JSON object per line. `./book own run`
// reads the file to draw the page and to check invariants, even after the member crashes.
#pragma once

#include <chrono>
#include <filesystem>
#include <fstream>
#include <functional>
#include <string>
#include <string_view>
#include <thread>
#include <utility>

#include "base/text.hpp"
#include "raft/ready.hpp"

namespace driver {

constexpr std::streamoff kMaxEventFileBytes = 500'000;
constexpr std::size_t kRecordedDataBytes = 100;  // a checksum stands for the rest

inline const char* roleName(raft::StateType role) {
  if (role == raft::StateType::StateLeader) return "StateLeader";
  return role == raft::StateType::StateFollower ? "StateFollower" : "StateCandidate";
}

class Events {
 public:
  explicit Events(const std::string& path) : path_(path), file_(path, std::ios::app) {
    file_ << std::endl;  // a kill may have cut the last line short
  }

  /// Records a message. `kind` is "send" or "arrive".
  void message(const char* kind, const raftpb::Message& m) {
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
    const std::string_view data = entry.data.view();
    std::string bytes;
    for (const char byte : data.substr(0, kRecordedDataBytes))
      bytes += base::text(bytes.empty() ? "" : ",", byte & 0xff);
    write("apply", term,
          base::text(R"("index":)", entry.index, R"(,"entryTerm":)", entry.term,
                     R"(,"checksum":)", std::hash<std::string_view>()(data),
                     R"(,"data":[)", bytes, "]"));
  }

 private:
  void write(const char* kind, raftpb::Term term, const std::string& fields) {
    const auto now = std::chrono::system_clock::now().time_since_epoch();
    file_ << base::text(R"({"at":)", now / std::chrono::microseconds(1), R"(,"kind":")",
                        kind, R"(","term":)", term, ",", fields, "}\n")
          << std::flush;
    if (file_.tellp() >= kMaxEventFileBytes) startNextFile();
  }

  // The command deletes a full file after reading it. A member that is a whole file ahead
  // waits, because dropping an event could hide a violation.
  void startNextFile() {
    const std::string full = path_ + ".full";
    while (std::filesystem::exists(full))
      std::this_thread::sleep_for(std::chrono::milliseconds(10));
    std::filesystem::rename(path_, full);
    file_ = std::ofstream(path_, std::ios::app);
  }

  std::string path_;
  std::ofstream file_;
  std::pair<raft::StateType, raftpb::Term> last_;
};

}  // namespace driver
