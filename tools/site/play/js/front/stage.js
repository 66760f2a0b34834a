// The stage in the page: lets time pass, shows what has changed, and does what its buttons say.
//
// Nothing runs that nobody sees: time stands still while the stage is out of sight, and after five
// minutes without a touch. For readers who ask for less motion it begins paused.

import { _ } from "../../../../drawing/language.js";
import { drawing } from "../dom.js";
import { column, cargo, kindOf } from "./paper.js";
import { PACE } from "./cluster.js";
import { END, Replay, script } from "./replay.js";
import { show } from "./show.js";
import * as view from "./view.js";

/**
 * Milliseconds: between two pictures, in which the paper moves by two whole pixels; the longest
 * pause that is made up for; and of patience.
 */
const FRAME = 1000 / 12;
const LONGEST = 250;
const UNTOUCHED = 5 * 60 * 1000;
const STEP = 100;
const SLOW = 0.25;

const isStill = matchMedia("(prefers-reduced-motion: reduce)");

export class Stage {
  #shown = new Map(); // element -> its HTML as we wrote it
  #raft = false;
  #slow = false;
  #paused = isStill.matches;
  #seen = true;
  #touched = performance.now();
  #last = 0;
  #timer = 0;

  /** `make` creates instances of core.wasm. Without it, the stage plays `recording` in a loop. */
  constructor(element, { make, recording }) {
    Object.assign(this, { element, make, recording });
    element.addEventListener("click", ({ target }) => {
      const button = target.closest("button[data-does]");
      if (button) this.pressed(button);
    });
    new IntersectionObserver((entries) => {
      this.#seen = entries.at(-1).isIntersecting;
      this.#go();
    }).observe(element);
    document.addEventListener("visibilitychange", () => this.#go());
    this.#begin();
  }

  /** Continues the recorded run on the real module, from the moment that is on the screen. */
  goLive(make) {
    this.make = make;
    this.replay.handOver(make());
    this.#enableCards();
  }

  /** The reader cannot change a recording. */
  #enableCards() {
    for (const button of this.element.querySelectorAll(".front-does button"))
      button.disabled = !this.make;
  }

