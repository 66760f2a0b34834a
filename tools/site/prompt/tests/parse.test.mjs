// The shell's parser and expansions. These tests need no server.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { Lack } from "../js/etcdctl/errors.js";
import { Incomplete, parse } from "../js/shell/parse.js";
import { Shell } from "../js/shell/shell.js";
import { randomOf } from "./random.mjs";

/** A cluster without members, whose time never passes. */
const cluster = { now: 0, members: new Map(), boot() {}, sleep: () => new Promise(() => {}) };

/** Returns the standard output of the text, or null if the shell refuses it or waits for more. */
async function outputOf(text) {
  const events = [];
  const shell = new Shell(cluster, { onOutput: (event) => events.push(event) });
  await shell.boot();
  shell.enter(text);
  await new Promise(setImmediate);
  const refusal = events.find(({ kind }) => kind === "lack");
  if (refusal) assert.match(refusal.text, /^This page lacks/, text);
  if (refusal || shell.state !== "ready") return null;
  return events.flatMap((event) => (event.kind === "out" ? `${event.text}\n` : [])).join("");
}

test("lines from tutorials mean what they mean in Bash", async () => {
  const cases = [
    ["$ echo a   # a comment", "a"],
    ["(v3-api) $ echo a#b", "a#b"],
    ['H=x; E=$H:1,${H}:2\necho --endpoints=$E \\\n\t"$E"', "--endpoints=x:1,x:2 x:1,x:2"],
    ["__proto__='a  b'; printf '[%s]' $__proto__ \"$__proto__\" $constructor ''", "[a][b][a  b][]"],
    ["export A=$(echo 'x  y'); B=2 env | grep -v B", "A=x  y"],
    ['A=1 true; echo "[$A]"; false || echo $?', "[]\n1"],
    ['A=1; grep a <<EOF\na$A "\\$"\nb\nEOF', 'a1 "$"'],
    ["echo 'lease 1f granted' | cut -d' ' -f2", "1f"],
    ["echo '{\"revision\":15}' | egrep -o '\"revision\":[0-9]*' | egrep -o '[0-9].*'", "15"],
    ["echo -e 'a\\tb' $'\\xe9\\x94\\xae' “q”", "a\tb 键 “q”"],
  ];
  for (const [text, output] of cases) assert.equal(await outputOf(text), `${output}\n`, text);
});

test("other syntax is refused before any command of the line runs", () => {
  const lines = [
    ...["for i in 1; do echo; done", "f() { echo; }", "echo `a`", "echo $((1))", "echo ${a:-b}"],
    ...[
      "echo {a,b}",
      "echo {1..3}",
      "echo ~",
      "echo a >b",
      "put <key>",
      "(echo)",
      "a[1]=2",
      "a+=1",
    ],
    ...["echo $1", "echo a;;", "| echo", "! echo", "echo a |& grep a", `echo ${"$(".repeat(9999)}`],
  ];
  for (const line of lines) assert.throws(() => parse(`echo first; ${line}\n`), Lack, line);
});

test("an open quote, pipe or here-document asks for another line", () => {
  for (const line of ["echo 'a", 'echo "a', "echo a \\", "echo |", "a &&", "a <<E", "echo $(a"]) {
    assert.throws(() => parse(`${line}\n`), Incomplete, line);
  }
});

test("the rest of a pasted loop does not run after its first line was refused", async () => {
  const events = [];
  const shell = new Shell(cluster, { onOutput: (e) => events.push(e.kind) });
  await shell.boot();
  shell.enter("while false\ndo\necho body\ndone");
  await new Promise(setImmediate);
  assert.deepEqual(events, ["typed", "lack"]);
});

const PIECES = [
  ...[
    " ",
    " ",
    " ",
    "a",
    "b",
    "键",
    "😀",
    "'",
    "'",
    '"',
    '"',
    "\\",
    "\\\n",
    "$",
    "$v",
    "${v}",
    "$e",
  ],
  ...["$'", '$"', "\\n", "\\x41", "#", "=", "*", "{", "}", ",", "~", ":", "!", "%", "\u00a0", "\t"],
  ...["$(echo 'p  q')", "$(echo ", ")", "; printf '<%s>' ", " && echo ", "; v=", "$?", " <<<"],
];

test("a random line is refused, or prints what Bash prints", async (context) => {
  const folder = mkdtempSync(join(tmpdir(), "book-")); // empty, so that * matches nothing
  context.after(() => rmSync(folder, { recursive: true }));
  const { pick, below } = randomOf(1);
  let compared = 0;
  for (let i = 0; i < 1200; i++) {
    const words = Array.from({ length: 1 + below(7) }, () => pick(PIECES)).join("");
    const text = `v=' x  y'; e=; printf '[%s]' ${words}`;
    const ours = await outputOf(text);
    if (ours === null) continue;
    const options = {
      cwd: folder,
      env: { PATH: process.env.PATH, LC_ALL: "C.UTF-8" },
      encoding: "utf8",
    };
    const { stdout } = spawnSync("bash", ["--norc", "-c", text], options);
    assert.equal(ours, stdout.replace(/[^\n]$/, "$&\n"), text); // the page ends the last line
    compared++;
  }
  assert.ok(compared > 400, `only ${compared} lines were compared`);
});

test("random characters are parsed, refused or incomplete, and never a script error", () => {
  const { pick, below } = randomOf(2);
  const pieces = [...PIECES, ..."\n;&|<>()`[]12\r", "<<E", "\nE\n", "/dev/null", "export "];
  for (let i = 0; i < 20_000; i++) {
    const text = `${Array.from({ length: below(12) }, () => pick(pieces)).join("")}\n`;
    try {
      parse(text);
    } catch (error) {
      assert.ok(error instanceof Lack || error instanceof Incomplete, `${error} for ${text}`);
    }
  }
});
