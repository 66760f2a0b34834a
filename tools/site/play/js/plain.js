// Describes a live run (run.js) for beginners, with values instead of terms, and sentences instead
// of message names.
//
// The events are grouped into steps. A step is a cause, or the arrival of some messages, together
// with the messages that the nodes send in response. Tested by tests/plain.test.mjs.

import { _, joinSentences, listed, ngettext } from "../../../drawing/language.js";
import { formOf, partitionIn, translateText } from "../../../drawing/texts.js";
import { baseOf, dataIn, entryAt } from "./history.js";
import { OWN_PART } from "./session.js";

const MOST_SENTENCES = 3;

/** A scenario leaves messages out to keep its chart short. Beginners see them all move. */
export const unabridged = (scenario) => scenario.replace(/^# picture: without .*\n/gm, "");

const joined = (items) =>
  items.length < 2
    ? items.join("")
    : _("{others} and {last}", { others: listed(items.slice(0, -1)), last: items.at(-1) });

const distinct = (items) => [...new Set(items)];
const valuesIn = ({ text }) => [...text.matchAll(/"([^"]*)"/g)].map(([, v]) => v).filter(Boolean);
const isRejection = ({ text }) => text.includes("Rejected");

/** A message's name in one or two words. */
export function labelOf(message) {
  const { type, text } = message;
  if (type.endsWith("VoteResp")) return isRejection(message) ? _("no vote") : _("vote");
  if (type.endsWith("Vote")) return _("vote?");
  if (type === "MsgAppResp") return isRejection(message) ? _("mismatch") : _("ack");
  if (type === "MsgHeartbeat") return _("heartbeat");
  if (type === "MsgHeartbeatResp") return _("heartbeat ack");
  if (type.startsWith("MsgReadIndex")) return _("read");
  if (type !== "MsgApp" && type !== "MsgProp") return type;
  const isEntry = text.includes("Entries:");
  return listed(valuesIn(message)) || (isEntry ? _("empty entry") : _("commit notice"));
}

/** A node's entries as {index, value, term, isCommitted}. The first write has index 1. */
export function logOf(run, { entries, first, committedOnDisk }) {
  const base = baseOf(run);
  return entries
    .map((entry, at) => ({
      index: first + at - base,
      value: dataIn(entry) ?? "",
      term: entry.term,
      isCommitted: first + at <= committedOnDisk,
    }))
    .filter(({ index }) => index > 0);
}

/** The sentence for something that the reader or the scenario did; "" for other events. */
function causeOf(event) {
  const { kind, lane: id, text = "" } = event;
  if (kind === "crash") return _("Node {id} crashes.", { id });
  if (kind === "restart") return _("Node {id} restarts with what it has on its disk.", { id });
  if (kind !== "note" || text === OWN_PART) return "";
  const side = partitionIn(event);
  if (side?.length)
    return ngettext(
      "Node {ids} is cut off from the other nodes.",
      "Nodes {ids} are cut off from the other nodes.",
      side.length,
      { ids: joined(side) },
    );
  if (side) return _("The partition ends, and all nodes are connected again.");
  if (!id) return translateText(text);
  const { form, values } = formOf(text) ?? {};
  const facts = { id, ...values };
  if (form === "proposes {what}") return _("A client writes {what} at node {id}.", facts);
  if (form === "is asked for read {what}") return _("A client reads at node {id}.", facts);
  return form === "ticks" ? _("Time passes at node {id}.", facts) : "";
}

/** An author's note that announces what the next events do. */
const isRemark = (event) => event?.kind === "note" && !event.lane && !partitionIn(event);

function roleChanges(before, after) {
  return [...after.nodes.values()].map((node) => {
    const was = before.nodes.get(node.id) ?? node;
    if (node.state === was.state && node.term === was.term) return "";
    if (node.state === "candidate")
      return _("Node {id} starts an election for term {term}, and asks for votes.", node);
    if (node.state === "leader")
      return joinSentences(
        _("Node {id} has a majority of the votes, and is the leader of term {term}.", node),
        _("It starts the term with an empty entry."),
      );
    if (node.state !== "follower" || !["leader", "candidate"].includes(was.state)) return "";
    if (node.term > was.term)
      return _("Node {id} learns of term {term}, and becomes a follower.", node);
    return was.state === "candidate"
      ? _("Node {id} has lost the election, and becomes a follower again.", node)
      : _("Node {id} steps down, and becomes a follower.", node);
  });
}

/** Whether the log that a vote request describes is less up to date than the voter's log. */
function isBehind(request, { entries, first }) {
  const [, term, index] = /Log:(\d+)\/(\d+)/.exec(request.text).map(Number);
  const last = entries.at(-1)?.term ?? 0;
  return term < last || (term === last && index < first + entries.length - 1);
}

/** Why votes are refused: one sentence for each candidate and reason. */
function refusals(run, sent, { nodes }) {
  const refused = sent.filter((each) => each.type === "MsgVoteResp" && isRejection(each));
  const isForLog = ({ from, to, number }) => {
    const voter = nodes.get(Number(from));
    const request = [...run.messages.values()].findLast(
      (each) =>
        each.type === "MsgVote" &&
        each.number < number &&
        Number(each.from) === to &&
        each.to === voter.id,
    );
    return !(voter.vote || voter.lead) || (request && isBehind(request, voter));
  };
  const pairs = (some) => some.map(({ from, to }) => [from, [to]]);
  return [
    ...byValues(pairs(refused.filter(isForLog)), (n, it) =>
      ngettext(
        "Node {ids} refuses to vote for node {values}, whose log is less up to date.",
        "Nodes {ids} refuse to vote for node {values}, whose log is less up to date.",
        n,
        it,
      ),
    ),
    ...byValues(pairs(refused.filter((each) => !isForLog(each))), (n, it) =>
      ngettext(
        "Node {ids} refuses to vote for node {values}, having chosen another node in this term.",
        "Nodes {ids} refuse to vote for node {values}, having chosen another node in this term.",
        n,
        it,
      ),
    ),
  ];
}

/**
 * A leader that commits with the acks of followers that hold another entry, which only a planted
 * bug can cause. A follower acknowledges an index that it has committed without comparing entries.
 */
function falseCommit(run, before, { nodes }) {
  return [...nodes.values()].map((node) => {
    const { id, commit, committedOnDisk, progress } = node;
    const isNew = committedOnDisk === commit && commit > before.nodes.get(id)?.committedOnDisk;
    if (node.state !== "leader" || !isNew) return "";
    const termAt = (each) => nodes.has(each.id) && entryAt(nodes.get(each.id), commit)?.term;
    const acked = progress.filter(({ match }) => match >= commit);
    const others = acked.filter((each) => termAt(each) && termAt(each) !== node.term);
    if (!others.length || 2 * (acked.length - others.length) > progress.length) return "";
    return _(
      "Because of the bug, node {id} commits an entry that no majority stores: it counts acks for index {index} from followers that hold another entry there.",
      { id, index: commit - baseOf(run) },
    );
  });
}

/** One sentence for all nodes that have the same values. `pairs` are [id, values]. */
function byValues(pairs, words) {
  const groups = new Map();
  for (const [id, values] of pairs.filter(([, each]) => each.length))
    groups.set(joined(values), new Set(groups.get(joined(values))).add(id));
  return [...groups].map(([values, ids]) => words(ids.size, { ids: joined([...ids]), values }));
}

function logChanges(run, before, after) {
  const lacking = (log, other) =>
    log
      .filter(
        ({ index, term }) => !other.some((each) => each.index === index && each.term === term),
      )
      .map(({ value }) => value)
      .filter(Boolean);
  const committed = (log) => log.filter(({ isCommitted }) => isCommitted);
  const changes = (pick) =>
    [...after.nodes.values()].map((node) => {
      const logs = [before.nodes.get(node.id) ?? node, node].map((each) => logOf(run, each));
      return [node.id, pick(...logs)];
    });
  const added = changes((was, now) => lacking(now, was));
  const commits = changes((was, now) => lacking(committed(now), committed(was)));
  const leads = ([id]) => after.nodes.get(id).state === "leader";
  return [
    ...byValues(changes(lacking), (n, it) =>
      ngettext("Node {ids} deletes {values}.", "Nodes {ids} delete {values}.", n, it),
    ),
    ...byValues(added, (n, it) =>
      ngettext("Node {ids} stores {values}.", "Nodes {ids} store {values}.", n, it),
    ),
    ...byValues(commits.filter(leads), (n, it) =>
      ngettext("Node {ids} commits {values}.", "Nodes {ids} commit {values}.", n, it),
    ),
    ...byValues(
      commits.filter((each) => !leads(each)),
      (n, it) =>
        ngettext(
          "Node {ids} marks {values} as committed.",
          "Nodes {ids} mark {values} as committed.",
          n,
          it,
        ),
    ),
  ];
}

/** One sentence for the values that a leader sends to its followers in one step. */
function replication(sent) {
  const carrying = sent.filter((each) => each.type === "MsgApp" && valuesIn(each).length);
  const ids = distinct(carrying.map(({ to }) => to));
  if (!ids.length) return "";
  return ngettext(
    "Node {from} sends {values} to node {ids}.",
    "Node {from} sends {values} to nodes {ids}.",
    ids.length,
    {
      from: carrying[0].from,
      values: joined(distinct(carrying.flatMap(valuesIn))),
      ids: joined(ids),
    },
  );
}

function loss(lost) {
  const ids = distinct(lost.map(({ to }) => to));
  if (!ids.length) return "";
  return ngettext("Nothing reaches node {ids}.", "Nothing reaches nodes {ids}.", ids.length, {
    ids: joined(ids),
  });
}

function sending(message) {
  const { type, from, to } = message;
  const facts = { from, to, values: joined(valuesIn(message)) };
  if (type === "MsgProp") return _("Node {from} forwards {values} to the leader.", facts);
  if (type === "MsgHeartbeat") return _("Node {from} sends heartbeats.", facts);
  const isVote = type === "MsgVoteResp" && !isRejection(message);
  return isVote ? _("Node {from} votes for node {to}.", facts) : "";
}

function outcome({ kind, lane: id, text = "" }) {
  const form = kind === "note" && formOf(text)?.form;
  if (form === "stops itself: {why}") return _("Node {id} aborts.", { id });
  return form === "may read {what} at {index}" ? _("Node {id} answers the read.", { id }) : "";
}

/** What happens between two positions; "" if it is only routine, such as an acknowledgement. */
function sentenceOf(run, from, to, isByHand) {
  const [before, after] = [run.moments[from], run.moments[to]];
  const events = run.events.slice(from, to);
  const messages = (wanted) =>
    events.filter(({ kind }) => kind === wanted).map(({ id }) => run.messages.get(Number(id)));
  const causes = events.map(causeOf).filter(Boolean);
  if (events.some((event) => isRemark(event) && event.text !== OWN_PART)) causes.length = 1;
  const [sent, arrived, lost] = ["send", "arrive", "drop"].map(messages);
  const changes = [
    ...roleChanges(before, after),
    ...falseCommit(run, before, after),
    ...logChanges(run, before, after),
    ...events.map(outcome),
    ...distinct(sent.map(sending)),
    ...refusals(run, sent, after),
    replication(sent),
  ].filter(Boolean);
  const isNotable = (each) => valuesIn(each).length || (!changes.length && each.type !== "MsgApp");
  changes.push(loss(isByHand ? lost : lost.filter(isNotable)));
  if (!changes[0] && isByHand && arrived.length)
    changes.push(_("Node {to} receives a message from node {from}.", arrived[0]));
  return joinSentences(...[...causes, ...changes].filter(Boolean).slice(0, MOST_SENTENCES));
}

function beginning({ nodes }) {
  const leader = [...nodes.values()].find(({ state }) => state === "leader");
  if (nodes.size === 1) return _("Node {id} is the only server.", [...nodes.values()][0]);
  return leader ? _("Node {id} is the leader.", leader) : _("The cluster starts.");
}

const isWrite = ({ text = "" }) => formOf(text)?.form === "proposes {what}";

function beginsStep(run, previous, event) {
  if (event.text === OWN_PART) return true;
  // A forwarded write would vanish from the picture between its arrival and its place in the log.
  const arrived = previous.kind === "arrive" && run.messages.get(Number(previous.id));
  if (arrived?.type === "MsgProp" && isRemark(event)) return false;
  const isAction = Boolean(causeOf(event)) || event.state === "candidate";
  if (previous.text === OWN_PART) return false;
  if (isRemark(previous)) return !event.lane || event.kind === "arrive";
  if (isWrite(previous) && isWrite(event)) return false;
  return isAction || (previous.kind === "send" && event.kind !== "send");
}

const known = new WeakMap(); // run -> its steps

/** The steps of a run, as {from, to, words}. A routine step is part of the step before it. */
export function stepsOf(run) {
  const { events, length } = run;
  const steps = known.get(run) ?? [];
  known.set(run, steps);
  steps.splice(-2); // the run may have grown
  if (!steps.length) {
    const first = events.findIndex(({ kind }) => kind !== "state" && kind !== "log");
    steps.push({ from: 0, to: first < 0 ? length : first, words: beginning(run.moments[0]) });
  }
  const byHand = new Set(
    run.directives.filter((d) => d.cmd === "deliver-msgs" && !d.isTime).map((d) => d.from),
  );
  const own = events.findIndex(({ text }) => text === OWN_PART);
  for (let from = steps.at(-1).to, to; from < length; from = to) {
    const continues = (at) => !byHand.has(at) || events[at - 1].text === OWN_PART;
    to = from + 1;
    while (to < length && continues(to) && !beginsStep(run, events[to - 1], events[to])) to += 1;
    const words = sentenceOf(run, from, to, byHand.has(from) && own >= 0 && from >= own);
    if (words) steps.push({ from, to, words });
    else steps.at(-1).to = to;
  }
  return steps;
}
