// The box below a page's exercises that saves all of the reader's work as a zip, or opens one.

import { _, joinSentences, listed, ngettext } from "../../../../drawing/language.js";
import { button, make } from "../dom.js";
import { need, stateOf } from "../products.js";
import { chosen, download } from "../save.js";
import { isEdited, othersOf } from "./entries.js";
import { CAME } from "./marks.js";
import { addWork, startAgain, storedWork, takeAnswers, takeEdits } from "./stored_work.js";
import { filesOf, isKnown, isWork, workOf } from "./work.js";

const NAME = "raft-work.zip";
const WORDS = _(
  "Your answers, repairs and edits for all chapters are stored only in this browser, which may delete them without warning. The zip file is your backup, and also moves them to another browser or to the terminal.",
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

const note = (words) => make("p", { class: "ex-small" }, words);
const failure = ({ message }) => _("{message}; nothing was changed.", { message });

export class WorkBox extends HTMLElement {
  connectedCallback() {
    this.status = make("div", { role: "status" }, note(WORDS));
    const actions = [
      button(_("Save all as a zip"), () => this.#does(save)),
      button(_("Open a zip"), () => this.#does(open)),
    ];
    this.append(make("div", { class: "ex-does" }, ...actions), this.status);
    this.classList.add("alive");
    stateOf("scripts").then((state) => {
      if (state === "absent") this.remove();
    });
  }

  /** `what` returns the elements that report its result. */
  async #does(what) {
    const show = (...parts) => this.status.replaceChildren(...parts.filter(Boolean));
    try {
      show(...(await what(() => show(note(_("Building the zip library (first time only) …"))))));
    } catch (error) {
      show(note(failure(error)));
    }
  }
}

/** Counts the parts of `work` in words, or returns "" if the reader has written nothing. */
function contentsOf({ entries, edits, repaired, wins }) {
  const answers = Object.values(entries).filter((entry) => entry?.files).length;
  const others = Object.values(entries).flatMap(othersOf).length;
  const files = Object.keys(edits).length;
  return listed([
    answers && ngettext("{count} exercise", "{count} exercises", answers),
    others && ngettext("{count} text to restore", "{count} texts to restore", others),
    files && ngettext("{count} repair or edited file", "{count} repairs or edited files", files),
    repaired.length &&
      ngettext("{count} mark for a repair", "{count} marks for repairs", repaired.length),
    wins.length && ngettext("{count} win in Break it", "{count} wins in Break it", wins.length),
  ]);
}

async function save(onProgress) {
  const work = storedWork();
  const contents = contentsOf(work);
  if (!contents) return [note(_("You have written nothing in this browser yet."))];
  const { zip } = await zipper(onProgress);
  download(NAME, await zip(filesOf(work)), "application/zip");
  const blanks = { contents, name: NAME };
  const edited = Object.keys(work.entries).filter((id) => isEdited(work.entries[id]));
  return [
    note(_("{contents} saved. In the terminal: ./book import {name}", blanks)),
    edited.length && make("div", { class: "ex-notice" }, make("span", {}, warningOf(edited))),
  ];
}

const warningOf = (ids) =>
  _(
    "These answers have been edited since they passed: {ids}. Before you submit the zip, check them and save it again.",
    { ids: listed(ids) },
  );

async function open(onProgress) {
  const { name, bytes } = await chosen(".zip,application/zip");
  const { unzip } = await zipper(onProgress);
  const known = await (await fetch(new URL("ids.json", import.meta.url))).json();
  const work = workOf(await unzip(name, bytes, isWork));
  if (
    !Object.keys(work.entries).some((id) => isKnown(id, known)) &&
    !contentsOf({ ...work, entries: {} })
  )
    throw new Error(_("{name} contains no exercise of this book", { name }));
  const result = addWork(work, known);
  dispatchEvent(new Event(CAME));
  return [note(summaryOf(name, result)), ...choices(work, result)];
}

function summaryOf(name, { added, replaced, unknown }) {
  const contents = contentsOf(added);
  return joinSentences(
    contents
      ? _("Imported {contents} from {name}.", { contents, name })
      : _("Opened {name}.", { name }),
    replaced.length &&
      _(
        "The zip replaced your text in these exercises: {ids}. Press “Restore my text” to get it back.",
        { ids: listed(replaced) },
      ),
    unknown.length &&
      _("This copy of the book lacks these exercises, so they were left out: {ids}.", {
        ids: listed(unknown),
      }),
  );
}

/** Returns a notice with a button for each way in which the browser still differs from the zip. */
function choices(work, { solved, extra, edited }) {
  const ids = (list) => ({ ids: listed(list) });
  const files = listed(edited.map((name) => `${name.split("/")[0]} (${name.split("/").at(-1)})`));
  return [
    solved.length &&
      choice(
        _("This browser's solved answers were kept instead of the zip's in: {ids}.", ids(solved)),
        _("Take the zip's answers"),
        () => takeAnswers(work, solved),
        _(
          "The zip's answers are now in: {ids}. “Restore my text” brings back a solved answer.",
          ids(solved),
        ),
      ),
    extra.length &&
      choice(
        _(
          "This browser also has answers that the zip lacks, and your next zip will include them: {ids}.",
          ids(extra),
        ),
        _("Start those exercises again"),
        () => startAgain(extra),
        _(
          "These exercises have their starters again: {ids}. “Restore my text” brings back an answer.",
          ids(extra),
        ),
      ),
    edited.length &&
      choice(
        _(
          "This browser's repairs or edits were kept instead of the zip's in: {files}. Overwriting them cannot be undone.",
          { files },
        ),
        _("Overwrite them with the zip's"),
        () => takeEdits(work, edited),
        _("The zip's repairs or edits are now in: {files}.", { files }),
      ),
  ];
}

function choice(situation, label, change, outcome) {
  const words = make("span", { tabindex: "-1" }, situation);
  const action = button(label, () => {
    try {
      change();
    } catch (error) {
      words.textContent = joinSentences(situation, failure(error));
      return;
    }
    dispatchEvent(new Event(CAME));
    words.textContent = outcome;
    words.focus();
    action.remove();
  });
  return make("div", { class: "ex-notice" }, words, action);
}
