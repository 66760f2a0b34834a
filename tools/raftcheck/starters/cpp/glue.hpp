// Connects the node in node.cpp to raftcheck. You do not need to change this file.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <random>
#include <string>
#include <vector>

/// Any JSON value: `Json{{"type", "vote"}, {"term", 3}}` is an object with two fields.
using Json = nlohmann::json;

/// A client's request. It converts to and from Json, so it can be part of a message or a
/// record.
struct Request {
  std::string client;
  int msgId = 0;
  std::string type;  ///< "read", "write" or "cas"
  int key = 0;
  int value = 0;  ///< for "write"
  int from = 0;   ///< for "cas"
  int to = 0;     ///< for "cas"

  bool operator==(const Request&) const = default;
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Request, client, msgId, type, key, value, from, to)

/// The state that raftcheck checks and draws.
struct Report {
  std::string role;  ///< "follower", "candidate" or "leader"
  int term = 0;
  std::vector<int> log;  ///< the term of each entry
  int commit = 0;        ///< the number of committed entries
  int compacted = 0;     ///< the number of entries before `log` that a snapshot replaces
};

/// The functions that the glue calls.
class Handler {
 public:
  virtual ~Handler() = default;
  virtual void onRequest(const Request& request) = 0;
  virtual void onMessage(const std::string& sender, const Json& message) = 0;
  virtual void onTimer(const std::string& name) = 0;
  virtual std::optional<Report> report() const = 0;
};

/// A node's network, clock, disk and source of random numbers.
class Host {
 public:
  using MakeNode = std::function<std::unique_ptr<Handler>(Host&)>;

  /// Runs a node until the input ends. Each `init` creates a new node, as after a
  /// restart.
  static void serve(const MakeNode& makeNode, std::vector<std::string> features);

  /// Returns this node's name.
  const std::string& id() const { return id_; }
  /// Returns the names of the other nodes.
  const std::vector<std::string>& peers() const { return peers_; }
  /// Returns the virtual time in milliseconds.
  long now() const { return now_; }

  /// Sends a message, which needs a "type". It may be lost, delayed or reordered.
  void send(const std::string& peer, Json message);
  /// Answers a client's request, for example with `{{"type", "write_ok"}}`.
  void reply(const Request& request, Json reply);

  /// Writes a record, or deletes it if the value is null. A crash loses it until `sync`.
  void store(const std::string& key, Json value);
  /// Makes all earlier stores durable.
  void sync();
  /// Returns the record that was durable when this node started, or `fallback`.
  Json load(const std::string& key, Json fallback = nullptr) const;

  /// Requests one call of `onTimer(name)`, and replaces an earlier timer of that name.
  void setTimer(const std::string& name, int delayMs);
  /// Cancels the timer of that name, if there is one.
  void cancelTimer(const std::string& name);

  /// Returns a seeded random number from `low` to `high`, both included.
  int random(int low, int high);

 private:
  Host(const Json& init, long now);
  void handle(Handler& node, const std::string& sender, const Json& body);
  void expireTimers(Handler& node);
  std::string finishStep(const Handler& node);

  std::string id_;
  std::vector<std::string> peers_;
  long now_;
  Json records_;
  std::mt19937 random_;
  std::map<std::string, long> deadlines_;
  std::string output_;
};
