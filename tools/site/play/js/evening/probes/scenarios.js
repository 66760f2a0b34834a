// Short runs that bring the reader's nodes into every situation for which a page has a rule. They
// assert nothing themselves. commands.js defines their commands.
//
// A step's scenarios go from the simple to the rare. If a general rule first breaks in a later
// scenario, the likely cause is what that scenario adds; `causes` maps the one rule to the other.

const run = (size, script, causes = {}) => ({ size, script, causes });

const STORE = [
  run(1, "elect n0, read n0 1, read n0 1", { result: "read" }),
  run(
    1,
    `elect n0, write n0 1 7, read n0 1, write n0 2 0, write n0 1 8, read n0 1, read n0 2,
    read n0 1, read n0 3`,
    { result: "write" },
  ),
  run(
    1,
    `elect n0, cas n0 1 0 5, read n0 1, write n0 1 7, cas n0 1 5 6, cas n0 1 9 7, read n0 1,
    cas n0 1 7 8, read n0 1`,
    { result: "cas" },
  ),
];

const ELECTIONS = [
  // An election, heartbeats, and a vote that arrives after the victory.
  run(3, "timeout n0, deliver n0 n2, ask n0 n1, deliver n2 n0, ask n0 n1, timeout n0, ask n0 n1"),
  // Requests to a leader, a follower and a candidate.
  run(3, "elect n0 n1, write n0 1 7, read n0 1"),
  run(3, "write n0 1 7, timeout n0, write n0 1 8, ask n0 n1, read n0 1", { result: "notLeader" }),
  // Two candidates in one term, in both orders, because node 0 is easily mistaken for kNobody.
  run(3, "timeout n2, timeout n0, hold n2 n1, release, ask n0 n1 n2, release"),
  run(3, "timeout n0, timeout n1, deliver n0 n2, ask n1 n2 n0, deliver n2 n0, deliver n0 n1"),
  run(3, "timeout n2, elect n0 n1, deliver n0 n1, ask n2 n1", { voteOnce: "voteKept" }),
  // A second term.
  run(3, "elect n0 n1, timeout n2, timeout n2, ask n2 n1 n0", { grant: "voteCleared" }),
  // A leader learns of a higher term from each kind of message.
  run(3, "elect n0 n1, timeout n1, ask n1 n0"),
  run(3, "timeout n0, hold n0 n2, ask n0 n1, timeout n2, timeout n2, release, deliver n2 n0"),
  run(3, "elect n0 n1, timeout n1, ask n0 n1, ask n1 n2, deliver n0 n2, deliver n1 n0"),
  // An old RequestVote reaches a node that has not voted in its term.
  run(3, "timeout n0, timeout n1, elect n1 n0, deliver n1 n2, ask n0 n2"),
  // An old heartbeat reaches a follower and a leader.
  run(3, "elect n0 n1, hold n0 n1, elect n1 n2, deliver n0 n2, release"),
  // A candidate is several terms behind.
  run(3, "timeout n1, timeout n1, timeout n1, timeout n0, ask n0 n1, deliver n1 n2"),
  // A vote from an earlier term, a repeated vote, and exactly half of the votes.
  run(3, "timeout n0, deliver n0 n1, timeout n0, deliver n1 n0"),
  run(4, "timeout n0, deliver n0 n1, hold n1 n0, release, release, ask n0 n2"),
  run(5, "timeout n0, ask n0 n1, timeout n0, ask n0 n2 n3", { majority: "votesReset" }),
  run(5, "timeout n0, deliver n0 n1, timeout n0, deliver n1 n0, ask n0 n2", {
    majority: "oldVote",
  }),
];

