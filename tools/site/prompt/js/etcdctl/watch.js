// The command watch, also in its interactive form and with a command to run for each event.
import { _ } from "../../../../drawing/language.js";
import { EXIT, fail, failAs, lack } from "./errors.js";
import { integer, parseFlags, toggle } from "./flags.js";
import { fieldLines, headerFields, pairFields, pairLines, quoteBytes } from "./formats.js";
import { quote } from "./go.js";
import { keyRange, prefixRange } from "./kv.js";
import { wordsOf } from "./txn.js";
import { WatchStream } from "./watch_stream.js";

const BAD_COUNT = "bad number of arguments";
const EXCLUSIVE = "`range_end` and `--prefix` are mutually exclusive";
const FLAGS = {
  interactive: toggle(false, "i"),
  prefix: toggle(),
  rev: integer(),
  "prev-kv": toggle(),
  "progress-notify": toggle(),
};

const FORMATS = {
  simple: ({ events = [] }, flags) =>
    events.flatMap(({ type = "PUT", prev_kv: old, kv }) => [
      type,
      ...(old ? pairLines(old, flags) : []),
      ...pairLines(kv, flags),
    ]),
  fields: (response, flags) => [
    ...headerFields(response, flags),
    ...(response.events ?? []).flatMap(({ type = "PUT", prev_kv: old, kv }) => [
      ...fieldLines({ Type: type }),
      ...(old ? pairFields(old, flags, "Prev") : []),
      ...pairFields(kv, flags),
    ]),
  ],
  json: ({ header = {}, events, compact_revision: compacted = 0, canceled = false }) => ({
    Header: header,
    Events:
      events?.map(({ type, ...pairs }) => ({
        type: type === "DELETE" ? 1 : undefined,
        ...pairs,
      })) ?? null,
    CompactRevision: compacted,
    Canceled: canceled,
    Created: false,
    CancelReason: "",
  }),
};

/** Returns the keys, which the environment may name instead, and the program after "--" or null. */
function keysAndProgram({ args, afterDashes }, process) {
  const { env } = process;
  if (afterDashes?.length === 0)
    fail(`${BAD_COUNT} (found separator --, but no commands)`, EXIT.usage);
  const program = afterDashes && { words: afterDashes, run: process.childCommand(afterDashes) };
  // etcdctl takes the words before the last occurrence of the program's name for the keys.
  if (afterDashes?.includes(afterDashes[0], 1))
    lack(_("This page lacks a command that repeats its name, which the real etcdctl misreads."));
  const keys = args.slice(0, args.length - (afterDashes?.length ?? 0));
  if (!env.get("ETCDCTL_WATCH_KEY")) return { keys, program };
  if (keys.length) fail(`${BAD_COUNT} (found conflicting environment key)`, EXIT.usage);
  return {
    keys: [env.get("ETCDCTL_WATCH_KEY"), env.get("ETCDCTL_WATCH_RANGE_END")].filter(Boolean),
    program,
  };
}

const requestOf = (keys, flags) => ({
  ...(flags.prefix ? prefixRange(keys[0]) : keyRange(keys[0], keys.length === 2 ? keys[1] : "")),
  start_revision: flags.rev,
  prev_kv: flags["prev-kv"],
  progress_notify: flags["progress-notify"],
});

async function report(command, response, program) {
  const { print, warn } = command.process;
  const { header, events, canceled, error } = response;
  if (canceled) warn(`watch was canceled (${error})`);
  else if (!events) print(`progress notify: ${header.revision}`);
  command.show(response, FORMATS);
  for (const { type = "PUT", kv } of program ? (events ?? []) : []) {
    const status = await program.run({
      ETCD_WATCH_REVISION: String(header.revision),
      ETCD_WATCH_EVENT_TYPE: quote(type),
      ETCD_WATCH_KEY: quoteBytes(kv.key),
      ETCD_WATCH_VALUE: quoteBytes(kv.value),
    });
    if (!status) continue;
    warn(`command [${program.words.map(quote).join(" ")}] error (exit status ${status})`);
    fail("");
  }
}

/** Adds a watcher that reports its responses in order, and ends `context` if a report fails. */
function follow(command, stream, context, { request, program, onCanceled }) {
  let reported = Promise.resolve();
  stream.add(request, (response) => {
    reported = reported
      .then(() => context.reason ?? report(command, response, program))
      .then(() => response.canceled && onCanceled?.())
      .catch((error) => context.cancel(error));
  });
}

async function watchOne(command, context) {
  const { keys, program } = keysAndProgram(command, command.process);
  const stream = new WatchStream(await command.connect(), { needsLeader: true });
  if (!keys.length) fail(BAD_COUNT, EXIT.usage);
  if (keys.length === 2 && command.flags.prefix) fail(EXCLUSIVE, EXIT.usage);
  const onCanceled = () => fail("watch is canceled by the server", EXIT.canceled);
  follow(command, stream, context, {
    request: requestOf(keys, command.flags),
    program,
    onCanceled,
  });
  await stream.run(context, () => false);
}

async function addWatcher(command, stream, context, line) {
  const { warn, env } = command.process;
  const words = wordsOf(line).slice(1);
  if (!words.length && !env.get("ETCDCTL_WATCH_KEY")) {
    return warn(`Invalid command ${line} (command type or key is not provided)`);
  }
  const parsed = await (async () => parseFlags(words, FLAGS))().catch(failAs(EXIT.usage));
  const { keys, program } = keysAndProgram(parsed, command.process);
  if (!keys.length) fail(BAD_COUNT, EXIT.usage);
  if (keys.length === 2 && parsed.flags.prefix)
    return warn(`Invalid command ${line} (${EXCLUSIVE})`);
  follow(command, stream, context, { request: requestOf(keys, parsed.flags), program });
}

async function watchInteractively(command, context) {
  const { process } = command;
  if (command.afterDashes)
    lack(_("This page lacks a command after watch -i. Put it on the line of each watch."));
  const stream = new WatchStream(await command.connect(), { needsLeader: true });
  stream.run(context, () => false).catch((error) => context.cancel(error));
  for (;;) {
    const read = await process.readLine(context);
    if (!read.endsWith("\n")) fail("error reading watch request line: EOF", EXIT.input);
    const line = read.slice(0, -1);
    const [verb] = wordsOf(line);
    if (verb === "watch") await addWatcher(command, stream, context, line);
    else if (verb === "progress") stream.requestProgress();
    else if (verb !== undefined) process.warn(`Invalid command ${line} (only support watch)`);
    else process.warn(`Invalid command: ${line} (watch and progress supported)`);
  }
}

export const watch = {
  usage: "KEY [RANGE_END] [-- COMMAND]",
  flags: FLAGS,
  variables: ["ETCDCTL_WATCH_KEY", "ETCDCTL_WATCH_RANGE_END"],
  run(command) {
    const [key, end] = watch.variables.map((name) => command.process.env.get(name));
    if (end && !key) {
      fail(`ETCDCTL_WATCH_KEY is empty but got ETCDCTL_WATCH_RANGE_END=${quote(end)}`, EXIT.usage);
    }
    const run = command.flags.interactive ? watchInteractively : watchOne;
    return command.process.context.within((context) => run(command, context));
  },
};
