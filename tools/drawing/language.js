// Texts in the reader's language. A translated site has a table of them, BOOK_WORDS, before any
// other script runs; without one, as in the terminal, every text is as it is written.
//
// The functions have gettext's names, and take literals, so that xgettext finds the texts. A text
// is a whole sentence; what varies in it stands in braces: _("Node {id} leads.", { id }).

function looked(key) {
  const table = globalThis.BOOK_WORDS;
  return table && Object.hasOwn(table, key) ? table[key] : "";
}

const filled = (text, values) =>
  values ? text.replace(/\{(\w+)\}/g, (all, name) => (name in values ? values[name] : all)) : text;

/** A text that is no literal here: it was marked by N_, or comes with a trace or an exercise. */
export const translated = (text, values) => filled(looked(text) || text, values);

export const _ = translated;

/** Marks a text that is `translated` later. */
export const N_ = (text) => text;

/** A text that means something else elsewhere. */
export const pgettext = (context, text, values) =>
  filled(looked(`${context}\u0004${text}`) || text, values);

/** The table has one form for any {count}, as Chinese has. */
export const ngettext = (one, many, count, values) =>
  filled(looked(one) || (count === 1 ? one : many), { count, ...values });

/** Items of a list; empty ones are left out. */
export const listed = (items) =>
  items
    .filter(Boolean)
    .reduce((all, next) => (all ? pgettext("list", "{all}, {next}", { all, next }) : next), "");

/** Sentences, one after the other; empty ones are left out. */
export const inTurn = (...sentences) =>
  sentences
    .filter(Boolean)
    .reduce((all, next) => (all ? pgettext("sentences", "{all} {next}", { all, next }) : next), "");

/** What happens, and what is said of it, if anything. */
export const withRemark = (what, remark) =>
  remark ? _("{what}: {remark}", { what, remark }) : what;

/** A page's address, from the root of this language; one that BOOK_PAGES lacks is English. */
export const addressOf = (page) =>
  `${globalThis.BOOK_PAGES?.includes(page) === false ? "../" : ""}${page}.html`;

/** Workers and Node have no page's table: it comes with what they are asked, as `words`. */
export const withWords = (message) =>
  globalThis.BOOK_WORDS ? { ...message, words: globalThis.BOOK_WORDS } : message;

export function speak(words) {
  globalThis.BOOK_WORDS = words;
}
