// The interface through which other modules add panels to the playground.
//
// A module of PANELS exports `mount(playground)`. It is fetched only for a scene that has the
// attribute of the same name. If it throws, the scene plays without that panel.

import { _ } from "../../../drawing/language.js";

export const PANELS = { bugs: () => import("./broken/start.js") };

/** What a panel may do with the playground. */
export class Playground {
  #player;
  #find = () => undefined;

  constructor(player) {
    this.#player = player;
  }

  /** The current run (run.js): `directives`, `events`, `now.nodes`, `now.flight`. */
  get run() {
    return this.#player.run;
  }

  /** The number of events that are shown. */
  get position() {
    return this.#player.controls.position;
  }

  /** The reader's actions and the passing of time, as directives. */
  get lines() {
    return this.#player.session.lines;
  }

  /** Calls `ear()` after each change of the run or of the shown position. */
  listen(listener) {
    this.#player.ears.push(listener);
  }

  /** Puts an element above the player's controls. */
  placeFirst(element) {
    this.#player.scene.prepend(element);
  }

  /** Puts an element below the nodes' cards. */
  placeBelowCards(element) {
    this.#player.cluster.picture.after(element);
  }

  /**
   * `buttons(node)` names the buttons of a card (actions.js). After each action of the reader, the
   * directives that the generator `followUp()` yields are played one by one.
   */
  customize({ buttons, followUp }) {
    Object.assign(this.#player, { buttons, followUp });
  }

  /** Shows the current position again. */
  redraw() {
    this.#player.show(this.position);
  }

  /** Takes back the directives at the end that `isFollowUp` accepts, and the one before them. */
  undo(isFollowUp) {
    const { session } = this.#player;
    const last = session.lines.findLastIndex((line) => !isFollowUp(line));
    this.#player.change(() =>
      session.restore(session.at, session.lines.slice(0, Math.max(0, last))),
    );
  }

  /** Runs directives after a position, by default the last. Returns false if they are rejected. */
  act(lines, position = this.run.length) {
    return this.#player.act(lines, position);
  }

  /**
   * Registers `find(name)`, which returns {make, text} or a promise of it. `make` creates instances
   * of a node, like the result of `load` in core.js. `text` is the initial scenario. Missing fields
   * default to the book's. Shared links include the name.
   */
  name(find) {
    this.#find = find;
  }

  /** Restarts with the node of that name, or with the book's node if there is no name. */
  async restart(name = "") {
    const found = name ? await this.#find(name) : {};
    if (!found) throw new Error(_("there is no node {name}", { name }));
    this.#player.replace(name, found);
  }
}

/** Mounts all panels, in order. */
export async function mountPanels(player) {
  const playground = new Playground(player);
  for (const [attribute, panel] of Object.entries(PANELS)) {
    if (!player.scene.hasAttribute(attribute)) continue;
    try {
      (await panel()).mount(playground);
    } catch (error) {
      console.warn("a panel of the playground is missing:", error.message);
    }
  }
  return playground;
}
