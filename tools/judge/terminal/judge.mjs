// Judges an exercise for the terminal, with the scripts that judge it in its page.
// tools/book/exercises/checker.py starts it, and they talk in lines of JSON:
//
//   it is asked  {way, exercise, files, names}  once; `way` is one of WAYS
//   it asks      {build: name}                  for a program, when it needs one: see code.js
//   it is told   {said, program, late, preload, watched, edited}
//                                               what the build said; the program's path, if any,
//                                               and that of a library to be loaded into it; or, if
//                                               it only stands in for one and keeps it to its time,
//                                               the path of that one; the reader's files, if the
//                                               program has line tables
//   it answers   {verdict}
import { createHash } from "node:crypto";
import { createInterface } from "node:readline";
import { judge, survivors } from "../code.js";
import { compose, performed } from "../compose.js";
import { compiler } from "../explain.js";
import { hidden, predict } from "../predict.js";
import { Unbalanced, carried, solved } from "../steps.js";
import { PATIENT } from "../tests.js";
import { NativeNode } from "./native_node.mjs";
import { Program, endAll } from "./program.mjs";

const WAYS = {
  predict: ({ exercise, files }) => predict(exercise, files, hiding(exercise.salt)),
  hide: ({ exercise }) => ({ passed: true, lines: [hidden(exercise.says, hiding(exercise.salt))] }),
  compose: async ({ exercise, files }) =>
    compose(new NativeNode((await build("")).program), exercise, files),
  perform: async ({ files }) => performed((await build("")).program, files),
  code: ({ exercise, files, names }) => judge(exercise, files, world(exercise, names)),
  survivors: ({ exercise, names }) => survivors(exercise, world(exercise, names)),
  errors: ({ said }) => ({ passed: false, lines: compiler(said) }),
  carry: ({ exercise, texts }) => edited(() => carried(exercise, (id) => texts[id])),
  solve: ({ exercise, text }) => edited(() => solved(text, exercise.step)),
};

/** A reader's raft.cpp after an edit, as the only line of a verdict. */
function edited(edit) {
  try {
    return { passed: true, lines: [edit()] };
  } catch (error) {
    if (!(error instanceof Unbalanced)) throw error;
    return { passed: false, lines: [error.message] };
  }
}

// A handout has no answers, and knows their lines by their sums.
const hiding = (salt) =>
  salt && ((line) => createHash("sha256").update(`${salt}\n${line}`).digest("hex").slice(0, 16));

const world = (exercise, names) => ({
  build: (name) => build(name, exercise.runs === "scenario" ? ["--quiet"] : []),
  names,
  limits: PATIENT,
  only: exercise.only,
  hide: hiding(exercise.salt),
  tell() {},
});

const lines = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
const heard = async () => JSON.parse((await lines.next()).value);
const say = (what) => process.stdout.write(`${JSON.stringify(what)}\n`);

async function build(name, first = []) {
  say({ build: name });
  const { said, program, late, preload, watched, edited } = await heard();
  return { said, late, program: program && new Program(program, first, preload, watched, edited) };
}

process.stdin.on("close", leave); // whoever asked has gone
process.on("SIGTERM", leave);

function leave() {
  endAll();
  process.exit(1);
}

const question = await heard();
say({ verdict: await WAYS[question.way](question) });
process.stdin.off("close", leave);
process.stdin.destroy();