const REPLICATION = [
  run(3, "elect n0 n1", { crash: "leaderReset" }),
  // One entry, several entries, and entries that the follower already has.
  run(
    3,
    `elect n0 n1, copy n0 n1, write n0 1 7, copy n0 n1, cas n0 1 7 8, deliver n0 n1, read n0 1,
    copy n0 n1 n2, timeout n0, ask n0 n1`,
  ),
  // A late message, a late reply, and a reply after the log has grown.
  run(
    3,
    `elect n0 n1, write n0 1 7, hold n0 n1, write n0 1 8, copy n0 n1, release, deliver n1 n0,
    timeout n0`,
  ),
  run(
    3,
    `elect n0 n1, hold n0 n1, write n0 1 7, deliver n0 n1, write n0 1 8, deliver n1 n0, release,
    timeout n0, copy n0 n1`,
  ),
  // A follower is behind a new leader, and its rejection arrives again.
  run(3, "elect n0 n1, write n0 1 7, copy n0 n1, elect n1 n0, deliver n1 n2", {
    crash: "consistency",
  }),
  run(
    3,
    "elect n0 n1, write n0 1 7, write n0 1 8, write n0 1 9, copy n0 n1, elect n1 n0, copy n1 n2",
  ),
  run(
    3,
    `elect n0 n1, write n0 1 7, copy n0 n1, elect n1 n0, deliver n1 n2, hold n2 n1, release,
    release, release, copy n1 n2, release, timeout n1, copy n1 n2`,
    { crash: "oldRejection" },
  ),
  // A late message has entries of two terms.
  run(
    3,
    `elect n0 n1, write n0 1 7, copy n0 n1, elect n1 n0, write n1 1 8, ask n1 n2, hold n1 n2,
    write n1 1 9, copy n1 n2, release`,
  ),
  // A conflict in the middle of a longer log, and at the end of an equally long one.
  run(
    3,
    `elect n0 n1, write n0 1 5, copy n0 n1, write n0 1 6, write n0 1 7, write n0 1 8,
    elect n1 n2, ask n1 n0, write n1 2 8, write n1 2 9, copy n1 n0`,
  ),
  run(
    3,
    `elect n0 n1, write n0 1 7, elect n1 n2, deliver n0 n2, write n1 1 8, copy n1 n2,
    elect n2 n1, copy n2 n0`,
  ),
  // A repeated rejection takes the leader too far back, so the conflict follows a shared entry.
  run(
    3,
    `elect n0 n1, write n0 1 6, copy n0 n1, write n0 1 7, elect n1 n2, write n1 1 8, copy n1 n2,
    elect n2 n1, deliver n2 n0, hold n0 n2, release, release, copy n2 n0`,
  ),
  // The conflicting entry has a higher term than the leader's.
  run(
    3,
    "elect n0 n1, write n0 1 7, elect n1 n2, write n1 1 8, ask n0 n2, elect n0 n2, copy n0 n1",
  ),
  // A node leads for the second time, and gets a reply from its first term.
  run(
    3,
    `elect n0 n1, write n0 1 7, copy n0 n1 n2, write n0 1 8, deliver n0 n1, hold n1 n0, timeout n1,
    deliver n1 n0, release, elect n0 n2, release, timeout n0, copy n0 n2`,
  ),
  // A former leader gets a rejection from the term that it has just adopted.
  run(3, "elect n0 n1, write n0 1 7, copy n0 n1, elect n1 n0, timeout n0, ask n1 n0"),
];

