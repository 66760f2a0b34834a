// The panel of the page *Break it*: the nodes get a bug, and the reader has to make them violate a
// guarantee. Until then the reader sees only the bug's number, and hints on request.

import { _, inTurn, pgettext } from "../../../../drawing/language.js";
import { BuildStatus } from "../build_status.js";
import { button, make } from "../dom.js";
import { stateOf } from "../products.js";
import { bugs, nodeOf, numberIn } from "./bugs.js";
import { PROMISES, betrayal, historyOf } from "./judge.js";
import { found, hints } from "./found.js";

const STYLE = new URL("broken.css", import.meta.url);
const TOLD = 4; // how many client requests are listed
const name = (number) => (number ? `bug-${number}` : "");
const group = (label, ...children) =>
  make("div", { class: "play-does", role: "group", "aria-label": label }, ...children);

export function mount(playground) {
  document.head.append(make("link", { rel: "stylesheet", href: STYLE }));
  const panel = new Panel(playground);
  playground.name(nodeOf);
  playground.listen(() => panel.show());
  playground.placeFirst(panel.head);
  playground.placeBelowCards(panel.game);
  panel.load();
}

class Panel {
  #asked = 0;
  #judged = {}; // the run that was checked last, its length, and the result

  constructor(playground) {
    this.playground = playground;
    this.choice = group(_("Choose a bug"));
    this.hints = make("div", { class: "broken-hints" });
    this.head = make("div", { class: "broken" }, this.choice, this.hints);

    this.says = make("p", { class: "broken-strip", role: "status" });
    this.promises = make("ul", { class: "broken-promises", "aria-label": _("Guarantees") });
    this.told = make("ol", { class: "broken-told", "aria-label": _("Client requests") });
    this.found = make("div", { class: "broken-found" });
    this.game = make(
      "div",
      { class: "broken", hidden: true },
      this.#tools(),
      this.says,
      this.found,
      make("div", { class: "broken-game" }, this.promises, this.told),
    );
  }

  #tools() {
    const { playground } = this;
    const reader = (id) => {
      const read = () => playground.act([`read-index ${id} r${(this.#asked += 1)}`]);
      return button(String(id), read, { "aria-label": _("Read at node {id}", { id }) });
    };
    return make(
      "div",
      { class: "broken-tools" },
      button(_("Deliver all messages"), () => playground.act(["stabilize"])),
      group(_("Clients"), _("Read at node"), ...[...playground.run.now.nodes.keys()].map(reader)),
      button(_("Start over"), () => this.#begin(numberIn(playground.run))),
    );
  }

  /** Fetches the bugs, and starts with the first one unless the address contains a shared run. */
  async load() {
    const status = new BuildStatus();
    this.choice.replaceChildren(status.box);
    if ((await stateOf("broken")) === "absent")
      return status.say(_("This copy of the book does not include the nodes with bugs."));
    const list = await status.run(_("Compiling the nodes with bugs …"), bugs);
    if (!location.hash.includes("play=")) await this.playground.restart(name(1));
    this.list = list;
    this.choice.replaceChildren(
      ...list.map((bug, i) =>
        button(_("Bug {number}", { number: i + 1 }), () => this.#begin(i + 1)),
      ),
      button(_("No bug"), () => this.#begin(0)),
    );
    this.game.hidden = false;
    return this.show();
  }

  async #begin(number, lines = []) {
    await this.playground.restart(name(number));
    if (lines.length) this.playground.act(lines);
    this.show();
  }

  show() {
    if (!this.list) return;
    const { run } = this.playground;
    const number = numberIn(run);
    [...this.choice.children].forEach((each, i) =>
      each.setAttribute("aria-pressed", String(i + 1 === (number || this.list.length + 1))),
    );
    const wrong = this.#betrayal(run);
    const broken = wrong?.position <= this.playground.position ? wrong : null;
    this.promises.replaceChildren(
      ...Object.entries(PROMISES).map(([promise, words]) =>
        make("li", { class: promise === broken?.promise ? "is-broken" : null }, words),
      ),
    );
    this.#showHints(number);
    this.#showClients();
    this.#showFound(number, broken);
    this.#showStatus(number, broken);
  }

  #showHints(number) {
    if (number === this.hinted) return;
    this.hinted = number;
    const bug = this.list[number - 1];
    this.hints.replaceChildren(...(bug ? hints(bug, () => this.#begin(number, bug.run)) : []));
  }

  #showStatus(number, broken) {
    const who = number ? _("Bug {number}", { number }) : _("No bug");
    const words = broken
      ? inTurn(_("{who}: a guarantee is violated.", { who }), broken.words)
      : _("{who}: all guarantees hold so far.", { who });
    this.says.classList.toggle("is-broken", Boolean(broken));
    if (this.says.textContent !== words) this.says.textContent = words;
  }

  /** A run is checked again only when it has grown. */
  #betrayal(run) {
    const { length } = run;
    if (this.#judged.run !== run || this.#judged.length !== length) {
      const wrong = betrayal(run, (history) => run.core.judge(history));
      this.#judged = { run, length, wrong, history: historyOf(run) };
    }
    return this.#judged.wrong;
  }

  #showClients() {
    const shown = this.playground.position;
    const told = this.#judged.history.map(({ what, node, value, end }) => {
      const read = value ? `“${value}”` : _("no value");
      const over = what === "put" ? pgettext("a write", "done") : read;
      const answer = end / 2 <= shown ? over : _("no reply yet");
      return what === "put"
        ? _("Write “{value}” at node {node}: {answer}", { value, node, answer })
        : _("Read at node {node}: {answer}", { node, answer });
    });
    this.told.start = Math.max(0, told.length - TOLD) + 1;
    this.told.replaceChildren(...told.slice(-TOLD).map((words) => make("li", {}, words)));
  }

  /** The explanation is replaced only when it changes, because the reader may be reading it. */
  #showFound(number, broken) {
    const bug = broken && this.list[number - 1];
    if (bug === this.explained) return;
    this.explained = bug;
    const again = () => this.#begin(0, this.playground.lines);
    this.found.replaceChildren(...(bug ? found(bug, number, again) : []));
  }
}
