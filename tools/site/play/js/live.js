// A scene that plays on the node: its reader can go on from any event.

import { _, listed } from "../../../drawing/language.js";
import { Panel, atNode, messageActions, nodeActions, together, usualButtons } from "./actions.js";
import { Beginner } from "./beginner.js";
import { load } from "./core.js";
import { messageDetails, nodeDetails } from "./details.js";
import { Drawn } from "./drawn.js";
import { make } from "./dom.js";
import { fetched } from "./fetched.js";
import { copy, download } from "./save.js";
import { Passing } from "./passing.js";
import { unabridged } from "./plain.js";
import { Player } from "./player.js";
import { Session } from "./session.js";
import { showAddress } from "./share.js";
import { flightTime } from "./time.js";
import { why } from "./why.js";

const calm = matchMedia("(prefers-reduced-motion: reduce)");
const NOTICED = 4000; // milliseconds
/** Milliseconds for one step that a beginner sees: in a story, and after an action. */
const PACE = { story: 3200, action: 1500 };
const UNABRIDGED = "all-messages"; // marks links to an unabridged run, whose positions differ
let node; // the module, once for a page

/**
 * Puts a player into a <raft-scene>.
 */
export async function enliven(scene) {
  const player = start(scene, await fetchParts(scene));
  await addPanels(player);
  return player;
}

/** Fetches the module and the scene's scenario file. */
export function fetchParts(scene) {
  node ??= fetched("core.wasm", "arrayBuffer")
    .then(load)
    .catch((error) => {
      node = undefined;
      throw error;
    });
  return Promise.all([node, fetched(`scenes/${scene.getAttribute("name")}.txt`, "text")]);
}

/** Creates the player from the result of `fetchParts`. */
export function start(scene, [makeNode, text]) {
  const player = new Live(scene, makeNode, text);
  if (scene.hasAttribute("open")) player.open();
  return player;
}

/** Adds the playground's panels, if the scene is the playground. */
export async function addPanels(player) {
  if (!player.scene.hasAttribute("open")) return;
  const { mountPanels } = await import("./playground.js");
  player.playground = await mountPanels(player);
}

class Live extends Player {
  /** `book` makes instances of the book's node; `text` is the scene's scenario file. */
  constructor(scene, book, text) {
    super(scene, _("Runs the book's real code in this page."));
    Object.assign(this, { book, text, core: "", ears: [] });
    this.isPlain = scene.matches("[plain], [open]");
    const whole = this.isPlain ? unabridged(text) : text;
    if (whole !== text) this.core = UNABRIDGED;
    this.session = new Session(book, whole);
    /** A panel may replace these two; see playground.js. */
    this.buttons = usualButtons;
    this.followUp = () => [];
    scene.classList.toggle("is-plain", this.isPlain);
    if (scene.hasAttribute("open")) return;
    this.wait();
    if (!this.isPlain) return;
    const { notation } = this;
    const [[number]] = notation.story(notation.poster, 1);
    this.cluster.show(notation, notation.poster, { listed: this.run.length });
    this.now.textContent = _(
      "The cluster after step {number}. Press Play to watch the whole run.",
      {
        number,
      },
    );
  }

  get notation() {
    if (!this.isPlain) return super.notation;
    const isOpen = this.scene.hasAttribute("open");
    return new Beginner(this.run, {
      isOpen,
      hasTimers: isOpen && !this.scene.hasAttribute("bugs"),
    });
  }

  caption(position) {
    if (!this.isPlain || !this.showsCluster) return super.caption(position);
    const [[, words]] = this.notation.story(position, 1);
    return words;
  }

  flightTime() {
    const { isPassing, speed } = this.controls;
    return isPassing ? flightTime(this.run.now.nodes.size) / Number(speed.value) : 0;
  }

  get run() {
    return this.session.run;
  }

  isWhole() {
    return !this.session.own;
  }

