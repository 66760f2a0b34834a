// Checks that the reader's code follows each rule that the tutorial has stated so far. raftcheck
// finds only what harms a client or breaks an invariant, which can take until a later step.

import { Broken } from "./call.js";
import { JudgedCluster } from "./cluster.js";
import { Commands } from "./commands.js";
import { scenariosOf } from "./scenarios.js";

export const NODES = 5;

/** Returns the trace of the first scenario that breaks a rule, for retell.js, or undefined. */
export async function probe(nodes, step) {
  const timing = {};
  for (const scenario of scenariosOf(step)) {
    const known = { ...timing };
    const trace = await play(scenario, nodes, step, timing);
    if (!trace) continue;
    if (trace.failure.accident) return trace;
    // A global variable survives from one scenario to the next, but not a restart of the program.
    for (const node of nodes) node.restart();
    const repeated = await play(scenario, nodes, step, known);
    return repeated ?? { ...trace, failure: { rule: "determinism", nodes: trace.failure.nodes } };
  }
  return undefined;
}

async function play({ size, script, causes }, nodes, step, timing) {
  const cluster = new JudgedCluster(nodes.slice(0, size), step, timing);
  const commands = new Commands(cluster);
  try {
    for (const id of cluster.members.keys()) await cluster.start(id, "start");
    for (const command of script.split(/,\s+/)) {
      const [name, ...words] = command.split(" ");
      await commands[name](...words.map((word) => (/^\d/.test(word) ? Number(word) : word)));
    }
    return undefined;
  } catch (error) {
    if (!(error instanceof Broken)) throw error;
    return traceOf(cluster, error, causes[error.rule]);
  }
}

function traceOf({ members, events, latest: { node, handler } }, { rule, message }, cause) {
  const names = new Set([...members.keys(), ...events.map(({ lane }) => lane)]);
  const { accident } = members.get(node).node;
  return {
    lanes: [...names].map((id) => ({ id, kind: members.has(id) ? "node" : "client" })),
    events: events.map((event, at) => ({ seq: at + 1, ...event })),
    failure: { rule, cause, handler, accident, detail: message, nodes: [node] },
  };
}
