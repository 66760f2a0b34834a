// Converts the reader's saved answers to and from files, {path: text}, in the layout of practice/.
// ./book import and ./book grade --submissions therefore accept what a page saves, and a page
// accepts what ./book export writes.

import { _ } from "../../../../drawing/language.js";
import { same } from "./texts.js";

const MARKS = "practice/progress.json";
const ORDER = ["", "started", "shown", "passed"];
const NUMBERS = ["hints", "tries"];

/** Splits a path into an exercise's ID and a file in it. Other paths have no ID. */
function placed(path) {
  const [, id, file] =
    /^(?:.*?\/)?([\w-]+\/[\w-]+)\/(answer\.(?:txt|cpp)|raft\.cpp|code\/[^\\]+\.[ch]pp)$/.exec(
      path,
    ) ?? [];
  return { id, file };
}

export const isWork = (path) => Boolean(placed(path).id) || /(^|\/)progress\.json$/.test(path);

/** Converts the entries of marks.js to files. */
export function filesOf(entries) {
  const marks = {};
  const files = {};
  for (const [id, entry] of Object.entries(entries)) {
    marks[id] = plain(entry);
    for (const [path, text] of Object.entries(entry?.files ?? {}))
      files[`practice/${id}/${path}`] = text;
  }
  return { ...files, [MARKS]: `${JSON.stringify({ exercises: marks }, null, 1)}\n` };
}

/** Converts files to entries, ignoring exercises that are not in `known`. */
export function entriesOf(files, known) {
  const entries = {};
  const of = (id) => (entries[id] ??= { state: "", hints: 0, tries: 0 });
  for (const [path, text] of Object.entries(files)) {
    const { id, file } = placed(path);
    if (known.includes(id)) (of(id).files ??= {})[file] = text;
    if (id) continue;
    for (const [marked, marks] of Object.entries(marksIn(path, text)))
      if (known.includes(marked)) Object.assign(of(marked), plain(marks));
  }
  for (const entry of Object.values(entries)) if (entry.files) entry.state ||= "started";
  return entries;
}

function marksIn(path, text) {
  try {
    return JSON.parse(text).exercises ?? {};
  } catch {
    throw new Error(_("{path} contains no exercise progress", { path }));
  }
}

const plain = (marks) => ({
  state: ORDER.includes(marks?.state) ? marks.state : "",
  ...Object.fromEntries(NUMBERS.map((name) => [name, Math.max(0, Math.trunc(marks?.[name]) || 0)])),
});

/**
 * Merges an imported entry into the local one, keeping the more advanced progress. The imported
 * text replaces the local text, unless only the local text has passed. The other text is kept as a
 * backup. tools/book/work/archive.py has the same rule.
 */
export function joined(local, imported) {
  const [further] = [local.state ?? "", imported.state].sort(
    (one, other) => ORDER.indexOf(other) - ORDER.indexOf(one),
  );
  const marks = Object.fromEntries(
    NUMBERS.map((name) => [name, Math.max(local[name] ?? 0, imported[name])]),
  );
  const both = { ...local, ...marks, state: further };
  if (!imported.files || (local.files && same(imported.files, local.files))) return both;
  const stays = local.files && local.state === "passed" && imported.state !== "passed";
  if (!stays) delete both.base; // it describes the local text
  if (!local.files) return { ...both, files: imported.files };
  const [files, other] = stays ? [local.files, imported.files] : [imported.files, local.files];
  const others = [...(local.others ?? []), other].filter(
    (one, at, all) => !same(one, files) && all.findIndex((each) => same(each, one)) === at,
  );
  return { ...both, files, others };
}
