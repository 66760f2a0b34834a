// Runs a native program with limits on its time, memory and output. Each run has its own directory
// and process group, and both are removed afterwards.

import { spawn } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { MAX_TEST_MEGABYTES } from "../memory.js";
import { usedBytes } from "./memory.mjs";
import { explained } from "./place.mjs";

// The most bytes of output to keep, so that endless output cannot exhaust the memory.
const MAX_OUTPUT_BYTES = 10_000_000;
// LD_PRELOAD is split at spaces and colons, and the book's path may contain either.
const PRELOADED = "./preloaded.so";
const SIGNALS = {
  SIGABRT: "it aborted",
  SIGFPE: "it divided by zero",
  SIGILL: "illegal instruction; a function may have ended without returning a value",
  SIGKILL: "it was killed",
  SIGSEGV: "invalid memory access",
};
// The exit code with which tools/book/grading/launcher.py reports a timeout.
const TIMEOUT_CODE = 124;
const BUSY_FACTOR = 20; // the factor by which a busy machine may exceed the time limit
const POLL_MS = 10;
const BACKTRACE_MS = 200; // the time in which a stopped program may print its backtrace
const OUT_OF_MEMORY = `it used more than ${MAX_TEST_MEGABYTES} MB of memory, perhaps in an endless loop`;
const running = new Set();

/** Kills every program that is still running. */
export function endAll() {
  for (const child of running) end(child);
}

export class Program {
  /**
   * `first` are arguments that precede all others, and `preload` is a library to preload. If
   * `watched` is set, `path` is a launcher for that program; the launcher receives the time limit
   * and does not count time spent waiting for a processor. A crash is reported with its line in one
   * of the files `edited`.
   */
  constructor(path, first = [], preload = "", watched = "", edited = []) {
    Object.assign(this, { path, first, preload, watched, edited });
    this.reportAt = "report.json";
  }

  /**
   * Runs the program. Returns {code, fell, said, report, left}, where `left` has the final contents
   * of its files, or {late: true} after a timeout. `isOutOfMemory` is set if the memory limit
   * ended the program; a launcher enforces that limit itself.
   */
  async run({ args, files = {}, env = {} }, seconds) {
    const folder = mkdtempSync(join(tmpdir(), "book-"));
    try {
      for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
      if (this.preload) symlinkSync(this.preload, join(folder, PRELOADED));
      const done = await finished(
        spawn(this.path, [...this.first, ...args], {
          cwd: folder,
          env: {
            ...process.env,
            LC_ALL: "C.UTF-8",
            LANG: "C.UTF-8",
            ...(this.preload && { LD_PRELOAD: PRELOADED }),
            // An exception that GoogleTest catches has lost the location of its throw.
            ...(this.edited.length > 0 && { GTEST_CATCH_EXCEPTIONS: "0" }),
            ...(this.watched && { BOOK_SECONDS: seconds }),
            ...env,
          },
          stdio: ["ignore", "pipe", "pipe"],
          detached: true,
        }),
        this.watched ? seconds * BUSY_FACTOR : seconds,
        this.watched ? Infinity : MAX_TEST_MEGABYTES * 1e6,
      );
      if (this.watched && done.code === TIMEOUT_CODE) return { late: true, said: done.said };
      const left = Object.fromEntries(
        Object.keys(files).map((name) => [name, contents(join(folder, name))]),
      );
      return { ...this.#placed(done), left, report: contents(join(folder, this.reportAt)) };
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  }

  #placed(done) {
    return { ...done, ...explained(done, this.watched || this.path, this.edited) };
  }

  close() {} // a run leaves nothing to clean up
}

function contents(path) {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return null; // it was not written
  }
}

function finished(child, seconds, maxBytes) {
  running.add(child);
  const output = new Output();
  for (const stream of [child.stdout, child.stderr])
    stream.on("data", (bytes) => output.add(bytes));
  return new Promise((done) => {
    let exceeded;
    const meter = setInterval(() => {
      if (maxBytes === Infinity || usedBytes(child.pid) <= maxBytes) return;
      exceeded = { fell: OUT_OF_MEMORY, isOutOfMemory: true };
      clearInterval(meter);
      clearTimeout(clock);
      end(child, "SIGUSR2"); // see tools/book/exercises/backtrace.cpp
      clock = setTimeout(() => finish({ code: null }), BACKTRACE_MS);
    }, POLL_MS);
    const finish = (result) => {
      clearInterval(meter);
      clearTimeout(clock);
      running.delete(child);
      end(child);
      done({ ...result, ...exceeded, said: output.text });
    };
    let clock = setTimeout(() => finish({ late: true }), seconds * 1000);
    child.on("error", (error) => finish({ code: 127, fell: error.message }));
    child.on("close", (code, signal) =>
      finish({ code, fell: signal ? (SIGNALS[signal] ?? `it was ended by ${signal}`) : "" }),
    );
  });
}

/** Kills the program's whole process group. */
function end(child, signal = "SIGKILL") {
  try {
    process.kill(-child.pid, signal);
  } catch {
    /* The group has already exited. */
  }
}

/** Collects the beginning of a program's output, and counts the remaining bytes. */
class Output {
  constructor() {
    Object.assign(this, { parts: [], size: 0 });
  }

  add(bytes) {
    this.size += bytes.length;
    if (this.size <= MAX_OUTPUT_BYTES) this.parts.push(bytes);
  }

  get text() {
    const kept = Buffer.concat(this.parts).toString("utf8");
    return this.size > MAX_OUTPUT_BYTES
      ? `${kept}\n… ${this.size - MAX_OUTPUT_BYTES} more bytes of output are left out`
      : kept;
  }
}
