// Rejects answers that could interfere with the tests that they are compiled with. The same rules
// apply wherever an answer is checked, so the grader rejects nothing that the student's check
// accepts.
//
// The tests also include the reader's headers. A macro there could disable their assertions, and an
// operator in namespace std could make all values compare equal.

import { _ } from "../drawing/language.js";

const TOKEN = new RegExp(
  [
    /\/\/[^\n]*|\/\*.*?\*\//,
    /(?<separator>(?<=[\da-fA-F])'(?=[\da-fA-F]))/,
    /(?<literal>(?:u8|[uUL])?R"(?<d>[^()\\\s]{0,16})\(.*?\)\k<d>"|"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)+')/,
  ]
    .map((part) => part.source)
    .join("|"),
  "gs",
);
// Machine code: inline assembly, or data placed in a code section.
const MACHINE_CODE = /\b(?:__)?asm(?:__)?\b|\b(?:__)?section(?:__)?\s*\(/g;
// Common ways to escape from a test. tools/book/grading/symbols.py finds the others.
const ESCAPES =
  /\bstd::(?:[io]?fstream|filesystem)\b|(?<![\w.>])(?:exit|_exit|_Exit|fopen|getenv)(?=\s*\()/g;
const FRAMEWORKS = /\b(?:testing|explore)\b/g; // the test frameworks; only a Kill's answer may use them
// Macros are compared by name only, because the bug may be in the body of a starter's macro.
const AFFECTS_INCLUDERS =
  /^\s*(?:#|%:)\s*(?:define\s+\w+|(?:define|undef|pragma|include_next|line)\b[^\n]*)|\b_Pragma\b|\b__pragma\b|\bnamespace\s+std\b|\btemplate\s*<\s*>/gm;
// An answer must not include the tests. It may include only standard headers and the headers of the
// modules in code/.
const INCLUDE = /^\s*(?:#|%:)\s*(?:include|include_next|import|embed)\b/;
const ALLOWED_INCLUDE = /^\s*#\s*include\s*(?:<[\w\x2f]+(?:\.h)?>|"\w+\/[\w\x2f]+\.hpp")\s*$/;

/** Returns a failing result for the first forbidden construct that the starter lacks, if any. */
export function unfit(files, starter = files) {
  for (const [path, text] of Object.entries(files)) {
    if (path.endsWith(".txt")) continue;
    if (!text.trim()) return refused(_("{path} is empty — put your answer there", { path }));
    const known = forbidden(path, starter[path] ?? "");
    const found = forbidden(path, text).find((words) => !known.includes(words));
    if (!found) continue;
    return refused(
      INCLUDE.test(found)
        ? _(
            "{path} has `{found}` — you cannot include your own files; move that code into this file",
            {
              path,
              found,
            },
          )
        : _("{path} has `{found}` — that is not allowed in an answer; remove it", { path, found }),
    );
  }
  return undefined;
}

const refused = (why) => ({
  passed: false,
  lines: [_("refused: not compiled: {why}", { why })],
  parts: {},
  said: "",
  diagnostics: [],
  broken: true,
});

function forbidden(path, text) {
  const whole = text.replace(/\\[ \t]*\r?\n/g, "");
  const plain = blank(whole, true);
  const withLiterals = blank(whole, false).split("\n"); // keeps the quoted file names
  const rules = [MACHINE_CODE, ESCAPES];
  if (path !== "answer.cpp") rules.push(FRAMEWORKS);
  if (path.endsWith(".hpp")) rules.push(AFFECTS_INCLUDERS);
  return [
    ...plain
      .split("\n")
      .flatMap((line, at) =>
        INCLUDE.test(line) && !ALLOWED_INCLUDE.test(withLiterals[at]) ? [withLiterals[at]] : [],
      ),
    ...rules.flatMap((rule) => plain.match(rule) ?? []),
  ].map((words) => words.trim().split(/\s+/).join(" "));
}

/** Replaces comments with spaces, and also string literals if `literals` is set. */
function blank(text, literals) {
  return text.replace(TOKEN, (token, ...rest) =>
    rest.at(-1).literal && !literals ? token : token.replace(/[^\n]/g, " "),
  );
}
