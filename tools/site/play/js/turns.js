// The player of a thread scene. It plays a recording until the reader chooses which thread runs
// next, and then reruns the program in the page with that schedule. See diagrams/scenes/scene.hpp.

import { _ } from "../../../drawing/language.js";
import { translateText } from "../../../drawing/texts.js";
import { BuildStatus } from "./build_status.js";
import { button, make } from "./dom.js";
import { fetched } from "./fetched.js";
import { needCurrent } from "./products.js";
import { Recorded, sentences } from "./recorded.js";
import { Recording } from "./recording.js";

const MAX_SECONDS = 10; // seconds
const near = (name) => new URL(name, import.meta.url);

/** Loads the scenes' program, when the reader first changes the schedule. */
async function program() {
  const [{ unpack }, { changing }, { Program }] = await Promise.all([
    import("./compiler/archive.js"),
    import("./compiler/downloads.js"),
    import("./compiler/program.js"),
  ]);
  const pack = await changing.fresh(near("compiler/threads.tar.gz").href);
  return new Program(
    unpack(pack).files.get("threads.wasm"),
    () => new Worker(near("compiler/runner.js"), { type: "module" }),
  );
}

/** Puts a player into a <raft-scene>. */
export async function enliven(scene) {
  const trace = await fetched(`scenes/${scene.getAttribute("name")}.json`, "json");
  return new Turns(scene, new Run(trace, sentences(scene)));
}

/** A program's trace, with the thread that ran at each event and the threads that were runnable. */
class Run extends Recording {
  nameOf(lane) {
    return translateText(this.lanes.get(lane).label);
  }

  /** The other lanes that were runnable at this position. */
  others(position) {
    const { turns, could } = this.trace;
    return (could[position] ?? []).filter((id) => this.lanes.has(id) && id !== turns[position]);
  }
}

class Turns extends Recorded {
  constructor(scene, run) {
    super(scene, run);
    this.whole = run;
  }

  isWhole() {
    return this.run === this.whole;
  }

  reason() {
    return this.scene.getAttribute("turns");
  }

  below() {
    this.next = make("div", { class: "play-does", role: "group", "aria-label": _("Who goes on") });
    this.told = make("span", { role: "status" });
    return [this.next, ...super.below()];
  }

  show(position) {
    super.show(position);
    const held = this.next.contains(document.activeElement);
    const others = this.run.others(position);
    this.next.replaceChildren(
      ...(others.length ? [_("Or run another thread next:"), " "] : []),
      ...others.map((id) => button(this.run.nameOf(id), () => this.take(id))),
      ...(this.isWhole() ? [] : [button(_("As in the book"), () => this.#become(this.whole, 0))]),
      this.told,
    );
    if (held) this.next.querySelector("button")?.focus();
  }

  /** Runs this lane next, and then continues with any runnable lane. */
  async take(lane) {
    const { position } = this.controls;
    const run = await this.#played([...this.run.trace.turns.slice(0, position), lane]);
    if (run?.trace.turns[position] === lane) await this.#become(run, position + 1);
    else if (run)
      this.told.textContent = _("{who} cannot continue until another thread has run.", {
        who: this.run.nameOf(lane),
      });
  }

  /** Runs the program with this schedule. Returns undefined if it cannot run in this browser. */
  async #played(turns) {
    this.controls.pause();
    this.told.textContent = "";
    try {
      if (!this.program && !(await this.#load())) return undefined;
      const done = await this.program.run({ args: [this.name, turns.join(" ")] }, MAX_SECONDS);
      if (done.code !== 0)
        throw new Error(done.late ? _("it did not end") : done.fell || done.said);
      return new Run(JSON.parse(done.said));
    } catch ({ message }) {
      this.told.textContent = _("The program can't run here ({message}).", { message });
      return undefined;
    }
  }

  /** Has the program built and fetches it. False if an earlier click is already waiting for it. */
  async #load() {
    if (this.status) return false;
    this.status = new BuildStatus();
    try {
      await this.status.run(_("Compiling the program for this page …"), (onProgress) =>
        needCurrent("threads", (step) => {
          if (!this.status.box.isConnected) this.next.after(this.status.box);
          onProgress(step);
        }),
      );
      this.program = await program();
      return true;
    } finally {
      this.status.box.remove();
      this.status = undefined;
    }
  }

  /** Switches to a run, and draws it, because the page's picture shows only the book's schedule. */
  async #become(run, position) {
    const { Drawn } = await import("./drawn.js");
    this.run = run;
    const box = make("div", {
      class: "scene-view scene-now",
      style: this.box.getAttribute("style"),
    });
    this.box.replaceWith(box);
    this.box = box;
    this.picture = new Drawn(
      box,
      `${this.name}-turns`,
      () => this.run,
      (row) => this.read(row),
    );
    this.controls.set(position, run.length);
  }

  /** Restores a shared run, whose first line is the reader's schedule. */
  async restore({ at, lines }) {
    this.begin(Math.min(at, this.run.length));
    const run = lines.length && (await this.#played(lines[0].split(" ")));
    if (run) await this.#become(run, Math.min(at, run.length));
  }

  done() {
    return this.isWhole() ? [] : [this.run.trace.turns.join(" ")];
  }
}
