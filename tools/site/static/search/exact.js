// Moves what a query names exactly ahead of the sections that ranking.js has scored: the entry of a
// pasted message, the explanation of a name or of a line, and a section with that title.
(() => {
  "use strict";

  const { DeclarationSearch, GoName, NameSearch, PastedSearch } = globalThis;
  const { sectionsOf } = globalThis.SearchSections;
  const { spaced, tokens } = globalThis.SearchWords;

  const MAX_EXACT = 5; // chapters that an exact name moves to the front
  const FUNCTION_PAGES = "docs/functions/";
  const TEST = /^(Test|Fuzz|Benchmark)[A-Z_]/;
  const LIST_OF_TESTS = /^docs\/reference\/etcd-.*tests\./;

  /** Unlike tokens, this keeps the stop words, of which a Chinese title may consist. */
  const titleKey = (text) => text.toLowerCase().replace(/\betcd\b|[^\p{L}\d]/gu, "");

  /**
   * The titles that find their section when they are typed whole: those of the exercises and of the
   * function pages, and the part before a title's colon if that part has several words.
   */
  function titlesOf({ record: { url = "", title }, sections }) {
    const own = url.startsWith(FUNCTION_PAGES) ? [title, title.split(/: |：/)[0]] : [];
    const exercises = sections.filter(({ source }) => source.anchor?.startsWith("exercise-"));
    return [
      ...own.filter((text) => text.includes(" ")).map((text) => [titleKey(text), sections[0]]),
      ...exercises.map((section) => [titleKey(section.source.heading), section]),
    ];
  }

  const withoutRepeats = (hits) =>
    hits.filter((hit, at) => hits.findIndex(({ section }) => section === hit.section) === at);

  const isOnFunctionPage = ({ url }) => url.startsWith(FUNCTION_PAGES);
  const isOwnFunction = (match) =>
    isOnFunctionPage(match) && /^(function|method)$/.test(match.kind);
  /** Whether a name cannot be a word of a sentence, as `lease`, `Ready` and `WAL` can. */
  const looksLikeCode = (name) => /[a-z\d][A-Z]|[A-Z]{2}[a-z]{2}|_/.test(name);

  class ExactSearch {
    /** `entries` are the prepared records, and `vocabulary` has the tokens of their texts. */
    constructor({ names = [], symptoms = [], synonyms }, notes, entries, vocabulary) {
      Object.assign(this, { notes, entries, vocabulary });
      this.names = new NameSearch(names);
      this.pasted = new PastedSearch(symptoms, names);
      this.declarations = new DeclarationSearch();
      this.titles = entries.flatMap(titlesOf);
      const teaching = entries.filter(({ record }) => /^(chapter|term)$/.test(record.kind));
      this.terms = new Set([
        ...teaching.flatMap((entry) => [...entry.names]),
        ...[...synonyms.flat(), ...entries.flatMap(({ record }) => record.terms ?? [])].map(
          (phrase) => spaced(tokens(phrase)),
        ),
      ]);
      this.symptoms = new Map(); // the sections of their results, by address
      for (const symptom of symptoms) {
        const anchor = symptom.place.split("#")[1];
        const [section] = sectionsOf({ sections: [{ ...symptom, anchor }] });
        this.symptoms.set(symptom.place, { ...section, entry: this.entryAt(symptom.place) });
      }
    }

    entryAt(address) {
      return this.entries.find(({ record }) => record.url === address.split("#")[0]);
    }

    hitAt(address, wanted) {
      const [{ sections }, anchor] = [this.entryAt(address), address.split("#")[1]];
      const hasAnchor = ({ source }) =>
        source.anchor === anchor || source.fields?.split(" ").includes(anchor);
      const section = sections.find(hasAnchor) ?? sections[0];
      return { section, anchor, tokens: wanted, isTitle: address.startsWith(FUNCTION_PAGES) };
    }

    isTerm(text) {
      return this.terms.has(spaced(tokens(text)));
    }

    /**
     * Returns the reordered `hits`, and the `declarations` that the query names. `isSourceFirst`
     * means that the first declaration is the best result, and that no section explains it.
     */
    reordered(query, scored) {
      const found = this.pasted.find(query);
      const [name, line] = [GoName.read(query), GoName.lineIn(query)];
      const isMessage = found.length || (!name?.isAlone && this.names.byMessage(query).length);
      const { matches, isExact } = name ? this.declarations.named(name) : { matches: [] };
      // The function Txn has a page, but its whole name is the subject of a chapter.
      const isTopic = (match) => this.isTerm(match.name) && !match.name.includes(".");
      const own = name?.isAlone ? matches.filter((one) => isOwnFunction(one) && !isTopic(one)) : [];
      const hits = this.withTitledFirst(
        query,
        this.withIndexFirst(query, scored, found, own),
        found,
      );
      const first = (...moved) => withoutRepeats([...moved, ...hits]);

      if (isMessage) return { hits, declarations: matches };
      if (line && !matches.length) {
        const declarations = this.declarations.atLine(line);
        const noted = this.notedSections(line);
        return { hits: first(...noted), declarations, isSourceFirst: !noted.length };
      }
      if (TEST.test(name?.parts.at(-1)) && !matches.length)
        return { hits: first(...this.sectionsWithTest(name.parts.at(-1))), declarations: [] };
      if (!matches.length || !this.meansDeclaration(query, name, matches[0], isExact))
        return { hits, declarations: matches };
      const { explanation } = matches[0];
      if (!explanation) return { hits, declarations: matches, isSourceFirst: true };
      return {
        hits: first(this.hitAt(explanation.url, tokens(name.parts.at(-1)))),
        declarations: matches,
      };
    }

    /** Whether the query asks for the declaration `best`, and not for a topic with that name. */
    meansDeclaration(query, name, best, isExact) {
      const { parts, isAlone, isPair, isSignature, asksForSource } = name;
      if (isSignature) return true;
      const spelling = best.name.split(".").at(-1);
      const isTerm = this.isTerm(parts.join(" "));
      if (parts.length > 1 && !isPair) {
        // Of context.Context, only a word matches. Of r.raftLog.append, a method's whole name does.
        const isWhole = best.name !== spelling && parts.join(".").endsWith(`.${best.name}`);
        return (isExact || isWhole || looksLikeCode(spelling)) && !(isTerm && !best.explanation);
      }
      const isCode = [...parts, spelling].some(looksLikeCode);
      if (isOwnFunction(best) && isCode) return true;
      if (asksForSource && best.name === spelling && isOnFunctionPage(best)) return true;
      if (isTerm || (!isPair && this.isTerm(spelling))) return false;
      if (isPair) return isOnFunctionPage(best) || parts.some(looksLikeCode);
      if (isOnFunctionPage(best) && (isCode || (best.kind === "type" && /^[A-Z]/.test(spelling))))
        return true;
      // The index of etcd has the section that says most about a name which the chapters use.
      if (isAlone && this.names.places(query).length) return false;
      return isCode || !tokens(spelling).every((token) => this.vocabulary.has(token));
    }

    /**
     * Moves the entries of a pasted line, and the sections that explain an exact name or message,
     * to the front. A chapter stays first if the query is its subject: a part of its title, or an
     * ordinary word among its terms that it also uses as a name.
     */
    withIndexFirst(query, hits, found, ownFunctions) {
      const placesOf = (some) => some.map(({ entry }) => entry.place);
      const errorHasEntry = found.some(({ message }) => message.startsWith("etcdserver "));
      const addresses = [
        ...placesOf(found.filter(({ isGeneric }) => !isGeneric)),
        ...(errorHasEntry ? [] : this.names.placesOfError(query)),
        ...placesOf(found),
        ...ownFunctions.map(({ url }) => url),
        ...this.names.places(query),
      ];
      const [exact, wanted] = [new Map(), tokens(PastedSearch.gist(query))];
      for (const address of addresses) {
        const [hit, symptom] = [this.hitAt(address, wanted), this.symptoms.get(address)];
        if (symptom) exact.set(symptom, { ...hit, section: symptom, isTitle: true });
        else if (!exact.has(hit.section.entry)) exact.set(hit.section.entry, hit);
      }
      const top = hits[0]?.section.entry;
      const phrase = spaced(tokens(query));
      const isWord = /^[a-z ]+$/.test(query.trim()) || ownFunctions.length > 0;
      const isSubject =
        !found.length &&
        !query.trim().startsWith("-") &&
        top?.names.has(phrase) &&
        (top.title.includes(phrase) || (isWord && exact.has(top)));
      const first = isSubject ? [exact.get(top) ?? hits[0]] : [];
      return withoutRepeats([...first, ...[...exact.values()].slice(0, MAX_EXACT), ...hits]);
    }

    /** A term of the book and a pasted message keep their first result ahead of an exercise. */
    withTitledFirst(query, hits, found) {
      const typed = titleKey(query);
      const titled = this.titles
        .filter(([key]) => key === typed)
        .map(([, section]) => ({ section, tokens: tokens(query), isTitle: true }));
      const isExercise = titled[0]?.section.source.anchor;
      const kept = isExercise && (this.isTerm(query) || found.length) ? 1 : 0;
      return withoutRepeats(hits.toSpliced(kept, 0, ...titled));
    }

    /** The sections that explain a line, according to the notes of the source pane. */
    notedSections({ line, isFile }) {
      const paths = Object.keys(this.notes).filter(isFile);
      return paths
        .sort((a, b) => a.length - b.length)
        .flatMap((path) =>
          this.notes[path]
            .filter(
              (note) => (note.page ?? note.section) && note.first <= line && line <= note.last,
            )
            .map(({ name, page, section }) => {
              const hit = this.hitAt((page ?? section).url, tokens(name));
              return page ? hit : { ...hit, lines: `${path}:${line}` }; // a page shows the lines
            }),
        );
    }

    /** The declarations include no tests. The lists of etcd's tests come first. */
    sectionsWithTest(name) {
      const word = new RegExp(`\\b${name}\\b`);
      const isListed = ({ entry }) => LIST_OF_TESTS.test(entry.record.url);
      return this.entries
        .flatMap(({ sections }) => sections.filter(({ source }) => word.test(source.text)))
        .sort((a, b) => isListed(b) - isListed(a))
        .slice(0, MAX_EXACT)
        .map((section) => {
          const passage = section.source.text.split("\n").find((line) => word.test(line));
          return { section, passage, tokens: tokens(name) };
        });
    }
  }

  globalThis.ExactSearch = ExactSearch;
})();
