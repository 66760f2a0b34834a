// Finds the variants of a query: its other spellings, its synonyms, and a correction for each word
// that no page has. A variant is {tokens, weight}.
(() => {
  "use strict";

  const { HAN, compounds, hanRuns, pieces, stem, tokens } = globalThis.SearchWords;
  const SYNONYM_WEIGHT = 0.8;
  const LOOSE_WEIGHT = 0.9; // of a variant that omits tokens
  const MAX_VARIANTS = 32;
  const MIN_PART = 3; // letters in each half of a word that is split in two
  // Words that make a sentence a question, but are absent from its answer.
  const FILLER = new RegExp(
    `^(${`should would could must may might have has had been being did were am \\w+n['’]t
      happens? exactly actually really just ever so some any about than but me them they
      differences? between please question explain purpose means?`.replace(/\s+/g, "|")})$`,
    "i",
  );
  const HAN_FILLER =
    /有什么区别|区别|会?发生什么|会?怎么?样|是不是|会不会|能不能|是否|为何|为啥|哪些|请问|这么|需要|可以|一个|已经|呢/g;

  /** Returns `list` with the first occurrence of `from` replaced by `to`, or null without one. */
  function replaced(list, from, to) {
    const at = list.findIndex((_token, i) => from.every((token, k) => list[i + k] === token));
    return at < 0 ? null : [...list.slice(0, at), ...to, ...list.slice(at + from.length)];
  }

  /** The words that result from deleting, inserting or replacing a letter, or swapping two. */
  const oneEditAway = (word) =>
    [...word].flatMap((letter, at) => {
      const [head, tail] = [word.slice(0, at), word.slice(at + 1)];
      const middles = [..."abcdefghijklmnopqrstuvwxyz"].flatMap((other) => [other, letter + other]);
      const swapped = head + tail.slice(0, 1) + letter + tail.slice(1);
      return [swapped, ...["", ...middles].map((middle) => head + middle + tail)];
    });

  function withoutFiller(query) {
    if (/["“]/.test(query)) return query; // a quotation needs all its words
    const rest = query
      .replace(/[A-Za-z'’]+/g, (word) => (FILLER.test(word) ? " " : word))
      .replace(HAN_FILLER, " ");
    return tokens(rest).length ? rest : query;
  }

  class QueryReader {
    /**
     * `vocabulary` counts each token of the site, `synonyms` is a list of groups of phrases,
     * and `suggest(token)` returns a token of the site that completes or corrects an unknown one.
     */
    constructor(vocabulary, synonyms, suggest) {
      this.compounds = compounds();
      this.synonyms = synonyms.map((group) => group.map(tokens));
      this.vocabulary = vocabulary;
      this.synonymTokens = new Set(this.synonyms.flat(2));
      this.suggest = suggest;
    }

    variants(typed) {
      const rest = typed.replace(/\betcd\b/gi, ""); // in "etcd 源码解析", only stop words
      const whole = tokens(typed).join() === "etcd" && tokens(rest).length ? rest : typed;
      const query = withoutFiller(whole);
      const found = new Map();
      const add = (list, weight) => {
        if (list?.length && !found.has(list.join(" ")))
          found.set(list.join(" "), { tokens: list, weight });
      };
      for (const list of this.spellings(query)) add(list, 1);
      add(this.keywords(query), LOOSE_WEIGHT);
      // The loop also visits the variants that it adds, so that several words get a synonym.
      for (const spelling of found.values()) {
        if (found.size >= MAX_VARIANTS || spelling.weight < SYNONYM_WEIGHT) break;
        const weight = SYNONYM_WEIGHT * (spelling.weight > SYNONYM_WEIGHT ? 1 : LOOSE_WEIGHT);
        for (const group of this.synonyms)
          for (const from of group)
            for (const to of group) add(replaced(spelling.tokens, from, to), weight);
      }
      return [...found.values()].slice(0, MAX_VARIANTS);
    }

    /** The query without "etcd", which every page is about, and with Chinese split into words. */
    keywords(query) {
      const words = (piece) =>
        HAN.test(piece) ? hanRuns(piece).flatMap((run) => this.hanWords(run)) : tokens(piece);
      return pieces(query)
        .flatMap(words)
        .filter((token) => token !== "etcd");
    }

    /**
     * Splits a run into its most frequent pairs, and single characters. A pair that spans two
     * words, such as 份恢 in 备份恢复, favours pages that have the words in the same order.
     */
    hanWords(run) {
      const best = [[], [run[0]]].map((words) => ({ words, score: 0 })); // by prefix length
      for (let end = 2; end <= run.length; end++) {
        const word = run.slice(end - 2, end);
        const count = this.vocabulary.get(word) ?? Number(this.synonymTokens.has(word));
        const score = best[end - 2].score + Math.log(1 + count);
        const single = { ...best[end - 1], words: [...best[end - 1].words, word[1]] };
        best.push(score > single.score ? { words: [...best[end - 2].words, word], score } : single);
      }
      return best.at(-1).words;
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
      const isPrefix = [...this.vocabulary.keys()].some((known) => known.startsWith(token));
      return [(!isPrefix && this.corrected(token)) || this.suggest(token) || token];
    }

    /** The most frequent token one typo away. A typo in an ending keeps `stem` from removing it. */
    corrected(token) {
      if (!/^[a-z]{5,30}$/.test(token)) return undefined;
      const count = (each) => this.vocabulary.get(each) ?? 0;
      return oneEditAway(token.replace(/i$/, "y"))
        .map(stem)
        .filter(count)
        .sort((a, b) => count(b) - count(a))[0];
    }
  }

  globalThis.QueryReader = QueryReader;
})();