const COMMIT = [
  // One reply commits one entry, and then several. A heartbeat arrives late.
  run(
    3,
    `elect n0 n1, hold n0 n1, write n0 1 7, copy n0 n1, timeout n0, ask n0 n1, release,
    cas n0 1 7 8, read n0 1, write n0 1 9, copy n0 n2, timeout n0, copy n0 n1`,
  ),
  // Half of the nodes are no majority, and the followers have different numbers of entries.
  run(
    4,
    `elect n0 n1 n2, write n0 1 7, deliver n0 n1, write n0 1 8, copy n0 n2, deliver n1 n0,
    copy n0 n3`,
  ),
  // A follower takes over after it has learned of a commit.
  run(
    3,
    `elect n0 n1, write n0 1 7, copy n0 n1, timeout n0, ask n0 n1, elect n1 n2, read n1 1,
    copy n1 n2`,
    { apply: "followerApplies" },
  ),
  // Candidates with a shorter log, a longer but older log, and a shorter but newer log.
  run(
    3,
    `elect n0 n1, write n0 1 7, copy n0 n1 n2, write n0 1 8, copy n0 n1, timeout n2, ask n2 n1,
    elect n1 n2`,
  ),
  run(
    3,
    `elect n0 n1, write n0 1 7, write n0 1 8, elect n1 n2, write n1 1 9, copy n1 n2, ask n0 n2,
    timeout n0, ask n0 n2, elect n2 n0`,
  ),
  // A shorter and an equal log, each with entries of two terms.
  run(
    3,
    `elect n0 n1, write n0 1 7, copy n0 n1, elect n1 n2, write n1 1 8, copy n1 n0, write n1 1 9,
    copy n1 n2, timeout n0, ask n0 n2, elect n2 n1`,
  ),
  // A refusal leaves the vote free.
  run(3, "elect n0 n2, write n0 1 7, copy n0 n1, timeout n2, ask n2 n0, timeout n1, ask n1 n0", {
    upToDate: "refusal",
  }),
  // An entry of an earlier term reaches a majority before one of the current term does.
  run(
    3,
    `elect n0 n1, write n0 1 7, deliver n0 n1, elect n1 n2, copy n1 n2, timeout n1,
    deliver n1 n0, read n1 1, deliver n0 n1, copy n1 n2`,
  ),
  // leaderCommit is beyond the entries that a message verifies.
  run(
    3,
    `elect n0 n1, write n0 1 7, elect n1 n2, write n1 1 8, copy n1 n2, timeout n1, shorten n1 n0,
    copy n1 n0`,
  ),
  // A rejected message has a higher leaderCommit.
  run(
    3,
    `elect n0 n1, write n0 1 7, elect n1 n2, write n1 1 8, copy n1 n2, timeout n1, ask n1 n2,
    elect n2 n1, copy n2 n0`,
  ),
];

const PERSISTENCE = [
  run(
    3,
    "timeout n0, timeout n2, deliver n0 n1, restart n1, ask n2 n1, restart n0, deliver n2 n0",
    { voteOnce: "restore", ownVote: "restore" },
  ),
  // All nodes crash, one of them twice, and rebuild their maps from their logs.
  run(
    3,
    `elect n0 n1, write n0 1 7, cas n0 1 7 8, copy n0 n1 n2, restart n0, restart n1, restart n2,
    restart n1, elect n1 n2, read n1 1, copy n1 n2`,
  ),
];

const ONCE = { apply: "once" };
const EXACTLY_ONCE = [
  // Copies of a request that succeeded, of an older one, and of one that failed.
  run(1, "elect n0, write n0 1 7, cas n0 1 7 8, retry n0 B, retry n0 A, read n0 1", ONCE),
  run(1, "elect n0, write n0 1 7, cas n0 1 7 8, retry n0 A, retry n0 B", ONCE),
  run(
    1,
    "elect n0, cas n0 1 7 8, newClient, write n0 1 7, retry n0 A, read n0 1, retry n0 C",
    ONCE,
  ),
  run(1, "elect n0, write n0 1 7, newClient, write n0 1 8, retry n0 A, read n0 1", ONCE),
  // The copy arrives before the original is applied.
  run(3, "elect n0 n1, write n0 1 7, write n0 1 8, retry n0 A, read n0 1, copy n0 n1", {
    apply: "onceOnApply",
  }),
  // The copy reaches another leader.
  run(
    3,
    `elect n0 n1, write n0 1 7, cas n0 1 7 8, copy n0 n1, timeout n0, ask n0 n1, elect n1 n2,
    retry n1 B, copy n1 n2`,
    ONCE,
  ),
];

const BY_STEP = [STORE, ELECTIONS, REPLICATION, COMMIT, PERSISTENCE, EXACTLY_ONCE];

/** A step's own scenarios, and then those of the earlier steps, whose `causes` no longer apply. */
export function scenariosOf(step) {
  const earlier = BY_STEP.slice(0, step - 1).flat();
  return [...BY_STEP[step - 1], ...earlier.map(({ size, script }) => run(size, script))];
}
