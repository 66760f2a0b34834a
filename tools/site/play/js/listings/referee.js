// Downloads a chapter's pack and the compiler, and runs the chapter's tests in workers.

import { _ } from "../../../../drawing/language.js";
import { unpack } from "../compiler/archive.js";
import { changing } from "../compiler/downloads.js";
import { CompilerReferee } from "../compiler/referee.js";
import { keep } from "../offline.js";
import { need, needCurrent } from "../products.js";
import { runTests } from "./tests.js";

/** Each `progress` gets {step, done, total, what}. */
export class ListingReferee extends CompilerReferee {
  /** Returns the pack. Under ./book read, the server builds it and the editor first. */
  async fetchPack(progress) {
    const { slug, pack } = this.exercise;
    const step = _("Building this chapter's tests (first time only)");
    const building = (how) => progress({ ...how, step });
    await Promise.all([keep(), need("scripts"), needCurrent(`listings/${slug}`, building)]);
    progress({ step: _("Fetching the editor") });
    return unpack(await changing.fresh(new URL(`../${pack}`, import.meta.url).href));
  }

  /** Compiles the edited `files`, and returns the result of `runTests`. */
  async test(files, options, progress, isWanted) {
    const question = { what: "build", pack: this.exercise.pack, files };
    const { pack, ...built } = await this.compiler.ask(question, progress, this);
    if (!isWanted()) throw new Error("stopped");
    const start = (bytes) => this.programOf(bytes, files);
    const tell = (done, total) =>
      progress({ step: _("Testing"), done, total, what: `${done} / ${total}` });
    return runTests(pack, built, { ...options, start, tell });
  }

  /** Stops the tests, but not the compiler, which may still be loading. */
  stopTests() {
    for (const program of this.programs) program.stop("stopped");
    this.programs.clear();
  }
}
