// What an answer's text may not do to whoever is compiled with it. It is the same wherever an
// answer is judged, so that nobody hears it first from whoever gives the marks.
//
// A header is read by the tests, too: a macro in there could make their expectations say nothing,
// and an operator in the standard library's namespace could make everything equal.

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
// Machine code, written out or put among the code as data.
const MACHINE = /\b(?:__)?asm(?:__)?\b|\b(?:__)?section(?:__)?\s*\(/g;
// The usual ways out of a test. tools/book/grading/symbols.py finds the others.
const OUTSIDE =
  /\bstd::(?:[io]?fstream|filesystem)\b|(?<![\w.>])(?:exit|_exit|_Exit|fopen|getenv)(?=\s*\()/g;
const JUDGES = /\b(?:testing|explore)\b/g; // whose tests judge; a kill's answer is a test
// A macro goes by its name: one that the starter has may be where the bug is.
const FOR_OTHERS =
  /^\s*(?:#|%:)\s*(?:define\s+\w+|(?:define|undef|pragma|include_next|line)\b[^\n]*)|\b_Pragma\b|\b__pragma\b|\bnamespace\s+std\b|\btemplate\s*<\s*>/gm;
// What is compiled beside it has the tests in it. So it may have the standard library, and what the
// rooms of code/ show to each other.
const BRINGS = /^\s*(?:#|%:)\s*(?:include|include_next|import|embed)\b/;
const KNOWN = /^\s*#\s*include\s*(?:<[\w\x2f]+(?:\.h)?>|"\w+\/[\w\x2f]+\.hpp")\s*$/;

/** The verdict on the first thing that the starter has not, and no answer needs; or nothing. */
export function unfit(files, starter = files) {
  for (const [path, text] of Object.entries(files)) {
    if (path.endsWith(".txt")) continue;
    if (!text.trim()) return refused(_("{path} is empty — put your answer there", { path }));
    const known = odd(path, starter[path] ?? "");
    const found = odd(path, text).find((words) => !known.includes(words));
    if (!found) continue;
    return refused(
      BRINGS.test(found)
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

function odd(path, text) {
  const whole = text.replace(/\\[ \t]*\r?\n/g, "");
  const plain = blank(whole, true);
  const spoken = blank(whole, false).split("\n"); // with the names of files
  const rules = [MACHINE, OUTSIDE];
  if (path !== "answer.cpp") rules.push(JUDGES);
  if (path.endsWith(".hpp")) rules.push(FOR_OTHERS);
  return [
    ...plain
      .split("\n")
      .flatMap((line, at) => (BRINGS.test(line) && !KNOWN.test(spoken[at]) ? [spoken[at]] : [])),
    ...rules.flatMap((rule) => plain.match(rule) ?? []),
  ].map((words) => words.trim().split(/\s+/).join(" "));
}

/** With spaces over its comments, and over its `literals` on request. */
function blank(text, literals) {
  return text.replace(TOKEN, (token, ...rest) =>
    rest.at(-1).literal && !literals ? token : token.replace(/[^\n]/g, " "),
  );
}
