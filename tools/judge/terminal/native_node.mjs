// Runs the scenarios of Compose exercises in the terminal, with the native program `scenario`. It
// has the same interface as core.js in the page.

import { Stopped } from "../stopped.js";
import { FILE } from "../verdict.js";

const MAX_SECONDS = 20; // seconds

export class NativeNode {
  constructor(program) {
    this.program = program;
  }

  /** Returns {text}, the file with the nodes' actual output, or {complaint}, an error message. */
  async rewrite(text) {
    const { late, code, fell, said, left } = await this.program.run(
      { args: ["--rewrite", FILE], files: { [FILE]: text } },
      MAX_SECONDS,
    );
    if (late) return { complaint: `the scenario did not finish in ${MAX_SECONDS} s` };
    const stopped = /broken invariant: (.*)/.exec(said);
    if (stopped) throw new Stopped(stopped[1]);
    return code === 0
      ? { text: left[FILE] }
      : { complaint: said.trim() || fell || `the scenario ended with exit code ${code}` };
  }
}
