// One call of the reader's code, with everything that the rules need to judge it.

import { N_, translated } from "../../../../../drawing/language.js";
import { logName } from "../names.js";

/** A rule of rules.js is broken, or a kind of accident has happened. */
export class Broken extends Error {
  constructor(rule, message) {
    super(message);
    this.rule = rule;
  }
}

export const startsWith = (log, prefix) => prefix.every(({ text }, at) => log[at]?.text === text);
export const termAt = (log, index) => (index === 0 ? 0 : log[index - 1]?.term);

const isSame = (one, other) =>
  Array.isArray(one) ? one.length === other.length && startsWith(one, other) : one === other;
const shown = (value) => (Array.isArray(value) ? logName(value) : value);

/**
 * step           the tutorial's step
 * node, peers    names, such as "n0"
 * handler        the function that the host called
 * from, m        the sender and the fields of a message; `answered` has those of the message to
 *                which it replies
 * request        a client's request
 * before, after  {role, currentTerm, log, commitIndex, matchIndex, disk}; a log has no placeholder
 * sent           [{to, m, disk}] for the peers, with the synced state at the time of sending
 * replies        [{request, body}] for the clients
 * timer          the delay in milliseconds, if the call set the timer
 * memory         what the rules have noted about this node since its start
 * timing         what they have noted about the timers of all nodes
 */
export class Call {
  constructor(facts) {
    Object.assign(this, facts);
  }

  get leads() {
    return this.after.role === "Leader";
  }

  get isElected() {
    return this.leads && this.before.role !== "Leader";
  }

  /** Whether the message is from the node's term, after updateTerm. */
  get isCurrent() {
    return this.m.term >= this.before.currentTerm;
  }

  isMajority(count) {
    return 2 * count > this.peers.length + 1;
  }

  /** A leader may put off work until its next heartbeat, which the probe then triggers. */
  mayWait() {
    this.isWaiting = this.isElected || this.handler !== "onTimeout";
    return this.isWaiting;
  }

  sentOf(type) {
    return this.sent.filter(({ m }) => m.type === type);
  }

  /** `words` is a text that is marked with N_. */
  fail(rule, words, values = {}) {
    const facts = Object.entries(values).map(([name, value]) => [name, shown(value)]);
    throw new Broken(rule, translated(words, { node: this.node, ...Object.fromEntries(facts) }));
  }

  /** Requires a value of one of the node's members. */
  has(rule, name, wanted, found = this.after[name]) {
    if (isSame(found, wanted)) return;
    this.fail(rule, N_("{node} now has {name} = {found}, but it should be {wanted}."), {
      name,
      found,
      wanted,
    });
  }

  keeps(rule, ...names) {
    for (const name of names) this.has(rule, name, this.before[name]);
  }

  /** Requires a value of a field of a message that the node sent. */
  says(rule, { to, m }, name, wanted) {
    if (isSame(m[name], wanted)) return;
    const values = { type: m.type, to, name, found: m[name], wanted };
    this.fail(
      rule,
      N_("{node} sent {type} to {to} with {name} = {found}, but it should be {wanted}."),
      values,
    );
  }

  /** Requires at least one message of this type to a peer, and returns all of them. */
  sends(rule, type, to) {
    const found = this.sentOf(type).filter((message) => message.to === to);
    if (!found.length) this.fail(rule, N_("{node} sent no {type} to {to}."), { type, to });
    return found;
  }

  sendsNone(rule, messages = this.sent) {
    for (const { to, m } of messages)
      this.fail(rule, N_("{node} should not have sent {type} to {to}."), { type: m.type, to });
  }

  setsTimer(rule) {
    if (this.timer === undefined && !this.timing.countsTicks)
      this.fail(rule, N_("{node} did not restart its timer."));
  }

  keepsTimer(rule) {
    if (this.timer !== undefined && !this.timing.countsTicks)
      this.fail(rule, N_("{node} should not have restarted its timer."));
  }
}
