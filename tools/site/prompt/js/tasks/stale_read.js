// The exercise v3-api/an-overwritten-value.
import { _ } from "../../../../drawing/language.js";
import { covers, pairOf } from "../replay/calls.js";

export class StaleRead {
  constructor(vary) {
    this.words = { key: vary("wall/color"), old: vary("blue"), fresh: vary("red") };
  }

  async prepare(run) {
    await run.put(this.words.key, this.words.old);
    run.say(_("{key} is {old} on all three members.", this.words));
  }

  goals(run) {
    return [[_("a read returns the overwritten value"), this.#failure(run)]];
  }

  #failure({ calls }) {
    const { key, fresh } = this.words;
    const writes = calls.filter((call) => call.mayStore(key, fresh));
    const failures = writes
      .filter((call) => call.response && call.hasStored(key, fresh))
      .map((write) => this.#failureAfter(write, calls));
    if (failures.includes(null)) return null;
    const problem = _("No write of {fresh} to {key} was acknowledged.", this.words);
    return failures[0] ?? { problem, call: writes.at(-1) };
  }

  #failureAfter(write, calls) {
    const { key, old } = this.words;
    const later = calls.filter((call) => call !== write && call.startedAt >= write.endedAt);
    const reads = later.flatMap((call) =>
      call.reads
        .filter(({ request }) => covers(request, key))
        .map(({ request, response: { kvs = [] } }) => {
          const found = kvs.map(pairOf).find((pair) => pair.key === key);
          return { call, isHistorical: request.revision > 0, ...found };
        }),
    );
    const isStale = ({ value, revision }) => value === old && revision < write.revision;
    if (reads.some((read) => isStale(read) && !read.isHistorical)) return null;

    const read = reads.findLast(({ value }) => value === old) ?? reads.at(-1);
    const call = read?.call ?? later.findLast(({ path }) => path === "/kv/range");
    if (!read) {
      const problem = _("No read of {key} got a response after the write of {fresh}.", this.words);
      return { problem, call };
    }
    if (read.isHistorical)
      return { problem: _("This read asks for a past revision, not the current value."), call };
    if (read.value === old)
      return { problem: _("This read is not stale: you wrote {old} again.", this.words), call };
    return { problem: _("This read did not return {old}.", this.words), call };
  }
}
