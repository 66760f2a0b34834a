// A program that was built for the page, as something to run: in a worker, with a limit of time.

import { _, withWords } from "../../../../drawing/language.js";
import { describeCrash, functionsIn } from "../../../../judge/place.js";
import { describeTrap } from "./traps.js";

export class Program {
  /**
   * `start` makes a worker that runs programs: see runner.js. `locate(offsets)`, if given, finds
   * the reader's line in a crash: see lines.js.
   */
  constructor(bytes, start, locate) {
    this.locate = locate;
    this.bytes = bytes;
    this.start = start;
    this.reportAt = "/report.json";
  }

  /**
   * How it ended: {code, fell, said, report}; {late: true} if it did not within so many seconds.
   */
  async run(order, seconds) {
    if (!this.worker) {
      this.worker = this.start();
      this.worker.postMessage(withWords({ program: this.bytes }));
    }
    let clock;
    const late = new Promise((done) => {
      clock = setTimeout(() => done({ late: true }), seconds * 1000);
    });
    const over = new Promise((done, fail) => {
      this.fail = fail;
      this.worker.onmessage = ({ data }) => done(data);
      this.worker.onerror = (event) =>
        fail(new Error(event.message || _("the program can't be run here")));
      this.worker.postMessage(order);
    });
    const how = await Promise.race([over, late]).finally(() => clearTimeout(clock));
    if (how.late) {
      this.close();
      return how;
    }
    return { ...how, fell: "", ...(how.trap !== null && (await this.#explain(how))) };
  }

  /** Returns {fell, caller}. Without a line of the reader, the caller is what the test called. */
  async #explain({ trap, said, calls, offsets }) {
    const what = describeCrash(describeTrap(trap, said), calls);
    if (!this.locate || !offsets.length) return { fell: what };
    const { file, line } = await new Promise((done, fail) => {
      this.fail = fail;
      this.locate(offsets).then(done, fail);
    });
    // The innermost function only prints the failed check.
    if (!file) return { fell: what, caller: functionsIn(calls).slice(1).at(-1) };
    const caller = `${file}:${line}`;
    return { fell: _("{what}, at {caller}", { what, caller }), caller };
  }

  /** Ends a run that is under way; whoever waits for it hears why. */
  stop(why) {
    this.close();
    this.fail?.(new Error(why));
  }

  /** The next run begins with a new worker. */
  close() {
    this.worker?.terminate();
    this.worker = undefined;
  }
}
