// Ranks the records of searchindex.js, which bookext/search.py writes. MiniSearch finds the records
// and scores their single words (BM25). This file adds a score for the query as a phrase.
(() => {
  "use strict";

  const { MiniSearch, NameSearch, QueryReader } = globalThis;
  const { tokens } = globalThis.SearchWords;

  // Each group has its own index and its own list of results.
  const GROUPS = { pages: ["chapter", "doc"], glossary: ["term"], api: ["header", "symbol"] };
  const KIND_WEIGHT = { chapter: 1, doc: 0.4, term: 1, header: 0.7, symbol: 1 };
  // A phrase that occurs n times in a field scores weight * n / (n + half).
  const FIELDS = {
    title: { weight: 6, half: 0 },
    terms: { weight: 4, half: 0.3 },
    defined: { weight: 2, half: 0.3 }, // the glossary's terms that link to the page
    headings: { weight: 3, half: 1 },
    text: { weight: 7, half: 12 },
  };
  const BOOST = { title: 2, terms: 2, defined: 1, headings: 1.2, text: 1.5 };
  const EXACT_WEIGHT = 3; // the query is a whole term, or a whole part of the title
  const SUBJECT_WEIGHT = 3; // the query is the part of the title before its colon
  const WORDS_WEIGHT = 4; // of the best BM25 score
  const PAIR_WEIGHT = 0.4; // of two adjacent words of a longer query
  const CUTOFF = 0.04; // results below this share of the best score are dropped
  const MAX_EXACT = 5; // chapters that an exact name moves to the front
  const MIN_PREFIX = 5; // letters

  /** Tokens as one string in which a phrase can be counted. */
  const spaced = (list) => ` ${list.join(" ")} `;
  const normalized = (texts) => texts.map((text) => spaced(tokens(text))).join("|");

  function prepared(record, id, glossary) {
    const { kind, title, label, terms = [], sections = [] } = record;
    const defined = glossary
      .filter((entry) => entry.chapter === record.url)
      .flatMap((entry) => [entry.title, ...entry.terms]);
    const names = [title, ...title.split(/::|[:,] | and |[：、与]/), ...terms, ...defined];
    const texts = sections.map((section) => section.text);
    return {
      id,
      record,
      names: new Set(names.map((name) => spaced(tokens(name)))),
      subject: spaced(tokens(title.split(/: |：/)[0])),
      title: normalized([title]),
      terms: normalized(terms),
      defined: normalized(defined),
      headings: normalized(sections.map((section) => section.heading)),
      text: normalized(kind === "symbol" ? [...texts, label] : texts), // the label is its header
    };
  }

  function occurrences(text, phrase) {
    let count = 0;
    for (let at = text.indexOf(phrase); at >= 0; at = text.indexOf(phrase, at + 1)) count++;
    return count;
  }

  function phraseScore(entry, list) {
    const phrase = spaced(list);
    let score = entry.names.has(phrase) ? EXACT_WEIGHT : 0;
    if (entry.subject === phrase) score += SUBJECT_WEIGHT;
    for (const [field, { weight, half }] of Object.entries(FIELDS)) {
      const count = occurrences(entry[field], phrase);
      if (count) score += (weight * count) / (count + half);
    }
    return score;
  }

  function pairScore(entry, list) {
    if (list.length < 3) return 0;
    const scores = list.slice(1).map((second, i) => phraseScore(entry, [list[i], second]));
    return PAIR_WEIGHT * Math.max(...scores);
  }

  function indexOf(entries, vocabulary) {
    const index = new MiniSearch({
      fields: Object.keys(FIELDS),
      tokenize: (text) => text.match(/[^ |]+/g) ?? [],
      processTerm: (token) => (vocabulary.add(token), token),
      searchOptions: { processTerm: (token) => token, boost: BOOST },
    });
    index.addAll(entries);
    return index;
  }

  const isPrefix = (token) => token.length >= MIN_PREFIX || /^[^\w]$/.test(token);

  class SiteSearch {
    constructor({ records, synonyms, names = [] }) {
      this.names = new NameSearch(names);
      const vocabulary = new Set();
      const glossary = records.filter((record) => record.chapter);
      this.entries = records.map((record, id) => prepared(record, id, glossary));
      this.indexes = Object.entries(GROUPS).map(([group, kinds]) => {
        const entries = this.entries.filter(({ record }) => kinds.includes(record.kind));
        return [group, indexOf(entries, vocabulary)];
      });
      this.reader = new QueryReader(vocabulary, synonyms, (token) => this.suggest(token));
    }

    suggest(token) {
      if (!/^[a-z]{3,}$/.test(token)) return undefined;
      for (const options of [{ prefix: true }, { fuzzy: token.length > 4 ? 0.2 : false }])
        for (const [, index] of this.indexes) {
          const [best] = index.search(token, options);
          if (best) return best.terms[0];
        }
      return undefined;
    }

    /**
     * Returns {pages, glossary, api}, each a list of {record, score, tokens}, the best first.
     * `tokens` is the variant of the query that matched. Words in double quotes must be adjacent.
     */
    search(query) {
      const variants = this.reader.variants(query);
      const quoted = [...query.matchAll(/"([^"]+)"/g)].map(([, text]) => spaced(tokens(text)));
      const hasQuoted = (entry) =>
        quoted.every((phrase) => Object.keys(FIELDS).some((name) => entry[name].includes(phrase)));
      const groups = this.indexes.map(([group, index]) => {
        const best = new Map();
        for (const variant of variants)
          for (const hit of this.hits(index, variant, group === "pages"))
            if (hasQuoted(hit.entry) && hit.score > (best.get(hit.entry)?.score ?? 0))
              best.set(hit.entry, { record: hit.entry.record, score: hit.score, ...variant });
        const ranked = [...best.values()].sort((a, b) => b.score - a.score);
        return [group, ranked.filter(({ score }) => score >= CUTOFF * ranked[0].score)];
      });
      const results = Object.fromEntries(groups);
      return { ...results, pages: this.withExactFirst(query, results.pages) };
    }

    /**
     * Moves the chapters that explain an exact name or a pasted message to the front, each with the
     * `anchor` of its section. A chapter stays first if the query is its subject: a part of
     * its title, or an ordinary word among its terms that it also uses as a name.
     */
    withExactFirst(query, hits) {
      const exact = new Map();
      for (const [url, anchor] of this.names.places(query).map((address) => address.split("#"))) {
        const { record } = this.entries.find((entry) => entry.record.url === url);
        if (!exact.has(record)) exact.set(record, { record, anchor, tokens: tokens(query) });
      }
      const top = this.entries.find(({ record }) => record === hits[0]?.record);
      const phrase = spaced(tokens(query));
      const isSubject =
        !query.trim().startsWith("-") &&
        top?.names.has(phrase) &&
        (top.title.includes(phrase) || (/^[a-z ]+$/.test(query.trim()) && exact.has(top.record)));
      const first = isSubject ? [exact.get(top.record) ?? hits[0]] : [];
      const all = [...first, ...[...exact.values()].slice(0, MAX_EXACT), ...hits];
      return all.filter((hit, at) => all.findIndex(({ record }) => record === hit.record) === at);
    }

    /** With `partial`, a record may lack fewer than half of the words, and then scores lower. */
    hits(index, { tokens: list, weight }, partial) {
      const wanted = new Set(list).size;
      const found = index
        .search(list.join(" "), { prefix: isPrefix, combineWith: partial ? "OR" : "AND" })
        .filter((hit) => hit.queryTerms.length > wanted / 2);
      return found.map((hit) => {
        const entry = this.entries[hit.id];
        const words = (WORDS_WEIGHT * hit.score) / found[0].score;
        const coverage = (hit.queryTerms.length / wanted) ** 2;
        const score = words + phraseScore(entry, list) + pairScore(entry, list);
        return { entry, score: score * coverage * weight * KIND_WEIGHT[entry.record.kind] };
      });
    }
  }

  globalThis.SiteSearch = SiteSearch;
})();
