// The tutorial's steps as the page checks them, with the page's compiler but without a browser.
// tools/book/checks/animation.py provides the steps in the file BOOK_CASES.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { gunzipSync } from "node:zlib";
import { unpack } from "../../js/compiler/archive.js";
import { lineAt } from "../../js/compiler/lines.js";
import { LiveRun } from "../../js/evening/live_run.js";
import { Network } from "../../js/evening/network.js";
import { ReaderNode } from "../../js/evening/node.js";
import { SOURCE, sourcesOf } from "../../js/evening/referee.js";
import { findFailure } from "../../js/evening/tester.js";
import { builder } from "../compiler/world.mjs";

const FOLDER = process.env.BOOK_COMPILER;
const STEPS = JSON.parse(readFileSync(process.env.BOOK_CASES, "utf8"));
const FINISHED = STEPS.at(-1).step;
const pack = unpack(new Uint8Array(gunzipSync(readFileSync(`${FOLDER}/evening.tar.gz`))));
const tester = new WebAssembly.Module(pack.files.get("tester.wasm"));
const compiler = await builder(FOLDER);
Error.stackTraceLimit = 64;

async function built(text, step) {
  const { said, programs } = await compiler.build(pack, sourcesOf(text, step));
  assert.ok(programs, said);
  return programs[0].bytes;
}

const compiled = async (text, step) => new WebAssembly.Module(await built(text, step));
const failureOf = async (text, step) =>
  findFailure(tester, await compiled(text, step), step, () => {});

for (const { id, files, step, mutants } of STEPS) {
  test(`${id}: the starter fails, and the solution passes`, async () => {
    assert.ok((await failureOf(files[SOURCE], step))?.failure);
    assert.equal((await failureOf(step.solution, step))?.failure, undefined);
  });
  for (const [name, text] of Object.entries(mutants))
    test(`${id}: the mistake "${name}" fails with a run to play`, async () => {
      const trace = await failureOf(text, step);
      assert.ok(trace?.events.length);
      assert.notEqual(trace.failure.rule, "protocol");
    });
}

const ACCIDENTS = {
  "while (true) {}": /an endless loop, in Raft::startElection/,
  'for (;;) std::printf("again and again\\n");': /an endless loop, in Raft::startElection/,
  "currentTerm = log[7].term;": /an index is out of range, in Raft::startElection/,
  // No probe reaches this term, so raftcheck finds the crash.
  "if (currentTerm > 6) currentTerm = log[999].term;": /out of range, in Raft::startElection/,
  "host.send(kNobody, RequestVote{});": /the receiver -1, .*, in Raft::startElection/,
  "startElection(); log.pop_back();": /stack overflow, in Raft::startElection/,
  "for (;;) log.resize(2 * log.size());": /, in Raft::startElection/,
};
for (const [code, description] of Object.entries(ACCIDENTS))
  test(`${code} ends the step, and the failure names the function and the line`, async () => {
    const text = FINISHED.solution.replace(
      "void startElection() {",
      `$& if (host.id == 1) { ${code} }`,
    );
    const program = await built(text, FINISHED);
    const { failure } = await findFailure(
      tester,
      new WebAssembly.Module(program),
      FINISHED,
      () => {},
    );
    assert.match(failure.detail, description);
    const crash = { program, offsets: [failure.accident.offset], files: [SOURCE] };
    const { line } = await lineAt(compiler.tools, crash);
    // An overflow can come before a function's first line.
    if (!failure.detail.includes("overflow"))
      assert.equal(line, text.split("\n").findIndex((each) => each.includes(code)) + 1);
  });

test("in the live cluster, a write survives its leader's crash and a partition", async () => {
  const program = await compiled(FINISHED.solution, FINISHED);
  for (const size of [3, 5]) {
    let seed = 0;
    const nodes = Array.from({ length: size }, () => new ReaderNode(program, FINISHED.features));
    const network = new Network(nodes, () => (seed += 1));
    const takeUpdate = () => ({ ...network, events: network.take() });
    const live = new LiveRun(size, takeUpdate());
    const wait = () => {
      for (const end = network.now + 2000; network.now < end;) {
        network.advance(Math.min(end, network.now + 5));
        live.add(takeUpdate());
        assert.doesNotMatch(live.frame().caption, /undefined|[{}]/);
      }
    };
    const ask = (type) => {
      network.request(type, live.nextTarget());
      wait();
      return live.frame().clients.outcomes.at(-1).words;
    };
    wait();
    assert.equal(ask("write"), "OK");
    const first = live.nextTarget();
    network.power(first);
    wait();
    assert.equal(ask("read"), "value 1");
    network.power(first);
    const second = live.nextTarget();
    network.cable(second);
    assert.equal(ask("write"), "waiting");
    assert.match(live.frame().caption, new RegExp(`but ${second} has not learned`));
    network.cable(second);
    wait();
    assert.equal(ask("read"), "value 1");
    const logs = live.frame().nodes.map(({ log }) => log.map(({ letter }) => letter).join(""));
    assert.deepEqual(logs, Array(size).fill("ABD"));
  }
});
