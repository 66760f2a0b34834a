// Says what compilers and GoogleTest say in words for somebody who meets both for the first time.
// In the terminal they are g++ and ld, in the page clang and wasm-ld.

import { _, pgettext } from "../drawing/language.js";

// A path may hold anything: spaces, colons.
const PLACE = /^(.+?):(\d+)(?::(\d+))?: (.*)$/;
const FAILED_AT = /^(.+\.(?:cpp|hpp|h)):(\d+)(?:: Failure)?$/;

// The places that use a faulty template or macro. g++ lists those of a template before the error.
const USE_BEFORE = /^ +(recursively )?required (from|by) /;
const USE_AFTER = /^note: (.* (requested|required|needed) here$|in expansion of macro)/;
const OF_SYSTEM = /^(\/?usr|gtest)\//;

/**
 * Parses a build's errors and warnings. `quoted` has the lines that show the code. `uses` has the
 * innermost place in each other file that led to the message, except for the system's headers.
 */
function messagesIn(output) {
  const lines = output.split("\n");
  const messages = [];
  let before = [];
  lines.forEach((text, number) => {
    const [, file, line, column, rest = ""] = PLACE.exec(text) ?? [];
    const quoted = lines.slice(number + 1, number + 3).filter((one) => /^\s*\d* \|/.test(one));
    const place = { file, line: Number(line), column: Number(column), quoted };
    const [, severity, message] = /^(?:fatal )?(error|warning): (.*)/.exec(rest) ?? [];
    if (severity) messages.push({ ...place, severity, message, uses: before.splice(0) });
    else if (USE_BEFORE.test(rest)) before.push(place);
    else if (USE_AFTER.test(rest)) messages.at(-1)?.uses.push(place);
    else if (rest.startsWith("note: ")) before = [];
  });
  return messages.map(({ uses, ...message }) => ({
    ...message,
    uses: uses
      .filter(({ file }) => file !== message.file && !OF_SYSTEM.test(file))
      .filter((use) => use === uses.find(({ file }) => file === use.file)),
  }));
}

/** The first errors of a build, each with its line of code and the lines that led there. */
export function compiler(output, most = 4) {
  const errors = messagesIn(output).filter(({ severity }) => severity === "error");
  const count = errors.length;
  const found = errors
    .slice(0, most)
    .flatMap((error) => [error, ...error.uses])
    .flatMap(({ file, line, quoted, message = _("this line leads to the error above") }) => [
      `${file}:${line}: ${message}`,
      ...quoted.map((one) => one.trimEnd()),
    ]);
  if (count > most)
    found.push(
      _("… and {count} more; fix the first error, which often causes the others", {
        count: count - most,
      }),
    );
  if (found.length) return found;
  const undefineds = [...output.matchAll(/undefined (?:symbol: (.*)|reference to `(.*)')$/gm)].map(
    ([, lld, ld]) => lld ?? ld,
  );
  const missing = [...new Set(undefineds)].map((name) =>
    _("nothing defines {name}: it is declared and used, but its body is missing", { name }),
  );
  return missing.length ? missing.slice(0, most) : output.split("\n").filter(Boolean).slice(-8);
}

/** A text with the names that a reader knows the files by; `names` maps the beginnings of paths. */
export function renamed(text, names) {
  return Object.entries(names).reduce((so, [old, name]) => so.replaceAll(old, name), text);
}

/** Everything that has a place: {file, line, column, severity, message}. */
export function diagnostics(output) {
  return messagesIn(output).flatMap(({ severity, message, uses, ...place }) =>
    [place, ...(severity === "error" ? uses : [])]
      .filter(({ column }) => column)
      .map(({ file, line, column }) => ({ file, line, column, severity, message })),
  );
}

/** A test's failures, each as: place, what was seen, what should have been, the test's words. */
export function failure(text) {
  return text
    .split(/^(?=.+\.(?:cpp|hpp|h):\d+(?:: Failure)?$)/m)
    .filter((part) => part.trim())
    .flatMap(one);
}

function one(text) {
  const lines = text.trimEnd().split("\n");
  const place = FAILED_AT.exec(lines[0]);
  return place
    ? [`${place[1]}:${place[2]}`, ...reworded(lines.slice(1).join("\n"))]
    : reworded(lines.join("\n"));
}

function reworded(text) {
  const equality =
    /^Expected equality of these values:\n {2}(.*)\n(?: {4}Which is: (.*)\n)? {2}(.*)(?:\n {4}Which is: (.*))?/.exec(
      text,
    );
  if (equality) {
    const [all, a, av, b, bv] = equality;
    return [unequal(a, av, value(b, bv)), ...words(text.slice(all.length))];
  }
  const truth = /^Value of: (.*)\n {2}Actual: (.*)\nExpected: (.*)/.exec(text);
  if (truth)
    return [
      _("`{code}` is {was}; it should be {wanted}", {
        code: truth[1],
        was: truth[2],
        wanted: truth[3],
      }),
      ...words(text.slice(truth[0].length)),
    ];
  const order = /^Expected: (.*), actual: (.*)/.exec(text);
  if (order)
    return [
      _("{code} should be true; actual values: {was}", {
        code: withoutOuterParentheses(order[1]),
        was: order[2],
      }),
      ...words(text.slice(order[0].length)),
    ];
  return words(text);
}

/** GoogleTest prints a comparison as "(left) < (right)". An operand may contain parentheses. */
function withoutOuterParentheses(comparison) {
  const code = comparison.replace(/"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)'/g, (text) =>
    "_".repeat(text.length),
  );
  let depth = 0;
  const end = code.split("").findIndex((one) => (depth += { "(": 1, ")": -1 }[one] ?? 0) === 0);
  const [, operator, right] = /^\) (\S+) \((.*)\)$/.exec(comparison.slice(end)) ?? [];
  return operator ? `${comparison.slice(1, end)} ${operator} ${right}` : comparison;
}

function unequal(code, seen, wanted) {
  const was = readable(seen);
  if (was === "") return _("`{code}` should equal {wanted}, but does not", { code, wanted });
  return was === undefined
    ? _("the value is {code}, but should equal {wanted}", { code, wanted })
    : _("`{code}` is {was}, but should equal {wanted}", { code, was, wanted });
}

function value(expression, seen) {
  const was = readable(seen);
  if (was && expression.replace(/u$/i, "") === was) return was; // a literal such as 0u
  if (was && expression.endsWith(`::${was}`)) return was; // an enumerator
  if (was) return _("`{code}`, which is {was}", { code: expression, was });
  return was === undefined ? expression : `\`${expression}\``;
}

/** A value as GoogleTest prints it; bytes of an object tell a reader nothing. */
function readable(seen) {
  if (seen === undefined) return undefined;
  if (/\d+-byte object <|^0x[\da-f]+$/.test(seen)) return "";
  if (["system:0", "no error"].includes(seen)) return _("no error");
  const message = /^the error "(.*)"$/.exec(seen)?.[1]; // see code/base/printers_test.hpp
  if (message) return _("the error “{message}”", { message });
  return seen === "(nullopt)" ? pgettext("value", "nothing") : seen;
}

const words = (text) => text.split("\n").filter((line) => line.trim() && line.trim() !== "Failed");
