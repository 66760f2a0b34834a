// Converts the reader's work to and from files, {path: text}, in the layout of practice/.
// ./book import and ./book grade --submissions therefore accept what a page saves, and a page
// accepts what ./book export writes. docs/contributing/exercise-files.rst describes the files.
//
// `work` is {entries, edits, repaired, wins}: see marks.js, ../listings/edits.js,
// ../listings/repair_marks.js and ../broken/wins.js.

import { _ } from "../../../../drawing/language.js";
import { isEdit } from "../listings/edits.js";
import { checksumOf, crc32 } from "./checksums.js";
import { isAnswer, othersOf, plainMarks } from "./entries.js";

const MARKS = "practice/progress.json";
// The graders of all releases skip a folder whose name starts with a dot.
const BROWSER = "practice/.browser";
const FORMAT = 1; // of the files in that folder
const ANSWER =
  /^(?:.*?\/)??((?:seed-\d+\/)?[\w-]+\/[\w-]+)\/(answer\.(?:txt|cpp)|raft\.cpp|code\/[^\\]+\.[ch]pp)$/;
const PART =
  /(?:^|\/)\.browser\/(?:restore\/((?:seed-\d+\/)?[\w-]+\/[\w-]+)|(edits|repaired|break-it))\/[^/]+\.json$/;
const PROGRESS = /(^|\/)progress\.json$/;
const OF_MACOS = /(^|\/)(__MACOSX\/|\._)/;

/** Whether an entry belongs to a `known` exercise, or to its variant for a seed: see script.js. */
export const isKnown = (id, known) => known.includes(id.replace(/^seed-\d+\//, ""));

export const isWork = (path) =>
  !OF_MACOS.test(path) && [ANSWER, PART, PROGRESS].some((kind) => kind.test(path));

const json = (value) => `${JSON.stringify(value, null, 1)}\n`;

export function filesOf({ entries, edits, repaired, wins }) {
  const marks = {};
  const files = {};
  const addPart = (name, part) => {
    files[`${BROWSER}/${name}.json`] = json({ format: FORMAT, ...part });
  };
  for (const [id, entry] of Object.entries(entries)) {
    marks[id] = plainMarks(entry);
    for (const [path, text] of Object.entries(entry?.files ?? {}))
      files[`practice/${id}/${path}`] = text;
    othersOf(entry).forEach((other, at) => {
      const position = String(at + 1).padStart(3, "0");
      addPart(`restore/${id}/${position}-${checksumOf(other)}`, { files: other });
    });
  }
  // An edit's name has characters that Windows forbids in a path.
  const stemOf = (name) => `${name.split("/")[0]}-${crc32(name)}`;
  for (const [name, edit] of Object.entries(edits))
    addPart(`edits/${stemOf(name)}`, { name, edit });
  for (const name of repaired) addPart(`repaired/${stemOf(name)}`, { name });
  for (const level of wins) addPart(`break-it/${level}`, { level });
  return { ...files, [MARKS]: json({ exercises: marks }) };
}

/** Returns the work in files that `isWork` accepts. Throws a readable error for an invalid file. */
export function workOf(files) {
  const work = { entries: {}, edits: {}, repaired: [], wins: [] };
  const entryOf = (id) => (work.entries[id] ??= plainMarks());
  for (const path of Object.keys(files).sort()) {
    const text = files[path];
    if (PART.test(path)) readPart(path, text, work, entryOf);
    else if (ANSWER.test(path)) {
      const [, id, file] = ANSWER.exec(path);
      (entryOf(id).files ??= {})[file] = text;
    } else
      for (const [id, marks] of Object.entries(marksIn(path, text)))
        if (id.includes("/")) Object.assign(entryOf(id), plainMarks(marks));
  }
  for (const entry of Object.values(work.entries)) if (entry.files) entry.state ||= "started";
  return work;
}

function readPart(path, text, work, entryOf) {
  const [, id, kind] = PART.exec(path);
  const part = parsed(text);
  const { files, name, edit, level } = part?.format === FORMAT ? part : {};
  if (id && isAnswer(files)) (entryOf(id).others ??= []).push(files);
  else if (kind === "edits" && typeof name === "string" && isEdit(edit)) work.edits[name] = edit;
  else if (kind === "repaired" && typeof name === "string") work.repaired.push(name);
  else if (kind === "break-it" && Number.isInteger(level)) work.wins.push(level);
  else throw new Error(_("{path} is damaged, or needs a newer copy of the book", { path }));
}

function marksIn(path, text) {
  const progress = parsed(text);
  if (!progress) throw new Error(_("{path} contains no exercise progress", { path }));
  return progress.exercises ?? {};
}

function parsed(text) {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
