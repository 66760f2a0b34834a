// A key-value store that is replicated with Raft. The names are those of Figure 2 in the
// Raft paper. The host calls the functions that start with "on", one at a time.
#include <algorithm>
#include <cstdio>
#include <map>
#include <set>
#include <vector>

#include "node.hpp"

struct Raft {
  Host& host;

  // ---- Step 1: the store ----

  std::map<int, int> data{};

  // Carries out a request on `data`, and returns the result.
  Result execute(const Request& request) {
    if (request.op == Op::Write) {
      data[request.key] = request.value;
      return {Status::Ok};
    }
    if (!data.contains(request.key)) return {Status::NoSuchKey};
    if (request.op == Op::Read) return {Status::Ok, data[request.key]};
    if (data[request.key] != request.expected) return {Status::Mismatch};
    data[request.key] = request.value;
    return {Status::Ok};
  }

  // A client has sent a request to this node.
  void onRequest(const Request& request) {
#if STEP >= 2
    if (role != Role::Leader) {
      host.reply(request, {Status::NotLeader});
      return;
    }
#endif
#if STEP >= 3
    log.push_back({currentTerm, request});
#endif
#if STEP >= 5
    persist();
#endif
#if STEP >= 3
    broadcast();
#endif
#if STEP >= 4
    advanceCommitIndex();  // In a cluster of one, the leader alone is a majority.
#else
    host.reply(request, execute(request));
#endif
  }
#if STEP >= 2

  // ---- Step 2: elections ----

  Role role = Role::Follower;
  Term currentTerm = 0;       // The highest term that this node has seen.
  NodeId votedFor = kNobody;  // The candidate that has this node's vote in currentTerm.
  std::set<NodeId> votes{};   // Candidate: the nodes that voted for it in currentTerm.

  bool isMajority(size_t nodes) { return 2 * nodes > host.peers.size() + 1; }

  void restartElectionTimer() { host.setTimer(host.random(150, 300)); }

  // Sends AppendEntries to every follower, and schedules the next heartbeat.
  void broadcast() {
    for (NodeId peer : host.peers) sendAppendEntries(peer);
    host.setTimer(50);
  }

  // The node has been started, for the first time or after a crash.
  void onStart() {
#if STEP >= 5
    PersistentState saved = host.load();
    currentTerm = saved.currentTerm;
    votedFor = saved.votedFor;
    log = saved.log;
#endif
    restartElectionTimer();
  }

  // The timer has expired.
  void onTimeout() {
    if (role == Role::Leader) {
      broadcast();
    } else {
      startElection();
    }
  }

  // Every message handler calls this first, with the term of its message.
  void updateTerm(Term term) {
    if (term <= currentTerm) return;
    if (role == Role::Leader) restartElectionTimer();
    role = Role::Follower;
    currentTerm = term;
    votedFor = kNobody;
  }

  // Becomes a candidate in the next term, and asks the other nodes for their votes.
  void startElection() {
    role = Role::Candidate;
    currentTerm++;
    votedFor = host.id;
    votes = {host.id};
#if STEP >= 5
    persist();
#endif
    restartElectionTimer();
    for (NodeId peer : host.peers) {
#if STEP >= 4
      host.send(peer, RequestVote{currentTerm, lastIndex(), log.back().term});
#else
      host.send(peer, RequestVote{currentTerm});
#endif
    }
    if (isMajority(votes.size())) becomeLeader();  // A cluster of one.
  }

  // A candidate asks for this node's vote.
  void onRequestVote(NodeId from, const RequestVote& m) {
    updateTerm(m.term);
    bool canVote = m.term == currentTerm && (votedFor == kNobody || votedFor == from);
#if STEP >= 4
    bool upToDate = m.lastLogTerm > log.back().term ||
                    (m.lastLogTerm == log.back().term && m.lastLogIndex >= lastIndex());
    bool granted = canVote && upToDate;
#else
    bool granted = canVote;
#endif
    if (granted) {
      votedFor = from;
#if STEP >= 5
      persist();
#endif
      restartElectionTimer();
    }
    host.send(from, RequestVoteReply{currentTerm, granted});
  }

  // A node has answered a RequestVote that this node sent, possibly long ago.
  void onRequestVoteReply(NodeId from, const RequestVoteReply& m) {
    updateTerm(m.term);
    if (role != Role::Candidate || m.term != currentTerm) return;
    if (m.voteGranted) votes.insert(from);
    if (isMajority(votes.size())) becomeLeader();
  }

  // Takes over as the leader of currentTerm, and tells the other nodes.
  void becomeLeader() {
    role = Role::Leader;
#if STEP >= 3
    for (NodeId peer : host.peers) {
      nextIndex[peer] = lastIndex() + 1;
      matchIndex[peer] = 0;
    }
#endif
    broadcast();
  }

