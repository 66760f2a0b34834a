// *Break it*, a panel of the playground: its nodes get a bug, and the reader has to make them break
// a promise. Until then they know a number, and no more.
//
// The module with the bugs is fetched when the panel is opened, or when a link names one of them.

import { _, inTurn, pgettext } from "../../../../drawing/language.js";
import { BuildStatus } from "../build_status.js";
import { button, make } from "../dom.js";
import { stateOf } from "../products.js";
import { bugs, nodeOf, numberIn } from "./bugs.js";
import { PROMISES, betrayal, historyOf } from "./judge.js";
import { found } from "./found.js";

const STYLE = new URL("broken.css", import.meta.url);
const TOLD = 4; // answers to clients that are in sight
const name = (number) => (number ? `bug-${number}` : "");

export function mount(playground) {
  document.head.append(make("link", { rel: "stylesheet", href: STYLE }));
  const panel = new Panel(playground);
  playground.name((asked) => panel.find(asked));
  playground.listen(() => panel.show());
  playground.place(panel.strip);
  playground.place(panel.box);
}

class Panel {
  #asked = 0;
  #judged = {}; // the run that was looked at last, how long it was, and what came of it

  constructor(playground) {
    this.playground = playground;
    this.choice = make("div", { class: "play-does", role: "group", "aria-label": _("Which bug") });
    this.promises = make("ul", { class: "broken-promises" });
    this.clients = make("span", {
      class: "broken-read",
      role: "group",
      "aria-label": _("Clients"),
    });
    this.answer = make("span", { class: "play-small" });
    this.told = make("ol", { class: "broken-told", "aria-label": _("What clients were told") });
    this.found = make("div", { class: "broken-found" });
    // It stays in sight while the reader looks at the nodes above.
    this.says = make("span", { role: "status" });
    this.see = button(_("What is the bug?"), () => this.found.scrollIntoView({ block: "center" }));
    this.strip = make(
      "div",
      { class: "broken-strip", hidden: true },
      this.says,
      this.see,
      this.clients,
    );
    this.game = make(
      "div",
      { hidden: true },
      make("div", { class: "broken-game" }, this.promises, this.told),
      this.found,
    );
    this.box = make(
      "details",
      { class: "broken", ontoggle: () => this.#opened() },
      make("summary", {}, _("Break it: these nodes can have a bug")),
      make(
        "div",
        { class: "play-inside" },
        make(
          "p",
          {},
          _(
            "Choose a number, and all three nodes have that bug. What it is, you learn when you have made them betray a promise.",
          ),
        ),
        this.choice,
        this.game,
      ),
    );
  }

  /** A link, or a button, asks for a bug. */
  async find(asked) {
    if (asked.startsWith("bug-")) this.box.open = true; // the panel shows the build's progress
    return nodeOf(asked);
  }

  async #opened() {
    if (!this.box.open || this.status) return this.show();
    this.status = new BuildStatus();
    this.choice.replaceChildren(this.status.box);
    if ((await stateOf("broken")) === "absent")
      return this.status.say(_("This copy of the book does not include the nodes with bugs."));
    this.list = await this.status.run(_("Compiling the nodes with bugs …"), bugs);
    this.choice.replaceChildren(
      ...this.list.map((bug, i) =>
        button(_("Bug {number}", { number: i + 1 }), () => this.#begin(i + 1)),
      ),
      button(_("No bug"), () => this.#begin(0)),
    );
    return this.show();
  }

  async #begin(number, lines = []) {
    await this.playground.restart(name(number));
    if (lines.length) this.playground.act(lines);
    this.show();
  }

  show() {
    this.strip.hidden = true;
    if (!this.box.open || !this.list) return;
    const { run } = this.playground;
    const number = numberIn(run);
    [...this.choice.children].forEach((each, i) =>
      each.setAttribute("aria-pressed", String(i + 1 === (number || this.list.length + 1))),
    );
    this.game.hidden = !number && !this.playground.lines.length;
    const wrong = this.#betrayal(run);
    const broken = wrong?.position <= this.playground.position ? wrong : null;
    this.promises.replaceChildren(
      ...Object.entries(PROMISES).map(([promise, words]) =>
        make("li", { class: promise === broken?.promise ? "is-broken" : null }, words),
      ),
    );
    this.#showClients(run);
    this.#showFound(number, broken);
    this.#showStrip(number, broken);
  }

  #showStrip(number, broken) {
    const who = number ? _("Bug {number}", { number }) : _("No bug");
    const words = broken
      ? inTurn(_("{who} broke a promise.", { who }), broken.words)
      : _("{who}: all promises hold.", { who });
    this.strip.hidden = this.game.hidden;
    this.strip.classList.toggle("is-broken", Boolean(broken));
    this.see.hidden = !broken || !number;
    if (this.says.textContent !== words) this.says.textContent = words;
  }

  /** A run is judged when it has grown. */
  #betrayal(run) {
    const { length } = run;
    if (this.#judged.run !== run || this.#judged.length !== length) {
      const wrong = betrayal(run, (history) => run.core.judge(history));
      this.#judged = { run, length, wrong, history: historyOf(run) };
    }
    return this.#judged.wrong;
  }

  #reader(id) {
    const read = () => this.playground.act([`read-index ${id} r${(this.#asked += 1)}`]);
    return button(String(id), read, { "aria-label": _("Read at node {id}", { id }) });
  }

  #showClients(run) {
    const ids = [...run.now.nodes.keys()];
    if (this.clients.children.length !== ids.length + 1)
      this.clients.replaceChildren(
        _("Read at node"),
        ...ids.map((id) => this.#reader(id)),
        this.answer,
      );
    const shown = this.playground.position;
    const told = this.#judged.history.map(({ what, node, value, end }) => {
      const read = value ? `“${value}”` : _("nothing there");
      const over = what === "put" ? pgettext("a write", "done") : read;
      const answer = end / 2 <= shown ? over : _("no answer yet");
      return what === "put"
        ? _("Write “{value}” at {node}: {answer}", { value, node, answer })
        : _("Read at {node}: {answer}", { node, answer });
    });
    this.answer.textContent = told.at(-1) ?? "";
    this.told.start = Math.max(0, told.length - TOLD) + 1;
    this.told.replaceChildren(...told.slice(-TOLD).map((words) => make("li", {}, words)));
  }

  /** What is told once, is not told again at each event: a reader may be in the middle of it. */
  #showFound(number, broken) {
    const key = `${number} ${broken?.words}`;
    if (key === this.key) return;
    this.key = key;
    const { lines } = this.playground;
    const does = {
      again: () => this.#begin(0, lines),
      give: () => this.#begin(number, this.list[number - 1].run),
    };
    this.found.replaceChildren(...found(this.list[number - 1], number, broken, does));
  }
}
