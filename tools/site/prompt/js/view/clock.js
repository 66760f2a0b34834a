// Advances a cluster's simulated time at the speed of real time. While its element is out of sight
// or the tab is hidden, the clock stops and has no timer.

const MIN_STEP_MS = 25;
const MAX_STEP_MS = 1000; // a page that was blocked for longer does not catch up

/** The pause before the next step. It grows after the reader's input, because waking costs CPU. */
const pauseAfter = (idleMs) => Math.max(MIN_STEP_MS, Math.min(idleMs / 16, MAX_STEP_MS));

export class Clock {
  #isSeen = false;
  #isRunning = false;
  #owedMs = 0;
  #lastInput = performance.now();
  #wake = () => {};

  /** `onTick()` follows each step, and `onHalt(error)` the end of the simulation. */
  constructor(element, { onTick, onHalt }) {
    Object.assign(this, { onTick, onHalt });
    new IntersectionObserver((entries) => {
      this.#isSeen = entries.at(-1).isIntersecting;
      this.#run();
    }).observe(element);
    document.addEventListener("visibilitychange", () => this.#run());
  }

  /** From now on, advances the cluster of this shell. Null stops the clock. */
  follow(shell) {
    this.shell = shell;
    this.#owedMs = 0;
    this.#run();
  }

  /** Lets simulated time pass at full speed. */
  skip(milliseconds = MIN_STEP_MS) {
    this.#owedMs += milliseconds;
    this.#lastInput = performance.now();
    this.#wake();
  }

  async #run() {
    if (this.#isRunning) return;
    this.#isRunning = true;
    while (this.shell && this.#isSeen && !document.hidden) {
      const { shell } = this;
      try {
        await this.#step(shell);
        if (shell === this.shell) this.onTick();
      } catch (error) {
        if (shell === this.shell) this.onHalt(error);
      }
    }
    this.#isRunning = false;
  }

  async #step(shell) {
    if (shell.isWaiting) return shell.cluster.advance(MAX_STEP_MS, () => !shell.isWaiting);
    if (!this.#owedMs) {
      const began = performance.now();
      await new Promise((wake) => {
        this.#wake = wake;
        setTimeout(wake, pauseAfter(began - this.#lastInput));
      });
      this.#owedMs += Math.min(performance.now() - began, MAX_STEP_MS);
    }
    const milliseconds = Math.min(this.#owedMs, MAX_STEP_MS);
    this.#owedMs -= milliseconds;
    return shell.cluster.advance(milliseconds);
  }
}
