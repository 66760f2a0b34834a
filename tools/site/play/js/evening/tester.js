// Runs the probes, and then raftcheck's core (tools/site/play/evening/tester.cpp), against the
// reader's nodes.

import { instantiate } from "./instance.js";
import { ReaderNode } from "./node.js";
import { NODES, probe } from "./probes/probe.js";
import { retold } from "./retell.js";

/** In the order of `Text` and `StepEnd` in tester.cpp. */
const TEXTS = ["argument", "output", "accident", "printed"];
const [DONE, CRASHED, ENDLESS] = [0, 1, 2];
/** Milliseconds after which the shortest failing run so far is shown. */
const SHRINKING = 6000;

const encoder = new TextEncoder();
const NOTHING = new Uint8Array();
const bytesOf = (text) => (text ? encoder.encode(text) : NOTHING);

/**
 * Returns the trace of the first failure in the tutorial's words, or undefined. `progress` gets
 * {done, total}, or {events} while a failure is shrunk.
 */
export async function findFailure(tester, program, step, progress) {
  const nodes = Array.from({ length: NODES }, () => new ReaderNode(program, step.features));
  const trace = (await probe(nodes, step.number)) ?? runSchedules(tester, nodes, step, progress);
  return trace && retold(trace);
}

/** Runs the step's seeds, and then replays its saved schedules. */
function runSchedules(tester, nodes, { milestone, schedules, runs }, progress) {
  for (const node of nodes) node.restart();
  const accidents = {}; // the latest of each node
  const texts = {};
  const memory = (address, size) => new Uint8Array(core.memory.buffer, address, size);
  let trace;
  let deadline;
  const page = {
    size: (which) => texts[TEXTS[which]].length,
    copy: (which, address) => memory(address).set(texts[TEXTS[which]]),
    restart: (index) => nodes[index].restart(),
    step(index, address, size) {
      const node = nodes[index];
      texts.output = node.step(memory(address, size));
      texts.accident = bytesOf(node.accident?.words);
      texts.printed = bytesOf(node.printed);
      if (!node.accident) return DONE;
      accidents[`n${index}`] = node.accident;
      return node.accident.kind === "endless" ? ENDLESS : CRASHED;
    },
    shrinking(events) {
      progress({ events });
      deadline ??= performance.now() + SHRINKING;
      return performance.now() < deadline;
    },
    failed(address, size) {
      trace = JSON.parse(new TextDecoder().decode(memory(address, size)));
      const { failure } = trace;
      if (failure.rule === "protocol") failure.accident = accidents[failure.nodes[0]];
    },
  };
  const core = instantiate(tester, page, (bytes) => console.error(new TextDecoder().decode(bytes)));
  const passes = (test, argument) => {
    texts.argument = bytesOf(argument);
    return test();
  };
  const tests = [
    () => passes(core.prepare, milestone),
    ...Array.from({ length: runs }, (none, i) => () => core.runSeed(i + 1)),
    ...schedules.map((schedule) => () => passes(core.replay, schedule)),
  ];
  for (const [done, test] of tests.entries()) {
    if (!test()) return trace;
    progress({ done, total: tests.length - 1 });
  }
  return undefined;
}
