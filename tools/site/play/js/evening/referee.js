// Checks a step of "Raft in an evening": compiles the reader's file, and runs raftcheck on it.

import { _, ngettext } from "../../../../drawing/language.js";
import { diagnostics } from "../../../../judge/explain.js";
import { CompilerReferee } from "../compiler/referee.js";
import { compileErrors } from "./compile_errors.js";
import { Sandbox, Silent } from "./sandbox.js";

export const SOURCE = "raft.cpp";
const PACK = "compiler/evening.tar.gz"; // see tools/book/wasm/evening.py

/** What the compiler gets besides the pack. */
export const sourcesOf = (text, { number }) => ({
  [`code/${SOURCE}`]: text,
  "code/step.hpp": `#define STEP ${number}\n`,
});

function describe({ done, total, events }) {
  if (events === undefined) return { step: _("Testing"), done, total, what: `${done} / ${total}` };
  const what = ngettext("{count} event", "{count} events", events);
  return { step: _("Found a failure. Shortening the run"), what };
}

export class StepReferee extends CompilerReferee {
  #sandbox = new Sandbox();

  /** `onStart` is called when a check begins. */
  constructor(exercise, onStart) {
    super(exercise);
    this.onStart = onStart;
  }

  /**
   * Compiles the starter and discards the result. A browser translates the compiler's
   * functions when they are first called, so the first compilation takes much longer than the next.
   */
  async warmUp(onProgress) {
    await this.#build(this.exercise.files, () => onProgress({ step: _("Starting the compiler") }));
  }

  #build(files, onProgress) {
    const sources = sourcesOf(files[SOURCE], this.exercise.step);
    return this.compiler.ask({ what: "build", pack: PACK, files: sources }, onProgress, this);
  }

  /** {passed, lines, diagnostics}, with the `trace` of a failure or the `program` that passed. */
  async verdict(files, onProgress, onCompiled = () => {}) {
    const { step } = this.exercise;
    this.onStart();
    const built = await this.#build(files, onProgress);
    const output = built.said.replace(/^code\//gm, "");
    const marks = diagnostics(output).filter(({ file }) => file === SOURCE);
    const failed = (lines, more) => ({ passed: false, lines, diagnostics: marks, ...more });
    if (!built.programs)
      return failed([
        `✗ ${_("{file} does not compile", { file: SOURCE })}`,
        ...compileErrors(output),
      ]);
    onCompiled();
    const [{ bytes: program }] = built.programs;
    const tester = built.pack.files.get("tester.wasm");
    try {
      const { trace } = await this.#sandbox.ask(
        { what: "check", tester, program, step },
        (status) => onProgress(describe(status)),
      );
      if (trace) return failed(await this.#place(trace, program, files[SOURCE]), { trace });
      const count = step.schedules.length + step.runs;
      const line = _("Your node passed all {count} runs.", { count });
      return { passed: true, lines: [`✓ ${line}`], diagnostics: marks, program };
    } catch (error) {
      if (!(error instanceof Silent)) throw error;
      return failed([`✗ ${error.message}`, _("Look for a loop that never ends.")]);
    } finally {
      this.#sandbox.stop();
    }
  }

  /** The lines that say where the reader's code stopped. The report links them to the editor. */
  async #place({ title, failure }, program, text) {
    const offset = failure.accident?.offset;
    if (!offset) return [];
    const order = { what: "line", program, offsets: [offset], files: [SOURCE] };
    const { line } = await this.compiler.ask(order, () => {}, this);
    return line
      ? [`✗ ${SOURCE}:${line}: ${title}`, `    ${text.split("\n")[line - 1]?.trim()}`]
      : [];
  }

  cancel() {
    super.cancel();
    this.#sandbox.stop();
  }
}
