// The prompt's output and its input line, with the history and a terminal's control keys.
import { _ } from "../../../../drawing/language.js";
import { make } from "../../../play/js/dom.js";

const MAX_LINES = 1000;
const TABLE_ROW = /^[+|┌│├└]/; // such a line scrolls, whereas other lines wrap

export class Console {
  #history = [];
  #recalled = 0; // a position in the history, or its length while the field has a new line
  #draft = "";
  #isScrollDue = false;

  /** `onEnter(text)` gets each line, and `keys` maps a letter to the action of Ctrl and it. */
  constructor(onEnter, keys) {
    this.output = make("div", { class: "prompt-output", role: "log", "aria-label": _("Output") });
    this.output.tabIndex = 0;
    this.sign = make("span", { "aria-hidden": "true" });
    this.field = make("input", {
      ...{ autocomplete: "off", autocapitalize: "off", autocorrect: "off", spellcheck: "false" },
      enterkeyhint: "send",
      onkeydown: (event) => this.#onKey(event, keys),
      onpaste: (event) => this.#onPaste(event, onEnter),
    });
    const onsubmit = (event) => {
      event.preventDefault();
      onEnter(this.take());
    };
    const line = make("form", { class: "prompt-line", onsubmit }, this.sign, this.field);
    this.element = make("div", { class: "prompt-console", translate: "no" }, this.output, line);
    // On a touch screen, the focus would open the keyboard.
    this.output.addEventListener("pointerup", ({ pointerType }) => {
      if (pointerType === "mouse" && !String(getSelection())) this.field.focus();
    });
  }

  /** Empties the field, and returns what it had. */
  take() {
    const { value } = this.field;
    this.field.value = "";
    this.#recalled = this.#history.length;
    return value;
  }

  /** Appends a line of the shell's output, or clears the output. */
  print({ kind, text, prompt = "" }) {
    const { output } = this;
    if (kind === "clear") return output.replaceChildren();
    const isEntered = kind === "typed" || kind === "queued";
    if (!this.#isScrollDue) this.#keepEndInView(isEntered);
    const classes = `is-${kind}${TABLE_ROW.test(text) ? " is-table" : ""}`;
    const sign = prompt ? make("span", {}, prompt) : null;
    // Without the break, a copy of the output would lack its empty lines.
    output.append(make("div", { class: classes }, sign, text || make("br")));
    if (output.childElementCount > MAX_LINES) output.firstChild.remove();
    if (!isEntered || !text.trim() || text === this.#history.at(-1)) return;
    this.#recalled = this.#history.push(text);
  }

  draw({ state, prompt }) {
    const labels = { password: _("Password"), input: _("Input for the command") };
    this.sign.textContent = prompt;
    if (state === "stopped" && this.field.type === "password") this.take();
    this.field.type = state === "password" ? "password" : "text";
    this.field.setAttribute("aria-label", labels[state] ?? _("Command"));
    const hints = { ready: _("Type a command, or help"), busy: _("Running. Ctrl-C stops it.") };
    this.field.placeholder = hints[state] ?? labels[state] ?? "";
  }

  /** Scrolls once for many lines. Output leaves a reader who has scrolled up in that place. */
  #keepEndInView(isForced) {
    const { scrollHeight, scrollTop, clientHeight } = this.output;
    const isAtEnd = scrollHeight - scrollTop - clientHeight < 40;
    this.#isScrollDue = true;
    requestAnimationFrame(() => {
      this.#isScrollDue = false;
      if (isForced || isAtEnd) this.output.scrollTo(0, this.output.scrollHeight);
    });
  }

  #onKey(event, keys) {
    if (event.isComposing || event.altKey || event.metaKey || event.shiftKey) return;
    const { field } = this;
    const step = { ArrowUp: -1, ArrowDown: 1 }[event.key];
    const letter = event.key.toLowerCase(); // because of Caps Lock
    // Ctrl-C still copies a selection, and the other keys keep their meaning in a line of text.
    const isEditing = letter === "c" ? field.selectionStart < field.selectionEnd : field.value;
    if (event.ctrlKey && keys[letter] && !isEditing) keys[letter]();
    else if (step && field.type === "text") this.#recall(step);
    else return;
    event.preventDefault();
  }

  #recall(step) {
    if (this.#recalled === this.#history.length) this.#draft = this.field.value;
    this.#recalled = Math.max(0, Math.min(this.#history.length, this.#recalled + step));
    this.field.value = this.#history[this.#recalled] ?? this.#draft;
  }

  /** As in a terminal, complete lines are entered, and the rest stays in the field. */
  #onPaste(event, onEnter) {
    const pasted = event.clipboardData.getData("text");
    if (!/[\r\n]/.test(pasted)) return;
    event.preventDefault();
    const { selectionStart, selectionEnd } = this.field;
    const old = this.take();
    const text = old.slice(0, selectionStart) + pasted + old.slice(selectionEnd);
    const lines = text.split(/\r\n?|\n/);
    this.field.value = lines.pop();
    for (const line of lines) onEnter(line);
  }
}
