// Compares the digests of members, and decides which member an alarm names. Tested by
// etcdserver/peers/corruption_test.cpp.
#include "etcdserver/peers/corruption.hpp"

#include <algorithm>
#include <cstddef>
#include <limits>

#include "base/text.hpp"

namespace etcdserver {
namespace {

using Counter = std::optional<std::int64_t> Position::*;

// Checks that the peer's value of a counter that never decreases lies between this
// member's values before and after.
Finding compareCounter(const Observations& seen, Counter counter, const char* name) {
  const std::int64_t lowest = *(seen.before.*counter);
  constexpr std::int64_t kUnbounded = std::numeric_limits<std::int64_t>::max();
  const std::int64_t highest =
      seen.after ? ((*seen.after).*counter).value_or(kUnbounded) : kUnbounded;
  Finding finding;
  for (const Position& peer : seen.peer) {
    if (!(peer.*counter)) continue;
    const std::int64_t theirs = *(peer.*counter);
    const auto difference = [&](std::int64_t ours) {
      return Finding{Agreement::Different, std::min(ours, theirs) + 1,
                     base::text("its ", name, " is ", theirs, ", but this member's is ",
                                ours, " after the same entries")};
    };
    const bool hasCaughtUp = peer.applied && *peer.applied >= *seen.before.applied;
    if (hasCaughtUp && theirs < lowest) return difference(lowest);
    if (theirs > highest) return difference(highest);
    if (hasCaughtUp && highest == lowest) finding = {Agreement::Equal, theirs};
  }
  return finding;
}

Finding compareDigests(const Observations& seen) {
  if (!seen.ourDigest || !seen.peerDigest) return {};
  const Digest& ours = *seen.ourDigest;
  const Digest& theirs = *seen.peerDigest;
  if (!ours.isComparableWith(theirs)) return {};
  if (ours.value == theirs.value) return {Agreement::Equal, ours.revision};
  return {Agreement::Different, ours.revision,
          base::text("its keys have the hash ", theirs.value, " at revision ",
                     ours.revision, ", but this member's have ", ours.value)};
}

// Equal revisions do not prove that the keys are equal.
Finding compareKeys(const Observations& seen) {
  const Finding digests = compareDigests(seen);
  for (const Finding& finding :
       {digests, compareCounter(seen, &Position::revision, "revision"),
        compareCounter(seen, &Position::compactRevision, "compaction revision")}) {
    if (finding.agreement == Agreement::Different) return finding;
  }
  return digests;
}

}  // namespace

Agreement Comparison::agreement() const {
  return auth.agreement == Agreement::Different ? auth.agreement : keys.agreement;
}

Comparison compareWithPeer(const Observations& seen) {
  return {.keys = compareKeys(seen),
          .auth = compareCounter(seen, &Position::authRevision, "auth revision")};
}

std::vector<raft::NodeId> corruptMembers(raft::NodeId self,
                                         const std::map<raft::NodeId, Agreement>& peers) {
  std::vector<raft::NodeId> different;
  std::size_t equal = 1;
  for (const auto& [id, agreement] : peers) {
    if (agreement == Agreement::Different) different.push_back(id);
    if (agreement == Agreement::Equal) ++equal;
  }
  const std::size_t majority = (peers.size() + 1) / 2 + 1;
  if (different.empty() || equal >= majority) return different;
  return {different.size() >= majority ? self : raft::kNone};
}

void ComparisonHistory::record(raft::NodeId peer, const Comparison& comparison) {
  Peer& state = peers_[peer];
  ++state.counts[static_cast<std::size_t>(comparison.agreement())];
  const bool hasDiffered = state.differs();
  for (Finding Comparison::*part : {&Comparison::keys, &Comparison::auth}) {
    const Finding& found = comparison.*part;
    Finding& known = state.mismatches.*part;
    // Keys that were equal at an earlier revision say nothing about the difference.
    const bool isEarlier = part == &Comparison::keys && found.revision < known.revision;
    if (found.agreement == Agreement::Equal && !isEarlier) known = {};
    if (found.agreement != Agreement::Different) continue;
    if (known.agreement == Agreement::Different) continue;
    known = found;
    logger_(raft::Level::Failure,
            base::text("data mismatch with member ", raft::hex(peer), ": ", found.reason,
                       "; save a backup of every member before you replace one, because "
                       "the majority may be wrong"));
  }
  if (hasDiffered && !state.differs()) {
    logger_(raft::Level::Info,
            base::text("member ", raft::hex(peer), " has the same data again"));
  }
}

void ComparisonHistory::retain(const std::vector<raft::NodeId>& peers) {
  std::erase_if(peers_,
                [&](const auto& each) { return !std::ranges::count(peers, each.first); });
}

std::string ComparisonHistory::metrics() const {
  constexpr const char* kResults[] = {"equal", "different", "skipped"};
  std::string mismatches =
      "# HELP raftkv_peer_data_mismatch 1 if the peer's data differs, otherwise 0.\n"
      "# TYPE raftkv_peer_data_mismatch gauge\n";
  std::string counts =
      "# HELP raftkv_peer_comparisons_total Comparisons with the peer, by result.\n"
      "# TYPE raftkv_peer_comparisons_total counter\n";
  for (const auto& [id, peer] : peers_) {
    const std::string to = base::text("{To=\"", raft::hex(id), "\"");
    mismatches +=
        base::text("raftkv_peer_data_mismatch", to, "} ", peer.differs() ? 1 : 0, "\n");
    for (std::size_t i = 0; i < peer.counts.size(); ++i) {
      counts += base::text("raftkv_peer_comparisons_total", to, ",result=\"", kResults[i],
                           "\"} ", peer.counts[i], "\n");
    }
  }
  return peers_.empty() ? "" : mismatches + counts;
}

}  // namespace etcdserver
