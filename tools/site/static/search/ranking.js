// Ranks the records of searchindex.js, which bookext/search.py writes. MiniSearch finds the records
// and scores their single words (BM25). This file adds a score for the query as a phrase.
(() => {
  "use strict";

  const { MiniSearch, NameSearch, QueryReader } = globalThis;
  const { HAN, tokens } = globalThis.SearchWords;

  // Each group has its own index and its own list of results.
  const GROUPS = {
    pages: ["chapter", "manual", "doc"],
    glossary: ["term"],
    api: ["header", "symbol"],
  };
  const KIND_WEIGHT = { chapter: 1, manual: 0.9, doc: 0.4, term: 1, header: 0.7, symbol: 1 };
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
  const TASK_WEIGHT = 20; // the query has the words of a manual's term or heading, in any order
  const MIN_SIMILARITY = 0.4; // the share of their words that a query and a task have in common
  const REVIEW = /^(exercises|self-check|references)$/; // sections that explain nothing
  const CUTOFF = 0.04; // results below this share of the best score are dropped
  const MAX_EXACT = 5; // chapters that an exact name moves to the front
  const MIN_PREFIX = 5; // letters

  /** Tokens as one string in which a phrase can be counted. */
  const spaced = (list) => ` ${list.join(" ")} `;
  const normalized = (texts) => texts.map((text) => spaced(tokens(text))).join("|");

  /** The words and the single Chinese characters of some tokens. */
  const units = (list) => new Set(list.flatMap((token) => (HAN.test(token) ? [...token] : token)));

  function prepared(record, id, glossary) {
    const { kind, title, label, terms = [], sections = [] } = record;
    const defined = glossary
      .filter((entry) => entry.chapter === record.url)
      .flatMap((entry) => [entry.title, ...entry.terms]);
    const names = [title, ...title.split(/::|[:,] | and |[：、与]/), ...terms, ...defined];
    const texts = sections.map((section) => section.text);
    const headings = sections.map((section) => section.heading);
    const topics = headings.flatMap((heading) => [heading, heading.split(/ and |与/)[0]]);
    const tasks = kind === "manual" ? [title, ...terms, ...topics] : [];
    return {
      id,
      record,
      tasks: tasks.map((task) => units(tokens(task))),
      names: new Set(names.map((name) => spaced(tokens(name)))),
      subject: spaced(tokens(title.split(/: |：/)[0])),
      title: normalized([title]),
      terms: normalized(terms),
      defined: normalized(defined),
      headings: normalized(headings),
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

  /** A single word is a concept, which a chapter teaches, unless the manual lists it as a term. */
  function taskScore({ tasks, terms }, list) {
    if (!tasks.length) return 0;
    const hasTerm = list.some((token) => terms.split("|").includes(spaced([token])));
    const least = hasTerm ? 1 / list.length : 0;
    if (list.length === 1) return TASK_WEIGHT * least;
    const [wanted, [title]] = [[...units(list)], tasks];
    const scores = tasks.map((task) => {
      const shared = wanted.filter((unit) => task.has(unit)).length;
      const foreign = wanted.filter((unit) => !task.has(unit) && !title.has(unit)).length;
      const similarity = shared / (task.size + foreign);
      return shared < 2 || similarity < MIN_SIMILARITY ? 0 : similarity ** 2;
    });
    return TASK_WEIGHT * Math.max(least, ...scores);
  }

  function indexOf(entries, vocabulary) {
    const index = new MiniSearch({
      fields: Object.keys(FIELDS),
      tokenize: (text) => text.match(/[^ |]+/g) ?? [],
      processTerm: (token) => (vocabulary.set(token, (vocabulary.get(token) ?? 0) + 1), token),
      searchOptions: { processTerm: (token) => token, boost: BOOST },
    });
    index.addAll(entries);
    return index;
  }

  const isPrefix = (token) => token.length >= MIN_PREFIX || /^[^\w]$/.test(token);

  class SiteSearch {
    constructor({ records, synonyms, names = [] }) {
      this.names = new NameSearch(names);
      const vocabulary = new Map();
      const glossary = records.filter((record) => record.chapter);
      this.entries = records.map((record, id) => prepared(record, id, glossary));
      this.indexes = Object.entries(GROUPS).map(([group, kinds]) => {
        const entries = this.entries.filter(({ record }) => kinds.includes(record.kind));
        return [group, indexOf(entries, vocabulary)];
      });
      this.reader = new QueryReader(vocabulary, synonyms, (token) => this.suggest(token));
    }

    /** The sections of a record from which a result may quote for these tokens. */
    static quotable({ sections }, list) {
      const explaining = sections.filter(({ anchor }) => !REVIEW.test(anchor));
      const isMentioned = ({ text }) => normalized([text]).includes(spaced(list));
      return explaining.some(isMentioned) || !sections.some(isMentioned) ? explaining : sections;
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
      const found = index.search(list.join(" "), {
        prefix: isPrefix,
        combineWith: partial ? "OR" : "AND",
      });
      const hasMost = (hit) => hit.queryTerms.length > wanted / 2;
      const best = found.find(hasMost)?.score;
      return found.map((hit) => {
        const entry = this.entries[hit.id];
        let score = taskScore(entry, list);
        if (hasMost(hit)) {
          const words = (WORDS_WEIGHT * hit.score) / best;
          const coverage = (hit.queryTerms.length / wanted) ** 2;
          score += (words + phraseScore(entry, list) + pairScore(entry, list)) * coverage;
        }
        return { entry, score: score * weight * KIND_WEIGHT[entry.record.kind] };
      });
    }
  }

  globalThis.SiteSearch = SiteSearch;
})();
