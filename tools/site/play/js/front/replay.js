// The front page's recording: what core.wasm returned during one scripted run, in which the leader
// is switched off and on again. `Replay` returns the same results in place of the module, so the
// page animates, in any language, before the module has been built.
//
// recording.json is written by `node tools/site/play/front.mjs --record build/play/core.wasm`. It
// has one row for each call of `play`. A node's state is stored as the fields that changed.

import { Show } from "./show.js";

/** Times on the cluster's clock, in milliseconds. */
const SWITCH_OFF = 6400;
const SWITCH_ON = 16000;
export const END = 21000;

/** Schedules the recorded run's events. `isRecorded()` turns false when the reader takes over. */
export function script({ cluster }, isRecorded = () => true) {
  const timeouts = [0, 0.9];
  cluster.shuffle(() => timeouts.shift());
  const { id } = cluster.leader;
  cluster.at(SWITCH_OFF - cluster.now, () => isRecorded() && cluster.switchOff(id));
  cluster.at(SWITCH_ON - cluster.now, () => isRecorded() && cluster.switchOn(id));
}

/** Runs the script on a real core, and returns the text of recording.json. */
export function record(core) {
  const rows = [];
  const nodes = new Map();
  const changes = (node) => {
    const before = nodes.get(node.id) ?? {};
    nodes.set(node.id, node);
    const changed = Object.keys({ ...before, ...node })
      .filter((key) => key === "id" || JSON.stringify(node[key]) !== JSON.stringify(before[key]))
      .map((key) => [key, node[key] ?? null]);
    return Object.fromEntries(changed);
  };
  const kept = ({ node, sent, gone, lost }) =>
    node ? [{ node: changes(node) }] : sent ? [{ sent }] : gone ? [{ gone, lost }] : [];
  const show = new Show({
    begin: () => core.begin(),
    play(text) {
      const played = core.play(text);
      const items = played.directives.flatMap((directive) => directive.items).flatMap(kept);
      rows.push(JSON.stringify([played.directives.at(-1).said, ...items]));
      return played;
    },
  });
  script(show);
  show.cluster.run(END);
  return `[\n${rows.join(",\n")}\n]\n`;
}

/** Has the methods of `Core` (../core.js) that the front page calls. */
export class Replay {
  #rows;
  #played = []; // the texts that `play` was given
  #nodes = new Map();
  #core;

  constructor(rows) {
    this.#rows = rows;
  }

  begin() {}

  play(text) {
    if (this.#core) return this.#core.play(text);
    const [said, ...items] = this.#rows[this.#played.push(text) - 1];
    return { directives: [{ said, items: items.map((item) => this.#expanded(item)) }] };
  }

  /** Brings a real core to the current moment of the recording, and delegates to it from now on. */
  handOver(core) {
    for (const text of this.#played) core.play(text);
    this.#core = core;
  }

  #expanded(item) {
    if (!item.node) return item;
    const node = { ...this.#nodes.get(item.node.id), ...item.node };
    this.#nodes.set(node.id, node);
    return { node };
  }
}
