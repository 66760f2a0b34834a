// Finds the entries of Symptoms whose messages occur in a pasted log line or error. Only the
// letters of a line are compared, so its format, its prefix and its values do not matter.
(() => {
  "use strict";

  const MAX_VALUE = 400; // characters between two fixed parts of a message
  const MIN_EXCERPT = 4; // words of some clauses that stand for their whole message
  const MIN_UNPREFIXED = 3; // words; Linux, too, reports "permission denied"
  const MIN_SHARE = 0.5; // of a query's words, unless the query looks like a log line
  const MAX_GIST = 24; // words
  // A field, a quotation, a prefix or a hexadecimal ID. Questions have numbers and ports too.
  const LOG_LINE = /[{"=|]|:(?!\d+(?![\d:]))|\b(?!\d+\b)[\da-f]{12,}\b/;
  // A field, a time of day or a stack frame. Quotation marks in such a line ask for no phrase.
  const PASTED = /\\?" ?:|\w ?= ?\\?"|\d:\d\d:\d\d|\.go:\d+ \+0x/;
  const FIELD = /\b(msg|error)\\*"? ?[:=] ?\\*"((?:[^"\\]|\\.)*)/g;
  // These messages accompany many different faults, so any other message in a line says more.
  const GENERIC =
    /^(etcdserver )?(context (deadline|canceled)|request (timed out|stats)|retrying of)|\beof$/;

  const words = (text) => text.toLowerCase().match(/[a-z]+/g) ?? [];
  /** The number of words that a message needs to be what the query is about. */
  const fewestWords = (query) => (LOG_LINE.test(query) ? 0 : MIN_SHARE * words(query).length);
  const unescaped = (text) => text.replace(/\\+(?:[nrt]|u[\da-f]{4})|\x1b\[[\d;]*m/g, " ");

  /** A message's fixed parts, and each run of its clauses that is long enough to stand for it. */
  function formsOf(parts) {
    const clauses = parts.flatMap((part, at) =>
      part.split(/[:;,.?] /).map((clause) => ({ at, text: words(clause).join(" ") })),
    );
    const prefix = clauses.findIndex(({ text }) => !/^(etcdserver|mvcc|grpc)$/.test(text));
    return clauses.flatMap((_first, from) =>
      clauses.slice(from).flatMap((_last, more) => {
        const run = clauses.slice(from, from + more + 1);
        const isWhole = run.length === clauses.length;
        const isUnprefixed = from === prefix && from + run.length === clauses.length;
        const texts = parts.map((_part, at) => run.filter((clause) => clause.at === at));
        const fixed = texts.map((some) => words(some.map(({ text }) => text).join(" ")).join(" "));
        const size = words(fixed.join(" ")).length;
        const least = isWhole ? 2 : isUnprefixed ? MIN_UNPREFIXED : MIN_EXCERPT;
        return size < least ? [] : [{ fixed: fixed.filter(Boolean), size, isWhole }];
      }),
    );
  }

  /** In a long message, the type of a Raft message, such as MsgVote, is a value too. */
  function patternOf({ fixed, size }) {
    const source = fixed.map((part) => `\\b(${part})\\b`).join(`.{1,${MAX_VALUE}}?`);
    return new RegExp(size > MIN_EXCERPT ? source.replace(/\bmsg\w+/g, "msg\\w+") : source, "d");
  }

  /** A line's words, with its field "error" after its "msg", as Go puts a cause last. */
  function wordsOfLine(query) {
    const line = unescaped(query);
    const fields = [...line.matchAll(FIELD)];
    const at = fields[0]?.[1] === "error" && fields.find(([, name]) => name === "msg")?.index;
    return words(at ? `${line.slice(at)} ${line.slice(0, at)}` : line);
  }

  const covers = (long, short) =>
    long.size > short.size &&
    short.spans.every(([from, to]) => long.spans.some(([a, b]) => a <= from && to <= b));

  class PastedSearch {
    /** An entry's `messages` are lists of fixed parts. `names` is the index of etcd. */
    constructor(entries, names) {
      const all = entries.flatMap((entry) =>
        entry.messages.flatMap((parts) => {
          const message = words(parts.join(" ")).join(" ");
          return formsOf(parts).map((form) => ({ ...form, entry, message }));
        }),
      );
      const known = [
        ...all.map(({ entry, message }) => [entry.place, message]),
        ...names.map(({ places, parts = [] }) => [places[0], words(parts.join(" ")).join(" ")]),
      ];
      const isAmbiguous = ({ entry, fixed, message }) => {
        const excerpt = fixed.join(" ");
        const isOther = (text) => text.includes(excerpt) && !text.includes(message);
        return known.some(([place, text]) => place !== entry.place && isOther(text));
      };
      this.forms = all
        .filter((form) => form.isWhole || !isAmbiguous(form))
        .map((form) => ({ ...form, pattern: patternOf(form) }));
    }

    /**
     * Returns {entry, message, isGeneric} for each message in the query. A specific message comes
     * before a generic one, etcd's before a reader's, and otherwise the last in the line is first.
     */
    find(query) {
      const [line, least] = [wordsOfLine(query).join(" "), fewestWords(query)];
      const found = this.forms.flatMap((form) => {
        const spans = form.size >= least && form.pattern.exec(line)?.indices.slice(1);
        return spans ? [{ ...form, spans, isGeneric: GENERIC.test(form.message) }] : [];
      });
      const isOurs = ({ entry }) => entry.audience === "stage";
      return found
        .filter((short) => !found.some((long) => covers(long, short)))
        .sort(
          (a, b) =>
            a.isGeneric - b.isGeneric || isOurs(a) - isOurs(b) || b.spans[0][0] - a.spans[0][0],
        );
    }

    /** The words of a pasted line that are worth a search of the text, or else the query. */
    static gist(query) {
      if (!PASTED.test(query)) return query;
      const line = unescaped(query);
      const text = [...line.matchAll(FIELD)].map(([, , value]) => value).join(" ") || line;
      const kept = text.split(/[\s"“”\\]+/).filter((word) => !/\d/.test(word));
      return kept.slice(0, MAX_GIST).join(" ");
    }
  }

  globalThis.PastedSearch = Object.assign(PastedSearch, { fewestWords, words });
})();
