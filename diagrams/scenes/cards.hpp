// Cards: each node's role, term, log and commit index at every line of a scene.
//
// A trace's events omit whatever would lengthen the message chart, so the animated
// cluster cannot derive the nodes' state from them. A scene reads the state from its
// nodes instead, and the trace lists every change under "cards".
//
// Checked by tools/book/scenes/cards.py.
#pragma once

#include <algorithm>
#include <cstddef>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "base/text.hpp"
#include "raft/log.hpp"

namespace scenes {

/// Returns the JSON members that describe a log.
inline std::string logJson(const raftpb::Entries& entries, raft::Index first,
                           raft::Index committed) {
  std::string terms;
  for (const raftpb::Entry& entry : entries) {
    terms += base::text(terms.empty() ? "" : ",", entry.term);
  }
  return base::text("\"log\":[", terms, "],\"first\":", first, ",\"commit\":", committed);
}

/// Returns the JSON members of a card. "unwritten" counts the entries that `disk` lacks.
inline std::string card(std::string_view role, raft::Term term, const raft::RaftLog& log,
                        const raft::Storage& disk) {
  const raftpb::Entries entries = log.allEntries();
  const auto unwritten = std::ranges::count_if(entries, [&](const raftpb::Entry& entry) {
    const auto stored = disk.term(entry.index);
    return !stored || *stored != entry.term;
  });
  return base::text("\"state\":\"", role, "\",\"term\":", term, ",",
                    logJson(entries, log.firstIndex(), log.committed()),
                    ",\"unwritten\":", unwritten);
}

/// Returns the card of a node that has crashed, of which only the disk is left.
inline std::string crashedCard(const std::shared_ptr<const raft::Storage>& disk) {
  const auto saved = disk->initialState().hardState;
  raft::RaftLog log(disk, [](raft::Level, const std::string&) {});
  log.commitTo(saved.commit);
  return card("down", saved.term, log, *disk);
}

/// The cards of a run.
class Cards {
 public:
  /// Sets a lane's card from `line` on. Line 0 is the state before the first event.
  void set(std::size_t line, const std::string& lane, const std::string& members) {
    lines_[line][lane] = members;
  }

  /// Returns the trace's member "cards", without the cards that did not change.
  std::string json() const {
    std::map<std::string, std::string> shown;
    std::string out;
    for (const auto& [line, lanes] : lines_) {
      for (const auto& [lane, members] : lanes) {
        if (shown[lane] == members) continue;
        shown[lane] = members;
        out += base::text(out.empty() ? "" : ",", "\n{\"line\":", line, ",\"lane\":\"",
                          lane, "\",", members, "}");
      }
    }
    return "\"cards\":[" + out + "\n]";
  }

 private:
  std::map<std::size_t, std::map<std::string, std::string>> lines_;
};

}  // namespace scenes
