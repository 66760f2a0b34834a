// Judges a Call by the rules for requests and their results.

import { N_ } from "../../../../../drawing/language.js";
import { NOT_LEADER, NO_SUCH_KEY, WRONG_VALUE, answer } from "../../animation/requests.js";
import { committable } from "./logs.js";

const error = (code) => ({ type: "error", code });
const wordsOf = (body) => answer(body, body.type).words;

function execute(data, { type, key, value, from, to }) {
  if (type !== "write" && !data.has(key)) return error(NO_SUCH_KEY);
  if (type === "read") return { type: "read_ok", value: data.get(key) };
  if (type === "cas" && data.get(key) !== from) return error(WRONG_VALUE);
  data.set(key, value ?? to);
  return { type: `${type}_ok` };
}

/** The right results of `wanted` in a sequence of requests. A repeated read may read again. */
function resultsOf(wanted, requests) {
  const data = new Map();
  return requests
    .filter((one, at) => one && (one.fields.type === "read" || requests.indexOf(one) === at))
    .flatMap((one) => {
      const result = execute(data, one.fields);
      return one === wanted ? [result] : [];
    });
}

const requestsIn = (log) => log.map(({ request }) => request);

export function checkClients(call) {
  const { request, memory, step } = call;
  const serves = step === 1 || call.leads;
  memory.accepted ??= [];
  if (!memory.waiting || !serves) memory.waiting = new Set();
  if (request && !serves) {
    if (!call.replies.length) unanswered(call, "notLeader", request);
    for (const reply of call.replies) compare(call, "notLeader", reply, [error(NOT_LEADER)]);
    return;
  }
  if (request) {
    memory.accepted.push(request);
    if (!request.isSuperseded) memory.waiting.add(request);
  }
  if (step >= 3 && serves) checkNewEntries(call);
  for (const reply of call.replies) checkReply(call, reply);
  for (const reply of call.replies) memory.waiting.delete(reply.request);
  for (const waiting of memory.waiting) checkWaiting(call, waiting);
}

const unanswered = (call, rule, request) =>
  call.fail(rule, N_("{node} has not answered request {letter}."), { letter: request.letter });

function compare(call, rule, { request, body }, results) {
  const found = wordsOf(body);
  if (results.map(wordsOf).includes(found)) return;
  call.fail(
    rule,
    N_(
      "{node} answered request {letter} ({what}) with “{found}”, but the right answer is “{wanted}”.",
    ),
    { letter: request.letter, what: request.words, found, wanted: wordsOf(results[0]) },
  );
}

function checkNewEntries(call) {
  const { before, after, memory } = call;
  for (const { term, request } of after.log.slice(before.log.length)) {
    call.has("append", "log.back().term", after.currentTerm, term);
    const copies = (requests) => requests.filter((one) => one === request).length;
    if (request && copies(requestsIn(after.log)) > request.ids.length)
      call.has("append", "log", after.log.slice(0, -1));
  }
  if (call.isElected) Object.assign(memory, { unappended: [], inherited: before.commitIndex });
  if (call.request) memory.unappended.push(call.request);
  memory.unappended = memory.unappended.filter((one) => !requestsIn(after.log).includes(one));
  const [missing] = memory.unappended;
  if (missing && !call.mayWait())
    call.fail("append", N_("{node} has the log {log}, which lacks request {letter}."), {
      log: after.log,
      letter: missing.letter,
    });
}

function checkReply(call, reply) {
  const { step, after, memory } = call;
  const { request } = reply;
  const facts = { letter: request.letter };
  if (reply.body.code === NOT_LEADER && request === call.request && step > 1)
    call.fail("notLeader", N_("{node} is the leader, but rejected request {letter}."), facts);
  if (step < 4) {
    // After a change of leader, results are wrong until step 4.
    const results = resultsOf(request, memory.accepted);
    if (after.currentTerm <= 1 && results.length) compare(call, "result", reply, results);
    return;
  }
  if (!call.leads && !memory.accepted.includes(request))
    call.fail(
      "leaderReplies",
      N_("{node} is not the leader, but answered request {letter}."),
      facts,
    );
  const committed = requestsIn(after.log.slice(0, after.commitIndex));
  if (!committed.includes(request))
    call.fail(
      "earlyReply",
      N_("{node} answered request {letter}, which it has not committed."),
      facts,
    );
  // A node may apply at its next heartbeat, but not leave it until it is the leader.
  if (call.leads && !committed.includes(request, memory.inherited) && request !== call.request)
    call.fail(
      "followerApplies",
      N_(
        "{node} executed request {letter} only now, although it had committed the request before it became the leader.",
      ),
      facts,
    );
  if (!request.isSuperseded) compare(call, "apply", reply, resultsOf(request, committed));
}

/** In steps 2 and 3, a reader who has worked ahead replies when the entry is committed. */
function checkWaiting(call, request) {
  const { step, after } = call;
  if (step <= 2) {
    if (request === call.request && !call.sent.length) unanswered(call, "answer", request);
    return;
  }
  const index = requestsIn(after.log).lastIndexOf(request) + 1;
  if (index > 0 && index <= committable(call) && !call.mayWait())
    unanswered(call, step === 3 ? "answer" : "apply", request);
}
