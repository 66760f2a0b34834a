// Finds the variants of a query: its other spellings, its synonyms, and a correction for each word
// that no page has. A variant is {tokens, weight}.
(() => {
  "use strict";

  const { compounds, pieces, stem, tokens } = globalThis.SearchWords;
  const SYNONYM_WEIGHT = 0.8;
  const MAX_VARIANTS = 24;
  const MIN_PART = 3; // letters in each half of a word that is split in two

  /** Returns `list` with the first occurrence of `from` replaced by `to`, or null without one. */
  function replaced(list, from, to) {
    const at = list.findIndex((_token, i) => from.every((token, k) => list[i + k] === token));
    return at < 0 ? null : [...list.slice(0, at), ...to, ...list.slice(at + from.length)];
  }

  class QueryReader {
    /**
     * `vocabulary` is the set of all tokens of the site, `synonyms` a list of groups of phrases,
     * and `suggest(token)` returns a token of the site that completes or corrects an unknown one.
     */
    constructor(vocabulary, synonyms, suggest) {
      this.compounds = compounds();
      this.synonyms = synonyms.map((group) => group.map(tokens));
      this.vocabulary = vocabulary;
      this.synonymTokens = new Set(this.synonyms.flat(2));
      this.suggest = suggest;
    }

    variants(query) {
      const found = new Map();
      const add = (list, weight) => {
        if (list?.length && !found.has(list.join(" ")))
          found.set(list.join(" "), { tokens: list, weight });
      };
      for (const list of this.spellings(query)) add(list, 1);
      for (const spelling of [...found.values()])
        for (const group of this.synonyms)
          for (const from of group)
            for (const to of group) add(replaced(spelling.tokens, from, to), SYNONYM_WEIGHT);
      return [...found.values()].slice(0, MAX_VARIANTS);
    }

    /** The query as typed, with compound words split, and with two adjacent words joined. */
    spellings(query) {
      const known = (token) => this.vocabulary.has(token) || this.synonymTokens.has(token);
      const repair = (token) => (known(token) ? [token] : this.repaired(token));
      const typed = tokens(query);
      const words = pieces(query.toLowerCase());
      const split = words.flatMap((word) => this.compounds.get(stem(word)) ?? tokens(word));
      const parts = words.length > 1 ? words : pieces(query.replace(/([a-z])([A-Z])/g, "$1 $2"));
      const joined = parts.slice(1).map((second, i) => {
        const whole = stem((parts[i] + second).toLowerCase());
        const from = tokens(`${parts[i]} ${second}`);
        return known(whole) && from.length ? replaced(typed, from, [whole]) : null;
      });
      return [typed, split, ...joined].filter(Boolean).map((list) => list.flatMap(repair));
    }

    /** The tokens that the reader probably meant by one that no page has. */
    repaired(token) {
      if (this.compounds.has(token)) return this.compounds.get(token);
      for (let cut = MIN_PART; cut <= token.length - MIN_PART; cut++) {
        const halves = [stem(token.slice(0, cut)), token.slice(cut)];
        if (halves.every((half) => this.vocabulary.has(half))) return halves;
      }
      return [this.suggest(token) ?? token];
    }
  }

  globalThis.QueryReader = QueryReader;
})();
