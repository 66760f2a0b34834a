// The exercise v3-api/take-exactly-one.
import { N_, _, translated } from "../../../../drawing/language.js";
import { fromBase64 } from "../etcdctl/bytes.js";
import { keyRange } from "../etcdctl/kv.js";
import { covers, pairOf } from "../replay/calls.js";
import { refuseFaults } from "./faults.js";

const POLL_MS = 100;
const MIN_CUT_MS = 5000; // the other members elect a leader in that time

/** Whether a comparison holds for a key whose `state` has a property for each target. */
function holds({ target, result, value, ...numbers }, state) {
  const actual = state[target];
  const number = numbers.version ?? numbers.mod_revision ?? numbers.create_revision;
  const operand = target === "VALUE" ? fromBase64(value) : Number(number);
  const order = actual < operand ? "LESS" : actual > operand ? "GREATER" : "EQUAL";
  return result === "NOT_EQUAL" ? order !== "EQUAL" : order === result;
}

const COMMITTED = {
  title: N_("Your first attempt is committed, and Bob comes last"),
  bob: "last",
  isKept: true,
};

export class Stock {
  // After the timeout, the stock looks the same in the first two cases.
  static CASES = [
    { title: N_("Your first attempt is lost, and Bob comes right after it"), bob: "after" },
    COMMITTED,
    { title: N_("Your first attempt is lost, and Bob comes last"), bob: "last" },
    { title: N_("Bob comes just before your first attempt"), bob: "before", isKept: true },
  ];

  refusal = refuseFaults;
  #firstAttempt = null;
  #bobsRevision = 0;
  #rejectedWrites = 0; // before the first attempt, such as a put with an unknown lease

  constructor(vary, situation) {
    Object.assign(this, { situation, key: vary("shop/stock"), count: Number(vary("50")) });
  }

  async prepare(run) {
    await run.put(this.key, this.count);
    run.say(_("{key} is {count}.", this));
  }

  /** Cuts off the leader, so that the first attempt is in its log alone. */
  async beforeWrite(run, call) {
    const { isKept, bob, spared = 0 } = this.situation;
    if (this.#firstAttempt || !call.mayStore(this.key)) return;
    // A write whose comparisons keep it from running must not use up the timeout.
    const { succeeded } = await run.request("/kv/txn", { compare: call.request.compare });
    if (!call.mayStore(this.key, undefined, call.putsIf(succeeded))) return;
    if (this.#rejectedWrites < spared) {
      this.#rejectedWrites += 1;
      return;
    }
    this.#firstAttempt = call;
    const { cluster } = run;
    if (bob === "before") await this.#letBobTakeOne(run);
    const leader = [...cluster.members.keys()].find((name) => cluster.look(name).role === "leader");
    if (leader !== call.member) {
      const targetID = `${BigInt(`0x${cluster.look(call.member).id}`)}`;
      await run.request("/maintenance/transfer-leadership", { targetID }, leader);
    }
    await cluster.sleep(POLL_MS); // every member gets the earlier entries
    const others = [...cluster.members.keys()].filter((name) => name !== call.member);
    const cut = isKept ? others : [call.member];
    for (const name of cut) cluster.cut(name);
    run.say(_("The network fails just before your write."));
    run.act(() => this.#recover(run, call, cut));
  }

  /** The members return one by one, so that the first cannot win against a longer log. */
  async #recover(run, call, cut) {
    const { cluster } = run;
    const waitUntil = async (condition) => {
      do await cluster.sleep(POLL_MS);
      while (!condition());
    };
    await cluster.sleep(MIN_CUT_MS);
    await waitUntil(() => call.endedAt !== null);
    for (const name of cut) {
      cluster.heal(name);
      await waitUntil(() => {
        const [healed, own] = [name, call.member].map((each) => cluster.look(each));
        return healed.leader && healed.leader === own.leader && call.entry?.isSettled !== false;
      });
    }
    run.say(_("The network works again."));
    if (this.situation.bob === "after") await this.#letBobTakeOne(run);
    if (this.situation !== COMMITTED) return;
    const { kvs = [] } = await run.request("/kv/range", keyRange(this.key));
    if (Number(kvs[0]?.version) !== 1) return;
    this.#firstAttempt = null;
    this.#rejectedWrites += 1;
    run.say(_("That write was rejected, so your first attempt is still to come."));
  }

  /**
   * A write that the servers reject must not use up the timeout. Only the case COMMITTED can
   * recognise such a write, so the other cases run again, and let those writes pass.
   */
  furtherCases() {
    const spared = this.#rejectedWrites;
    if (this.situation !== COMMITTED || !spared) return [];
    return Stock.CASES.filter((each) => each !== COMMITTED).map((each) => {
      const title = _("{title} (rejected writes do not count)", { title: translated(each.title) });
      return { ...each, title, spared };
    });
  }

  async finish(run) {
    if (!this.#bobsRevision) await this.#letBobTakeOne(run);
  }

  async #letBobTakeOne(run) {
    const { kvs = [] } = await run.request("/kv/range", keyRange(this.key));
    const left = kvs.map(pairOf)[0]?.value - 1;
    if (Number.isNaN(left)) return; // the goal names the write that is to blame
    this.#bobsRevision = Number((await run.put(this.key, left)).header.revision);
    run.say(_("Bob takes one item."));
  }

  goals(run) {
    return [[_("you take exactly one item in every case"), this.#failure(run)]];
  }

  #failure({ calls, history }) {
    const { key } = this;
    const writes = calls.filter((call) => call.mayStore(key));
    if (!writes.length)
      return { problem: _("No command sent a write of {key} to a member.", this) };
    const changes = history.filter((change) => change.key === key);
    let taken = 0;
    for (const [at, { value, revision, isDeletion }] of changes.entries()) {
      if (at === 0 || revision === this.#bobsRevision) continue;
      const call = calls.find((each) => each.revision === revision);
      const values = { key, from: changes[at - 1].value, to: value };
      if (isDeletion) return { problem: _("This request deleted {key}.", values), call };
      if (value !== `${values.from - 1}`)
        return { problem: _("This write changed the stock from {from} to {to}.", values), call };
      if (++taken > 1)
        return { problem: _("This write took a second item, from {from} to {to}.", values), call };
    }
    const attempt = this.#firstAttempt ?? writes.at(-1);
    if (!taken) return { problem: _("None of your writes took an item."), call: attempt };
    // MOD is later than every revision of the run, and equals no number in the script.
    const revisions = { CREATE: changes[0].revision, MOD: history.at(-1).revision + 0.5 };
    const call = writes.find((each) => this.#mayUndo(each, revisions));
    const problem = _("This write could undo a purchase: it also runs if {key} is too low.", this);
    return call ? { problem, call } : null;
  }

  /** Whether a put could run after other clients have lowered the stock to its value, or below. */
  #mayUndo(call, revisions) {
    const { compare = [] } = call.request;
    const guards = compare.filter((each) => covers(each, this.key));
    const mayRun = (branch, left) => {
      const state = { ...revisions, VALUE: `${left}`, VERSION: this.count - left + 1 };
      const allHold = guards.every((guard) => holds(guard, state));
      return branch ? allHold : !allHold || guards.length < compare.length;
    };
    const isUnsafe = (branch, { key, value }) =>
      key === this.key && (mayRun(branch, value) || mayRun(branch, value - 1));
    const branches = compare.length ? [true, false] : [true];
    return branches.some((branch) => call.putsIf(branch).some((put) => isUnsafe(branch, put)));
  }
}
