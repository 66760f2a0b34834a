// The panel of the page *Break it*: the nodes get a bug, and the reader has to make them violate a
// guarantee. Until then the reader sees only the bug's number, a goal, and hints on request.

import { _, joinSentences, translated } from "../../../../drawing/language.js";
import { BuildStatus } from "../build_status.js";
import { button, make } from "../dom.js";
import { stateOf } from "../products.js";
import { bugs, nodeOf, numberIn } from "./bugs.js";
import { GUARANTEES, findViolation } from "./judge.js";
import { found, hints } from "./found.js";
import { ALL_BUTTONS, buttonsOf, choicesFor, followUp, isManual } from "./level.js";
import { allWins, keepWon } from "./wins.js";

const name = (number) => (number ? `bug-${number}` : "");
const group = (label, ...children) =>
  make("div", { class: "play-does", role: "group", "aria-label": label }, ...children);

export function mount(playground) {
  const panel = new Panel(playground);
  playground.name(nodeOf);
  playground.listen(() => panel.show());
  playground.placeFirst(panel.side);
  playground.placeBelowCards(panel.tools);
  panel.load();
}

class Panel {
  #lastCheck = {}; // the run that was checked last, its length, and the result
  #isSolution = false; // whether the run comes from "Play the solution"

  constructor(playground) {
    this.playground = playground;
    this.choice = group(_("Choose a bug"));
    this.goal = make("p", { class: "broken-goal" });
    this.hints = make("div", { class: "broken-hints" });
    this.says = make("p", { class: "broken-strip", role: "status", hidden: true });
    this.found = make("div", { class: "broken-found" });
    this.side = make(
      "div",
      { class: "broken" },
      ...[this.choice, this.goal, this.says, this.hints, this.found],
    );
    this.promises = make("ul", { class: "broken-promises", "aria-label": _("Guarantees") });
    this.side.append(this.promises);
    this.tools = this.#tools();
  }

  #tools() {
    const { playground } = this;
    const onchange = () => playground.redraw();
    this.more = make("input", { type: "checkbox", class: "broken-more", onchange });
    this.automatic = make("input", { type: "checkbox", onchange });
    this.messages = make("ul", {
      class: "broken-messages",
      "aria-label": _("Messages in flight, oldest first"),
    });
    this.deliverAll = button(_("Deliver all messages"), () => playground.act(["stabilize"]));
    const isFollowUp = (line) =>
      line.startsWith("process-ready") || (line === "stabilize" && this.automatic.checked);
    const row = make(
      "div",
      { class: "play-does" },
      button(_("Undo"), () => playground.undo(isFollowUp)),
      button(_("Start over"), () => this.#begin(numberIn(playground.run))),
      this.deliverAll,
      make("label", {}, this.more, _("Show all controls")),
      make("label", { class: "broken-extra" }, this.automatic, _("Deliver automatically")),
    );
    return make("div", { class: "broken-tools", hidden: true }, row, this.messages);
  }

