// Verdicts as plain text, for the page and for the terminal. A verdict is made of parts, each
// {name, passed, message}: a test, a wrong node, the lines of a prediction. A part may also have a
// `label`, which the text of a failure shows instead of the name.

import { _, listed } from "../drawing/language.js";

export const FILE = "answer.txt";

export const part = (name, passed, message = []) => ({ name, passed, message });

/** A text's lines, as Python's splitlines() has them. */
export function linesOf(text) {
  const lines = text.replace(/^\uFEFF/, "").split(/\r\n|[\n\v\f\r\x1c-\x1e\x85\u2028\u2029]/);
  if (lines.at(-1) === "") lines.pop();
  return lines;
}

const FEW = 8; // lines of further failures that stand open

/**
 * What is shown of it: {passed, lines, fold, parts}, failures first. `fold` says which lines are of
 * failures behind the first, if they are many: {from, to, count}; `parts` says which passed.
 */
export function verdict(parts, headline = "") {
  const failures = parts.filter((one) => !one.passed).map(linesOfFailure);
  const [first = [], ...others] = failures;
  const begun = [...(headline ? [headline] : []), ...first];
  const rest = others.flat();
  const to = begun.length + rest.length;
  return {
    passed: parts.length > 0 && failures.length === 0,
    lines: [...begun, ...rest, ...linesOfPassed(parts)],
    ...(rest.length > FEW && { fold: { from: begun.length, to, count: others.length } }),
    parts: Object.fromEntries(parts.map(({ name, passed }) => [name, passed])),
  };
}

function linesOfFailure({ name, label = name, message: [first = "", ...rest] }) {
  return [`✗ ${label}${first && `   ${first}`}`, ...rest.map((text) => `    ${text}`)];
}

function linesOfPassed(parts) {
  const passed = parts.filter((one) => one.passed).map((one) => one.name);
  if (passed.length && passed.length < parts.length) {
    const counted = { count: passed.length, all: parts.length, names: listed(passed) };
    return ["✓ " + _("{count} of {all} pass: {names}", counted)];
  }
  return passed.map((name) => `✓ ${name}`);
}
