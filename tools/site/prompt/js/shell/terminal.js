// The terminal between the reader and the shell: typed lines that wait, and output line by line.
import { wellFormed } from "../etcdctl/bytes.js";

const END_OF_INPUT = null;

export class Terminal {
  /** The `state` and `prompt` of the read that waits for a line, or null. */
  request = null;
  #lines = [];
  #shownCount = 0; // how many of the first lines `showQueued` has shown
  #wake = () => {};

  constructor({ onOutput, onChange }) {
    Object.assign(this, { onOutput, onChange });
  }

  enter(text) {
    for (const line of wellFormed(text)
      .replaceAll("\0", "")
      .split(/\r\n?|\n/))
      this.#lines.push(line);
    this.#deliver();
  }

  endInput() {
    this.#lines.push(END_OF_INPUT);
    this.#deliver();
  }

  #deliver() {
    this.request = null;
    this.#wake();
    this.onChange();
  }

  dropLines() {
    [this.#lines, this.#shownCount] = [[], 0];
  }

  /** Whether a line waits that the reader cannot see. */
  get hasHiddenLines() {
    return this.#lines.slice(this.#shownCount).some(Boolean);
  }

  /** Echoes the lines that wait for a command to read them. */
  showQueued() {
    for (const text of this.#lines.slice(this.#shownCount).filter(Boolean))
      this.onOutput({ kind: "queued", text });
    this.#shownCount = this.#lines.length;
  }

  /** Reads and echoes a line, like Pipe.readLine. `tidy` removes what is not part of the line. */
  async readLine(context, { state = "input", prompt = "", tidy = String } = {}) {
    try {
      while (!this.#lines.length) {
        const typed = new Promise((wake) => (this.#wake = wake));
        this.request = { state, prompt };
        this.onChange();
        await context.wait(typed);
      }
    } finally {
      this.request = null;
      this.onChange();
    }
    const line = this.#lines.shift();
    this.#shownCount = Math.max(0, this.#shownCount - 1);
    if (line === END_OF_INPUT) return "";
    this.onOutput({ kind: "typed", text: state === "password" ? "" : tidy(line), prompt });
    return `${tidy(line)}\n`;
  }

  /** Returns a writer that shows whole lines. Closing it shows the unfinished one. */
  writer(kind, job) {
    let rest = "";
    const show = (text) => this.onOutput({ kind, text: wellFormed(text), job: job.number });
    return {
      isTerminal: true,
      write(text) {
        const lines = (rest + text).split("\n");
        rest = lines.pop();
        lines.forEach(show);
      },
      close() {
        if (rest) show(rest);
        rest = "";
      },
    };
  }
}
