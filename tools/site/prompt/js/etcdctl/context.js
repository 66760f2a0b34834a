// Cancellation and deadlines in simulated time, after Go's context. Every wait of a command goes
// through a Context, so that Ctrl-C ends the command wherever it is.
import { Failure } from "./errors.js";

const ENDED = new Failure("context canceled");

export class Context {
  /** The error that every wait throws, or null before the cancellation. */
  reason = null;
  #listeners = new Set();

  /** `clock` has `now` and `sleep`, both in milliseconds. */
  constructor(clock) {
    this.clock = clock;
  }

  cancel(reason) {
    this.reason ??= reason;
    for (const listener of this.#listeners) listener(this.reason);
    this.#listeners.clear();
  }

  /** Calls `listener` at the cancellation, and returns the function that removes it. */
  #onCancel(listener) {
    if (this.reason) listener(this.reason);
    else this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  wait(promise) {
    return new Promise((resolve, reject) => {
      const remove = this.#onCancel(reject);
      promise.finally(remove).then(resolve, reject);
    });
  }

  sleep(milliseconds) {
    return this.wait(this.clock.sleep(milliseconds));
  }

  /** Runs `work` with a child context that ends with it, or at the time `deadline`. */
  async within(work, deadline = Infinity) {
    const child = new Context(this.clock);
    const remove = this.#onCancel((reason) => child.cancel(reason));
    const expire = () => child.cancel(new Failure("context deadline exceeded"));
    if (deadline <= this.clock.now) expire();
    else if (deadline < Infinity) this.clock.sleep(deadline - this.clock.now).then(expire);
    try {
      return await work(child);
    } finally {
      remove();
      child.cancel(ENDED);
    }
  }
}
