// A reader at the page's prompt, for tests. BOOK_SERVER names the server's WebAssembly module.
import { readFileSync } from "node:fs";
import { Cluster } from "../js/cluster.js";
import { Shell } from "../js/shell/shell.js";

let compiled;

export class Reader {
  /** Everything that the shell has shown since the last `run`. */
  events = [];

  static async boot(session, options) {
    compiled ??= await WebAssembly.compile(readFileSync(process.env.BOOK_SERVER));
    const reader = new Reader();
    reader.cluster = await Cluster.load(compiled, options);
    reader.shell = new Shell(reader.cluster, { onOutput: (event) => reader.events.push(event) });
    await reader.shell.boot(session);
    return reader;
  }

  get lines() {
    return this.events.filter(({ kind }) => kind !== "typed").map(({ text }) => text);
  }

  get status() {
    return Number(this.shell.variables.get("?"));
  }

  /** Enters text, waits at most so many simulated milliseconds, and returns the new lines. */
  async run(text, patience = undefined) {
    this.events = [];
    this.shell.enter(text);
    await this.shell.settle(patience);
    if (this.shell.jobs.length) await this.cluster.advance(500);
    return this.lines;
  }

  async interrupt() {
    this.shell.interrupt();
    await this.shell.settle();
    return this.lines;
  }
}
