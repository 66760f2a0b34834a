// The prompt of an exercise. It shows a run of the answer, and appends each typed line to the
// answer. It has no clock: see replay/run.js.
import { _, translated } from "../../../../drawing/language.js";
import { FILE } from "../../../../judge/verdict.js";
import { button, make } from "../../../play/js/dom.js";
import { casesOf, excessOf, play } from "../replay/check.js";
import { END_OF_INPUT, INTERRUPT } from "../replay/run.js";
import { Console } from "./console.js";
import { Members } from "./members.js";
import { Paths } from "./paths.js";

const SHOWN_STORIES = 3;

/** Returns the path of one request, with its chart open. */
export function pathOf(story) {
  const paths = new Paths();
  paths.draw({ stories: [story] }, false);
  paths.open(story);
  return make("div", { class: "cluster prompt prompt-blamed" }, paths.element);
}

export class ExercisePrompt {
  #run = null;
  #script = null; // the text that `#run` has run
  #shownCount = 0; // of the run's lines of output
  #queue = Promise.resolve();

  constructor(module, exercise, editor) {
    Object.assign(this, { module, exercise, editor, cases: [...casesOf(exercise)] });
    const keys = { c: () => this.#type(INTERRUPT), d: () => this.#type(END_OF_INPUT) };
    this.console = new Console((line) => this.#type(line), keys);
    this.cards = make("div");
    this.paths = new Paths();
    this.status = make("p", { class: "prompt-status", role: "status" });
    const options = this.cases.map(({ title = "" }) => make("option", {}, translated(title)));
    this.choice = make("select", { onchange: () => this.replay() }, ...options);
    this.element = make(
      "div",
      { class: "cluster prompt", role: "group", "aria-label": _("etcdctl prompt") },
      options.length > 1 ? make("label", { class: "prompt-case" }, _("Case"), this.choice) : null,
      ...[this.cards, this.console.element],
      make(
        "div",
        { class: "cluster-bar" },
        ...[button("Ctrl-C", keys.c), button(_("Run the answer again"), () => this.replay())],
        this.status,
      ),
      this.paths.element,
    );
  }

  replay() {
    return this.#enqueue(() => this.#replay());
  }

  /** Shows the run on which a verdict about `script` rests. */
  show(run, script) {
    this.#enqueue(() => this.#use(run, script));
  }

  /** Says whether the cards and the output belong to the answer as it is now. */
  drawStatus() {
    this.status.textContent =
      this.#script === this.editor.files[FILE]
        ? _("Each line that you enter is added to answer.txt.")
        : _("answer.txt has changed, and runs again before your next command.");
  }

  #enqueue(work) {
    this.#queue = this.#queue.then(work).catch(({ message }) => {
      this.#script = null;
      this.console.print({ kind: "err", text: message });
    });
    return this.#queue;
  }

  async #replay() {
    const script = this.editor.files[FILE];
    if (excessOf(script)) throw new Error(excessOf(script));
    const situation = this.cases[this.choice.selectedIndex];
    this.status.textContent = _("Starting the servers …");
    this.#use(await play(this.module, this.exercise, situation, script), script);
  }

  #use(run, script) {
    [this.#run, this.#script, this.#shownCount] = [run, script, 0];
    this.#select(run.situation);
    this.members = new Members(run.cluster, (line) => this.#type(line, true));
    this.cards.replaceChildren(this.members.element);
    this.cards.classList.toggle("is-faultless", Boolean(run.task.refusal?.("crash", [])));
    this.console.output.replaceChildren();
    this.#draw();
  }

  /** A verdict may rest on one of the task's further cases, which then joins the list. */
  #select(situation) {
    let at = this.cases.findIndex(({ title }) => title === situation.title);
    if (at < 0) {
      at = this.cases.length;
      this.choice.append(make("option", {}, situation.title));
    }
    this.cases[at] = situation;
    this.choice.selectedIndex = at;
  }

  /** The command of a card's button must not become the input of another command. */
  #type(line, isCommand = false) {
    this.#enqueue(async () => {
      if (this.#script !== this.editor.files[FILE] || this.#run.isFinished) await this.#replay();
      const { state } = this.#run.shell;
      const isIncomplete = state !== "ready" && state !== "busy";
      const isIdle = line === INTERRUPT ? state === "ready" : !line.trim() && !isIncomplete;
      if (isIdle || this.#run.abort) return;
      for (const each of isCommand && isIncomplete ? [INTERRUPT, line] : [line]) {
        this.editor.append(each);
        this.#script = this.editor.files[FILE];
        this.drawStatus();
        await this.#run.enter(each);
      }
      this.#draw();
    });
  }

  #draw() {
    const { output, looks, shell, cluster, task } = this.#run;
    for (const line of output.slice(this.#shownCount)) this.console.print(line);
    this.#shownCount = output.length;
    this.console.draw(shell);
    if (shell.state === "busy")
      this.console.field.placeholder = _("Still running. Type a command, or press Ctrl-C.");
    const isDead = ({ name }) => Boolean(task.refusal?.("start", [name]));
    this.members.draw(looks.map((look) => ({ ...look, isDead: isDead(look) })));
    this.paths.draw({ stories: cluster.recorder.stories.slice(-SHOWN_STORIES) }, false);
    this.drawStatus();
  }
}
