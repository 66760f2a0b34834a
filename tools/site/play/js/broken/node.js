// A buggy node: the book's core with every bug of tools/site/play/bugs.toml, one of which is
// selected by number. It has the same interface as the book's node (../core.js).
//
// A bug may make a node abort on a violated invariant, which stops the whole module. The events up
// to that point are still returned, and the run ends there.

import { _ } from "../../../../drawing/language.js";
import { Stopped } from "../core.js";

const END = "----\n\n"; // ends a directive with no expected output; see asFile in ../run.js

/** The text of the event for a node that aborts. */
export const STOPS = "stops itself";

export class Planted {
  #make;
  #number;

  /** `make` creates instances of the module. `number` selects the bug, or none if it is 0. */
  constructor(make, number) {
    this.#make = make;
    this.#number = number;
    this.begin();
  }

  begin() {
    this.core = this.#make();
    this.core.exports.plant(this.#number);
    this.why = ""; // the violated invariant, once a node has aborted
  }

  play(text) {
    if (this.why) return { directives: [], complaint: this.#over };
    try {
      return this.core.play(text);
    } catch (stop) {
      if (!(stop instanceof Stopped)) throw stop;
      this.why = stop.message;
      const played = this.core.remains();
      const last = played.directives.at(-1);
      stopped(last, stop.message);
      if (!text.endsWith(last.source + END)) played.complaint = this.#over;
      return played;
    }
  }

  /** Returns the file with the nodes' output. A directive that aborts a node gets no output. */
  rewrite(text) {
    const other = new Planted(this.#make, this.#number);
    try {
      return other.core.rewrite(text);
    } catch (stop) {
      if (!(stop instanceof Stopped)) throw stop;
      const last = text.lastIndexOf(END, text.length - END.length - 1) + END.length;
      return { text: `${other.rewrite(text.slice(0, last)).text}\n${text.slice(last)}` };
    }
  }

  judge(history) {
    return this.core.judge(history);
  }

  get #over() {
    return _("a node has aborted, which ends this run; undo the last step or start over");
  }
}

/** Appends an abort event for the node that received the last message or directive. */
function stopped({ source, items }, why) {
  const event = items.findLast((item) => item.event)?.event;
  const named = /^[a-z-]+ (\d+)/m.exec(source)?.[1];
  const lane = event?.kind === "arrive" ? event.lane : named;
  if (!lane) return;
  const text = `${STOPS}: ${why}`;
  items.push({ event: { seq: event ? event.seq + 1 : 1, kind: "note", lane, text } });
}
