// One node that runs the reader's code as a process. It has the interface of ReaderNode in
// js/evening/node.js, except that `step` is asynchronous.

import { spawn } from "node:child_process";
import { setImmediate } from "node:timers/promises";
import { crashIn } from "../../../judge/terminal/place.mjs";
import { crashed, endless, misuseIn, withoutMisuse } from "../js/evening/accidents.js";

const STEP_TIMEOUT_MS = 10_000;
const TOTAL_TIMEOUT_MS = 300_000;
const BACKTRACE_TIMEOUT_MS = 2000;
/** Of one step's output: what is kept at each end of the printed text, and what is endless. */
const MAX_KEPT_BYTES = 4000;
const ENDLESS_OUTPUT_BYTES = 4 << 20;
const SIGNALS = {
  SIGSEGV: "invalid memory access",
  SIGFPE: "it divided by zero",
  SIGABRT: "it aborted",
};

export class ProcessNode {
  #child;
  #deadline = performance.now() + TOTAL_TIMEOUT_MS;

  printed = "";
  accident;
  /** The lines that the node has read since its last start, for a debugger. */
  inputs = [];

  /** With `preload`, the library of backtrace.cpp, an accident has a function and a line. */
  constructor(command, preload) {
    Object.assign(this, { command, preload });
  }

  restart() {
    this.#child?.kill("SIGKILL");
    for (const stream of this.#child?.stdio ?? []) stream.destroy();
    this.#child = undefined;
  }

  async step(bytes) {
    const line = Buffer.from(bytes).toString();
    if (line.includes('"type":"init"')) this.inputs = [];
    this.inputs.push(line);
    this.#child ??= this.#start();
    const timeout = Math.min(STEP_TIMEOUT_MS, this.#deadline - performance.now());
    const result = await exchange(this.#child, line, timeout);
    this.printed = result.printed;
    this.accident = undefined;
    if (result.isDone) return Buffer.from(result.output);
    this.accident = this.#explain(result);
    this.restart();
    return Buffer.alloc(0);
  }

  #start() {
    const [program, ...words] = this.command;
    const env = { ...process.env, ...(this.preload && { LD_PRELOAD: this.preload }) };
    const child = spawn(program, words, { env });
    child.stdin.on("error", () => {}); // the end of the process is reported instead
    for (const stream of [child.stdout, child.stderr]) stream.setEncoding("utf8");
    return child;
  }

  #explain({ printed, isEndless }) {
    const { said, reason, frames } = crashIn(printed, this.preload && this.command[0]);
    this.printed = withoutMisuse(said).trimEnd();
    const own = frames.filter(({ location }) => /(^|\/)raft\.cpp:[1-9]/.test(location));
    const calls = own.map(({ name }) => name);
    const why = reason ?? SIGNALS[this.#child.signalCode] ?? "the program ended";
    const accident = isEndless ? endless(calls) : (misuseIn(printed, calls) ?? crashed(why, calls));
    return { ...accident, line: own[0] && Number(/raft\.cpp:(\d+)/.exec(own[0].location)[1]) };
  }
}

/** Writes a line, and waits until the process has finished its step, has ended, or is too slow. */
async function exchange(child, line, timeout) {
  const result = { output: "", printed: "", isDone: false, isEndless: false };
  let timer;
  let bytes = 0;
  await new Promise((finish) => {
    const interrupt = () => {
      if (result.isEndless) return;
      result.isEndless = true;
      child.kill("SIGABRT");
      clearTimeout(timer);
      timer = setTimeout(finish, BACKTRACE_TIMEOUT_MS);
    };
    timer = setTimeout(interrupt, timeout);
    child.on("close", finish);
    child.stdout.on("data", (text) => {
      if ((bytes += text.length) > ENDLESS_OUTPUT_BYTES) return interrupt();
      result.output += text;
      result.isDone =
        !result.isEndless && text.endsWith("\n") && result.output.includes('"type":"done"');
      if (result.isDone) finish();
    });
    child.stderr.on("data", (text) => {
      if ((bytes += text.length) > ENDLESS_OUTPUT_BYTES) interrupt();
      const all = result.printed + text;
      result.printed =
        all.slice(0, MAX_KEPT_BYTES) + all.slice(MAX_KEPT_BYTES).slice(-MAX_KEPT_BYTES);
    });
    child.stdin.write(`${line}\n`);
  });
  await setImmediate(); // the printed text comes through another pipe
  clearTimeout(timer);
  child.removeAllListeners("close");
  for (const stream of [child.stdout, child.stderr]) stream.removeAllListeners("data");
  return result;
}
