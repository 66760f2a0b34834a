// Checks a Compose exercise: a node runs the reader's scenario, or a program runs the reader's
// text.
//
// tools/book/exercises/page.py defines the fields of an exercise. A node has rewrite(file), which
// returns {text}, the file with the actual output, or {complaint}, an error message. tests.js
// describes the interface of a program.

import { _, listed, translated } from "../drawing/language.js";
import { Stopped } from "./stopped.js";
import { FILE, linesOf, part, verdict } from "./verdict.js";

const MAX_LINES = 20; // the most lines of a node's output to show for one part
const MAX_SECONDS = 20; // seconds for one run
const MAX_CHARACTERS = 60000; // the most characters of a scenario's output to show

/** Runs the reader's scenario, then checks the expected state. Returns {passed, lines, said}. */
export async function compose(node, { expects }, files) {
  const answer = withoutInvisibles(files[FILE]);
  const { text, complaint } = await conversation(node, answer);
  if (complaint)
    return {
      ...verdict([
        part(_("your scenario"), false, ["", ...linesOf(complaint).slice(0, MAX_LINES)]),
      ]),
      said: "",
    };
  const parts = [];
  for (const { name, ask, finds, lacks } of expects) {
    const output = ask ? await query(node, answer, ask) : text.replace(/^ *#.*\n/gm, "");
    const fits = has(finds, output) && !(lacks.length && has(lacks, output));
    const responseLines = ask
      ? [_("{ask} answers:", { ask: listed(linesOf(ask)) }), ...linesOf(output)].slice(0, MAX_LINES)
      : [];
    parts.push(part(translated(name), fits, fits ? [] : ["", ...responseLines]));
  }
  return { ...verdict(parts), said: short(text) };
}

/** Turns tabs and no-break spaces into spaces; removes trailing and zero-width spaces. */
export const withoutInvisibles = (text) =>
  text
    .replace(/[\u200b\u2060\ufeff]/g, "")
    .replace(/[\t\p{Zs}]/gu, " ")
    .replace(/ +$/gm, "");

const short = (text) =>
  text.length > MAX_CHARACTERS
    ? [text.slice(0, MAX_CHARACTERS), _("… and more"), ""].join("\n")
    : text;

const has = ([source, flags] = ["", "m"], output) => new RegExp(source, flags).test(output);

/** Appends each line of `ask` as a directive. Returns the last one's output at log level debug. */
async function query(node, answer, ask) {
  const asked = ["log-level debug", ...linesOf(ask)].map((directive) => `\n${directive}\n----\n`);
  const { text, complaint } = await conversation(node, `${answer.trimEnd()}\n${asked.join("")}`);
  return complaint || text.split(asked.at(-1)).at(-1);
}

/** Returns the scenario with the nodes' actual output, or an error message. */
async function conversation(node, file) {
  if (file === "")
    return {
      text: "",
      complaint: _("{file} is empty or cannot be read; check the file name", { file: FILE }),
    };
  try {
    const { text = "", complaint = "" } = await node.rewrite(file);
    return { text, complaint: complaint.replace(/^line /, `${FILE}:`) };
  } catch (stop) {
    if (!(stop instanceof Stopped)) throw stop;
    return { text: "", complaint: _("the node stopped: {why}", { why: stop.message }) };
  }
}

/** Runs the exercise's own program, which reads and checks the reader's text. */
export async function runProgram(program, { [FILE]: answer }) {
  const name = _("your answer");
  const done = await program.run(
    { args: [FILE], files: { [FILE]: withoutInvisibles(answer) }, env: { BOOK_ANSWER: FILE } },
    MAX_SECONDS,
  );
  program.close();
  if (done.late)
    return verdict([
      part(name, false, [
        _("did not finish in {seconds} s: probably a deadlock or an infinite loop", {
          seconds: MAX_SECONDS,
        }),
      ]),
    ]);
  const output = linesOf(done.said).filter((line) => line.trim());
  return verdict([part(name, done.code === 0, ["", ...output.slice(-MAX_LINES)])]);
}
