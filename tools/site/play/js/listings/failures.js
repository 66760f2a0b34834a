// Decides what a reader sees first of the failed tests: the failures that explain themselves.
//
// A deliberate bug's own test comes first. Then come the tests with a sentence of four or more
// words, from a failed check, a helper's AssertionFailure() or a broken RAFT_CHECK.

import { _ } from "../../../../drawing/language.js";
import { failure } from "../../../../judge/explain.js";

const OPEN_TESTS = 3;
const NAMED_TESTS = 6; // the further tests whose names are visible without opening the fold
const CHECKS_PER_TEST = 2;
const LINES_PER_CHECK = 12;
const LONGEST_LINE = 400;

const PLACE = /^\S+\.[ch]pp:\d+/;
const INVARIANT = /^(?:.*?(code\x2f\S+:\d+): )?broken invariant: (.*)/;
// GoogleTest's description of the values. The test's own message follows it.
const VALUES =
  /^(?:(?:Expected|Value of:|The difference between|Failed$| {2}|.* evaluates to ).*\n)*(?:With diff:\n(?:[-+@ ].*\n)*)?/m;

// The message of a helper that returns testing::AssertionFailure().
const OF_HELPER = /^ {2}Actual: false \((?!the error ")(.*)\)$/m;
// What tools/book/wasm/listings/failure_details.hpp says for any Result without a value.
const MISSING_VALUE = /^a call at or after this line must succeed/;

// A matcher describes its expectation, and sometimes the mismatch, on several lines.
const MATCHER =
  /^(Value of: .*)\nExpected: ([^]*?)\n( {2}Actual: .*)(?:\n(?:and |element #|matcher #).*)*/;

/** Rewrites a matcher's failure in the form of EXPECT_TRUE's, which `failure` puts into words. */
function withPlainMatcher(text) {
  return text.replace(MATCHER, (all, code, expected, actual) => {
    const wanted = expected
      .replace(/^has \d+ elements? (?:where\n|that )(.*)/s, "{ $1 }")
      .replace(/element #\d+ |is equal to |^is /g, "")
      .replace(/^has /, "a value that has ")
      .replaceAll("\n", " ");
    return `${code}\n${actual}\nExpected: ${wanted}`;
  });
}

/** A seed, an index or a label such as "at revision 3" explains nothing. */
const isSentence = (line) => line.match(/\b[a-z]{2,}\b/gi)?.length >= 4;

function shortened(lines) {
  // GoogleTest prints some objects as their bytes, which tell a reader nothing.
  const readable = lines.map((line) => line.replace(/\d+-byte object <[^>]*>/g, "…"));
  const cut = (line) => (line.length > LONGEST_LINE ? `${line.slice(0, LONGEST_LINE)}…` : line);
  const all = [...new Set(readable.map(cut))];
  return all.length > LINES_PER_CHECK ? [...all.slice(0, LINES_PER_CHECK), "…"] : all;
}

/**
 * Parses one failed check of a test, or the reason for its crash: {place, sentence, details,
 * isMinor}. A minor sentence does not say which rule the code broke.
 */
function checkOf(text) {
  const [head, ...rest] = text.trimEnd().split("\n");
  const [, at, rule] = INVARIANT.exec(head) ?? [];
  if (at?.includes("base/result.hpp"))
    return { details: [_("a call returned an error, but its caller needed a value"), ...rest] };
  if (rule) {
    const sentence = _("broken invariant: {rule}", { rule });
    return { place: at, sentence, details: shortened(rest) };
  }
  const place = PLACE.exec(head)?.[0];
  if (!place) return { details: shortened([head, ...rest]) };
  const [body, trace = ""] = withPlainMatcher(`${rest.join("\n")}\n`).split("Google Test trace:\n");
  const [values] = VALUES.exec(body);
  const isNew = (line) => line && !values.includes(`the error "${line}"`);
  const message = body.slice(values.length).split("\n").filter(isNew);
  const sentence = isSentence(message[0] ?? "")
    ? message.shift()
    : OF_HELPER.exec(values)?.slice(1).find(isSentence);
  const cases = [...trace.matchAll(/^\S+:\d+: (.*)/gm)].map(([, name]) =>
    _("in the case: {name}", { name }),
  );
  const seen = failure(sentence ? values.replace(` (${sentence})`, "") : values);
  const details = shortened([...seen, ...message, ...cases]);
  return { place, sentence, details, isMinor: MISSING_VALUE.test(sentence) };
}

const explains = ({ sentence, isMinor }) => sentence && !isMinor;

/**
 * A loop repeats a check, so each place counts once. A check with a sentence comes first. A repair
 * gets only one check, because a later sentence may blame a line that is right.
 */
function checksOf({ how, message, failures = [], death, isOfRepair }) {
  if (death) return { checks: [death], first: death };
  const hasEnding = how !== "failed" || !failures.length;
  const byPlace = new Map();
  for (const check of [...failures, ...(hasEnding ? [message] : [])].map(checkOf))
    if (!byPlace.has(check.place) || (explains(check) && !explains(byPlace.get(check.place))))
      byPlace.set(check.place, check);
  const all = [...byPlace.values()];
  const best = all.find(explains) ?? all.find(({ sentence }) => sentence) ?? all[0];
  // After an explained failure, a bare one is usually just its consequence.
  const useful = all.filter(({ sentence }, at) => sentence || at === 0 || !best.sentence);
  const chosen = [...new Set([best, ...useful])].slice(0, isOfRepair ? 1 : CHECKS_PER_TEST);
  return { checks: [...new Set([...chosen, ...(hasEnding ? all.slice(-1) : [])])], first: all[0] };
}

/**
 * Returns the failed tests, the most helpful first, each with its `checks` and the `first` check
 * that failed. A test that only repeats the check of an earlier test comes last.
 */
export function ranked(failed) {
  const merits = ({ isOfBug, how, checks, first, isPlayed }) => [
    isOfBug,
    explains(checks[0]),
    checks[0].sentence,
    how !== "crashed",
    first.sentence,
    isPlayed,
  ];
  const score = (test) => merits(test).reduce((sum, merit) => 2 * sum + Boolean(merit), 0);
  const all = failed.map((test) => ({ ...test, ...checksOf(test) }));
  all.sort((one, other) => score(other) - score(one));
  const keys = all.map(({ checks: [{ place, details }] }) => place ?? details[0]);
  all.forEach((test, at) => (test.isRepeat = keys.indexOf(keys[at]) < at));
  return all.sort((one, other) => one.isRepeat - other.isRepeat);
}

function linesOf({ name, title = name, checks }) {
  const lines = checks.flatMap(({ sentence, details, place }) => {
    const [head, ...rest] = [sentence, ...details, place].filter(Boolean);
    return [`  ${head}`, ...rest.map((line) => `    ${line}`)];
  });
  return [`✗ ${title}`, ...new Set(lines)];
}

/** Returns {lines, fold} for a Report. `failed` is the result of `ranked`. */
export function reportOf(failed) {
  const isOpen = (test, at) => (at < OPEN_TESTS && !test.isRepeat) || test.how === "hung";
  const others = failed.filter((test, at) => !isOpen(test, at));
  const names = others.slice(0, NAMED_TESTS).map(({ name, title = name }) => `✗ ${title}`);
  const open = [...failed.filter(isOpen).flatMap(linesOf), ...names];
  const lines = [...open, ...others.flatMap(linesOf)];
  const fold = { from: open.length, to: lines.length, count: others.length };
  return { lines, fold: others.length ? fold : undefined };
}

const SOURCE_LINES = 24;

/** Returns the test's source up to its failed checks, whose lines are marked with an arrow. */
export function sourceOf({ declared: { file, first, last }, checks }, text) {
  const marked = checks
    .filter(({ place }) => place?.startsWith(`${file}:`))
    .map(({ place }) => Number(place.split(":")[1]));
  const inside = marked.find((line) => first <= line && line <= last) ?? first;
  const to = Math.min(last, Math.max(inside + 3, first + SOURCE_LINES));
  const from = Math.max(first, to - SOURCE_LINES);
  const lines = text
    .split("\n")
    .map((line, at) => `${marked.includes(at + 1) ? "→" : " "} ${line}`);
  const shown = [from > first && "  …", ...lines.slice(from - 1, to), to < last && "  …"];
  return shown.filter(Boolean).join("\n");
}