  get #bug() {
    return this.list[numberIn(this.playground.run) - 1];
  }

  /** Fetches the bugs, and starts with the first one unless the address contains a shared run. */
  async load() {
    const { playground } = this;
    const status = new BuildStatus();
    this.choice.replaceChildren(status.box);
    if ((await stateOf("broken")) === "absent") {
      this.more.checked = true;
      return status.say(_("This copy of the book does not include the nodes with bugs."));
    }
    status.say(_("Loading the nodes with bugs …"));
    const list = await status.run(_("Compiling the nodes with bugs …"), bugs);
    if (!location.hash.includes("play=")) await playground.restart(name(1));
    this.list = list;
    this.levels = list.map((bug, i) =>
      button(String(i + 1), () => this.#begin(i + 1), {
        "aria-label": _("Bug {number}", { number: i + 1 }),
      }),
    );
    for (let number = 1; number <= list.length; number += 1)
      if (allWins().includes(number)) this.#markWon(number);
    this.levels.push(button(_("No bug"), () => this.#begin(0), { class: "broken-extra" }));
    this.choice.replaceChildren(make("b", {}, _("Bug")), ...this.levels);
    this.tools.hidden = false;
    playground.customize({
      buttons: () => (this.more.checked || !this.#bug ? ALL_BUTTONS : buttonsOf(this.#bug)),
      followUp: () => followUp(() => playground.run.now, this.automatic.checked),
    });
    return playground.redraw();
  }

  #markWon(number) {
    this.levels[number - 1].classList.add("is-won");
    this.levels[number - 1].title = _("You broke it!");
  }

  async #begin(number, lines = []) {
    await this.playground.restart(name(number));
    this.#isSolution = lines === this.#bug?.run;
    if (lines.length) this.playground.act(lines);
  }

  show() {
    if (!this.list) return;
    const { run, position } = this.playground;
    const number = numberIn(run);
    const violation = this.#findViolation(run);
    const broken = violation?.position <= position ? violation : null;
    this.promises.replaceChildren(
      ...Object.entries(GUARANTEES).map(([promise, words]) =>
        make("li", { class: promise === broken?.promise ? "is-broken" : null }, words),
      ),
    );
    this.#showLevel(number);
    this.#showMessages(run.moments[position]);
    this.#showFound(number, broken);
    this.#showStatus(number, broken);
  }

  #showLevel(number) {
    if (number === this.level) return;
    this.level = number;
    const bug = this.#bug;
    this.levels.forEach((each, i) =>
      each.setAttribute("aria-pressed", String(i + 1 === (number || this.levels.length))),
    );
    if (bug) this.automatic.checked = !isManual(bug);
    const goal = bug ? translated(bug.goal) : _("These nodes are correct. Try to break them.");
    this.goal.replaceChildren(make("b", {}, _("Your goal")), goal);
    this.hints.replaceChildren(...(bug ? hints(bug, () => this.#begin(number, bug.run)) : []));
  }

  #showMessages(moment) {
    const isByHand = !this.automatic.checked;
    this.deliverAll.hidden = this.messages.hidden = !isByHand;
    if (this.listed === moment.flight) return;
    this.listed = moment.flight;
    const hadFocus = this.messages.contains(document.activeElement);
    const action = (words, line, what) =>
      button(words, () => this.playground.act([line], this.playground.position), {
        "aria-label": `${words} ${what}`,
      });
    const items = choicesFor(moment).map(({ words, deliver, lose }) =>
      make(
        "li",
        {},
        make("span", {}, words),
        action(_("Deliver"), deliver, words),
        action(_("Lose"), lose, words),
      ),
    );
    const none = make("li", { class: "play-small" }, _("No messages in flight."));
    this.messages.replaceChildren(...(items.length ? items : [none]));
    if (hadFocus) (this.messages.querySelector("button") ?? this.deliverAll).focus();
  }

  #showStatus(number, broken) {
    const who = number ? _("Bug {number}", { number }) : _("No bug");
    const credit = this.#isSolution ? _("The book's solution breaks it.") : _("You broke it!");
    const words = broken
      ? joinSentences(credit, broken.words)
      : _("{who}: all guarantees hold so far.", { who });
    this.says.hidden = false;
    this.says.classList.toggle("is-broken", Boolean(broken));
    if (this.says.textContent !== words) this.says.textContent = words;
  }

  /** A run is checked again only when it has grown. */
  #findViolation(run) {
    const { length, now } = run;
    if (this.#lastCheck.now !== now || this.#lastCheck.length !== length)
      this.#lastCheck = {
        now,
        length,
        violation: findViolation(run, (history) => run.core.judge(history)),
      };
    return this.#lastCheck.violation;
  }

  /** The explanation is replaced only when it changes, because the reader may be reading it. */
  #showFound(number, broken) {
    const bug = broken && this.list[number - 1];
    if (bug === this.explained) return;
    this.explained = bug;
    if (bug && !this.#isSolution) {
      keepWon(number);
      this.#markWon(number);
    }
    this.hints.hidden = Boolean(bug);
    const again = () => this.#begin(0, this.playground.lines);
    const next = number < this.list.length && (() => this.#begin(number + 1));
    this.found.replaceChildren(...(bug ? found(bug, number, { again, next }) : []));
  }
}
