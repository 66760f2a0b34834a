// The lines of a printed session as buttons: one for the next line, and one beside each command.
import { _ } from "../../../../drawing/language.js";
import { button, make } from "../../../play/js/dom.js";

export const INTERRUPT = "^C";

/** Returns what the reader types, each line with the state in which the shell expects it. */
const stepsOf = ({ commands }) =>
  commands.flatMap(({ text, output, typed }, command) => [
    { text: text.replace(/\\\n\s*/g, ""), state: "ready", command },
    ...typed.map((at) => ({
      text: output[at],
      state: output[at] === INTERRUPT ? "busy" : "input",
    })),
  ]);

export class Steps {
  #steps;
  #next = 0;
  #answer; // the first block that is in the answer to a question

  /** `onLine(text)` types a line, and `onPrinted(text)` a command that was tapped in `blocks`. */
  constructor(session, blocks, { onLine, onPrinted }) {
    this.#steps = stepsOf(session);
    this.#answer = blocks.find((block) => block.closest("details.question"));
    this.label = make("span");
    this.line = make("code");
    const onClick = () => this.isDue && onLine(this.#steps[this.#next].text);
    this.element = button(this.label, onClick, { class: "prompt-next" });
    this.element.append(" ", this.line);
    for (const printed of blocks.flatMap((block) => [...block.querySelectorAll(".b-typed")])) {
      const at = this.#steps.findIndex(
        ({ command }) => command === Number(printed.dataset.command),
      );
      const { text } = this.#steps[at];
      const run = () => {
        this.#next = at;
        onPrinted(text);
      };
      const label = _("Run: {line}", { line: text });
      printed.after(button("", run, { class: "prompt-run", "aria-label": label }));
      printed.addEventListener("click", () => String(getSelection()) || run());
      printed.classList.add("is-runnable");
    }
  }

  /** Whether the reader has neither opened the session's answer nor run a line of it. */
  get isPredicting() {
    if (!this.#answer || this.#answer.closest("details.question").open) return false;
    const first = Number(this.#answer.querySelector(".b-typed").dataset.command);
    return this.#steps[this.#next]?.command <= first;
  }

  rewind() {
    this.#next = 0;
  }

  /** Moves on if the line that the shell has read, from the field or a button, is the next one. */
  notice(text) {
    if (text.trim() === this.#steps[this.#next]?.text.trim()) this.#next += 1;
  }

  /** `hasFailed` says whether the last command has ended with an error. */
  draw(state, hasFailed) {
    const steps = this.#steps;
    // A command may end before all its input. Later lines depend on it, so a failure is repeated.
    while (state === "ready" && steps[this.#next] && steps[this.#next].state !== state)
      this.#next += hasFailed ? -1 : 1;
    const step = steps[this.#next];
    const numbers = { number: this.#next + 1, count: steps.length };
    const names = { "": _("an empty line"), [INTERRUPT]: "Ctrl-C" };
    this.isDue = step?.state === state;
    this.element.setAttribute("aria-disabled", !this.isDue); // `disabled` would lose the focus
    this.label.textContent = step ? _("Run line {number} of {count}", numbers) : _("Your turn");
    this.line.textContent = step ? (names[step.text] ?? step.text) : _("Type any command above.");
  }
}
