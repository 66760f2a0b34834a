// A scene that is played from its recording: a program that a page can't run has played it before.

import { _, joinSentences } from "../../../drawing/language.js";
import { wholeOf } from "./before.js";
import { recordedMessage, recordedNode, recordedRow } from "./details.js";
import { among, button, make } from "./dom.js";
import { fetched } from "./fetched.js";
import { copy } from "./save.js";
import { Player } from "./player.js";
import { Recording } from "./recording.js";
import { showAddress } from "./share.js";
import { Uncovered } from "./uncovered.js";

/** A sentence for each event, as the page has them, without their numbers. */
export const sentences = (scene) =>
  [...wholeOf(scene).querySelectorAll(".st-wide .ev[data-seq]")].map((row) =>
    row.getAttribute("aria-label").replace(/^\d+: /, ""),
  );

/** Puts a player into a <raft-scene>; it plays the picture that is there. */
export async function enliven(scene) {
  const trace = await fetched(`scenes/${scene.getAttribute("name")}.json`, "json");
  return new Recorded(scene, new Recording(trace, sentences(scene)));
}

export class Recorded extends Player {
  constructor(scene, recording) {
    super(scene, _("A recording."));
    this.run = recording;
    this.wait();
  }

  view(box, read) {
    return new Uncovered(box, read, wholeOf(this.scene));
  }

  /** The sentence that explains why this scene is a recording, if the page has one. */
  reason() {
    return this.scene.getAttribute("recorded");
  }

  below() {
    this.said = make("span", { role: "status" });
    const command = make("code", {}, this.scene.getAttribute("command"));
    return [
      make(
        "div",
        { class: "play-does" },
        button(_("Copy a link to this"), () => this.share()),
        this.said,
      ),
      make(
        "p",
        { class: "play-small" },
        ...among(joinSentences(this.reason(), _("To run it: {command}")), {
          command,
        }),
      ),
    ];
  }

  about({ node, message, row }, position) {
    const { run } = this;
    if (node) return recordedNode(run.moments[position].nodes.get(node));
    if (message)
      return recordedMessage(run.messages.get(message), this.fate(run.messages.get(message)));
    return recordedRow(row, run.words(row), run.events[row - 1]);
  }

  /** What a link asks for. What its reader did, a recording can't do. */
  restore({ at, lines }) {
    this.begin(Math.min(at, this.run.length));
    this.said.textContent = lines.length
      ? _("This is a recording, so the steps in the link cannot be replayed here.")
      : "";
  }

  /** What its reader did with it: nothing. */
  done() {
    return [];
  }

  async share() {
    const run = { scene: this.name, at: this.controls.position, lines: this.done() };
    copy(await showAddress(run)).then((done) => {
      this.said.textContent = done
        ? _("The link is copied.")
        : _("The link is in the address bar now.");
    });
  }
}
