// The tutorial's words for the accidents of accidents.js, and for the rules of raftcheck, by their
// identifiers. raftcheck's own texts are about a protocol that the reader never sees.
//
// `detail` gets the Run, the blamed nodes in their last state, and the blamed requests. It may
// return nothing if the trace omits the events that it needs.

import { N_, _, joinSentences, listed } from "../../../../drawing/language.js";
import { replyAt } from "../animation/requests.js";
import { entryName, logName } from "./names.js";

const LOOK_EARLIER = N_(
  "The wrong value may come from another function. Print it with std::printf; the text appears in the list of events.",
);

/** These functions usually crash because of an index that another function has computed. */
const BAD_INDEXES = {
  sendAppendEntries: N_(
    "A peer's nextIndex must be between 1 and lastIndex() + 1. becomeLeader and onAppendEntriesReply set it, so check them too.",
  ),
  applyCommitted: N_(
    "lastApplied must not pass commitIndex, and commitIndex must not pass lastIndex(). Also check the caller, which sets commitIndex.",
  ),
};

const ACCIDENTS = {
  crash: { title: N_("Your code crashed"), advice: LOOK_EARLIER },
  argument: { title: N_("Your code gave the host a wrong argument"), advice: LOOK_EARLIER },
  state: {
    title: N_("Your code damaged the node's state"),
    advice: N_(
      "Real entries have the indexes from 1 to lastIndex(). log.resize(index) deletes the entries from that index on.",
    ),
  },
  endless: {
    title: N_("Your code does not return"),
    advice: N_(
      "Check that each loop in this function, and in its callers, changes the variable that its condition tests.",
    ),
  },
};

/** Returns {title, advice}, which are not yet translated. */
export function accidentWords({ kind, calls }) {
  const { title, advice } = ACCIDENTS[kind];
  return { title, advice: (kind === "crash" && BAD_INDEXES[calls[0]]) || advice };
}

const states = ({ run, nodes }) =>
  joinSentences(
    ...(nodes.length ? nodes : run.last.nodes)
      .filter(({ state }) => state)
      .map(({ id, term, log, commit }) =>
        _("{node} is in term {term}, with the log {log} and commitIndex {commit}.", {
          node: id,
          term,
          log: logName(log),
          commit,
        }),
      ),
  );

function wrongResult({ run, requests }) {
  const [wrong, other] = requests.map((request) => ({
    letter: request.letter,
    what: request.words,
    answer: replyAt(request, run.last.number)?.words ?? _("no reply"),
  }));
  return joinSentences(
    other && _("Request {letter} ({what}) got the answer “{answer}”.", other),
    wrong &&
      _(
        "Request {letter} ({what}) got the answer “{answer}”, which a correct store on one node could not have given at that point.",
        wrong,
      ),
  );
}

function lostEntry({ run }) {
  const leader = run.nodeAt(run.last, run.last.lane);
  for (const { id, log, commit } of leader ? run.steps.flatMap(({ nodes }) => nodes) : []) {
    const lost = log.slice(0, commit).find(({ term }, at) => leader.log[at]?.term !== term);
    if (lost)
      return _(
        "{leader} leads term {term} with the log {log}, which lacks {entry}, although {node} has committed that entry.",
        {
          leader: leader.id,
          term: leader.term,
          log: logName(leader.log),
          entry: entryName(lost),
          node: id,
        },
      );
  }
  return undefined;
}

function erasedEntry({ run }) {
  const [before, after] = run.steps.slice(-2).map((step) => run.nodeAt(step, run.last.lane));
  return (
    after &&
    _(
      "{node} changed its log from {before} to {after}, and so deleted an entry that its leader has.",
      { node: after.id, before: logName(before.log), after: logName(after.log) },
    )
  );
}

const twoLeaders = ({ run, nodes }) =>
  _("Term {term} has had two leaders: {nodes}.", {
    term: run.nodeAt(run.last, run.last.lane)?.term,
    nodes: listed(nodes.map(({ id }) => id)),
  });

const COMMITTING = N_(
  "Check the comparison of logs in onRequestVote, the counting in advanceCommitIndex, and how onAppendEntries changes log and commitIndex.",
);
const COPYING = N_(
  "Check the consistency check and the handling of a conflict in onAppendEntries, and how onAppendEntriesReply changes nextIndex.",
);
const NO_PROGRESS = {
  title: N_("The cluster makes no progress"),
  statement: N_(
    "When a majority has no more faults, it must elect a leader, copy its log and answer the clients.",
  ),
  advice: N_(
    "Look for a timer that is not restarted, a request that gets no reply, or messages that cause each other without end.",
  ),
};

const VIOLATIONS = {
  protocol: {
    title: N_("The host cannot carry out what your code did"),
    advice: N_(
      "Pass host.reply a request exactly as it arrived, and do not change host.id or host.peers. Also look for an index or an iterator outside the log.",
    ),
  },
  determinism: {
    title: N_("Your code behaves differently when a run is repeated"),
    advice: N_(
      "Keep all state in the members of Raft, not in global or static variables. Initialize every variable, and take random numbers only from the host.",
    ),
  },
  linearizability: {
    title: N_("A client got a wrong result"),
    statement: N_(
      "Each request must appear to take effect once, between its start and its result.",
    ),
    advice: N_(
      "Follow the request through the events: where was it executed, how often, and after which other requests?",
    ),
    detail: wrongResult,
  },
  "election-safety": {
    title: N_("Two leaders in one term"),
    advice: N_(
      "Look for a node that voted twice in this term, or for a candidate that counted an old or a refused vote.",
    ),
    detail: twoLeaders,
  },
  "stable-leader": {
    ...NO_PROGRESS,
    title: N_("No stable leader"),
    advice: N_(
      "Election timeouts must be random, and each heartbeat must restart the follower's election timer.",
    ),
  },
  "state-machine-safety": {
    title: N_("Different entries committed at one index"),
    advice: COMMITTING,
  },
  "commit-within-log": {
    title: N_("commitIndex is beyond the end of the log"),
    advice: COMMITTING,
  },
  "leader-completeness": {
    title: N_("A leader lacks a committed entry"),
    advice: COMMITTING,
    detail: lostEntry,
  },
  "log-matching": { title: N_("Two logs disagree before a common entry"), advice: COPYING },
  "entries-kept": {
    title: N_("Entries were erased without a conflict"),
    advice: COPYING,
    detail: erasedEntry,
  },
  "logs-converge": { ...NO_PROGRESS, title: N_("The logs do not become equal"), advice: COPYING },
  answers: {
    title: N_("A request got no result"),
    advice: N_("Call host.reply for every request."),
  },
  progress: NO_PROGRESS,
};

/** Returns {title, statement, advice}, which are not yet translated, and the `detail`. */
export function violation(run, { rule, nodes, requests = [] }) {
  const words = VIOLATIONS[rule] ?? VIOLATIONS.protocol;
  const blamed = {
    run,
    nodes: nodes.map((id) => run.nodeAt(run.last, id)),
    requests: requests.flatMap((id) => run.messages.get(id)?.request ?? []),
  };
  return { ...words, detail: words.detail?.(blamed) || states(blamed) };
}
