// The command txn, which reads its comparisons and requests from the standard input.
import { _ } from "../../../../drawing/language.js";
import { toBase64 } from "./bytes.js";
import { EXIT, fail, failure, lack } from "./errors.js";
import { findCommand, HELP, lacking, parseFlags, toggle } from "./flags.js";
import { fieldLines, headerFields } from "./formats.js";
import { parseInteger, quote, unquote } from "./go.js";
import { OPERATIONS } from "./kv.js";

const RESULTS = new Map(
  Object.entries({ "=": "EQUAL", "!=": "NOT_EQUAL", "<": "LESS", ">": "GREATER" }),
);
const TARGETS = [
  { names: ["ver", "version"], target: "VERSION", field: "version" },
  { names: ["c", "create"], target: "CREATE", field: "create_revision" },
  { names: ["m", "mod"], target: "MOD", field: "mod_revision" },
  { names: ["val", "value"], target: "VALUE", field: "value" },
  { names: ["lease"], target: "LEASE" },
];
const LITERAL = /"(?:[^"\\]|\\.)*"|`[^`]*`/.source;
const COMPARISON = new RegExp(`^\\s*(${LITERAL})(?:\\)\\s+(\\S+)(?:\\s+(${LITERAL}))?)?`, "s");

/** Splits a line of `txn` or `watch -i` into words. Quotes count only at the start of a word. */
export function wordsOf(line) {
  const words = line.match(/"(?:[^"\\]|\\.)*"|'[^']*'|[^'" \t\n\f\r][^ \t\n\f\r]*/gs) ?? [];
  return words.map((word) => {
    if (word[0] === '"') return unquote(word) ?? fail("invalid syntax", EXIT.input);
    return word[0] === "'" ? word.slice(1, -1) : word;
  });
}

function parseComparison(line) {
  const malformed = (detail = "") => fail(`malformed comparison: ${line}${detail}`, EXIT.input);
  const [, name, rest] = /^([^(]*)\((.*)$/s.exec(line) ?? malformed();
  const [, keyLiteral, sign, valueLiteral] = COMPARISON.exec(rest) ?? [];
  const key = keyLiteral ? unquote(keyLiteral) : null;
  const value = valueLiteral ? unquote(valueLiteral) : null;
  if (key === null) malformed(`; got ${name}("")  ""`);
  if (value === null) malformed(`; got ${name}(${quote(key)}) ${sign ?? ""} ""`);
  const { target, field } =
    TARGETS.find(({ names }) => names.includes(name)) ?? malformed(` (unknown target ${name})`);
  const invalid = { status: EXIT.input, reword: () => `invalid txn compare request: ${line}` };
  const operand =
    field && (target === "VALUE" ? toBase64(value) : parseInteger(value, 10, invalid));
  if (!field || !RESULTS.has(sign)) {
    lack(
      _(
        "This page lacks that comparison, on which the real etcdctl crashes. Compare value, version, create or mod with =, !=, < or >.",
      ),
    );
  }
  return { key: toBase64(key), target, result: RESULTS.get(sign), [field]: operand };
}

async function parseRequest(line, process) {
  const all = wordsOf(line);
  if (all.length < 2) fail(`invalid txn compare request: ${line}`, EXIT.input);
  const invalid = () => fail(`invalid txn request: ${line}`, EXIT.input);
  const { command, words } = findCommand({ commands: OPERATIONS }, all);
  if (!command.request) invalid();
  let parsed;
  try {
    parsed = parseFlags(words, { ...command.flags, help: lacking(HELP.help) });
  } catch (error) {
    invalid(failure(error));
  }
  // etcdctl has buffered all of a pipe by now, so a `put` without a value finds no more input.
  const readAll = () => (process.readsTerminal ? process.readAll() : "");
  const { context, warn } = process;
  const request = await command.request({ ...parsed, process: { context, warn, readAll } });
  return { [`request_${command.kind}`]: request };
}

/** Parses lines up to an empty one. */
async function readPart({ flags, process }, title, parse) {
  if (flags.interactive) process.print(title);
  const parsed = [];
  for (;;) {
    const line = await process.readLine();
    if (!line.endsWith("\n")) fail("EOF", EXIT.input);
    if (!line.trim()) return parsed;
    parsed.push(await parse(line.trim(), process));
  }
}

/** Returns the lines of each response in a format. */
const eachResponse = ({ responses = [] }, flags, format) =>
  responses.map((response) => {
    const operation = Object.values(OPERATIONS).find(({ kind }) => response[`response_${kind}`]);
    return operation[format](response[`response_${operation.kind}`], flags);
  });

const FORMATS = {
  simple: (response, flags) => [
    response.succeeded ? "SUCCESS" : "FAILURE",
    ...eachResponse(response, flags, "simple").flatMap((lines) => ["", ...lines]),
  ],
  fields: (response, flags) => [
    ...headerFields(response, flags),
    ...fieldLines({ Succeeded: response.succeeded ?? false }),
    ...eachResponse(response, flags, "fields").flat(),
  ],
  json: (response) => ({
    ...response,
    responses: response.responses?.map((Response) => ({ Response })),
  }),
};

export const txn = {
  flags: { interactive: toggle(false, "i") },
  async run(command) {
    command.expect(0, "txn command does not accept argument");
    const client = await command.connect();
    const request = {
      compare: await readPart(command, "compares:", parseComparison),
      success: await readPart(command, "success requests (get, put, del):", parseRequest),
      failure: await readPart(command, "failure requests (get, put, del):", parseRequest),
    };
    // etcdctl gives a transaction no deadline, whatever --command-timeout says.
    command.show(await client.call("/kv/txn", request), FORMATS);
  },
};
