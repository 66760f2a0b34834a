// Finds and edits the functions in a reader's raft.cpp of "Raft in an evening".
//
// A `step` has {section, functions, markers}, as tools/book/exercises/steps.py derives them: the
// members that the step adds to `struct Raft`, with empty bodies; the book's version of each
// function that the step asks for; and a comment for each function that the step only extends.

import { _ } from "../drawing/language.js";
import { squeezed } from "./merge.js";

const MARKER = /^[ \t]*\/\/ TODO(?:, step \d+: extend this function\.)? *\n/gm;

// Comments, literals and preprocessor lines, in which a brace or a name means nothing.
const INERT =
  /\/\/[^\n]*|\/\*.*?\*\/|R"([^()\\\s]{0,16})\(.*?\)\1"|"(?:[^"\\\n]|\\.)*"|(?<!\w)'(?:[^'\\\n]|\\.)+'|^[ \t]*#[^\n]*/gms;

/** The reader's text has no `struct Raft` whose braces match. */
export class Unbalanced extends Error {
  constructor() {
    super(_("raft.cpp has no `struct Raft` with matching braces"));
  }
}

/** Returns the text with the step's new members at the end of the struct. */
export function withNewSection(text, step) {
  const { end, functions } = outline(text);
  // A reader who has worked ahead keeps those functions.
  let section = `struct Raft {\n${step.section}};`;
  for (const { name, from, to } of outline(section).functions.reverse()) {
    if (functions.some((known) => known.name === name))
      section = section.slice(0, from).replace(/\n(?: *\/\/.*\n)*$/, "") + section.slice(to + 1);
  }
  return appended(text, end, section.slice(section.indexOf("\n") + 1, -"};".length));
}

/** Returns the text with the book's version of the step's functions. */
export function solved(text, step) {
  for (const [name, solution] of Object.entries(step.functions)) {
    const { end, functions } = outline(text);
    const namesakes = functions.filter((one) => one.name === name);
    const head = squeezed(solution.slice(0, solution.indexOf("{")));
    const found = namesakes.find((one) => one.head === head) ?? namesakes[0];
    text = found
      ? text.slice(0, found.from) + solution + text.slice(found.to)
      : appended(text, end, `\n${solution}\n`);
  }
  return text;
}

/** Removes the book's TODO comments, unless the reader has added words to them. */
export const withoutMarkers = (text) => text.replace(MARKER, "");

/** Returns the text with a TODO comment in each function that the step extends. */
export function withMarkers(text, step) {
  for (const [name, marker] of Object.entries(step.markers)) {
    const found = functionsOf(text).get(name);
    if (!found) continue;
    const rest = text.slice(found.body + 1).replace(/^[ \t]*(\n?)/, (all, end) => end || "\n    ");
    text = `${text.slice(0, found.body + 1)}\n    ${marker}${rest}`;
  }
  return text;
}

/** Maps each name to the first member function of that name, as `outline` describes it. */
export const functionsOf = (text) =>
  new Map(
    outline(text)
      .functions.reverse()
      .map((one) => [one.name, one]),
  );

export function isBalanced(text) {
  try {
    return Boolean(outline(text));
  } catch (error) {
    if (!(error instanceof Unbalanced)) throw error;
    return false;
  }
}

function appended(text, end, members) {
  const before = text.slice(0, end).replace(/[ \t]*$/, "");
  return before + (before.endsWith("\n") ? "" : "\n") + members + text.slice(end);
}

/**
 * Returns the position of the struct's closing brace, and its member functions as
 * {name, head, code, from, body, to}, where `head` and `code` have no comments or white space. The
 * comment above a function is not part of it.
 */
function outline(text) {
  const code = text.replace(INERT, (inert) => inert.replace(/[^\n]/g, " "));
  const opening = /\b(?:struct|class)\s+Raft\b[^{;]*\{/.exec(code);
  if (!opening) throw new Unbalanced();
  const functions = [];
  let start = opening.index + opening[0].length; // of the current member
  let body = start;
  let depth = 0;
  for (let at = start; at < code.length; at++) {
    const sign = code[at];
    if (sign === "{" && depth++ === 0) body = at;
    if (sign === ";" && depth === 0) start = at + 1;
    if (sign !== "}") continue;
    if (depth === 0) {
      if (!/^\s*;/.test(code.slice(at + 1))) break;
      return { end: at, functions };
    }
    if (--depth > 0) continue;
    const head = code.slice(start, body);
    const [, gap, name] = /^((?:\s*\w+:\s)?\s*)[^=(]*?(\w+)\s*\([^]*\)[^()]*$/.exec(head) ?? [];
    if (!name) continue;
    const from = start + gap.replace(/[ \t]*$/, "").length;
    const upTo = (end) => squeezed(code.slice(from, end));
    start = at + 1;
    functions.push({ name, head: upTo(body), code: upTo(start), from, body, to: start });
  }
  throw new Unbalanced();
}