  /** Lets time pass. Returns false if the recording has ended and started again instead. */
  #advance(milliseconds) {
    const { cluster } = this.show;
    const hasEnded = !this.make && cluster.now + milliseconds > END;
    if (hasEnded) this.#begin();
    else cluster.run(cluster.now + milliseconds);
    return !hasEnded;
  }

  pressed(button) {
    if (button.disabled) return;
    this.#touched = performance.now();
    const id = Number(button.closest("[data-node]")?.dataset.node);
    this.#does[button.dataset.does](id);
    this.#look();
    this.#go();
  }

  #does = {
    power: (id) => {
      const { cluster, story } = this.show;
      if (cluster.isOff(id)) {
        story.back(id);
        cluster.switchOn(id);
      } else {
        cluster.switchOff(id);
        story.away(id, true);
      }
      this.#paused &&= isStill.matches;
    },
    cable: (id) => {
      const { cluster, story } = this.show;
      if (cluster.cut.has(id)) {
        story.back(id);
        cluster.reconnect(id);
      } else {
        cluster.cutOff(id);
        story.away(id, false);
      }
      this.#paused &&= isStill.matches;
    },
    pause: () => {
      this.#paused = !this.#paused;
    },
    step: () => {
      this.#paused = true;
      this.#step();
    },
    slow: () => {
      this.#slow = !this.#slow;
    },
    again: () => this.#begin(),
    words: () => {
      this.#raft = !this.#raft;
    },
  };

  #find(selector) {
    return this.element.querySelector(selector);
  }

  #begin() {
    this.replay = this.make ? undefined : new Replay(this.recording);
    this.show = show(this.replay ?? this.make());
    const { cluster, story, paper } = this.show;
    if (this.replay) script(this.show, () => !this.make);
    else {
      cluster.shuffle(Math.random);
      story.invites();
    }
    this.#enableCards();
    cluster.listen(({ sent }) => sent && this.#fly(sent));
    paper.takeNews();
    this.marks = new Map();
    this.#find(".front-paper").replaceChildren();
    this.#shown.clear();
    for (const [name, svg] of paper.all) this.#mark(name, svg);
    this.#look();
    this.#go();
  }

  get #runs() {
    return !this.#paused && this.#seen && !document.hidden;
  }

  #go() {
    if (!this.#runs || this.#timer) return;
    this.#last = performance.now();
    this.#timer = setTimeout(() => this.#frame(), FRAME);
  }

  #frame() {
    this.#timer = 0;
    if (!this.#runs) return;
    const now = performance.now();
    const passed = Math.min(now - this.#last, LONGEST) * (this.#slow ? SLOW : 1);
    this.#last = now;
    if (!this.#advance(passed)) return; // #begin has scheduled the next frame
    this.#look();
    if (now - this.#touched > UNTOUCHED) {
      this.#paused = true;
      this.#write(".front-says span", view.sentence({ name: "stopped" }, this.#raft));
      this.#labels();
      return;
    }
    this.#timer = setTimeout(() => this.#frame(), FRAME);
  }

  // To the next change that a card or a sentence shows; signs of life are none.
  #step() {
    const { cluster, clients, story } = this.show;
    const looks = () =>
      [...cluster.nodes.values()].map((n) => n.state + n.term + view.list(n)).join() +
      view.writes(clients.history);
    const before = looks();
    for (let i = 0; i < 100 && looks() === before && !story.moves(); i += 1)
      if (!this.#advance(STEP)) return;
  }

  #look() {
    const { cluster, clients, paper, story } = this.show;
    story.moves();
    this.#write(".front-says span", view.sentence(story.now, this.#raft));
    if (story.now.isNews) this.#write(".front-aloud", view.aloud(story.now, this.#raft));
    for (const [name, svg] of paper.takeNews()) this.#mark(name, svg);
    this.#find(".front-paper").style.transform = `translateY(${-paper.moved}px)`;
    for (const node of cluster.nodes.values()) this.#card(node);
    this.#write(".front-writes", view.writes(clients.history, this.#raft));
    this.#write(".front-reads", view.reads(clients.history, this.#raft));
    this.#write(".front-score", view.score(clients, this.#raft));
    this.#labels();
  }

  #labels() {
    const label = (does, words, pressed) => {
      const button = this.#find(`[data-does=${does}]`);
      if (button.textContent !== words) button.textContent = words;
      if (pressed !== undefined) button.setAttribute("aria-pressed", pressed);
    };
    label("pause", this.#paused ? _("Go on") : _("Pause"));
    label("slow", _("Slow"), this.#slow);
    label("words", _("In Raft’s words"), this.#raft);
  }

  #card(node) {
    const { cluster } = this.show;
    const card = `[data-node="${node.id}"]`;
    const isCut = cluster.cut.has(node.id);
    const isOff = node.state === "down";
    const element = this.#find(card);
    const looks = `front-card s-${node.state}${isCut ? " is-cut" : ""}`;
    if (element.className !== looks) element.className = looks;
    this.#write(`${card} .front-name`, view.role(node, isCut, this.#raft));
    this.#write(`${card} .front-list`, view.list(node));
    this.#write(`${card} [data-does=power]`, isOff ? _("Switch on") : _("Switch off"));
    this.#write(`${card} [data-does=cable]`, isCut ? _("Reconnect") : _("Cut off"));
  }

  // Writes what has changed, and leaves alone what has not.
  #write(selector, html) {
    if (this.#shown.get(selector) === html) return;
    this.#shown.set(selector, html);
    this.#find(selector).innerHTML = html;
  }

  #mark(name, svg) {
    this.marks.get(name)?.remove();
    this.marks.delete(name);
    if (!svg) return;
    const mark = drawing(`<svg>${svg}</svg>`).firstElementChild;
    this.marks.set(name, mark);
    this.#find(".front-paper").append(mark);
  }

  // What travels is seen to travel: a box with its number, or a vote.
  #fly(sent) {
    if (!this.#runs || isStill.matches) return;
    const kind = kindOf(sent);
    const load = kind === "numbers" ? cargo(sent).at(-1) : {};
    if (!load || !kind || kind === "pulse") return;
    const from = column(Number(sent.from));
    const flyer = document.createElement("div");
    flyer.className = `front-flyer is-${kind} t${(load.term ?? 0) % 6}`;
    flyer.style.left = `${from}%`;
    flyer.innerHTML = `<span>${load.number ?? ""}</span>`;
    this.#find(".front-air").append(flyer);
    const way = flyer.animate(
      { transform: ["translateX(0)", `translateX(${column(sent.to) - from}%)`] },
      { duration: PACE.flight / (this.#slow ? SLOW : 1), easing: "ease-in-out" },
    );
    way.onfinish = () => flyer.remove();
  }
}
