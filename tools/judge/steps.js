// Carries a reader's raft.cpp from one step of "Raft in an evening" to the next, in the page and
// in the terminal.
//
// A `step` is {section, functions}, as tools/book/exercises/steps.py derives it: the members that
// the step adds to `struct Raft`, with empty bodies, and the book's version of each function that
// the step asks for, by name. Nothing else in the reader's file is ever changed.

import { _ } from "../drawing/language.js";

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

/**
 * Returns the text with which a reader starts an exercise. `textOf(id)` returns the reader's file
 * of an earlier step, or undefined. The book's functions fill the steps that the reader skipped.
 */
export function carried({ files, step, earlier }, textOf) {
  const texts = earlier.map(({ id }) => textOf(id));
  const latest = texts.map((text) => typeof text).lastIndexOf("string");
  if (latest < 0) return files["raft.cpp"];
  let text = texts[latest];
  for (const skipped of earlier.slice(latest + 1))
    text = solved(withNewSection(text, skipped.step), skipped.step);
  return withNewSection(text, step);
}

function appended(text, end, members) {
  const before = text.slice(0, end).replace(/[ \t]*$/, "");
  return before + (before.endsWith("\n") ? "" : "\n") + members + text.slice(end);
}

const squeezed = (code) => code.replace(/\s+/g, "");

/**
 * Returns the position of the struct's closing brace, and its member functions as
 * {name, head, from, to}. The comment above a function is not part of it.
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
    functions.push({ name, head: squeezed(head.slice(gap.length)), from, to: at + 1 });
    start = at + 1;
  }
  throw new Unbalanced();
}
