// The commands put, get, del and compaction. A transaction reuses the first three as OPERATIONS.
import { NUL, prefixEnd, toBase64 } from "./bytes.js";
import { EXIT, fail } from "./errors.js";
import { integer, lacking, string, toggle } from "./flags.js";
import { fieldLines, headerFields, pairFields, pairLines } from "./formats.js";
import { parseInteger, quote } from "./go.js";

const NEEDS_KEY = "command needs one argument as key and an optional argument as range_end";
const NEEDS_VALUE = "put command needs 1 argument and input from stdin or 2 arguments";
const SORT_TARGETS = new Map([
  ["MODIFY", "MOD"],
  ...["CREATE", "KEY", "VALUE", "VERSION"].map((name) => [name, name]),
]);

/** Returns a request's `key` and `range_end`. */
export const keyRange = (key, end = "") => ({ key: toBase64(key), range_end: toBase64(end) });
export const prefixRange = (prefix) => keyRange(prefix || NUL, prefixEnd(prefix));

function rejectBoth(flags, one, other) {
  if (!flags[one] || !flags[other]) return;
  fail(`\`--${one}\` and \`--${other}\` cannot be set at the same time, choose one`, EXIT.usage);
}

function rangeOf([key, end], flags) {
  if (!flags.prefix && !flags["from-key"]) return keyRange(key, end);
  if (end !== undefined) {
    const why = "only accept one argument when `--prefix` or `--from-key` is set";
    fail(`too many arguments, ${why}`, EXIT.usage);
  }
  return flags.prefix ? prefixRange(key) : keyRange(key || NUL, NUL);
}

/** `shown` is the value that the error names, which in etcdctl is always that of `get`. */
export function isSerializable(consistency, shown = consistency) {
  if (/^[ls]$/.test(consistency)) return consistency === "s";
  return fail(`unknown consistency flag ${quote(shown)}`, EXIT.feature);
}

function sortingOf(flags) {
  const order = flags.order.toUpperCase();
  if (!/^(ASCEND|DESCEND|)$/.test(order)) fail(`bad sort order ${flags.order}`, EXIT.feature);
  const target =
    SORT_TARGETS.get(flags["sort-by"].toUpperCase() || "KEY") ??
    fail(`bad sort target ${flags["sort-by"]}`, EXIT.feature);
  const isNatural = !order || (target === "KEY" && order === "ASCEND");
  return { sort_target: target, sort_order: isNatural ? "NONE" : order };
}

const positive = (number) => (number > 0 ? number : 0n);

/** Returns the bounds on one of a key's revisions; `kind` is "Create" or "Mod". */
function boundsOf(flags, kind) {
  const name = kind.toLowerCase();
  const [min, max] = [flags[`min-${name}-rev`], flags[`max-${name}-rev`]].map(positive);
  if (max && min > max) fail(`getMin${kind}Rev(=${min}) > getMax${kind}Rev(=${max})`, EXIT.feature);
  return { [`min_${name}_revision`]: min, [`max_${name}_revision`]: max };
}

const get = {
  usage: "KEY [RANGE_END]",
  kind: "range",
  flags: {
    prefix: toggle(),
    "from-key": toggle(),
    rev: integer(),
    limit: integer(),
    consistency: string("l"),
    order: string(),
    "sort-by": string(),
    "keys-only": toggle(),
    "count-only": toggle(),
    "print-value-only": toggle(),
    "min-create-rev": integer(),
    "max-create-rev": integer(),
    "min-mod-rev": integer(),
    "max-mod-rev": integer(),
    stream: lacking(toggle()),
  },
  request({ args, flags }) {
    if (!args.length) fail(`get ${NEEDS_KEY}`, EXIT.usage);
    rejectBoth(flags, "prefix", "from-key");
    rejectBoth(flags, "keys-only", "count-only");
    return {
      serializable: isSerializable(flags.consistency),
      ...rangeOf(args, flags),
      ...sortingOf(flags),
      ...boundsOf(flags, "Create"),
      ...boundsOf(flags, "Mod"),
      revision: positive(flags.rev),
      limit: flags.limit,
      keys_only: flags["keys-only"],
      count_only: flags["count-only"],
    };
  },
  simple: ({ kvs = [] }, flags) =>
    kvs.flatMap((kv) => pairLines(kv, flags).slice(flags["print-value-only"] ? 1 : 0)),
  fields: (response, flags) => [
    ...headerFields(response, flags),
    ...(response.kvs ?? []).flatMap((kv) => pairFields(kv, flags)),
    ...fieldLines({ More: response.more ?? false, Count: response.count }),
  ],
  async run(command) {
    const response = await command.call("/kv/range", get.request(command));
    const { flags } = command;
    if (flags["count-only"] && flags["write-out"] !== "fields") {
      fail("--count-only is only for `--write-out=fields`", EXIT.usage);
    }
    if (flags["print-value-only"] && flags["write-out"] !== "simple") {
      fail("print-value-only is only for `--write-out=simple`", EXIT.usage);
    }
    command.show(response, get);
  },
};

