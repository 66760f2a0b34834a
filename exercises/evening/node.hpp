// What raft.cpp is given: requests, messages, and a host that does all input and output.
#pragma once

#include <variant>
#include <vector>

using NodeId = int;  // The nodes are 0, 1, 2, ...; raftcheck calls them n0, n1, n2, ...
using Term = int;
using Index = int;

constexpr NodeId kNobody = -1;

enum class Role { Follower, Candidate, Leader };

enum class Op { Read, Write, Cas };

struct Request {
  int client = 0;
  int number = 0;  // Each client numbers its requests 1, 2, 3, ...
  Op op = Op::Read;
  int key = 0;
  int value = 0;     // Write and Cas: the new value.
  int expected = 0;  // Cas: the value that the key must hold.
};

enum class Status { Ok, NoSuchKey, Mismatch, NotLeader };

struct Result {
  Status status = Status::Ok;
  int value = 0;  // Read: the key's value.
};

struct Entry {
  Term term = 0;  // The term of the leader that created this entry.
  Request request{};
};

struct RequestVote {
  Term term = 0;
  Index lastLogIndex = 0;  // The index and the term of the candidate's last entry.
  Term lastLogTerm = 0;
};

struct RequestVoteReply {
  Term term = 0;
  bool voteGranted = false;
};

struct AppendEntries {
  Term term = 0;
  Index prevLogIndex = 0;  // The index and the term of the entry before `entries`.
  Term prevLogTerm = 0;
  std::vector<Entry> entries{};
  Index leaderCommit = 0;
};

struct AppendEntriesReply {
  Term term = 0;
  bool success = false;
  Index matchIndex = 0;  // On success: the follower has the leader's log up to here.
};

using Message =
    std::variant<RequestVote, RequestVoteReply, AppendEntries, AppendEntriesReply>;

struct PersistentState {
  Term currentTerm = 0;
  NodeId votedFor = kNobody;
  std::vector<Entry> log{Entry{}};
};

// The network, the clock and the disk of one node. No function blocks or calls the node.
class Host {
 public:
  virtual ~Host() = default;

  NodeId id = 0;              // This node.
  std::vector<NodeId> peers;  // All the other nodes.

  // Sends a message to a peer. It may be lost, delayed or overtaken by a later message.
  virtual void send(NodeId to, const Message& message) = 0;
  // Sends the result of a request to the client that made the request.
  virtual void reply(const Request& request, const Result& result) = 0;

  // Requests one call of onTimeout after this delay, and cancels any earlier request.
  virtual void setTimer(int milliseconds) = 0;
  // Returns a random number from `low` to `high`, both included.
  virtual int random(int low, int high) = 0;

  // Writes the state to the disk's cache, where a crash still destroys it.
  virtual void store(const PersistentState& state) = 0;
  // Makes the stored state survive a crash.
  virtual void sync() = 0;
  // Returns the state that was last synced, or the defaults if the disk is new.
  virtual PersistentState load() = 0;
};
