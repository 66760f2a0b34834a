// The story of the chapter on leases: Ada's 10-second lease is renewed at second 6, gets
// a new leader at second 13, and expires at second 24. Each failure replays that run.
#include <gtest/gtest.h>

#include "lease/rounds.hpp"
#include "lease/trio_test.hpp"
#include "story.hpp"

namespace story {
namespace {

namespace pb = etcdserverpb;
using lease::Action, lease::Millis, raft::NodeId;

const Line kExpired{
    .name = "expired",
    .file = "code/lease/lessor.cpp",
    .text = "if (expiry >= round.began",
    .show = "expiry = {expiry}, round.began = {round.began}, round.now = {round.now}",
    .before = true};
const Line kLeads{.name = "leads",
                  .file = "code/raft/propose_in_term.hpp",
                  .text = "const bool leads",
                  .show = "term = {term}, node.term() = {node.term()}, leads = {leads}"};
const Line kConfirm{.name = "confirm",
                    .file = "code/lease/rounds.cpp",
                    .text = "member.now >= confirmedAt_ + kGrace",
                    .show = "member.now = {member.now}, confirmedAt_ = {confirmedAt_}",
                    .before = true};

constexpr lease::Id kLease = 7;
constexpr Millis kElectionTimeout = 1000;
constexpr Index kFirst = 3, kLast = 7;

std::string nameOf(const raftpb::Entry& entry) {
  if (entry.data.empty()) return "empty";
  const pb::Request request = apply::requestIn(entry)->request;
  if (std::holds_alternative<pb::LeaseGrantRequest>(request)) return "grant";
  if (std::holds_alternative<pb::LeaseRevokeRequest>(request)) return "revoke";
  return std::holds_alternative<pb::PutRequest>(request) ? "put" : "marker";
}

std::string seconds(Millis time) {
  return text(time / 1000, ".", time % 1000 / 100, " s");
}

/// Three members and their rounds. Member 1 leads, and has granted the lease at second 0.
struct Members : lease::Trio {
  explicit Members(std::int64_t ttl = 10) {
    lead(1, 0);
    propose(1,
            {pb::LeaseGrantRequest{ttl, kLease}, pb::PutRequest{"lock", "Ada", kLease}});
    EXPECT_EQ(round(1, 0), Action::Answer);
  }

  lease::Rounds& rounds(NodeId id) {
    return allRounds.try_emplace(id, kElectionTimeout).first->second;
  }

  lease::MemberView view(NodeId id, Millis now) {
    Member& its = members.at(id);
    return {its.lessor, its.state.leases, its.node->lead() == id ? its.node->term() : 0,
            now};
  }

  /// Runs a round up to its proposal. Only a stuck member fails to get a confirmation.
  Action round(NodeId id, Millis now, const std::vector<lease::Id>& keepAlives = {}) {
    const Action action =
        rounds(id).begin({.keepAlives = keepAlives, .cutoff = now}, view(id, now));
    if (action != Action::Confirm) return action;
    ++confirmations;
    if (id == stuck && !getsHeartbeatsThrough)
      return rounds(id).afterConfirm(false, view(id, now + kElectionTimeout));
    return rounds(id).afterConfirm(true, view(id, now));
  }

  void lead(NodeId id, Millis now) {
    EXPECT_FALSE(members.at(id).node->campaign());
    work();
    EXPECT_EQ(round(id, now), Action::Answer);
  }

