// A card for each member, in the look of the front page's cluster, and a member's own log lines.
import { _, pgettext } from "../../../../drawing/language.js";
import { TINTS } from "../../../../drawing/shapes.js";
import { cardClass, heading } from "../../../play/js/animation/view.js";
import { button, make } from "../../../play/js/dom.js";

const ENTRIES = 4;

function mark({ index, term }, isCommitted) {
  const classes = `cluster-chip has-term${isCommitted ? " is-committed" : ""}`;
  const style = `--tint:var(--t${term % TINTS})`;
  const chip = make("span", { class: classes, style }, `${index}/t${term}`);
  return make("span", { class: "cluster-mark" }, chip);
}

/** Translates the texts of server/look.cpp that are not commands of etcdctl. */
export function entryText(text) {
  const [, name] = /^publish the URLs of (.*)/.exec(text) ?? [];
  if (name) return _("publish the URLs of {name}", { name });
  const [, version] = /^cluster version (.*)/.exec(text) ?? [];
  if (version) return _("cluster version {version}", { version });
  if (text === "member change") return _("member change");
  return text === "internal request" ? _("internal request") : text;
}

function entry(each, commit) {
  const isCommitted = each.index <= commit;
  const words = entryText(each.text);
  const text = words ? make("code", { title: words }, words) : make("i", {}, _("empty"));
  const state = isCommitted ? _("committed") : _("uncommitted");
  const aloud = make("span", { class: "cluster-aloud" }, state);
  return make("li", {}, mark(each, isCommitted), " ", text, " ", aloud);
}

export function legend() {
  const item = (isCommitted, words) =>
    make("li", {}, mark({ index: 8, term: 2 }, isCommitted), " ", words);
  const items = [item(false, _("entry 8 of term 2")), item(true, _("committed"))];
  return make("ul", { class: "cluster-legend", "aria-label": _("Legend") }, ...items);
}

class Card {
  #shown = "";

  constructor(name, onWord, onLines) {
    const act = (does) =>
      button("", () => onWord(`${this.words[does]} ${name}`), { "data-does": does });
    this.name = name;
    this.heading = make("p", { class: "cluster-name" });
    this.revision = make("span");
    this.lines = button(_("Server log"), onLines, {
      class: "prompt-link",
      "aria-expanded": "false",
    });
    this.log = make("ol", { class: "prompt-entries", "aria-label": _("Log") });
    [this.power, this.cable] = [act("power"), act("cable")];
    this.element = make(
      "div",
      { role: "group", "aria-label": _("Member {name}", { name }), "data-member": name },
      this.heading,
      make("p", { class: "cluster-note" }, this.revision, this.lines),
      this.log,
      make("div", { class: "cluster-does" }, this.power, this.cable),
    );
  }

  draw(look) {
    const shown = JSON.stringify(look);
    if (shown === this.#shown) return;
    this.#shown = shown;
    const { role, term, revision, commit, entries, isCut, isRemoved } = look;
    const [isDown, isStarting] = [role === "down", role === "starting"];
    const node = { name: this.name, state: isStarting ? "" : role, term, isCut };
    if (isRemoved) node.tag = pgettext("member", "removed");
    this.words = { power: isDown ? "start" : "crash", cable: isCut ? "heal" : "cut" };
    this.element.className = cardClass(node);
    this.heading.innerHTML = heading(node); // no text of the reader's is in it
    this.revision.textContent = _("revision {revision}", { revision });
    this.log.replaceChildren(...entries.slice(-ENTRIES).map((each) => entry(each, commit)));
    const start = isRemoved ? _("Start") : _("Restart");
    this.power.textContent = isDown ? start : _("Crash");
    if (look.isDead) this.power.remove(); // an exercise does not let this member start
    this.cable.textContent = isCut ? _("Reconnect") : _("Cut off");
  }
}

export class Members {
  #cards = new Map();
  #opened = ""; // the member whose log lines are shown

  /** `onWord(line)` gets the command of a card's button, such as "crash a". */
  constructor(cluster, onWord) {
    Object.assign(this, { cluster, onWord });
    this.row = make("div", { class: "cluster-cards" });
    this.lines = make("pre", { class: "prompt-lines", role: "group", tabindex: 0, hidden: true });
    this.element = make("div", {}, this.row, this.lines);
  }

  /** `looks` has each result of Cluster.look, with `name`, `isCut` and `isRemoved`. */
  draw(looks) {
    for (const look of looks) {
      const { name } = look;
      if (!this.#cards.has(name)) {
        this.#cards.set(name, new Card(name, this.onWord, () => this.#toggleLines(name)));
        this.row.append(this.#cards.get(name).element);
      }
      this.#cards.get(name).draw(look);
    }
    if (this.#opened) this.#drawLines();
  }

  #toggleLines(name) {
    this.#opened = this.#opened === name ? "" : name;
    for (const card of this.#cards.values())
      card.lines.setAttribute("aria-expanded", card.name === this.#opened);
    this.lines.hidden = !this.#opened;
    this.lines.setAttribute("aria-label", _("Server log of {name}", { name }));
    this.lines.textContent = "";
    if (this.#opened) this.#drawLines();
  }

  #drawLines() {
    const { lines } = this;
    const text = this.cluster.members.get(this.#opened).lines.join("\n");
    if (lines.textContent === text) return;
    const isAtEnd = lines.scrollHeight - lines.scrollTop - lines.clientHeight < 40;
    lines.textContent = text;
    if (isAtEnd) lines.scrollTop = lines.scrollHeight;
  }
}
