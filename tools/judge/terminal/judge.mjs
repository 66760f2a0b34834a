// Checks an exercise in the terminal, with the same scripts as its page.
// tools/book/exercises/checker.py starts this script, and they exchange lines of JSON:
//
//   receives     {way, exercise, files, names}  once; `way` is one of WAYS
//   sends        {build: name}                  to request a program: see code.js
//   receives     {said, program, late, preload, watched, edited}
//                                               the build's output; the program's path, if any;
//                                               the path of a library to preload; if the program
//                                               is a launcher that enforces the time limit, the
//                                               real program's path; the reader's files, if the
//                                               program has line tables
//   sends        {verdict}
import { createHash } from "node:crypto";
import { createInterface } from "node:readline";
import { carried, missingBases, updated } from "../carry.js";
import { hiddenInvariants, judge, survivors } from "../code.js";
import { compose, runProgram } from "../compose.js";
import { hidden, predict } from "../predict.js";
import { varied, variedScript } from "../seeds.js";
import { Unbalanced, solved } from "../steps.js";
import { PATIENT } from "../tests.js";
import { NativeNode } from "./native_node.mjs";
import { Program, endAll } from "./program.mjs";
import { replay } from "./script.mjs";

const WAYS = {
  predict: ({ exercise, files }) => predict(exercise, files, saltedHash(exercise.salt)),
  hide: ({ exercise: { says, invariant, salt } }) => ({
    passed: true,
    lines: [
      invariant ? hiddenInvariants(invariant, saltedHash(salt)) : hidden(says, saltedHash(salt)),
    ],
  }),
  compose: async ({ exercise, files }) =>
    compose(new NativeNode((await build("")).program), exercise, files),
  perform: async ({ files }) => runProgram((await build("")).program, files),
  replay,
  vary: ({ exercise, texts, answers }) => ({
    passed: true,
    lines: [
      ...texts.map((text) => varied(text, exercise)),
      ...answers.map((text) => variedScript(text, exercise)),
    ],
  }),
  code: ({ exercise, files, names }) => judge(exercise, files, world(exercise, names)),
  survivors: ({ exercise, names }) => survivors(exercise, world(exercise, names)),
  carry: ({ tutorial, number, saved }) => edited(() => carried(tutorial, number, saved)),
  bases: ({ tutorial, saved }) => edited(() => missingBases(tutorial, saved)),
  update: ({ tutorial, number, saved }) => edited(() => updated(tutorial, number, saved)),
  solve: ({ tutorial, number, text }) => edited(() => solved(text, tutorial.steps[number - 1])),
};

/** Returns the outcome of an edit of raft.cpp, in JSON, as the only line of a result. */
function edited(edit) {
  try {
    return { passed: true, lines: [JSON.stringify(edit())] };
  } catch (error) {
    if (!(error instanceof Unbalanced)) throw error;
    return { passed: false, lines: [error.message] };
  }
}

// A handout must not contain the answers, so it stores salted hashes of their lines.
const saltedHash = (salt) =>
  salt && ((line) => createHash("sha256").update(`${salt}\n${line}`).digest("hex").slice(0, 16));

const world = (exercise, names) => ({
  build: (name) => build(name, exercise.runs === "scenario" ? ["--quiet"] : []),
  names,
  limits: { ...PATIENT, maxHung: exercise.maxHung },
  only: exercise.only,
  hide: saltedHash(exercise.salt),
  tell() {},
});

const lines = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
const receive = async () => JSON.parse((await lines.next()).value);
const send = (what) => process.stdout.write(`${JSON.stringify(what)}\n`);

async function build(name, first = []) {
  send({ build: name });
  const { said, program, late, preload, watched, edited } = await receive();
  return { said, late, program: program && new Program(program, first, preload, watched, edited) };
}

process.stdin.on("close", exit); // the parent process has exited
process.on("SIGTERM", exit);

function exit() {
  endAll();
  process.exit(1);
}

const question = await receive();
send({ verdict: await WAYS[question.way](question) });
process.stdin.off("close", exit);
process.stdin.destroy();