  void renew() { EXPECT_EQ(round(1, 6'000, {kLease}), Action::Answer); }

  void changeLeader() {
    stuck = 1;
    lead(2, 13'000);
  }

  void resume() {
    stuck = raft::kNone;
    work();
  }

  void proposeDecision(NodeId id) {
    propose(id, rounds(id).requests(), rounds(id).term());
  }
  Millis expiry(NodeId id) { return members.at(id).lessor.expiries_.at(kLease); }
  bool hasLock(NodeId id) { return !members.at(id).state.kv.range({"lock"})->empty(); }

  Row row(NodeId id) {
    const Member& its = members.at(id);
    Row row{.label = text("member ", id), .from = kFirst};
    row.state = id == stuck ? "down" : its.node->lead() == id ? "leader" : "follower";
    const auto entries = its.log->entries(kFirst, its.log->lastIndex() + 1, UINT64_MAX);
    for (const raftpb::Entry& entry : *entries)
      row.cells.push_back({.text = nameOf(entry)});
    const bool hasTimer = its.lessor.expiries_.contains(kLease);
    return row.with({fact("lock", hasLock(id) ? "Ada" : "free"),
                     fact("expiry", hasTimer ? text(expiry(id) / 1000, " s") : "none")});
  }

  std::vector<Row> rows() { return {row(1), row(2)}; }

  /// Sends Ada's keep-alive to a member, and prints her response.
  void keepAlive(NodeId id, Millis now) {
    std::string response = "rejected";
    if (round(id, now, {kLease}) == Action::Answer) {
      const bool exists = members.at(id).state.leases.contains(kLease);
      if (exists) promised = now + 10'000;
      response = exists ? text("renewed until ", seconds(promised)) : "lease not found";
    }
    say(seconds(now), ": keep-alive at member ", id, ": ", response);
  }

  /// Prints who holds the lock at a member, and checks the last promise to Ada.
  void report(NodeId id, Millis now) {
    const bool isEarly = !hasLock(id) && now < promised;
    say(seconds(now), ": the lock is ", hasLock(id) ? "Ada's" : "free",
        isEarly ? text(", ", seconds(promised - now), " EARLY") : "");
    if (expectsHarm) {
      EXPECT_TRUE(isEarly) << "Counting from the grant must free the lock too early.";
    } else {
      EXPECT_FALSE(isEarly)
          << "The lock must stay Ada's for as long as she was promised.";
    }
  }

  /// Runs the leader's round every 100 ms until it revokes the lease, and returns when.
  Millis runUntilRevoked(NodeId id, Millis now) {
    while (now < 60'000 && round(id, now) != Action::Propose) now += 100;
    proposeDecision(id);
    say(seconds(now), ": member ", id, " revokes the lease");
    report(id, now);
    EXPECT_FALSE(hasLock(id));
    return now;
  }

  std::map<NodeId, lease::Rounds> allRounds;
  Millis promised = 0;
  int confirmations = 0;
  bool getsHeartbeatsThrough = false;  ///< Only the stuck member's entries are delayed.
  bool expectsHarm = false;
};

Members atSecond13() {
  Members members;
  members.renew();
  members.changeLeader();
  return members;
}

void expire(Story& story) {
  Members members;
  EXPECT_EQ(members.expiry(1), 10'000);
  story.draw("grant", members.rows());
  members.renew();
  EXPECT_EQ(members.expiry(1), 16'000);
  story.draw("renew", members.rows());
  members.changeLeader();
  EXPECT_EQ(members.expiry(2), 24'000);
  story.startFrom(members.rows());

  EXPECT_EQ(members.rounds(2).begin({.cutoff = 23'800}, members.view(2, 24'100)),
            Action::Answer);
  values(kExpired, "the slow round");
  EXPECT_EQ(members.round(2, 24'200), Action::Propose);
  values(kExpired, "the next round");
  members.proposeDecision(2);
  EXPECT_FALSE(members.hasLock(2));
  story.draw("revoke", members.rows());
}

void oldLeaderRevokes(Story& story) {
  std::vector<Row> rows;
  for (const bool isInTerm : {false, true}) {
    Members members = atSecond13();
    EXPECT_EQ(members.round(2, 15'000, {kLease}), Action::Answer);
    EXPECT_EQ(members.expiry(2), 25'000);
    EXPECT_EQ(members.round(1, 17'000), Action::Propose);
    members.resume();
    if (rows.empty()) rows = {members.row(1).under("At second 17"), members.row(2)};
    members.propose(1, members.rounds(1).requests(),
                    isInTerm ? members.rounds(1).term() : 0);
    EXPECT_EQ(members.hasLock(2), isInTerm);
    if (isInTerm) continue;
    rows.push_back(members.row(2).under("If member 1 forwards its revocation"));
    rows.back().cells.back().look = "bad";
  }
  story.startFrom({});
  story.draw("forward", rows);
}

/// Member 1 decides to revoke the lease in term 1, and then wins term 3.
void decideAndLeadAgain(Members& members) {
  EXPECT_EQ(members.round(1, 17'000), Action::Propose);
  members.resume();
  auto& node = *members.members.at(1).node;
  EXPECT_FALSE(node.campaign());
  members.work();
  EXPECT_EQ(node.lead(), 1U);
}

void oldLeaderLeadsAgain() {
  Members members = atSecond13();
  EXPECT_EQ(members.round(2, 15'000, {kLease}), Action::Answer);
  decideAndLeadAgain(members);
  members.proposeDecision(1);
  EXPECT_EQ(values(kLeads, "member 1 at second 17"),
            "term = 1, node.term() = 3, leads = false");
}

void oldLeaderRenews() {
  Members members = atSecond13();
  EXPECT_EQ(members.round(1, 15'000, {kLease}), Action::Reject);
  values(kConfirm, "member 1 at second 15");
  EXPECT_EQ(members.expiry(1), 16'000);
  EXPECT_EQ(members.rounds(1).suspendedUntil_, 18'000);
}

void retry(Story& story) {
  std::vector<Row> rows;
  for (const bool isDropped : {false, true}) {
    Members members = atSecond13();
    members.resume();
    EXPECT_EQ(members.round(2, 24'200), Action::Propose);
    members.stuck = 2;
    if (!isDropped) members.proposeDecision(2);
    EXPECT_EQ(members.rounds(2).afterPropose(false, members.view(2, 24'700)),
              Action::ProposeAgain);
    members.proposeDecision(2);
    members.resume();
    EXPECT_EQ(members.rounds(2).afterPropose(true, members.view(2, 25'000)),
              Action::Answer);
    EXPECT_EQ(members.round(2, 25'000, {kLease}), Action::Answer);
    EXPECT_EQ(members.hasLock(2), isDropped);
    if (isDropped) EXPECT_EQ(members.expiry(2), 35'000);
    rows.push_back(members.row(2).under(isDropped ? "If the revocation was dropped"
                                                  : "If the revocation was slow"));
    rows.back().cells.back().look = "focus";
    rows.back().isEvent = true;
  }
  story.draw("retry", rows);
}

TEST(Story, Leases) {
  Story story(kFirst, kLast);
  expire(story);
  oldLeaderRevokes(story);
  oldLeaderLeadsAgain();
  oldLeaderRenews();
  retry(story);
}

/// Plays a rule that our server does not have: the new leader counts from the grant.
TEST(Example, CountFromGrant) {  // shows harm
  Members members;
  members.expectsHarm = true;
  members.keepAlive(1, 6'000);
  members.changeLeader();
  auto& second = members.members.at(2);
  second.lessor.promote(second.state.leases, second.node->term(), 0);
  say("13.0 s: member 2 leads, with the expiry time ", seconds(members.expiry(2)));
  members.runUntilRevoked(2, 13'000);
}

TEST(Example, NewLeader) {
  Members members;
  members.keepAlive(1, 6'000);
  EXPECT_EQ(members.expiry(1), 16'000);
  members.changeLeader();
  say("13.0 s: member 2 leads, with the expiry time ", seconds(members.expiry(2)));
  EXPECT_EQ(members.expiry(2), 24'000);
  EXPECT_EQ(members.round(2, 13'000), Action::Answer);
  members.report(2, 13'000);
}

TEST(Example, SlowRound) {
  Members members = atSecond13();
  const Action action =
      members.rounds(2).begin({.cutoff = 23'800}, members.view(2, 24'100));
  say("24.1 s: the round that began at 23.8 s revokes ",
      action == Action::Answer ? "nothing" : "the lease");
  ASSERT_EQ(action, Action::Answer);
  members.runUntilRevoked(2, 24'200);
}

TEST(Example, LateRevocation) {
  Members members = atSecond13();
  members.keepAlive(2, 15'000);
  decideAndLeadAgain(members);
  say("17.0 s: member 1 leads term ", members.members.at(1).node->term(),
      ", and proposes its decision of term ", members.rounds(1).term());
  members.proposeDecision(1);
  members.report(2, 17'000);
}

TEST(Example, StaleRenewal) {
  Members members = atSecond13();
  members.keepAlive(1, 15'000);
  members.runUntilRevoked(2, 15'000);
}

TEST(Example, BusySecond) {
  Members members;
  members.confirmations = 0;
  for (Millis now = 1'000; now < 2'000; ++now) {
    EXPECT_EQ(members.round(1, now, {kLease}), Action::Answer);
  }
  say("1000 rounds in one second: ", members.confirmations, " confirmations");
  EXPECT_EQ(members.confirmations, 10);
  members.promised = 11'999;
  EXPECT_EQ(members.runUntilRevoked(1, 2'000), 12'100) << "one grace period late";

  Members slow;
  lease::Rounds& rounds = slow.rounds(1);
  ASSERT_EQ(rounds.begin({.keepAlives = {kLease}, .cutoff = 1'000}, slow.view(1, 1'000)),
            Action::Confirm);
  ASSERT_EQ(rounds.afterConfirm(true, slow.view(1, 1'150)), Action::Answer);
  EXPECT_EQ(rounds.begin({.keepAlives = {kLease}, .cutoff = 1'150}, slow.view(1, 1'150)),
            Action::Confirm)
      << "a confirmation is only as fresh as its request";
}

TEST(Example, SlowRevocation) {
  Members members = atSecond13();
  members.resume();
  EXPECT_EQ(members.round(2, 24'200), Action::Propose);
  members.stuck = 2;
  members.getsHeartbeatsThrough = true;
  members.proposeDecision(2);
  say("24.2 s: member 2 proposes the revocation");
  const bool goesOn = members.rounds(2).afterPropose(false, members.view(2, 24'700)) ==
                      Action::ProposeAgain;
  say("24.7 s: not applied yet; the round ", goesOn ? "proposes a marker" : "ends");
  if (goesOn) {
    for (const pb::Request& request : members.rounds(2).requests()) {
      EXPECT_FALSE(std::holds_alternative<pb::LeaseRevokeRequest>(request))
          << "a revocation that may be in flight must not be repeated";
    }
    members.proposeDecision(2);
  } else {
    members.keepAlive(2, 24'700);
  }
  members.resume();
  say("25.0 s: the revocation is applied");
  if (goesOn) {
    EXPECT_EQ(members.rounds(2).afterPropose(true, members.view(2, 25'000)),
              Action::Answer);
    members.keepAlive(2, 25'000);
  }
  members.report(2, 25'000);
}

/// Ada never renews a lease of 12 minutes. The output is rounded to whole minutes.
TEST(Example, FrequentElections) {
  constexpr Millis kMinute = 60'000;
  const auto minutes = [](Millis time) { return (time + kMinute / 2) / kMinute; };
  Members members(12 * 60);
  NodeId leader = 1;
  Millis now = 0;
  say("minute 0: member 1 leads, with ", minutes(members.expiry(1)), " minutes left");
  while (members.hasLock(leader) && (now += 1'000) < 24 * kMinute) {
    const std::string when = text("minute ", minutes(now), ": member ");
    if (now % (8 * kMinute) == 0) {
      members.lead(++leader, now);
      say(when, leader, " leads, with ", minutes(members.expiry(leader) - now),
          " minutes left");
    }
    if (members.round(leader, now) != Action::Propose) continue;
    members.proposeDecision(leader);
    EXPECT_EQ(members.rounds(leader).afterPropose(true, members.view(leader, now)),
              Action::Answer);
    if (!members.hasLock(leader)) break;
    const auto& lease = members.members.at(leader).state.leases.at(kLease);
    say(when, leader, " writes a checkpoint of ", minutes(1'000 * lease.remainingTtl),
        " minutes");
  }
  say("minute ", minutes(now), ": the lock is ",
      members.hasLock(leader) ? "still Ada's" : "free");
  EXPECT_FALSE(members.hasLock(leader));
  EXPECT_EQ(minutes(now), 15);
}

}  // namespace
}  // namespace story
