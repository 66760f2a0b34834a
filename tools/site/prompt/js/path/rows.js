// Turns a story's notes into the rows of its chart. Equal steps of several members share a row,
// a repeated step is counted, and a long pause gets a row of its own.
import { MAX_DELAY_MS } from "./story.js";

const MIN_PAUSE_MS = 200;
const FAULTS = ["exit", "load", "cut", "heal"];

/** A message is "arrived", "late", or "lost" for as long as it has not arrived. */
function fateOf({ isMessage, step: { at, arrival } }) {
  if (!isMessage) return "arrived";
  if (!arrival) return "lost";
  return arrival.at - at > MAX_DELAY_MS ? "late" : "arrived";
}

const involves = (row, name) => row.marks.some(({ who, to }) => who === name || to === name);
const isSame = (a, b) => a.who === b.who && a.to === b.to && a.fate === b.fate;

/** Repetitions are not counted across a fault, or a new role of a member that took part. */
const separates = (row, { who, to, fate }) =>
  row.isCircumstance &&
  (FAULTS.includes(row.name) ||
    row.marks.some((mark) => mark.who === who || (mark.who === to && fate === "arrived")));

/** A mark may move up into a row if it passes no step of its own member or of its recipient. */
function canJoin(rows, at, mark, time) {
  const { marks, time: rowTime } = rows[at];
  const isOneSentence = ["who", "to"].some((key) => marks.every((one) => one[key] === mark[key]));
  const isIndependent = (row) =>
    !involves(row, mark.who) || (row.name === rows[at].name && !row.isCircumstance);
  return (
    isOneSentence &&
    time - rowTime < (mark.role ? MIN_PAUSE_MS : MAX_DELAY_MS) &&
    rows.slice(at + 1).every(isIndependent)
  );
}

/**
 * Returns rows {name, values, marks, pauseMs}. `pauseMs` is the time since the row above, if that
 * is long. A mark is {who, to, fate, role, count, isNeeded}, and has `to` if it is an arrow.
 */
export function rowsOf(story) {
  const rows = [];
  for (const note of [...story.notes].sort((a, b) => a.step.order - b.step.order)) {
    const { row: name, step, values, who, to, role, isCircumstance } = note;
    const mark = { who, to, role, fate: fateOf(note), count: 1, isNeeded: story.needs(note) };
    const key = JSON.stringify([name, values]);
    const first = rows.findLastIndex((row) => separates(row, mark)) + 1;
    const equal = rows.slice(first).flatMap((row) => (row.key === key ? row.marks : []));
    const repeated = !isCircumstance && equal.findLast((each) => isSame(each, mark));
    const shared = rows.findLastIndex((row) => row.key === key);
    if (repeated) {
      repeated.count += 1;
      repeated.isNeeded ||= mark.isNeeded;
    } else if (shared >= 0 && canJoin(rows, shared, mark, step.at)) {
      rows[shared].marks.push(mark);
    } else {
      const pause = step.at - (rows.at(-1)?.time ?? step.at);
      const pauseMs = pause >= MIN_PAUSE_MS ? pause : 0;
      rows.push({ name, values, key, marks: [mark], time: step.at, pauseMs, isCircumstance });
    }
  }
  return rows;
}
