#include "raftcheck/core/failure.hpp"

#include <array>

namespace raftcheck {
namespace {

// In the order of the enumerators of Rule.
constexpr std::array<RuleText, 18> kRuleTexts = {{
    {"protocol", "Protocol error",
     "A node reads one line, writes JSON lines that end with `done`, and flushes.",
     "docs/reference/raftcheck-protocol", "raftcheck's protocol", ""},
    {"determinism", "The node is not deterministic",
     "A node's outputs must depend only on its inputs.",
     "docs/reference/raftcheck-protocol", "raftcheck's protocol",
     "Take the time from `now` and random numbers from `seed`. Do not use threads or "
     "files, and sort the keys of a hash table before you iterate over them."},
    {"declaration", "The milestone cannot be tested",
     "A node must declare the features and send the reports that its milestone needs.",
     "docs/reference/raftcheck-protocol", "raftcheck's protocol", ""},
    {"linearizability", "A client got a wrong result",
     "Each request must appear to take effect once, between its start and its result.",
     "chapters/linearizability", "Linearizability checking",
     "Answer a request, even a read, only when its entry is committed, and check that "
     "the applied entry is that request. Send error 11 only for a request that is in no "
     "log. A write can also be lost by a mistake in elections or replication."},
    {"progress", "No progress",
     "When faults stop for a majority, its clients must get results.",
     "chapters/replication", "Log replication",
     "A leader must retry with earlier entries after a rejection, commit an entry of its "
     "term once a majority holds it, and answer the client when it applies that entry."},
    {"election-safety", "Two leaders in one term",
     "At most one node may be the leader of a term.", "chapters/elections",
     "Leader election",
     "A node votes once in a term: it clears its vote only when the term rises, and "
     "syncs its term and vote before it sends. A candidate needs votes from a majority "
     "of different nodes, all given in its current term."},
    {"state-machine-safety", "Different entries committed at one index",
     "All nodes must commit the same entry at each index.", "chapters/what-is-committed",
     "The commit index",
     "A follower checks the previous entry of every append, even of a heartbeat, and "
     "commits no further than the last entry that the append verified. A leader commits "
     "only entries of its own term that a majority holds."},
    {"commit-within-log", "Commit index beyond the log",
     "A node's log must hold every entry that the node counts as committed.",
     "chapters/replication", "Log replication",
     "A follower removes entries only at a conflict, because appends may arrive late. It "
     "commits no further than the last entry that the append verified."},
    {"leader-completeness", "A leader lacks a committed entry",
     "A leader must hold every entry that was committed in an earlier term.",
     "chapters/what-is-committed", "The commit index",
     "A voter compares last terms first, and then lengths. A leader counts replicas only "
     "for entries of its own term, and only from replies of that term, so it starts each "
     "term with no matches. A follower syncs entries before it acknowledges them, and "
     "removes them only at a conflict."},
    {"stable-leader", "No stable leader",
     "When faults stop for a majority, it must elect a leader and keep it.",
     "chapters/elections", "Leader election",
     "Check that election timeouts are random, that a node adopts any higher term and "
     "clears its vote, and that the leader's heartbeats restart the followers' timers."},
    {"log-matching", "Two logs disagree before a common entry",
     "Logs with the same term at one index must have the same terms before it.",
     "chapters/replication", "Log replication",
     "A follower accepts entries only if it holds the previous entry with the same term. "
     "At a conflict, it removes that entry and all later ones."},
    {"entries-kept", "Entries were erased without a conflict",
     "A node must not remove an entry that the leader of its current term holds.",
     "chapters/replication", "Log replication",
     "An append may arrive after a later one, so remove entries only at a conflict. "
     "Reject appends from earlier terms."},
    {"logs-converge", "The logs do not become equal",
     "When faults stop for a majority, its leader must append writes and replicate them.",
     "chapters/replication", "Log replication",
     "A leader appends each request, and sends lost entries again. After a rejection it "
     "retries with earlier entries, and the follower replaces those that conflict."},
    {"bounded-storage", "Durable data keeps growing",
     "A node that takes snapshots must keep its durable data within the bound.",
     "chapters/snapshots-and-compaction", "Snapshots and log compaction",
     "Followers must compact their logs too. Delete the records of compacted entries by "
     "storing null, and then sync."},
    {"answers", "A request got no result",
     "A store must answer `read`, `write` and `cas`.", "docs/evening/store",
     "A store on one node",
     "One node needs no leader: keep the keys in a map, and answer each request. A "
     "missing key is error 20, and a `cas` that finds another value is error 22."},
    {"protocol", "Your node crashed",
     "A node must keep running, in whatever order its inputs arrive.",
     "chapters/replication", "Log replication",
     "Start with what the node printed in the last event. If an index is out of range, "
     "check whether it comes from a late message or an earlier term, and whether the log "
     "still holds that entry."},
    {"protocol", "Your Raft hangs or misuses the lab's interface",
     "A Raft must not deadlock or spin, and must use Call, Persister and applyCh as the "
     "lab requires.",
     "docs/reference/raftcheck-go-lab", "Testing a Raft for MIT's 6.5840", ""},
    {"protocol", "Unsupported design",
     "Your Raft may be correct, but --go-lab cannot test it.",
     "docs/reference/raftcheck-go-lab", "Testing a Raft for MIT's 6.5840", ""},
}};

}  // namespace

const RuleText& textOf(Rule rule) {
  return kRuleTexts[static_cast<std::size_t>(rule)];
}

}  // namespace raftcheck
