// Translates texts into the reader's language. A translated site defines the table BOOK_WORDS
// before any other script runs. Without a table, as in the terminal, texts stay in English.
//
// The functions have gettext's names and take string literals, so that xgettext finds the texts.
// Each text is a whole sentence with placeholders in braces: _("Node {id} leads.", { id }).

function lookUp(key) {
  const table = globalThis.BOOK_WORDS;
  return table && Object.hasOwn(table, key) ? table[key] : "";
}

const filled = (text, values) =>
  values ? text.replace(/\{(\w+)\}/g, (all, name) => (name in values ? values[name] : all)) : text;

/** Translates a non-literal text: one marked with N_, or one from a trace or an exercise. */
export const translated = (text, values) => filled(lookUp(text) || text, values);

export const _ = translated;

/** Marks a text that is `translated` later. */
export const N_ = (text) => text;

/** Translates a text whose meaning depends on a context. */
export const pgettext = (context, text, values) =>
  filled(lookUp(`${context}\u0004${text}`) || text, values);

/** Translates a plural. The table has a single form for every {count}, as Chinese does. */
export const ngettext = (one, many, count, values) =>
  filled(lookUp(one) || (count === 1 ? one : many), { count, ...values });

/** Joins the items of a list, omitting empty ones. */
export const listed = (items) =>
  items
    .filter(Boolean)
    .reduce((all, next) => (all ? pgettext("list", "{all}, {next}", { all, next }) : next), "");

/** Joins sentences, omitting empty ones. */
export const joinSentences = (...sentences) =>
  sentences
    .filter(Boolean)
    .reduce((all, next) => (all ? pgettext("sentences", "{all} {next}", { all, next }) : next), "");

/** Appends an optional remark to the description of an event. */
export const withRemark = (what, remark) =>
  remark ? _("{what}: {remark}", { what, remark }) : what;

/** A page's URL, relative to this edition's root. Pages not in BOOK_PAGES link to English. */
export const addressOf = (page) =>
  `${globalThis.BOOK_PAGES?.includes(page) === false ? "../" : ""}${page}.html`;

/**
 * Adds the translations to a message as `words`, because workers and Node lack the page's table.
 */
export const withWords = (message) =>
  globalThis.BOOK_WORDS ? { ...message, words: globalThis.BOOK_WORDS } : message;

export function speak(words) {
  globalThis.BOOK_WORDS = words;
}
