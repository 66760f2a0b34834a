// Explains why and where a program crashed. tools/book/exercises/backtrace.cpp prints the addresses
// of its call stack, innermost first. addr2line resolves them to functions, and to lines if the
// program has line tables.

import { execFileSync } from "node:child_process";
import { posix } from "node:path";
import { describeCrash } from "../place.js";

const ADDRESSES = /\n?^crashed at((?: [0-9a-f]+)+)\n/gm;
const NULL_POINTER = /\n?^null pointer dereference\n/gm;
const EXCEPTION =
  /^terminate called after throwing an instance of '(.*)'\n(?: {2}what\(\): +(.*)\n)?/m;
const LIBRARY_ASSERTION = /^.*: Assertion '(.*)' failed\.\n/m;
const OWN_ASSERTION = /^.*: Assertion `(.*)' failed\.\n/m;
const MISUSES = [
  [/operator\[\]/, "an index is out of range"],
  [/_M_is_engaged/, "an empty std::optional was dereferenced"],
  [/!\S*empty\(\)|_M_len > 0/, "an element was taken from an empty container"],
  [/!= (nullptr|pointer\(\))/, "a null pointer was dereferenced"],
];
// Code without exceptions aborts in these functions, and prints nothing.
const THROWERS = [
  [/__throw_bad_variant_access/, "std::get asked for a type that the std::variant does not hold"],
  [/__throw_bad_optional_access/, "value() was called on an empty std::optional"],
];
const TEST = "exercise/exercise.cpp";

/**
 * {said, fell, caller}: the program's output without the crash's report, the crash in words, and
 * its line. `path` is the program; a line of the files `edited` is preferred to a line of the test.
 */
export function explained({ said, fell }, path, edited = []) {
  if (!fell) return { said: said.replace(ADDRESSES, "\n").replace(NULL_POINTER, "\n"), fell };
  const { said: rest, reason = fell, frames } = crashIn(said, path);
  const lineIn = (files) => frames.findIndex(({ file }) => files.includes(file));
  const own = lineIn(edited);
  const frame = frames[own] ?? frames[lineIn([TEST])];
  const calls = frames.slice(Math.max(own, 0)).map(({ name }) => name);
  // The build directory's names for the files; code.js replaces them with the reader's.
  const caller = frame && `../${frame.file}:${frame.line}`;
  return {
    said: rest,
    fell: describeCrash(reason, calls) + (caller ? `, at ${caller}` : ""),
    caller,
  };
}

/** {said, reason, frames} of a program that crashed. Without its `path`, there are no frames. */
export function crashIn(output, path) {
  const addresses = [...output.matchAll(ADDRESSES)].at(-1)?.[1].trim().split(" ");
  const rest = output.replace(ADDRESSES, "\n");
  const frames = addresses && path ? framesAt(path, addresses) : [];
  const [reason, report = NULL_POINTER] = reasonOf(rest, frames);
  return { said: rest.replace(report, ""), reason, frames };
}

/** [the reason, the text that reported it], if more is known than the signal. */
function reasonOf(output, frames) {
  const first = (table, text) => table.find(([sign]) => sign.test(text))?.[1];
  const thrown = EXCEPTION.exec(output);
  if (thrown) return [`uncaught ${thrown[1]}${thrown[2] ? ` (${thrown[2]})` : ""}`, thrown[0]];
  const misuse = LIBRARY_ASSERTION.exec(output);
  if (misuse)
    return [first(MISUSES, misuse[0]) ?? `the standard library requires ${misuse[1]}`, misuse[0]];
  const asserted = OWN_ASSERTION.exec(output);
  if (asserted) return [`assert(${asserted[1]}) failed`, asserted[0]];
  if (output.match(NULL_POINTER)) return ["a null pointer was dereferenced"];
  return [first(THROWERS, frames.map(({ name }) => name).join("\n"))];
}

/** Each call's {name, location, file, line}; `file` is a path from the tree's root, if known. */
function framesAt(path, addresses) {
  let lines;
  try {
    lines = execFileSync("addr2line", ["-f", "-C", "-e", path, ...addresses], {
      encoding: "utf8",
      stdio: ["ignore", "pipe", "ignore"],
    }).split("\n");
  } catch {
    return [];
  }
  return addresses.map((_, i) => {
    const location = posix.normalize(lines[2 * i + 1] ?? "");
    const [, file, line] = /^(?:.*\/)?((?:code|exercise)\/[^:]+):([1-9]\d*)/.exec(location) ?? [];
    return { name: lines[2 * i] ?? "??", location, file, line };
  });
}
