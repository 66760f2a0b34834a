// Translates the texts of a trace: its title, its lanes' labels and its events.
//
// Texts that an author wrote are looked up literally. Texts that the cluster generates contain
// numbers that differ between runs, so they are matched against templates.

import { N_, translated } from "./language.js";

/** The states of a node. */
export const STATES = [
  N_("leader"),
  N_("candidate"),
  N_("pre-candidate"),
  N_("follower"),
  N_("learner"),
  // Translators: a node that has crashed.
  N_("down"),
];

const BLANKS = {
  ids: String.raw`\d+(?: \d+)*`,
  members: "voters=.*",
  state: STATES.join("|"),
  what: String.raw`\S+(?: [a-z]\d+)*`,
  why: ".+",
};

/** The templates of the texts from code/rafttest/trace.cpp and the playground's buggy nodes. */
const FORMS = [
  N_("node {id}"),
  N_("{state}, term {term}"),
  // Translators: this and the following stand beside a node's column, and say what it does.
  N_("ticks"),
  N_("ticks, an election timeout long"),
  N_("hears this now, and once more later"),
  N_("forgets its leader"),
  N_("proposes {what}"),
  N_("commits {index}"),
  N_("compacts to {index}"),
  N_("can't reach {id}"),
  N_("is asked for read {what}"),
  N_("may read {what} at {index}"),
  N_("is asked to hand over to {id}"),
  N_("is told how the snapshot to {id} ended"),
  N_("now {members}"),
  N_("report t{term} {index}/t{logTerm}"),
  N_("writes {index}/t{term}"),
  N_("writes {index}/t{term} to {last}/t{lastTerm}"),
  N_("writes term {term}, commit {commit}"),
  N_("writes snapshot {index}"),
  N_("writes nothing"),
  N_("applies {index}"),
  N_("applies {index} to {last}"),
  N_("stops itself: {why}"),
  N_("The network is cut: {ids} | the others."),
  N_("The network is whole again."),
];

// The labels in which code/rafttest writes entries as term/index. Other texts, such as a proposed
// value, may contain a slash with another meaning.
const NAMES_ENTRIES =
  /^(MsgApp|MsgAppResp no \d+, hint|(MsgVote|MsgPreVote|report) t\d+|MsgSnap|writes) \d+\/\d/;

/** Rewrites the entries in a label in the book's notation: "MsgApp 3/8" becomes "MsgApp 8/t3". */
export const indexFirst = (text) =>
  NAMES_ENTRIES.test(text) ? text.replace(/(\d+)\/(\d+)/g, "$2/t$1") : text;

let patterns;

/** Returns {form, values} for a text that matches a template, and otherwise undefined. */
export function formOf(recorded) {
  const text = indexFirst(recorded);
  const blank = (all, name) => `(?<${name}>${BLANKS[name] ?? String.raw`\d+`})`;
  patterns ??= FORMS.map(
    (form) => new RegExp(`^${form.replace(/[.|]/g, "\\$&").replace(/\{(\w+)\}/g, blank)}$`),
  );
  const at = patterns.findIndex((pattern) => pattern.test(text));
  return at < 0 ? undefined : { form: FORMS[at], values: patterns[at].exec(text).groups ?? {} };
}

/** The ids of the nodes that an event cuts off: none if it heals the network, else undefined. */
export function partitionIn({ kind, text = "" }) {
  const { form, values } = (kind === "note" && formOf(text)) || {};
  return form?.startsWith("The network is ") ? (values.ids?.split(" ") ?? []) : undefined;
}

/** Translates a text of a trace into the page's language and the book's notation. */
export function translateText(recorded) {
  const text = indexFirst(recorded);
  if (!globalThis.BOOK_WORDS) return text;
  const whole = translated(text);
  const { form, values } = (whole === text && formOf(text)) || {};
  return form ? translated(form, { ...values, state: translated(values.state ?? "") }) : whole;
}

/** An event's translated text. Calls are code, and are not translated. */
export const textOf = ({ kind, text }) => (kind === "call" ? text : translateText(text));

// Matches texts that need no translation: message and state names, values, and texts without words.
const CODE = /^(Msg|State)[A-Z]|^\w+=|^nil$|^(?!.*[A-Za-z]{2})/;

/** The distinct texts of a trace that need translating, apart from the templates. */
export function authored({ title, lanes, events }) {
  const texts = events.filter(({ kind }) => kind !== "call").map(({ text }) => text);
  const all = [title, ...lanes.map(({ label }) => label), ...texts];
  return [...new Set(all)].filter((text) => !CODE.test(text) && !formOf(text));
}
