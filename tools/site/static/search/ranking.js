// Ranks the sections of the records in searchindex.js, which bookext/search.py writes. A section's
// own score comes from sections.js. This file adds the score of the section's page.
//
// A page's score depends on its title, terms, headings and text, and on the glossary entries that
// link to it. For a query of up to three words, the best page comes first. A chapter counts more
// than a page of the docs, but a page with `search-terms` gains if the query has the words of one
// of its terms or headings. A concept therefore finds its chapter, and a task finds the manual.
(() => {
  "use strict";

  const { DeclarationSearch, ExactSearch, PastedSearch, QueryReader } = globalThis;
  const { SectionIndex, sectionsOf } = globalThis.SearchSections;
  const { HAN, spaced, tokens } = globalThis.SearchWords;

  // Each group has its own index and its own list of results.
  const GROUPS = {
    pages: ["chapter", "lesson", "manual", "doc"],
    glossary: ["term"],
    api: ["header", "symbol"],
  };
  const KIND_WEIGHT = {
    chapter: 1,
    lesson: 0.6,
    manual: 0.9,
    doc: 0.4,
    term: 1,
    header: 0.7,
    symbol: 1,
  };
  // A phrase that occurs n times in a field scores weight * n / (n + half).
  const FIELDS = {
    title: { weight: 6, half: 0 },
    terms: { weight: 4, half: 0.3 },
    defined: { weight: 2, half: 0.3 }, // the glossary's terms that link to the page
    headings: { weight: 3, half: 1 },
    text: { weight: 7, half: 12 },
  };
  const NAMING_FIELDS = ["title", "terms", "headings"]; // also count for single words
  const EXACT_WEIGHT = 3; // the query is a whole term, or a whole part of the title
  const SUBJECT_WEIGHT = 3; // the query is the part of the title before its colon
  const WORDS_WEIGHT = 4; // of the best BM25 score
  const PAIR_WEIGHT = 0.4; // of two adjacent words of a longer query
  const TASK_WEIGHT = 20; // the query has the words of a manual's term or heading, in any order
  const MIN_SIMILARITY = 0.4; // the share of their words that a query and a task have in common
  const SECTION_WEIGHT = { chapter: 1, lesson: 1.1, manual: 0.85, doc: 0.6 };
  const ANCHOR_WEIGHTS = [
    [/^(map|prove-it|summary|exercises|exercise-.*|references|sources)$/, 0.5], // only name or repeat things
    [/^(the-problem|what-it-does-not-guarantee|symptoms)$/, 1.1], // can be read without the code
  ];
  const PAGE_WEIGHT = 0.35; // of the best page's score, relative to the best section's
  const MAX_PER_PAGE = 3; // sections
  const MAX_TOPIC_WORDS = 3; // a longer query is a question
  const MIN_TASK_SCORE = 8; // a question with this score is an operator's task
  const SAME_TASK = 0.8; // of the best page's task score
  const OUR_PROGRAMS = /\braft(etcd|kv|witness)\b|\.\/book\b/i;
  const CUTOFF = 0.04; // results below this share of the best score are dropped
  const MAX_RESULTS = 40; // of a group

  const normalized = (texts) => texts.map((text) => spaced(tokens(text))).join("|");

  /** The words and the single Chinese characters of some tokens. */
  const units = (list) => new Set(list.flatMap((token) => (HAN.test(token) ? [...token] : token)));

  /** Counts two Chinese characters as a word. */
  const wordCount = (list) =>
    [...units(list)].reduce((sum, unit) => sum + (HAN.test(unit) ? 0.5 : 1), 0);

  function prepared(record, glossary) {
    const { kind, title, label, terms = [] } = record;
    const sections = sectionsOf(record);
    const defined = glossary
      .filter((entry) => entry.chapter === record.url)
      .flatMap((entry) => [entry.title, ...entry.terms]);
    const names = [title, ...title.split(/::|[:,] | and |[：、与]/), ...terms, ...defined];
    const headings = sections.map(({ source }) => source.heading);
    const topics = headings.flatMap((heading) => [heading, heading.split(/ and |与/)[0]]);
    const tasks = kind === "manual" ? [title, ...terms, ...topics] : [];
    if (kind === "symbol") sections[0].text += normalized([label]); // the label is its header
    const entry = {
      record,
      sections,
      tasks: tasks.map((task) => units(tokens(task))),
      names: new Set(names.map((name) => spaced(tokens(name)))),
      subject: spaced(tokens(title.split(/: |：/)[0])),
      title: normalized([title]),
      terms: normalized(terms),
      defined: normalized(defined),
      headings: normalized(headings),
      text: sections.map(({ text }) => text).join("|"),
    };
    for (const section of sections) Object.assign(section, { entry, title: entry.title });
    sections[0].title += entry.terms + entry.defined;
    return entry;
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

  /** Keeps the `limit` best items for each key, and returns those items with the best first. */
  function bestOf(items, keyOf, limit = 1) {
    const counts = new Map();
    const count = (key) => counts.set(key, (counts.get(key) ?? 0) + 1).get(key);
    return items
      .filter(({ score }) => score > 0)
      .sort((a, b) => b.score - a.score)
      .filter((item) => count(keyOf(item)) <= limit);
  }

  /** With `partial`, a record may lack fewer than half of the words, and then scores lower. */
  function scoreRecords(index, { tokens: list, weight }, partial) {
    const wanted = new Set(list);
    const found = new Map();
    for (const token of wanted) {
      const [sums, rarity] = [new Map(), index.rarity(token)];
      for (const { section, score } of index.with(token))
        sums.set(section.entry, (sums.get(section.entry) ?? 0) + score);
      for (const [entry, score] of sums) {
        const { count = 0, sum = 0 } = found.get(entry) ?? {};
        // The logarithm keeps a word that is in every section from outweighing the other words.
        const used = Math.log1p(score / rarity);
        const named = NAMING_FIELDS.filter((field) =>
          entry[field].includes(spaced([token])),
        ).length;
        found.set(entry, { count: count + 1, sum: sum + rarity * (used + named) });
      }
    }
    const best = Math.max(...[...found.values()].map(({ sum }) => sum));
    return [...found].map(([entry, { count, sum }]) => {
      const task = taskScore(entry, list);
      let score = task;
      if (partial ? count > wanted.size / 2 : count === wanted.size) {
        const words = (WORDS_WEIGHT * sum) / best;
        const coverage = (count / wanted.size) ** 2;
        score += (words + phraseScore(entry, list) + pairScore(entry, list)) * coverage;
      }
      return { entry, task, tokens: list, score: score * weight * KIND_WEIGHT[entry.record.kind] };
    });
  }

  function sectionWeight({ entry, source: { anchor } }) {
    const [, weight = 1] = ANCHOR_WEIGHTS.find(([pattern]) => pattern.test(anchor)) ?? [];
    return weight * SECTION_WEIGHT[entry.record.kind];
  }

  /** Sorts the scored sections, after adding a share of their pages' scores. */
  function rankSections(hits, pages) {
    const shares = new Map(pages.map(({ entry, score }) => [entry, score / pages[0].score]));
    for (const hit of hits) hit.score *= sectionWeight(hit.section);
    const best = Math.max(...hits.map(({ score }) => score));
    for (const hit of hits)
      hit.score = hit.score / best + PAGE_WEIGHT * (shares.get(hit.section.entry) ?? 0);
    const pageOf = ({ section }) => section.entry;
    if (pages[0]?.tokens.length !== 1) return bestOf(hits, pageOf, MAX_PER_PAGE);
    // One word says little about which section is meant, so each page is listed once.
    const firsts = bestOf(hits, pageOf).map((hit) => ({ ...hit, score: shares.get(pageOf(hit)) }));
    return bestOf(firsts, pageOf);
  }

  /**
   * A short query names a topic, and an operator's task names a page of the manual, so the best
   * page comes first. If its title has the whole query, the result is the page's opening.
   */
  function withTopicFirst(page, hits) {
    const best = hits.find(({ section }) => section.entry === page?.entry);
    if (!best || (wordCount(page.tokens) > MAX_TOPIC_WORDS && page.task < MIN_TASK_SCORE))
      return hits;
    const isTitle = page.entry.title.includes(spaced(page.tokens));
    return [isTitle ? { ...page, section: page.entry.sections[0], isTitle } : best, ...hits];
  }

  /** Of two manuals with the same task, returns etcd's, unless the query names our programs. */
  function manualFor(query, pages) {
    const same = pages.filter(({ task }) => pages[0].task && task >= SAME_TASK * pages[0].task);
    return same.find(({ entry }) => Boolean(entry.record.ours) === OUR_PROGRAMS.test(query));
  }

  function described(index, { section, anchor = section.source.anchor, tokens: list, ...hit }) {
    const { heading, text } = section.source;
    const passage = hit.passage ?? text.split("\n")[index.bestPassage(section, list).line];
    const sorted = [...list].sort((a, b) => index.rarity(b) - index.rarity(a));
    const { isTitle, lines } = hit;
    return {
      record: section.entry.record,
      anchor,
      heading,
      passage,
      tokens: sorted,
      isTitle,
      lines,
    };
  }

  class SiteSearch {
    /** `notes` are those of the source pane, which only a site with etcd's source has. */
    constructor(index, notes = {}) {
      const { records, synonyms } = index;
      const vocabulary = new Map();
      const glossary = records.filter((record) => record.chapter);
      this.entries = records.map((record) => prepared(record, glossary));
      this.indexes = Object.entries(GROUPS).map(([group, kinds]) => {
        const entries = this.entries.filter(({ record }) => kinds.includes(record.kind));
        const sections = entries.flatMap((entry) => entry.sections);
        return [group, new SectionIndex(sections, vocabulary)];
      });
      this.exact = new ExactSearch(index, notes, this.entries, vocabulary);
      this.reader = new QueryReader(vocabulary, synonyms, (token) => this.suggest(token));
    }

    /** Takes the contents of searchdeclarations.js. Until then, the search finds no declaration. */
    addDeclarations(data) {
      this.exact.declarations = new DeclarationSearch(data);
    }

    suggest(token) {
      if (!/^[a-z]{3,}$/.test(token)) return undefined;
      for (const options of [{ prefix: true }, { fuzzy: token.length > 4 ? 0.2 : false }])
        for (const [, { index }] of this.indexes) {
          const [best] = index.search(token, options);
          if (best) return best.terms[0];
        }
      return undefined;
    }

    /**
     * Returns {pages, glossary, api}, each a list of {record, anchor, heading, passage, tokens},
     * the best first. `tokens` are those of the variant that matched, the rarest first, and
     * `passage` is the text that matches them best. Words in double quotes must be adjacent.
     * The list `declarations` comes from declarations.js. The lists are in the order of display.
     */
    search(typed) {
      const query = PastedSearch.gist(typed);
      const variants = this.reader.variants(query);
      const quoted = [...query.matchAll(/["“]([^"“”]+)["”]/g)].map(([, text]) =>
        normalized([text]),
      );
      const hasQuoted = ({ section: { title, heading, text } }) =>
        quoted.every((phrase) => [title, heading, text].some((field) => field.includes(phrase)));
      let exact;
      const [pages, ...others] = this.indexes.map(([group, index]) => {
        const isPages = group === "pages";
        const scored = variants.flatMap((variant) => scoreRecords(index, variant, isPages));
        const records = bestOf(scored, ({ entry }) => entry);
        const found = isPages
          ? rankSections(index.scored(variants).filter(hasQuoted), records)
          : records.map((hit) => ({ ...hit, section: hit.entry.sections[0] })).filter(hasQuoted);
        let hits = found.filter(({ score }) => score >= CUTOFF * found[0].score);
        if (isPages) {
          hits = withTopicFirst(manualFor(query, records), withTopicFirst(records[0], hits));
          exact = this.exact.reordered(typed, hits);
          hits = exact.hits;
        }
        return [group, hits.slice(0, MAX_RESULTS).map((hit) => described(index, hit))];
      });
      const source = ["declarations", exact.declarations.slice(0, MAX_RESULTS)];
      const leading = exact.isSourceFirst ? [source, pages] : [pages, source];
      return Object.fromEntries([...leading, ...others]);
    }
  }

  globalThis.SiteSearch = SiteSearch;
})();
