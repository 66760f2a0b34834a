// Probes a reader's node and explains its failures in the terminal, with the scripts of the page.
// tools/book/exercises/step_failures.py sends requests, and each gets one line of JSON in return.
import { createInterface } from "node:readline";
import { Run } from "../js/animation/run.js";
import { compileErrors } from "../js/evening/compile_errors.js";
import { NODES, probe } from "../js/evening/probes/probe.js";
import { eventsOf, retold } from "../js/evening/retell.js";
import { ProcessNode } from "./process_node.mjs";

function failure(found, inputs) {
  const trace = retold(found);
  return { trace, events: eventsOf(new Run(trace)), inputs };
}

const WAYS = {
  errors: ({ said }) => ({ lines: compileErrors(said) }),

  async probe({ step }, nodes) {
    try {
      const trace = await probe(nodes, step);
      return trace ? failure(trace, nodes[trace.failure.nodes[0].slice(1)].inputs) : {};
    } catch {
      // Code that damages the glue's memory can write anything. Grading must go on.
      const lanes = [{ id: "n0", kind: "node" }];
      return failure({ lanes, events: [], failure: { rule: "protocol", nodes: [] } }, []);
    }
  },

  /** Takes a trace of raftcheck. Repeating the node's inputs shows why and where it stopped. */
  async retell({ trace, inputs }, [node]) {
    for (const line of trace.failure.rule === "protocol" ? inputs : []) {
      await node.step(line);
      if (!node.accident) continue;
      trace.failure.accident = node.accident;
      const last = new Run(trace).steps.findLast(({ cause }) => cause?.kind !== "crash");
      const print = last.events.findLast(({ kind }) => kind === "print");
      if (print) print.text = node.printed;
      break;
    }
    return failure(trace, inputs);
  },
};

for await (const line of createInterface({ input: process.stdin })) {
  const request = JSON.parse(line);
  const nodes = Array.from(
    { length: NODES },
    () => new ProcessNode(request.command, request.preload),
  );
  try {
    console.log(JSON.stringify(await WAYS[request.way](request, nodes)));
  } finally {
    for (const node of nodes) node.restart();
  }
}
