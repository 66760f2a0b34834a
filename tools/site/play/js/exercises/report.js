// What stands below an editor: what is under way, the verdict, where things are wrong, what was
// said.

import { _, ngettext, translated, withRemark } from "../../../../drawing/language.js";
import { aboutLibrary } from "../compiler/library.js";
import { button, make } from "../dom.js";

const GREEN = /^✓/;
const RED = /^✗/;
const LARGE = 100000; // from here on, numbers are bytes that a reader waits for
const MAX_OUTPUT_CHARACTERS = 150000; // of all tests together

export class Report {
  /** goTo(file, line, column) leads into the editor. */
  constructor(exercise, goTo) {
    const { pack, task, files, reads = {} } = exercise;
    const title = translated(exercise.title);
    const output = task ? _("Output of the run") : _("Output of the nodes");
    const said = pack ? _("What the program printed") : output;
    Object.assign(this, { goTo, known: Object.keys({ ...files, ...reads }) });
    this.outcome = make("p", { class: "ex-outcome", role: "status" });
    this.bar = make("progress", { "aria-label": title, max: 1 });
    this.amount = make("span", { class: "ex-small", "aria-hidden": "true" });
    this.busy = make("div", { class: "ex-busy", hidden: true }, this.bar, this.amount);
    this.lines = make("pre", {
      class: "ex-lines",
      role: "region",
      "aria-label": _("Verdict: {title}", { title }),
      tabindex: "0",
      hidden: true,
    });
    this.rest = make("pre", {
      role: "region",
      "aria-label": _("Remaining failures: {title}", { title }),
      tabindex: "0",
    });
    this.count = make("summary", {});
    this.fold = make("details", { class: "ex-rest", hidden: true }, this.count, this.rest);
    this.said = make("pre", {
      role: "region",
      "aria-label": withRemark(said, title),
      tabindex: "0",
    });
    this.heard = make(
      "details",
      { class: "ex-said", hidden: true },
      make("summary", {}, said),
      this.said,
    );
    this.order = make("div", { hidden: true });
    this.why = make("div", { class: "ex-why" });
    this.parts = [
      make("div", { class: "ex-now" }, this.outcome, this.busy),
      this.lines,
      this.why,
      this.fold,
      this.order,
      this.heard,
    ];
  }

  /**
   * A step of what is under way; its words are told when they change, the amounts are only shown.
   */
  step({ step, done, total, what = "" } = {}) {
    if (this.outcome.textContent !== `${step} …`) this.show(`${step} …`);
    this.busy.hidden = false;
    if (total > 0) this.bar.value = Math.min(done / total, 1);
    else this.bar.removeAttribute("value");
    this.amount.textContent =
      total >= LARGE
        ? _("{done} of {total} MB", { done: megabytes(done), total: megabytes(total) })
        : what;
  }

  show(outcome, { lines = [], fold, said = "", diagnostics = [], order } = {}) {
    this.busy.hidden = true;
    this.outcome.textContent = outcome;
    this.why.replaceChildren();
    const { from, to, count } = fold ?? { from: 0, to: 0 };
    const open = [...lines.slice(0, from), ...lines.slice(to), ...unnamed(diagnostics, lines)];
    open.push(...aboutLibrary(diagnostics));
    this.lines.hidden = open.length === 0;
    this.lines.replaceChildren(...this.#coloured(open));
    Object.assign(this.fold, { hidden: !fold, open: false });
    this.count.textContent = ngettext("{count} more failure", "{count} more failures", count);
    this.rest.replaceChildren(...this.#coloured(lines.slice(from, to)));
    this.#draw(order);
    this.heard.hidden = said === "";
    const half = MAX_OUTPUT_CHARACTERS / 2;
    this.said.textContent =
      said.length > MAX_OUTPUT_CHARACTERS
        ? `${said.slice(0, half)}\n…\n${said.slice(-half)}`
        : said;
  }

  /** Shows a copy of the solution's explanation, if there is one, until the next result. */
  explain(explanation) {
    this.why.replaceChildren(...(explanation?.cloneNode(true).children ?? []));
  }

  #coloured(lines) {
    return lines.map((text) =>
      make(
        "span",
        { class: GREEN.test(text) ? "ex-good" : RED.test(text) ? "ex-bad" : null },
        ...this.#linked(text),
        "\n",
      ),
    );
  }

  /** The picture's scripts come when there is something to draw. */
  async #draw(order) {
    this.drawn = order;
    this.order.hidden = true;
    if (!order) return;
    const { orderShown } = await import("./order.js");
    if (this.drawn !== order) return; // meanwhile there is another verdict
    this.order.hidden = false; // a picture is fitted to its place
    this.order.replaceChildren(orderShown(order, `order-${this.outcome.closest("[id]").id}`));
  }

  /** A line's text, with places in the reader's files as buttons that lead there. */
  #linked(text) {
    const pieces = text.split(/([\w.\x2f-]+:\d+(?::\d+)?)/);
    return pieces.map((piece, i) => {
      const [file, line, column = "1"] = i % 2 ? piece.split(":") : [];
      if (!this.known.includes(file)) return piece;
      return button(piece, () => this.goTo(file, Number(line), Number(column)), {
        class: "ex-place",
        title: _("Go to that line"),
      });
    });
  }
}

const megabytes = (bytes) => Math.round(bytes / 1e6);

/** Places that no line of the verdict names. */
function unnamed(diagnostics, lines) {
  const places = new Set(lines.flatMap((text) => text.match(/[\w.\x2f-]+:\d+/g) ?? []));
  return diagnostics
    .filter(({ file, line }) => !places.has(`${file}:${line}`))
    .map(
      ({ file, line, column, severity, message }) =>
        `    ${file}:${line}:${column}: ${severity}: ${message}`,
    );
}
