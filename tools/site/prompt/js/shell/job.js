// A command line that runs, in the foreground or in the background.
import { Context } from "../etcdctl/context.js";
import { Killed } from "../etcdctl/errors.js";

export class Job {
  /** The number in the background, as in %1, and the value of $!. Undefined in the foreground. */
  number;
  processId;
  /** A promise of the exit status. */
  done;
  #skips = 0;

  constructor(shell, command) {
    Object.assign(this, { shell, command, context: new Context(shell.cluster) });
  }

  /** Cancels everything that waits. A command that then cleans up does so in the new context. */
  kill(signal) {
    const ended = this.context;
    this.context = new Context(this.shell.cluster);
    ended.cancel(new Killed(signal));
  }

  get isSkipping() {
    return this.#skips > 0;
  }

  /** Runs `work`, during which simulated time may pass as fast as possible. */
  async skipping(work) {
    this.#skips++;
    this.shell.onChange();
    try {
      return await work();
    } finally {
      this.#skips--;
      this.shell.onChange();
    }
  }
}