const put = {
  usage: "KEY [VALUE]",
  kind: "put",
  flags: {
    lease: string("0"),
    "prev-kv": toggle(),
    "ignore-value": toggle(),
    "ignore-lease": toggle(),
  },
  async request({ args, flags, process }) {
    if (!args.length) fail(NEEDS_VALUE, EXIT.usage);
    if (flags["ignore-value"] && args.length > 1) {
      fail("put command needs only 1 argument when 'ignore-value' is set", EXIT.usage);
    }
    const fromInput = async () => (await process.readAll()) || fail(NEEDS_VALUE, EXIT.usage);
    const reword = (why) => `bad lease ID (${why}), expecting ID in Hex`;
    return {
      key: toBase64(args[0]),
      value: toBase64(flags["ignore-value"] ? "" : (args[1] ?? (await fromInput()))),
      lease: parseInteger(flags.lease, 16, { status: EXIT.usage, reword }),
      prev_kv: flags["prev-kv"],
      ignore_value: flags["ignore-value"],
      ignore_lease: flags["ignore-lease"],
    };
  },
  simple: ({ prev_kv: old }, flags) => ["OK", ...(old ? pairLines(old, flags) : [])],
  fields: (response, flags) => [
    ...headerFields(response, flags),
    ...(response.prev_kv ? pairFields(response.prev_kv, flags, "Prev") : []),
  ],
  async run(command) {
    command.show(await command.call("/kv/put", await put.request(command)), put);
  },
};

const del = {
  usage: "KEY [RANGE_END]",
  kind: "delete_range",
  flags: { prefix: toggle(), "from-key": toggle(), "prev-kv": toggle(), range: toggle() },
  async request({ args, flags, process }) {
    if (!args.length || args.length > 2) fail(`del ${NEEDS_KEY}`, EXIT.usage);
    rejectBoth(flags, "prefix", "from-key");
    const range = rangeOf(args, flags);
    if (args.length === 2 && !flags.range) {
      process.warn(
        `Warning: Keys between ${quote(args[0])} and ${quote(args[1])} will be deleted. Please interrupt the command within next 2 seconds to cancel. You can provide \`--range\` flag to avoid the delay.`,
      );
      await process.context.sleep(2000);
    }
    return { ...range, prev_kv: flags["prev-kv"] };
  },
  simple: ({ deleted = 0, prev_kvs: old = [] }, flags) => [
    deleted,
    ...old.flatMap((kv) => pairLines(kv, flags)),
  ],
  fields: (response, flags) => [
    ...headerFields(response, flags),
    ...fieldLines({ Deleted: response.deleted }),
    ...(response.prev_kvs ?? []).flatMap((kv) => pairFields(kv, flags, "Prev")),
  ],
  async run(command) {
    command.show(await command.call("/kv/deleterange", await del.request(command)), del);
  },
};

export const OPERATIONS = { put, get, del };

export const compaction = {
  usage: "REVISION",
  flags: { physical: toggle() },
  async run(command) {
    const [text] = command.expect(1, "compaction command needs 1 argument");
    const revision = parseInteger(text, 10);
    const client = await command.connect();
    const request = { revision, physical: command.flags.physical };
    await client.call("/kv/compaction", request, command.deadline());
    command.process.print(`compacted revision ${revision}`);
  },
};
