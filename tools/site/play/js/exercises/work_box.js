// The box below a page's exercises that exports all of the reader's answers as a zip, or imports
// one.

import { _, joinSentences, listed, ngettext } from "../../../../drawing/language.js";
import { button, make } from "../dom.js";
import { need, stateOf } from "../products.js";
import { chosen, download } from "../save.js";
import { CAME, keep, kept } from "./marks.js";
import { entriesOf, filesOf, isWork, joined } from "./work.js";

const NAME = "raft-work.zip";
const WORDS = _(
  "Your answers for all chapters are stored only in this browser, which may delete them without warning. The zip file is your backup, and also moves them to another browser or to the terminal.",
);

/** Loads the zip library on first use. */
async function zipper(onProgress) {
  await need("scripts", onProgress);
  try {
    return await import("../zip.js");
  } catch {
    throw new Error(_("The zip library could not be downloaded"));
  }
}

export class WorkBox extends HTMLElement {
  connectedCallback() {
    this.words = make("p", { class: "ex-small", role: "status" }, WORDS);
    const actions = [
      button(_("Save all as a zip"), () => this.#does(save)),
      button(_("Open a zip"), () => this.#does(open)),
    ];
    this.append(make("div", { class: "ex-does" }, ...actions), this.words);
    this.classList.add("alive");
    stateOf("scripts").then((state) => {
      if (state === "absent") this.remove();
    });
  }

  async #does(what) {
    try {
      this.words.textContent = await what(() => {
        this.words.textContent = _("Building the zip library (first time only) …");
      });
    } catch ({ message }) {
      this.words.textContent = _("{message}; nothing was changed.", { message });
    }
  }
}

async function save(onProgress) {
  const entries = kept();
  const started = Object.values(entries).filter((entry) => entry?.files);
  if (!started.length) return _("You have written nothing in this browser yet.");
  const { zip } = await zipper(onProgress);
  download(NAME, zip(filesOf(entries)), "application/zip");
  return ngettext(
    "{count} exercise saved. In the terminal: ./book import {name}",
    "{count} exercises saved. In the terminal: ./book import {name}",
    started.length,
    { name: NAME },
  );
}

async function open(onProgress) {
  const { name, bytes } = await chosen(".zip,application/zip");
  const { unzip } = await zipper(onProgress);
  const known = await (await fetch(new URL("ids.json", import.meta.url))).json();
  const imported = entriesOf(unzip(name, bytes, isWork), known);
  const ids = Object.keys(imported);
  if (!ids.length) throw new Error(_("{name} contains no exercise of this book", { name }));
  const local = kept();
  const both = ids.map((id) => [id, joined(local[id] ?? {}, imported[id])]);
  if (!keep(Object.fromEntries(both)))
    throw new Error(_("This browser's local storage is full or unavailable"));
  dispatchEvent(new Event(CAME));
  const conflicting = both.filter(
    ([id, { others }]) => others?.length > (local[id]?.others?.length ?? 0),
  );
  const where = conflicting.length
    ? _(
        "The zip replaced your text in these exercises: {ids}. Press “Restore my text” to get it back.",
        {
          ids: listed(conflicting.map(([id]) => id)),
        },
      )
    : "";
  const summary = ngettext(
    "Imported {count} exercise from {name}.",
    "Imported {count} exercises from {name}.",
    ids.length,
    { name },
  );
  return joinSentences(summary, where);
}