  // Sends one AppendEntries to a follower. Without entries, it is a heartbeat.
  void sendAppendEntries(NodeId to) {
#if STEP >= 3
    AppendEntries m{currentTerm};
    m.prevLogIndex = nextIndex[to] - 1;
    m.prevLogTerm = log[m.prevLogIndex].term;
    m.entries.assign(log.begin() + nextIndex[to], log.end());
#if STEP >= 4
    m.leaderCommit = commitIndex;
#endif
    host.send(to, m);
#else
    AppendEntries m{currentTerm};
    host.send(to, m);
#endif
  }

  // A leader has sent an AppendEntries. The sender may have been replaced since.
  void onAppendEntries(NodeId from, const AppendEntries& m) {
    updateTerm(m.term);
    if (m.term < currentTerm) {
#if STEP >= 3
      host.send(from, AppendEntriesReply{currentTerm, false});
#endif
      return;
    }
    role = Role::Follower;
    restartElectionTimer();
#if STEP >= 3

    // The consistency check: the new entries must continue this node's log.
    if (m.prevLogIndex > lastIndex() || log[m.prevLogIndex].term != m.prevLogTerm) {
      host.send(from, AppendEntriesReply{currentTerm, false});
      return;
    }

    // Only a conflict deletes entries, because `m` may be an old, shorter message.
    Index index = m.prevLogIndex;
    for (const Entry& entry : m.entries) {
      index++;
      if (index <= lastIndex() && log[index].term != entry.term) log.resize(index);
      if (index > lastIndex()) log.push_back(entry);
    }
#if STEP >= 5
    persist();
#endif
    host.send(from, AppendEntriesReply{currentTerm, true, index});
#endif
#if STEP >= 4

    // Entries beyond `index` have not been compared with the leader's log.
    commitIndex = std::max(commitIndex, std::min(m.leaderCommit, index));
    applyCommitted();
#endif
  }
#endif
#if STEP >= 3

  // ---- Step 3: replication ----

  std::vector<Entry> log{Entry{}};       // log[0] is a placeholder with term 0.
  std::map<NodeId, Index> nextIndex{};   // Leader: the next entry to send to each peer.
  std::map<NodeId, Index> matchIndex{};  // Leader: each peer's last confirmed entry.

  Index lastIndex() { return static_cast<Index>(log.size()) - 1; }

  // A node has answered an AppendEntries that this node sent, possibly long ago.
  void onAppendEntriesReply(NodeId from, const AppendEntriesReply& m) {
    updateTerm(m.term);
    if (role != Role::Leader || m.term != currentTerm) return;
    if (m.success) {
      matchIndex[from] = std::max(matchIndex[from], m.matchIndex);
      nextIndex[from] = matchIndex[from] + 1;
#if STEP >= 4
      advanceCommitIndex();
#endif
    } else if (nextIndex[from] > matchIndex[from] + 1) {
      nextIndex[from]--;
      sendAppendEntries(from);
    }
  }
#endif
#if STEP >= 4

  // ---- Step 4: commit ----

  Index commitIndex = 0;  // The last entry that this node knows to be committed.
  Index lastApplied = 0;  // The last entry that this node has executed.

  // Leader: commits and applies the entries that no later leader can overwrite.
  void advanceCommitIndex() {
    for (Index index = commitIndex + 1; index <= lastIndex(); index++) {
      size_t copies = 1;  // The leader's own.
      for (NodeId peer : host.peers) {
        if (matchIndex[peer] >= index) copies++;
      }
      // An entry from an earlier term can be overwritten even if a majority has it.
      if (isMajority(copies) && log[index].term == currentTerm) commitIndex = index;
    }
    applyCommitted();
  }

  // Executes the newly committed entries in order. A leader also answers their clients.
  void applyCommitted() {
    while (lastApplied < commitIndex) {
      lastApplied++;
      const Request& request = log[lastApplied].request;
#if STEP >= 6
      Result result = executeOnce(request);
#else
      Result result = execute(request);
#endif
      if (role == Role::Leader) host.reply(request, result);
    }
  }
#endif
#if STEP >= 5

  // ---- Step 5: persistence ----

  // Saves the term, the vote and the log, so that they survive a crash.
  void persist() {
    host.store({currentTerm, votedFor, log});
    host.sync();
  }
#endif
#if STEP >= 6

  // ---- Step 6: exactly-once requests ----

  struct Session {
    int number = 0;   // The client's latest request that has been executed.
    Result result{};  // The result of that request.
  };
  std::map<int, Session> sessions{};  // By client.

  // Like execute, but a request that is in the log several times takes effect once.
  Result executeOnce(const Request& request) {
    Session& session = sessions[request.client];
    if (request.number > session.number) session = {request.number, execute(request)};
    return session.result;
  }
#endif
};
