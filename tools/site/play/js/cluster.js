// The cluster beside the picture: a card for each node, with what can be done to it, and what is
// on its way between them.
//
// Time may pass while somebody presses a button: elements stay, and what they say changes.

import { _, pgettext } from "../../../drawing/language.js";
import { button, drawing, make } from "./dom.js";
import { badge, el, logStrip } from "../../../drawing/shapes.js";
import { phone } from "./view.js";

/** So many entries fit on a card beside `others`; the newest are the ones that matter. */
const boxes = (others) => (phone.matches ? 3 : others > 2 ? 5 : 9);

const svg = (width, height, body, cls) =>
  drawing(
    el("svg", body, {
      xmlns: "http://www.w3.org/2000/svg",
      class: cls,
      viewBox: `0 0 ${width} ${height}`,
      width,
      height,
      "aria-hidden": "true",
    }),
  );

function strip(node, others) {
  const skipped = Math.max(0, node.entries.length - boxes(others));
  const terms = node.entries.slice(skipped).map((entry) => entry.term);
  const first = node.first + skipped;
  const width = Math.max(17, terms.length * 17) + 2;
  const committed = node.committedOnDisk ?? node.commit; // a recording has one number
  return make(
    "span",
    { class: "play-log" },
    make("span", { class: "play-first" }, terms.length ? String(first) : _("empty log")),
    terms.length ? svg(width, 24, logStrip(1, 1, terms, first, committed), "st play-strip") : null,
  );
}

/** For how long a node has heard from no leader: a dot for each tick, and who may ask when. */
function clock([has, least, most]) {
  const dots = Array.from({ length: most }, (none, i) =>
    el("circle", "", {
      cx: 5 + 11 * i,
      cy: 5,
      r: 3.5,
      class: `${i < has ? "passed" : ""}${i >= least - 1 ? " may" : ""}`,
    }),
  );
  return svg(11 * most, 10, dots.join(""), "play-clock");
}

/** What a card says: what the node is, in which term, its log, how far it has committed. */
const card = (node, { name, lines, more, ticks }, others) =>
  make(
    "span",
    { class: "play-card" },
    make(
      "span",
      { class: "play-name" },
      node.state ? svg(20, 20, badge(node.state, 10, 10, 7), "st") : null,
      name,
    ),
    ...lines.map((words) => make("span", {}, words)),
    strip(node, others),
    more === null ? null : make("span", { class: "play-more" }, ticks ? clock(ticks) : null, more),
  );

/** One node: a button that tells more of it, and those that do something to it. */
class Seat {
  #told = "";
  #buttons = [];

  constructor(id, { choose, act }) {
    this.act = act;
    this.look = button("", () => choose(id), { class: "play-node", "data-node": id });
    this.does = make("div", { class: "play-at" });
    this.element = make("div", { class: "play-seat" }, this.look, act ? this.does : null);
  }

  show(node, words, { chosen, changed, others }) {
    this.look.className = `play-node${chosen ? " chosen" : ""}${changed ? " changed" : ""}`;
    this.look.setAttribute("aria-pressed", String(chosen));
    const told = JSON.stringify([node, words, others, phone.matches]);
    if (told === this.#told) return;
    this.#told = told;
    this.look.replaceChildren(card(node, words, others));
    if (this.act) this.#offer(words);
  }

  /** The same places, whatever can be done now. */
  #offer({ name, does }) {
    this.offered = does;
    does.forEach(({ words, off = false }, i) => {
      this.#buttons[i] ??= this.does.appendChild(
        button("", () => this.act(this.offered[i].lines), {}),
      );
      const each = this.#buttons[i];
      each.textContent = words;
      each.setAttribute(
        "aria-label",
        pgettext("a button at a node", "{words} {name}", { words, name }),
      );
      each.disabled = off;
    });
  }
}

/** The cluster; `does` is what the player offers: choose, read, and for live nodes act. */
export class Cluster {
  #seats = new Map();
  #messages = new Map();

  constructor(does) {
    this.does = does;
    this.nodes = make("div", { class: "play-nodes" });
    this.under = make("span", { class: "play-small" });
    this.flight = make("ul", {
      class: "play-flight",
      "aria-label": _("Messages in flight, oldest first"),
    });
    this.box = make("div", { class: "play-cluster" }); // threads leave it empty
  }

  /**
   * How things stand; `words(node)` says what is written on a card. While time passes, heartbeats
   * come and go too fast to be read.
   */
  show(moment, before, words, { chosen, isPassing }) {
    if (!this.box.children.length)
      this.box.append(
        this.nodes,
        make("div", { class: "play-under-way" }, this.under, this.flight),
      );
    const flight = [...moment.flight.values()].filter(
      ({ type }) => !isPassing || !/^MsgHeartbeat/.test(type),
    );
    keep(this.nodes, this.#seats, [...moment.nodes.keys()], (id) => new Seat(id, this.does));
    this.nodes.style.setProperty("--nodes", moment.nodes.size);
    for (const [id, node] of moment.nodes)
      this.#seats.get(id).show(node, words(node), {
        chosen: chosen === id,
        changed: before?.nodes.get(id) !== node,
        others: moment.nodes.size - 1,
      });
    keep(this.flight, this.#messages, flight, (message) => ({
      element: this.#underWay(message),
    }));
    const isLed = [...moment.nodes.values()].some(({ state }) => state === "leader");
    const none = isPassing && isLed ? _("In flight: heartbeats.") : _("No messages in flight.");
    this.under.textContent = flight.length ? _("In flight:") : none;
    this.flight.hidden = !flight.length;
  }

  #underWay({ number, from, to, label }) {
    const words = `${from}→${to} ${label}`;
    const look = () => this.does.read(number);
    return make("li", {}, button(words, look, { "data-message": number }));
  }
}

/** In a box there is an element for each thing, in their order; those that were there stay. */
function keep(box, known, things, fresh) {
  for (const [thing, { element }] of known) {
    if (things.includes(thing)) continue;
    element.remove();
    known.delete(thing);
  }
  things.forEach((thing, i) => {
    if (!known.has(thing)) known.set(thing, fresh(thing));
    const { element } = known.get(thing);
    if (box.children[i] !== element) box.insertBefore(element, box.children[i] ?? null);
  });
}
