// A node with a bug. It is the book's core with all of tools/site/play/bugs.toml in it; a number
// chooses one. It answers to the same calls as the book's node (../core.js).
//
// A bug may let a node find an invariant broken, and stop. The whole module stops with it; what had
// happened until then is told all the same, and the run ends there.

import { _ } from "../../../../drawing/language.js";
import { Stopped } from "../core.js";

const END = "----\n\n"; // of a directive in a file that expects nothing: see asFile in ../run.js

/** What a node says that stops itself. */
export const STOPS = "stops itself";

export class Planted {
  #make;
  #number;

  /** `make` makes instances of the module; `number` is the bug's, or 0. */
  constructor(make, number) {
    this.#make = make;
    this.#number = number;
    this.begin();
  }

  begin() {
    this.core = this.#make();
    this.core.exports.plant(this.#number);
    this.why = ""; // a node stopped: the invariant that it found broken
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

  /** The file with what the nodes say; of the directive that stopped one, with nothing. */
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

/** The last event becomes that of a node that is down: it was reached by a message, or by hand. */
function stopped({ source, items }, why) {
  const event = items.findLast((item) => item.event)?.event;
  const named = /^[a-z-]+ (\d+)/m.exec(source)?.[1];
  const lane = event?.kind === "arrive" ? event.lane : named;
  if (!lane) return;
  const text = `${STOPS}: ${why}`;
  items.push({ event: { seq: event ? event.seq + 1 : 1, kind: "note", lane, text } });
}
