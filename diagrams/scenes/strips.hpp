// Strips: prints the trace of a scene that is about logs, played on one thread.
//
// A scene calls the real RaftLog and its storage, and says after each step which log to
// draw. Nothing is drawn from memory: the terms of a strip are asked for when it is
// recorded.
#pragma once

#include <cstddef>
#include <cstdio>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cards.hpp"
#include "raft/log.hpp"

namespace scenes {

/// A column of the picture, and the node's state if it is a node.
struct Strip {
  std::string id;
  std::string label;
  std::string state = {};
};

/// Collects events in order, and prints them as a trace.
class Strips {
 public:
  Strips(std::string title, std::vector<Strip> lanes)
      : title_(std::move(title)), lanes_(std::move(lanes)) {}

  /// Calls `read` for a node's card, now and at every later event.
  void watch(const std::string& lane, std::function<std::string()> read) {
    cards_.set(number_, lane, read());
    watched_[lane] = std::move(read);
  }

  /// A remark beside a lane.
  void note(const std::string& lane, const std::string& text) {
    event("note", lane, ",\"text\":" + quoted(text));
  }

  /// Sends a message, which arrives in the next line. `receive` handles the message.
  void send(const std::string& from, const std::string& to, const std::string& text,
            const std::function<void()>& receive = {}) {
    const Letter letter = post(from, to, text);
    if (receive) receive();
    arrive(letter);
  }

  /// A message under way.
  struct Letter {
    std::string to;
    std::string rest;
  };

  /// The same in two steps: it is sent now, and arrives later, or is lost.
  Letter post(const std::string& from, const std::string& to, const std::string& text) {
    const std::string id = ",\"id\":" + quoted("m" + std::to_string(++sent_));
    const std::string said = ",\"text\":" + quoted(text) + id;
    event("send", from, ",\"to\":" + quoted(to) + said);
    return {to, said};
  }
  void arrive(const Letter& letter) { event("arrive", letter.to, letter.rest); }
  void lose(const std::string& from, const Letter& letter) {
    event("drop", from, ",\"to\":" + quoted(letter.to) + letter.rest);
  }

  /// A node plays another part from now on: "leader", "follower", "candidate".
  void state(const std::string& lane, const std::string& state, raft::Term term) {
    event("state", lane,
          ",\"state\":" + quoted(state) + ",\"term\":" + std::to_string(term));
  }
  void crash(const std::string& lane) { event("crash", lane, ""); }      ///< it is gone
  void restart(const std::string& lane) { event("restart", lane, ""); }  ///< it is back

  /// What a lane's log holds now, and how far it is committed.
  void log(const std::string& lane, const raft::RaftLog& log) {
    strip(lane, log.allEntries(), log.firstIndex(), log.committed());
  }

  /// What stands in the storage of a node that has committed so far.
  void log(const std::string& lane, const raft::Storage& storage, raft::Index committed) {
    const raft::Index first = storage.firstIndex();
    const auto stored = storage.entries(first, storage.lastIndex() + 1, raft::kNoLimit);
    strip(lane, *stored, first, committed);
  }

  /// A logger whose lines become remarks beside a lane.
  raft::Logger logger(std::string lane) {
    return [this, lane = std::move(lane)](raft::Level, const std::string& line) {
      note(lane, line);
    };
  }

  void print() const {
    std::string out = "{\"title\":" + quoted(title_) + ",\n\"lanes\":[";
    for (const Strip& lane : lanes_) {
      out += (out.back() == '[' ? "" : ",") + ("{\"id\":" + quoted(lane.id));
      out += ",\"label\":" + quoted(lane.label);
      if (!lane.state.empty()) {
        out += ",\"kind\":\"node\",\"state\":" + quoted(lane.state);
      }
      out += "}";
    }
    const std::string cards = watched_.empty() ? "" : ",\n" + cards_.json();
    std::printf("%s],\n\"channels\":[],\n\"events\":[\n%s\n]%s}\n", out.c_str(),
                events_.c_str(), cards.c_str());
  }

 private:
  void strip(const std::string& lane, const raftpb::Entries& entries, raft::Index first,
             raft::Index committed) {
    event("log", lane, "," + logJson(entries, first, committed));
  }

  void event(std::string_view kind, const std::string& lane, const std::string& rest) {
    if (!events_.empty()) events_ += ",\n";
    events_ += "{\"seq\":" + std::to_string(++number_) + ",\"kind\":" + quoted(kind) +
               ",\"lane\":" + quoted(lane) + rest + "}";
    for (const auto& [id, read] : watched_) cards_.set(number_, id, read());
  }

  static std::string quoted(std::string_view text) {
    std::string out = "\"";
    for (const char c : text) {
      if (c == '"' || c == '\\') out += '\\';
      out += c;
    }
    return out + '"';
  }

  std::string title_;
  std::vector<Strip> lanes_;
  std::string events_;
  std::map<std::string, std::function<std::string()>> watched_;
  Cards cards_;
  std::size_t number_ = 0;
  int sent_ = 0;
};

}  // namespace scenes
