// The search page: reads the query from ?q= or from the field, and lists the results.
(() => {
  "use strict";

  const { PIECE, tokens } = globalThis.SearchWords;
  const SHOWN = 5; // results of a group that are listed before its fold
  const MAX_RESULTS = 40; // of a group
  const SNIPPET = { before: 60, length: 220 }; // characters
  const TYPING_PAUSE_MS = 200;

  const field = document.querySelector(".search-field input");
  const results = document.querySelector("#search-results");
  const summary = results.querySelector(".search-summary");
  const texts = results.dataset;
  let engine;

  function element(tag, properties, ...children) {
    const created = Object.assign(document.createElement(tag), properties);
    created.append(...children);
    return created;
  }

  /** The words of `text` that match the query, as {start, end, matched}. */
  function matches(text, wanted) {
    const found = [];
    for (const { 0: piece, index } of text.matchAll(PIECE)) {
      if (/^\w/.test(piece)) {
        const own = tokens(piece);
        const matched = wanted.filter((token) => own.includes(token));
        if (matched.length) found.push({ start: index, end: index + piece.length, matched });
        continue;
      }
      for (let i = 0; i < piece.length; i++) {
        const token = wanted.find((each) => piece.startsWith(each, i));
        if (token)
          found.push({ start: index + i, end: index + i + token.length, matched: [token] });
      }
    }
    return found;
  }

  /** The match after which the most different words of the query follow within one snippet. */
  function densest(found) {
    let best = { start: 0, words: 0 };
    found.forEach(({ start }, i) => {
      const near = found.slice(i, i + 8).filter(({ end }) => end < start + SNIPPET.before);
      const words = new Set(near.flatMap(({ matched }) => matched)).size;
      if (words > best.words) best = { start, words };
    });
    return best;
  }

  function bestSection(sections, wanted) {
    const scored = sections.map((section) => {
      const found = matches(section.text, wanted);
      const { start, words } = densest(found);
      const inHeading = densest(matches(section.heading, wanted)).words;
      return { section, start, score: words + inHeading + found.length / (found.length + 5) };
    });
    return scored.reduce((best, each) => (each.score > best.score ? each : best));
  }

  function snippet(text, start, wanted) {
    const lead = Math.max(0, start - SNIPPET.before);
    const from = lead && Math.min(start, text.indexOf(" ", lead) + 1 || lead);
    let shown = text.slice(from, from + SNIPPET.length);
    if (from + SNIPPET.length < text.length) shown = `${shown.replace(/ \w*$/, "")} …`;
    const parts = [from ? "… " : ""];
    let done = 0;
    for (const match of matches(shown, wanted)) {
      const begin = Math.max(done, match.start); // pairs of Chinese characters overlap
      parts.push(shown.slice(done, begin), element("mark", {}, shown.slice(begin, match.end)));
      done = match.end;
    }
    return element("p", {}, ...parts, shown.slice(done));
  }

  function item({ record, anchor, tokens: wanted }) {
    const title = record.kind === "symbol" ? element("code", {}, record.title) : record.title;
    const href = anchor ? `${record.url}#${anchor}` : record.url;
    const created = element("li", {}, element("a", { href }, title));
    if (record.label)
      created.append(" ", element("span", { className: "search-label" }, record.label));
    if (!record.sections?.length) return created;
    // If the title already matches, the page's opening says more than a passage from its middle.
    const isAbout = wanted.every((token) => tokens(record.title).includes(token));
    const named = record.sections.filter((section) => anchor && section.anchor === anchor);
    const { section, start } =
      isAbout && !anchor
        ? { section: record.sections[0], start: 0 }
        : bestSection(
            named.length ? named : globalThis.SiteSearch.quotable(record, wanted),
            wanted,
          );
    if (section.anchor) {
      const link = element("a", { href: `${record.url}#${section.anchor}` }, section.heading);
      created.append(element("p", { className: "search-section" }, link));
    }
    created.append(snippet(section.text, start, wanted));
    return created;
  }

  function group(name, hits) {
    const list = (some) => element("ul", {}, ...some.map(item));
    const created = element(
      "section",
      {},
      element("h2", {}, texts[name]),
      list(hits.slice(0, SHOWN)),
    );
    const rest = hits.slice(SHOWN);
    if (rest.length) {
      const label = element("summary", {}, texts.more.replace("{count}", rest.length));
      const fold = element("details", {}, label);
      fold.addEventListener("toggle", () => fold.append(list(rest)), { once: true });
      created.append(fold);
    }
    return created;
  }

  function show(query) {
    results.replaceChildren(summary);
    summary.textContent = "";
    if (!query.trim()) return;
    engine ??= new globalThis.SiteSearch(globalThis.SEARCH_INDEX);
    const groups = Object.entries(engine.search(query))
      .map(([name, hits]) => [name, hits.slice(0, MAX_RESULTS)])
      .filter(([, hits]) => hits.length);
    const count = groups.reduce((sum, [, hits]) => sum + hits.length, 0);
    summary.textContent = count ? texts.found.replace("{count}", count) : texts.nothing;
    results.append(...groups.map(([name, hits]) => group(name, hits)));
  }

  let timer;
  field.addEventListener("input", () => {
    clearTimeout(timer);
    timer = setTimeout(() => {
      history.replaceState(null, "", `?${new URLSearchParams({ q: field.value })}`);
      show(field.value);
    }, TYPING_PAUSE_MS);
  });
  field.value = new URLSearchParams(location.search).get("q") ?? "";
  show(field.value);
})();
