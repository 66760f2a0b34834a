// On pages with exercises that can be judged here, and only there. What judges them is fetched when
// the reader goes into an editor, or asks for one; without it there is the brief, and the
// terminal's command.

import { _, joinSentences } from "../../../../drawing/language.js";
import { among, make } from "../dom.js";
import { Panel } from "./panel.js";
import { Card } from "./card.js";
import { Dock, wide } from "./dock.js";
import { Offer } from "./offer.js";
import { Audience, Player, Reader } from "./referee.js";
import { scriptPanel } from "./script.js";
import { withSeed } from "./seed.js";
import { isUnavailable } from "./supplies.js";
import { TextEditor } from "./text_editor.js";
import { inTheTerminal } from "./texts.js";
import { WorkBox } from "./work_box.js";

const canChangeStacks = "Suspending" in (globalThis.WebAssembly ?? {}); // see compiler/stacks.js
const worker = () => new Worker(new URL("worker.js", import.meta.url), { type: "module" });
const REFEREES = {
  predict: (exercise) => new Reader(exercise),
  compose: (exercise) => (exercise.pack ? new Audience(exercise) : new Player(exercise, worker)),
};

/** The editor and the compiler for C++. */
async function compilerPanel(place, card) {
  const [{ CodeEditor }, { CompilerReferee }] = await Promise.all([
    import("./code_editor.js"),
    import("../compiler/referee.js"),
  ]);
  const dock = new Dock(place, _("Editor"));
  if (wide.matches) {
    dock.open();
    card.article.scrollIntoView();
  }
  const panel = new Panel(dock.body, card, new CompilerReferee(card.exercise), CodeEditor);
  dock.head.append(panel.editor.head);
  panel.prepare();
  panel.editor.focus();
}

class RaftExercise extends HTMLElement {
  #hasStarted = false;
  #commands;

  connectedCallback() {
    if (this.#hasStarted) return; // "Write it yourself" has moved the exercise
    this.#hasStarted = true;
    const exercise = JSON.parse(this.querySelector("script").textContent);
    if (exercise.kind !== "predict" && !(globalThis.Worker && globalThis.WebAssembly))
      return this.classList.add("still");
    if (exercise.threads && !canChangeStacks)
      return this.#refer(
        _("This browser can't run programs with threads, but a current Chrome on a computer can."),
        exercise,
      );
    if (exercise.kind === "step") return this.#openStep(exercise);
    const article = this.closest("article.exercise");
    const card = new Card(article, withSeed(exercise, article));
    if (exercise.task) scriptPanel(this, card);
    else if (exercise.kind in REFEREES)
      new Panel(this, card, REFEREES[exercise.kind](exercise), TextEditor);
    else if (location.protocol === "file:") this.#hasNoServer();
    else new Offer(this, card, () => compilerPanel(this, card));
    if (!card.exercise.seed && !this.querySelector(".ex-unserved")) this.#foldCommands();
    this.classList.add("alive");
    isUnavailable(exercise).then((unavailable) => {
      if (unavailable)
        this.#refer(_("This copy of the book cannot grade this exercise in the page."), exercise);
    });
  }

  /** The commands for the terminal stay open only if the exercise cannot be solved in the page. */
  #foldCommands() {
    const summary = make("summary", {}, _("Solve it in a terminal"));
    const parts = this.parentElement.querySelectorAll(":scope > :is(.highlight-console, .b-where)");
    this.#commands = make("details", { class: "fold" }, summary, ...parts);
    this.after(this.#commands);
  }

  async #openStep(exercise) {
    if (await isUnavailable(exercise))
      return this.#refer(
        _("This copy of the book cannot grade this exercise in the page."),
        exercise,
      );
    if (location.protocol === "file:") {
      new Card(this.closest("article.exercise"), exercise);
      this.#hasNoServer();
    } else new (await import("../evening/workbench.js")).Workbench(this, exercise).open();
    this.classList.add("alive");
  }

  #hasNoServer() {
    const folder = decodeURIComponent(new URL("../../..", import.meta.url).pathname);
    const words = _(
      "To compile here, the page needs a server: run {command} in {folder}, and open the address that it prints.",
    );
    const command = make("code", {}, "python3 -m http.server -b 127.0.0.1");
    const blanks = { command, folder: make("code", {}, folder) };
    this.append(make("p", { class: "ex-small ex-unserved" }, ...among(words, blanks)));
  }

  /** Replaces the editor with a reason and the command for the terminal. */
  #refer(reason, exercise) {
    const words = make("p", { class: "ex-small" }, joinSentences(reason, inTheTerminal(exercise)));
    this.replaceChildren(this.querySelector("script"), words);
    if (this.#commands) this.#commands.open = true;
    this.classList.add("alive");
  }
}

customElements.define("raft-exercise", RaftExercise);
customElements.define("raft-work", WorkBox);
