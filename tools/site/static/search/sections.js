// Scores the sections of some records for a query. MiniSearch scores each word (BM25), and a
// section gains if one of its passages, such as a paragraph, has the query's rare words together.
(() => {
  "use strict";

  const { MiniSearch } = globalThis;
  const { spaced, tokens } = globalThis.SearchWords;

  const BOOST = { title: 0.15, heading: 0.45 }; // relative to the text
  const BM25 = { k: 2, b: 0.5, d: 0 };
  const PASSAGE_WEIGHT = 0.6;
  const PAIR_WEIGHT = 0.2; // of two words that are adjacent in both the query and a passage
  const LONG_PASSAGE = 360; // characters of tokens; a longer passage has more words by chance
  const CANDIDATES = 150; // sections whose passages are compared with the query
  const MIN_PREFIX = 5; // letters
  const isPrefix = (token) => token.length >= MIN_PREFIX || /^[^\w]$/.test(token);

  /** Returns a record's sections with their texts as tokens. Each line of a text is a passage. */
  function sectionsOf(record) {
    return (record.sections ?? [{ heading: "", text: "" }]).map((source) => {
      const passages = source.text.split("\n").map((line) => spaced(tokens(line)));
      const heading = spaced(tokens(source.heading));
      return { source, heading, passages, text: passages.join("|") };
    });
  }

  class SectionIndex {
    /** A section has `title`, `heading`, `text` and `passages`. `vocabulary` counts the tokens. */
    constructor(sections, vocabulary) {
      this.sections = sections;
      this.cache = new Map();
      this.index = new MiniSearch({
        fields: ["title", "heading", "text"],
        tokenize: (text) => text.match(/[^ |]+/g) ?? [],
        processTerm: (token) => (vocabulary.set(token, (vocabulary.get(token) ?? 0) + 1), token),
        searchOptions: { processTerm: (token) => token, boost: BOOST, bm25: BM25 },
      });
      this.index.addAll(sections.map((section, id) => ({ ...section, id })));
    }

    /** Returns the sections that have a token, as {id, section, score}, the best first. */
    with(token) {
      if (!this.cache.has(token)) {
        const found = this.index.search(token, { prefix: isPrefix });
        this.cache.set(
          token,
          found.map(({ id, score }) => ({ id, section: this.sections[id], score })),
        );
      }
      return this.cache.get(token);
    }

    rarity(token) {
      return Math.log(1 + this.sections.length / (1 + this.with(token).length));
    }

    /** Returns the passage of a section that best matches some tokens, as {line, score}. */
    bestPassage({ passages }, list) {
      const words = [...new Set(list)].map((token) => [spaced([token]), this.rarity(token)]);
      const pairs = list
        .slice(1)
        .map((second, i) => [
          spaced([list[i], second]),
          PAIR_WEIGHT * (this.rarity(list[i]) + this.rarity(second)),
        ]);
      const wanted = [...words, ...pairs];
      const scores = passages.map((passage) => {
        const sum = wanted.reduce(
          (total, [text, weight]) => total + passage.includes(text) * weight,
          0,
        );
        return sum / Math.max(1, passage.length / LONG_PASSAGE) ** 0.25;
      });
      const score = Math.max(...scores);
      return { line: scores.indexOf(score), score };
    }

    /** Returns {section, score, tokens} for each section that matches, with its best variant. */
    scored(variants) {
      const hits = [];
      for (const { tokens: list, weight } of variants) {
        const words = [...new Set(list)];
        const sums = new Float64Array(this.sections.length);
        for (const word of words) for (const { id, score } of this.with(word)) sums[id] += score;
        // Without this scale, a synonym of three words would outweigh the one word that was typed.
        const scale = weight / words.reduce((sum, word) => sum + this.rarity(word), 0);
        sums.forEach((sum, id) => {
          if (sum * scale > (hits[id]?.score ?? 0))
            hits[id] = { section: this.sections[id], score: sum * scale, tokens: list, scale };
        });
      }
      const ranked = hits.filter(Boolean).sort((a, b) => b.score - a.score);
      for (const hit of ranked.slice(0, CANDIDATES))
        hit.score += PASSAGE_WEIGHT * hit.scale * this.bestPassage(hit.section, hit.tokens).score;
      return ranked;
    }
  }

  globalThis.SearchSections = { SectionIndex, sectionsOf };
})();
