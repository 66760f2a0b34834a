// The exercise watch/a-copy-without-a-gap. The task keeps the client's copy from the responses.
import { _, listed } from "../../../../drawing/language.js";
import { keyRange } from "../etcdctl/kv.js";
import { covers, pairOf } from "../replay/calls.js";
import { refuseFaults } from "./faults.js";

const FILTERS = ["min_mod", "max_mod", "min_create", "max_create"];

/** Whether a read has returned every key of its range, with the value. */
const isComplete = ({ request, response }) =>
  !(request.keys_only || request.count_only || response.more) &&
  !FILTERS.some((name) => request[`${name}_revision`] > 0);

export class Copy {
  refusal = refuseFaults;
  #copy = new Map();
  #reads = []; // that have replaced a part of the copy, as {request, revision}
  #starts = new Map(); // the first revision of each running watch of the whole prefix, by its call
  #ended = []; // the first and the last revision of each such watch that the reader has ended
  #turns = 0;

  constructor(vary) {
    Object.assign(this, { prefix: vary("hosts/"), value: vary("online") });
  }

  async prepare(run) {
    const { prefix, value } = this;
    for (const key of [1, 2, 3].map((number) => `${prefix}db${number}`)) {
      await run.put(key, value);
      this.#copy.set(key, value);
    }
    await run.request("/kv/deleterange", keyRange(`${prefix}db2`));
    await run.put(`${prefix}db4`, value);
    await run.put("other", 1);
    const { revision } = (await run.put("other", 2)).header;
    await run.request("/kv/compaction", { revision, physical: true });
    const keys = listed([...this.#copy.keys()]);
    run.say(_("Your copy is from revision 4, and has the keys {keys}.", { keys }));
  }

  onResponse(run, call, response) {
    const reads = call.reads.filter(isComplete);
    for (const read of reads) this.#replace(read, response.header);
    if (this.#watchesAll(call)) this.#follow(call, response);
    if (call.reads.length || response.created) run.act(() => this.#letBobWrite(run));
  }

  /** Bob also writes between two watches, so the second watch cannot rely on the first. */
  onEnd(run, call) {
    if (!this.#starts.has(call)) return;
    this.#ended.push({ first: this.#starts.get(call), last: run.history.at(-1).revision });
    this.#starts.delete(call);
    run.act(() => this.#letBobWrite(run));
  }

  finish(run) {
    return this.#letBobWrite(run);
  }

  /** Whether a call watches the first and the last possible key under the prefix. */
  #watchesAll({ requests }) {
    const ends = [this.prefix, `${this.prefix}\u{10ffff}`];
    const ranges = requests.flatMap((each) => each?.create_request ?? []);
    return ranges.some((range) => ends.every((key) => covers(range, key)));
  }

  #follow(call, { created, canceled, header, events = [] }) {
    const asked = Number(call.requests[0].create_request.start_revision);
    if (created) this.#starts.set(call, asked || Number(header.revision) + 1);
    if (canceled) this.#starts.delete(call);
    for (const event of events) this.#apply(event);
  }

  /** Whether the watches began too late for some keys, even if Bob has changed none of those. */
  #hasGap() {
    let start = Math.min(...this.#starts.values());
    for (const { first, last } of [...this.#ended].reverse())
      if (start <= last + 1) start = Math.min(start, first);
    return [this.prefix, ...this.#copy.keys()].some((key) =>
      this.#reads.every(({ request, revision }) => !covers(request, key) || revision + 1 < start),
    );
  }

  #replace({ request, response: { kvs = [] } }, header) {
    for (const key of this.#copy.keys()) if (covers(request, key)) this.#copy.delete(key);
    for (const { key, value } of kvs.map(pairOf)) this.#copy.set(key, value);
    this.#reads.push({ request, revision: Number(request.revision) || Number(header.revision) });
  }

  #apply({ type, kv }) {
    const { key, value, revision } = pairOf(kv);
    if (revision <= this.#reads.findLast(({ request }) => covers(request, key))?.revision) return;
    if (type === "DELETE") this.#copy.delete(key);
    else this.#copy.set(key, value);
  }

  /** Each change is to a new key, so that no later event hides a gap. */
  async #letBobWrite(run) {
    this.#turns += 1;
    const keys = ["a", "b"].map((letter) => `${this.prefix}web${this.#turns}${letter}`);
    run.say(_("Bob writes {keys}.", { keys: listed(keys) }));
    for (const key of keys) await run.put(key, this.value);
  }

  goals(run) {
    return [[_("the copy is up to date, and stays so"), this.#failure(run)]];
  }

  #failure({ calls, history }) {
    const changes = history.filter(({ key }) => key.startsWith(this.prefix));
    const write = calls.find((call) => changes.some(({ revision }) => revision === call.revision));
    if (write)
      return {
        problem: _("The client must not change the keys under {prefix}.", this),
        call: write,
      };
    const watches = calls.filter(({ path }) => path === "/watch");
    const running = watches.filter(({ endedAt }) => endedAt === null);
    const call = running.at(-1) ?? watches.at(-1);
    if (!call) return { problem: _("No watch was started, so the copy misses later changes.") };
    if (!running.length)
      return { problem: _("This watch has ended, so the copy misses later changes."), call };
    const { line } = running.findLast((each) => this.#watchesAll(each)) ?? {};
    if (!line)
      return {
        problem: _("This watch does not cover every key under {prefix}.", this),
        line: call.line,
      };

    const latest = [...new Map(changes.map((change) => [change.key, change])).values()];
    const missed = latest.find(
      ({ key, value, isDeletion }) => this.#copy.get(key) !== (isDeletion ? undefined : value),
    );
    const gap = _("This watch starts too late: a change after your read could be missed.");
    if (!missed) return this.#hasGap() ? { problem: gap, line } : null;
    const problem = missed.isDeletion
      ? _("The copy still has {key}, which was deleted at revision {revision}.", missed)
      : _("The copy lacks {key}, which was written at revision {revision}.", missed);
    return { problem, line };
  }
}
