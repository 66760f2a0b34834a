// Adds the buttons "Edit and run", "Try it" and "Run" to a chapter. The editor and the compiler are
// fetched only after a click. A browser or a site that cannot run the tests gets no buttons.
//
// tools/book/listings/offer.py writes the chapter's JSON:
//
//   slug, stage, pack
//   threads     whether the tests run under the explorer
//   functions   for each editable file, [name, first line, last line, whether a test executes it]
//   bugs        {number, file, line, before, after, test, variant}; `number` is its box, from 0
//   attempts    {attempt, name, file, line, before, after, repair, variant}; `name` is the function
//   commands    {filter, omitted} for each test command: see runTests

import { _ } from "../../../../drawing/language.js";
import { among, button, make } from "../dom.js";
import { stateOf } from "../products.js";
import { repairMark } from "./repair_marks.js";

const place = document.querySelector("raft-listings");
const chapter = JSON.parse(place.querySelector("script").textContent);
const all = (selector, parent = document) => [...parent.querySelectorAll(selector)];
let bench;

/** Returns a button that opens the editor with `what`: see Bench.open. */
function opener(label, title, what) {
  const open = async () => {
    made.ariaBusy = "true";
    try {
      const { Bench } = await import("./bench.js");
      (bench ??= new Bench(place, chapter)).open(made, what);
    } catch (error) {
      made.after(
        make("span", { role: "alert" }, _("The editor can't be fetched ({message}).", error)),
      );
    }
    made.ariaBusy = null;
  };
  const made = button(label, open, { class: "listing-open", title });
  return made;
}

/** Returns the first line of a listing that belongs to a function which the tests execute. */
function executedLine(figure) {
  if (figure.dataset.stage !== chapter.stage) return undefined;
  const functions = chapter.functions[figure.dataset.file] ?? [];
  const isExecuted = (line) =>
    functions.some(([, first, last, executed]) => executed && first <= line && line <= last);
  const lines = (selector) => all(selector, figure).map((line) => Number(line.dataset.n));
  return [...lines(".x-add"), ...lines(".x-ctx")].find(isExecuted);
}

function addToCaption(figure, added) {
  figure.querySelector(".x-where").after(added);
}

function addButtons(listings) {
  for (const { figure, line } of listings) {
    const title = _("Edit this file, and run the chapter's tests in your browser");
    addToCaption(figure, opener(_("Edit and run"), title, { file: figure.dataset.file, line }));
  }
  for (const [number, box] of all(".b-break").entries()) {
    const bug = chapter.bugs.find((each) => each.number === number);
    const title = _("Apply this bug, and run the chapter's tests in your browser");
    if (bug) addToCaption(box, opener(_("Try it"), title, { bug, box }));
  }
  for (const bug of chapter.attempts) {
    const box = document.getElementById(`attempt-${bug.attempt}`);
    const invitation = document.getElementById(`repair-${bug.attempt}`);
    if (!box || !invitation) continue;
    const sentence = _("Correct the attempt at {name}, and test it here.");
    const hint = make("span", {}, ...among(sentence, { name: make("code", {}, bug.name) }));
    bug.goal = invitation.textContent.trim();
    invitation.append(opener(_("Repair it"), null, { bug, box }), hint);
    hint.append(" ", repairMark(chapter.slug, bug.attempt));
    invitation.hidden = false;
  }
  for (const box of all(".b-run")) {
    const command = chapter.commands[box.textContent.trim().split("\n")[0].slice("$ ".length)];
    const title = _("Run these tests in your browser");
    if (command) box.append(opener(_("Run"), title, { command }));
  }
}

async function start() {
  const products = ["scripts", "compiler", `listings/${chapter.slug}`];
  if (!globalThis.Worker || !globalThis.WebAssembly) return;
  if ((await Promise.all(products.map(stateOf))).includes("absent")) return;
  const listings = all("figure.excerpt[data-file]")
    .map((figure) => ({ figure, line: executedLine(figure) }))
    .filter(({ line }) => line);
  if (!chapter.threads || "Suspending" in WebAssembly) return addButtons(listings);
  // See compiler/stacks.js.
  const why = _(
    "To edit and run this chapter's listings, use a current Chrome on a computer. This browser cannot run programs with threads.",
  );
  const first = listings.find(({ figure }) => !figure.closest("details"));
  first?.figure.after(make("p", { class: "ex-small listing-note" }, why));
}

start();