  begin(position) {
    super.begin(position);
    this.panel.show(this.session);
  }

  /** A cluster without a story is the reader's at once. */
  open() {
    this.begin(this.run.length);
    this.panel.box.open = true;
    const onchange = ({ target }) => {
      this.isPlain = !target.checked;
      this.scene.classList.toggle("is-plain", this.isPlain);
      this.show(this.controls.position);
    };
    const choice = make("input", { type: "checkbox", onchange });
    this.tabs.append(make("label", { class: "play-terms" }, choice, _("Show terms")));
  }

  /** The scene anew, on another node, which has a name; see playground.js. */
  replace(name, { make = this.book, text = this.text }) {
    this.core = name;
    this.change(() => {
      this.session = new Session(make, text);
    });
  }

  build() {
    super.build();
    this.why = make("p", { class: "play-why" });
    this.now.after(this.why);
    this.scene.classList.add("acts");
    if (this.isPlain)
      this.controls.pace = this.scene.hasAttribute("open") ? PACE.action : PACE.story;
    if (this.scene.hasAttribute("plain")) this.#endWithReplay();
  }

  /** A beginner's story ends with Replay. Time can pass only once the reader has taken over. */
  #endWithReplay() {
    const { controls, panel } = this;
    controls.again = _("Replay");
    controls.time = null;
    panel.box.addEventListener("toggle", () => {
      if (controls.isPassing) controls.pause();
      controls.time = panel.box.open ? this.passing : null;
      controls.set(controls.position, controls.length);
    });
  }

  show(position) {
    const { isPassing } = this.controls;
    for (const line of [this.now, this.why])
      line.setAttribute("aria-live", isPassing ? "off" : "polite"); // Passing tells the news then
    super.show(position);
    const isNoticed = performance.now() < this.notice?.until;
    const isEnd = position === this.run.length && this.controls.time;
    this.why.textContent = isNoticed ? this.notice.words : isEnd ? why(this.run, isPassing) : "";
    this.why.classList.toggle("is-notice", isNoticed);
    for (const ear of this.ears) ear();
  }

  /** Says something where it is seen, for a while. */
  say(words) {
    this.notice = { words, until: performance.now() + NOTICED };
    this.why.textContent = words;
    this.why.classList.add("is-notice");
    if (this.controls.isPassing) this.passing.tell(words);
  }

  offers() {
    const actions = (seen, moment) => {
      if (!this.controls) return [];
      const all = atNode(seen, moment, this.run);
      return this.buttons(seen).map((name) => all[name]);
    };
    return { actions, act: (lines) => this.act(lines) };
  }

  time() {
    this.passing = new Passing(this);
    return this.passing;
  }

  view(box, read) {
    return new Drawn(box, this.figure.id, () => this.run, read);
  }

  below() {
    this.panel = new Panel({
      act: (lines) => this.#actInView(lines),
      type: (line) => this.ask([line]),
      undo: () => this.change(() => this.session.undo()),
      restart: () => this.change(() => this.session.restart()),
      share: () => this.share(),
      save: () => this.save(),
    });
    return [this.panel.box];
  }

  about(chosen, position) {
    const moment = this.run.moments[position];
    const seen = chosen.node && moment.nodes.get(chosen.node);
    const message = chosen.message && this.run.messages.get(chosen.message);
    const act = (lines) => this.#actInView(lines);
    if (message) {
      const does = moment.flight.has(message.number) ? [messageActions(message, act)] : [];
      return [...messageDetails(message, this.fate(message)), ...does];
    }
    return seen ? [...nodeDetails(seen), nodeActions(seen, act)] : [];
  }

  /** While time passes, only what changes is told anew, and not to who is writing there. */
  showDetails() {
    const { node: id, message } = this.chosen ?? {};
    const seen = id ? this.run.now.nodes.get(id) : message && this.run.now.flight.get(message);
    const isSame = this.told?.chosen === this.chosen && !this.details.hidden;
    const writes = document.activeElement.matches("input") && this.details.matches(":focus-within");
    if (this.controls.isPassing && isSame && (this.told.seen === seen || writes)) return;
    this.told = { chosen: this.chosen, seen };
    super.showDetails();
  }

  /** The same as `act`, from where the answer is read: below the picture. */
  ask(lines) {
    this.panel.box.open = true;
    return this.act(lines);
  }

  /** The same as `ask`, for a button below the nodes, which a small window may not show. */
  #actInView(lines) {
    const isDone = this.ask(lines);
    if (isDone && this.showsCluster) this.cluster.picture.scrollIntoView({ block: "nearest" });
    return isDone;
  }

  /**
   * The reader does something, after the event that is shown; while their own part plays, after all
   * of it: who presses two buttons wants both. False: it was refused.
   */
  act(lines, position = this.#place) {
    const before = this.session.lines;
    const complaint = this.session.act(position, lines);
    if (complaint) {
      this.panel.show(this.session, complaint);
      this.say(complaint);
      return false;
    }
    const { said } = this.session;
    const gone = together(before.slice(this.session.lines.length - lines.length));
    const undone = _("Discarded the steps after this event: {lines}", { lines: listed(gone) });
    this.notice = null;
    const start = this.session.lengthBefore(lines.length);
    for (const line of this.followUp()) if (this.session.act(this.run.length, [line])) break;
    this.panel.show(this.session, (gone.length ? `${undone}\n` : "") + said.trimEnd());
    this.#follow(start);
    if (said.includes("proposal dropped"))
      this.say(_("The write was rejected, because that node knows no leader."));
    return true;
  }

  /** Shows what was done, event by event; or at once, where time passes. */
  #follow(start) {
    const { length } = this.run;
    const atOnce = calm.matches || this.controls.isPassing;
    if (!this.controls.isPassing) this.controls.pause();
    this.controls.set(atOnce ? length : this.controls.after(start), length);
    if (this.controls.position < length) this.controls.start();
  }

  get #place() {
    return this.session.own && this.controls.timer ? this.run.length : this.controls.position;
  }

  change(how) {
    how();
    this.controls.pause();
    this.panel.show(this.session);
    this.controls.set(this.run.length, this.run.length);
  }

  /** The node of a name runs; or why it does not. */
  async onNode(name) {
    if (name === this.core) return "";
    const isAbridgeable = this.scene.hasAttribute("plain");
    if (isAbridgeable && ["", UNABRIDGED].includes(name)) {
      this.core = name;
      this.session = new Session(this.book, name ? unabridged(this.text) : this.text);
      return "";
    }
    if (!this.playground) return _("other nodes run in the playground alone");
    try {
      await this.playground.restart(name);
      return "";
    } catch (error) {
      return error.message;
    }
  }

  /** What a link asks for. */
  async restore({ at, lines, core }) {
    const complaint = (await this.onNode(core)) || this.session.restore(at, lines);
    this.begin(lines.length ? this.run.length : Math.min(at, this.run.length));
    this.panel.show(
      this.session,
      complaint && _("This link can't be played: {complaint}", { complaint }),
    );
    this.panel.box.open = Boolean(lines.length || complaint) || this.scene.hasAttribute("open");
  }

  async share() {
    const { own, at, lines } = this.session;
    const address = await showAddress({
      scene: this.name,
      at: own ? at : this.controls.position,
      lines,
      core: this.core,
    });
    copy(address).then((done) =>
      this.panel.show(
        this.session,
        done ? _("The link is copied.") : _("The link is in the address bar now."),
      ),
    );
  }

  save() {
    const file = `${this.name}-${this.session.own ? "mine" : "scene"}.txt`;
    download(file, this.session.file());
    this.panel.show(this.session, _("Saved. In the terminal: ./book scenario {file}", { file }));
  }
}
