// Finds the entries of the index of etcd that a query names exactly: a function, flag or metric in
// any of its usual spellings, or a message inside a pasted log line.
(() => {
  "use strict";

  const { GoName } = globalThis;
  const { fewestWords, words } = globalThis.PastedSearch;
  const MIN_PARTIAL_WORDS = 4; // of a query that is only a part of a message
  // The server's error in a client's log line says more than the line's "msg".
  const ERROR_FIELD = /"error": ?"([^"]*etcdserver: [^"]*)/;

  const spaced = (text) => ` ${words(text).join(" ")} `;

  /** What a query may name, the most specific spelling first. */
  function spellings(query) {
    const text = query.replace(/^[\s`'"“]+|[\s`'"”]+$/g, "");
    const flag = /^(?:etcd\w* +)?(?:--?|[–—])([a-z][a-z\d-]+)(?:[ =].*)?$/.exec(text);
    if (flag) return [`--${flag[1]}`];
    if (/^ETCD_[A-Z\d_]+(=.*)?$/.test(text))
      return [`--${text.slice(5).split("=")[0].toLowerCase().replaceAll("_", "-")}`];
    const metric = /^([a-z]+(?:_[a-z\d]+){2,})(?:[{[ ].*)?$/.exec(text);
    if (metric) return [metric[1], metric[1].replace(/_(bucket|sum|count)$/, "")];
    const name = GoName.read(text);
    const parts = name?.isAlone ? name.parts : [];
    return [parts.slice(-2).join("."), parts.slice(-1).join(), `--${text}`];
  }

  /** The number of the message's words that the query contains in order, or 0 if it lacks any. */
  function wordsInLine(parts, line) {
    let at = 0;
    for (const part of parts) {
      at = line.indexOf(part, at);
      if (at < 0) return 0;
      at += part.length - 1;
    }
    return words(parts.join("")).length;
  }

  class NameSearch {
    /** An entry is {names, places} or {parts, places}, with the fixed parts of a message. */
    constructor(entries) {
      this.named = entries.filter((entry) => entry.names);
      this.messages = entries
        .filter((entry) => entry.parts)
        .map((entry) => ({ ...entry, parts: entry.parts.map(spaced) }));
    }

    /** Returns the addresses of the sections that explain the query, the best first. */
    places(query) {
      const message = /"msg": ?"[^"]*/.exec(query)?.[0] ?? "";
      const named = this.bySpelling(spellings(query));
      const found = [named, this.byMessage(message), this.byMessage(query)];
      return (found.find((entries) => entries.length) ?? []).flatMap((entry) => entry.places);
    }

    placesOfError(query) {
      return this.byMessage(ERROR_FIELD.exec(query)?.[1] ?? "").flatMap((entry) => entry.places);
    }

    bySpelling(wanted) {
      for (const spelling of wanted) {
        const exact = this.named.filter(({ names }) => names.includes(spelling));
        if (exact.length) return exact;
        const matches = (name) => GoName.isSame(name, spelling);
        const loose = this.named.filter(({ names }) => names.some(matches));
        if (loose.length) return loose;
      }
      return [];
    }

    /** The messages that share the most words with the query. */
    byMessage(query) {
      const [line, length] = [spaced(query), words(query).length];
      const least = Math.max(2, fewestWords(query));
      const shared = ({ parts }) => {
        const isPart = length >= MIN_PARTIAL_WORDS && parts.some((part) => part.includes(line));
        return wordsInLine(parts, line) || (isPart ? length - 0.5 : 0);
      };
      const scored = this.messages.map((entry) => ({ entry, score: shared(entry) }));
      const best = Math.max(least, ...scored.map(({ score }) => score));
      return scored
        .filter(({ score }) => score >= best - 0.5 && score >= least)
        .sort((a, b) => b.score - a.score)
        .map(({ entry }) => entry);
    }
  }

  globalThis.NameSearch = NameSearch;
})();
