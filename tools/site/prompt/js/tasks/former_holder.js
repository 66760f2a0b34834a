// The exercise locks/the-former-holder. The values of the writes say who sends them.
import { N_, _ } from "../../../../drawing/language.js";
import { keyRange } from "../etcdctl/kv.js";
import { refuseFaults } from "./faults.js";

const TTL = 3600; // longer than a run, so that only the task ends a lease

export class FormerHolder {
  static CASES = [
    { title: N_("Ada's lease ends just before her write"), paused: "Ada" },
    { title: N_("No client pauses") },
    { title: N_("Bob's lease ends just before his write"), paused: "Bob" },
  ];

  refusal = refuseFaults;

  /** The client `paused` loses the lock just before its write number `attempt`. */
  constructor(vary, { paused, attempt = 1 }) {
    Object.assign(this, { attempt, key: vary("office/page") });
    this.clients = [
      { name: "Ada", lease: 0x7a, value: vary("red") },
      { name: "Bob", lease: 0x3b, value: vary("blue") },
    ].map((client) => ({
      ...client,
      lock: `${vary("printer")}/${client.lease.toString(16)}`,
      isPaused: client.name === paused,
      attempts: 0,
    }));
  }

  async prepare(run) {
    for (const { lock, lease } of this.clients) {
      await run.request("/lease/grant", { ID: lease, TTL });
      await run.put(lock, "", { lease });
    }
    const [ada, bob] = this.clients.map(({ lock }) => lock);
    run.say(
      _("Ada holds the lock with the key {ada}. Bob waits with the key {bob}.", { ada, bob }),
    );
  }

  async beforeWrite(run, call) {
    const [ada, bob] = this.clients;
    const sender = this.clients.find(({ value }) => call.mayStore(this.key, value));
    if (!sender) return;
    sender.attempts += 1;
    if (sender === bob) await this.#endLease(run, ada, _("Ada unlocks, and Bob gets the lock."));
    if (!sender.isPaused || sender.attempts !== this.attempt) return;
    const note = _("{name} pauses before sending this write, and loses the lock.", sender);
    await this.#endLease(run, sender, note);
  }

  /** The leases end, so that a value which is attached to one of them disappears. */
  async finish(run) {
    for (const client of this.clients) await this.#endLease(run, client);
  }

  /** A lease ends only once, so each later write of the run without pauses needs its own case. */
  furtherCases() {
    if (this.clients.some(({ isPaused }) => isPaused)) return [];
    return this.clients.flatMap(({ name, attempts }) =>
      Array.from({ length: attempts - 1 }, (_unused, at) => {
        const values = { name, attempt: at + 2 };
        const title = _("{name}'s lease ends just before attempt {attempt}", values);
        return { title, paused: name, attempt: values.attempt };
      }),
    );
  }

  async #endLease(run, client, note) {
    const { leases = [] } = await run.request("/lease/leases", {});
    const hasLease = leases.some(({ ID }) => Number(ID) === client.lease);
    if (hasLease) await run.request("/lease/revoke", { ID: client.lease });
    // A put of the lock's key detaches the key from the lease, but must not save the lock.
    await run.request("/kv/deleterange", keyRange(client.lock));
    if (hasLease && note) run.say(note);
  }

  /** Returns the client whose key was the oldest just before a revision. */
  #holderBefore(revision, history) {
    const wasDeleted = (lock) =>
      history.some((each) => each.key === lock && each.isDeletion && each.revision < revision);
    return this.clients.find(({ lock }) => !wasDeleted(lock));
  }

  goals(run) {
    return [[_("only the holder's writes succeed, in every case"), this.#failure(run)]];
  }

  #failure({ calls, history }) {
    const { key } = this;
    for (const { value, revision, isDeletion } of history.filter((each) => each.key === key)) {
      // The end of a lease is not the reader's call, so the write that attached the key is blamed.
      const call =
        calls.find((each) => each.revision === revision) ??
        calls.findLast((each) => each.hasStored(key) && each.revision < revision);
      const sender = this.clients.find((client) => client.value === value);
      if (isDeletion)
        return { problem: _("{key} was deleted. Was it attached to a lease?", this), call };
      if (!sender) return { problem: _("This write's value is neither Ada's nor Bob's."), call };
      if (sender !== this.#holderBefore(revision, history))
        return {
          problem: _("This write succeeded, but {name} did not hold the lock.", sender),
          call,
        };
    }
    for (const client of this.clients) {
      const writes = calls.filter((call) => call.mayStore(key, client.value));
      const values = { ...client, key };
      if (!writes.length)
        return { problem: _("No command sent {name}'s write of {value} to {key}.", values) };
      if (client.isPaused || writes.some((call) => call.hasStored(key, client.value))) continue;
      const problem = _("{name} did not pause, so this write had to succeed.", client);
      return { problem, call: writes[0] };
    }
    return null;
  }
}
