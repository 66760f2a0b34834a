// The search page: reads the query from ?q= or from the field, and lists the results.
(() => {
  "use strict";

  const { PIECE, tokens } = globalThis.SearchWords;
  const SHOWN = 5; // results of a group that are listed before its fold
  const QUOTED = 80; // characters of a passage by which landing.js finds it
  const SNIPPET = { before: 60, length: 220 }; // characters
  const TYPING_PAUSE_MS = 200;

  const field = document.querySelector(".search-field input");
  const results = document.querySelector("#search-results");
  const summary = results.querySelector(".search-summary");
  const texts = results.dataset;
  let engine;
  let declarations; // a promise, once a query has needed them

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

  /** The match after which the most and the rarest words of the query follow closely. */
  function densest(text, wanted) {
    let best = { start: 0, score: 0 };
    matches(text, wanted).forEach(({ start }, i, found) => {
      const near = found.slice(i, i + 8).filter(({ end }) => end < start + SNIPPET.before);
      const words = new Set(near.flatMap(({ matched }) => matched));
      const score = wanted.reduce((sum, word, rank) => sum + words.has(word) / (rank + 1), 0);
      if (score > best.score) best = { start, score };
    });
    return best;
  }

  function snippet(text, wanted) {
    const { start } = densest(text, wanted);
    const lead = Math.max(0, Math.min(start - SNIPPET.before, text.length - SNIPPET.length));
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

  function item({ record, anchor, heading, passage, tokens: wanted, isTitle, lines }, groupName) {
    const title = record.kind === "symbol" ? element("code", {}, record.title) : record.title;
    let href = record.url;
    if (lines) href += `?etcd=${lines}`;
    else if (groupName === "pages" && passage && !isTitle)
      href += `?${new URLSearchParams({ passage: passage.slice(0, QUOTED) })}`;
    if (anchor) href += `#${anchor}`;
    const created = element("li", {}, element("a", { href }, title));
    if (record.label)
      created.append(" ", element("span", { className: "search-label" }, record.label));
    if (heading)
      created.append(
        element("p", { className: "search-section" }, element("a", { href }, heading)),
      );
    if (passage) created.append(snippet(passage, wanted));
    return created;
  }

  function declaration({ title, url, location: place, source, explanation }) {
    const created = element("li", {}, element("a", { href: url }, element("code", {}, title)));
    const line = element(
      "p",
      { className: "search-section" },
      element("a", { href: source }, place),
    );
    if (explanation?.text) line.append(" · ", element("a", { href: url }, explanation.text));
    created.append(line);
    return created;
  }

  function group(name, hits) {
    const itemOf = name === "declarations" ? declaration : (hit) => item(hit, name);
    const list = (some) => element("ul", {}, ...some.map(itemOf));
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
      const fill = () => fold.children.length > 1 || fold.append(list(rest));
      // The history keeps the fold open, so that Back returns to the result that the reader chose.
      fold.addEventListener("toggle", () => {
        fill();
        history.replaceState({ ...history.state, [name]: fold.open }, "");
      });
      fold.open = Boolean(history.state?.[name]);
      if (fold.open) fill();
      created.append(fold);
    }
    return created;
  }

  /** Says that nothing was found. A query in the other language gets a link to that edition. */
  function advice(query) {
    const isChinese = /\p{Script=Han}/u.test(query);
    if (isChinese === document.documentElement.lang.startsWith("zh")) return [texts.nothing];
    const other = document.querySelector("a.other-language");
    if (!other) return [texts.foreign];
    const href = new URL(other.pathname + location.search + location.hash, location);
    return [texts.foreign, " ", element("a", { href }, texts.other)];
  }

  /** A script works for a site on disk, where fetch does not. A later query retries a failure. */
  function loadDeclarations() {
    return (declarations ??= new Promise((resolve) => {
      const onerror = () => resolve((declarations = undefined));
      const onload = () => resolve(engine.addDeclarations(globalThis.SEARCH_DECLARATIONS));
      document.head.append(element("script", { src: "searchdeclarations.js", onload, onerror }));
    }));
  }

  let latest;
  async function show(query) {
    latest = query;
    const isEmpty = !query.trim();
    const loading = globalThis.DeclarationSearch.isNeededFor(query) && loadDeclarations();
    if (!isEmpty)
      engine ??= new globalThis.SiteSearch(globalThis.SEARCH_INDEX, globalThis.BOOK_ETCD_NOTES);
    await loading;
    if (query !== latest) return;
    results.replaceChildren(summary);
    summary.textContent = "";
    if (isEmpty) return;
    const found = engine.search(query);
    const groups = Object.entries(found).filter(([, hits]) => hits.length);
    const count = groups.reduce((sum, [, hits]) => sum + hits.length, 0);
    summary.append(...(count ? [texts.found.replace("{count}", count)] : advice(query)));
    if (found.declarations.length || globalThis.GoName.lineIn(query))
      summary.append(element("br"), texts.lines);
    results.append(...groups.map(([name, hits]) => group(name, hits)));
  }

  let timer;
  field.addEventListener("input", () => {
    clearTimeout(timer);
    timer = setTimeout(() => {
      history.replaceState(null, "", globalThis.searchAddress(field.value));
      show(field.value);
    }, TYPING_PAUSE_MS);
  });
  function showAddress() {
    field.value = new URLSearchParams(location.search || location.hash.slice(1)).get("q") ?? "";
    show(field.value);
  }
  addEventListener("hashchange", () => location.hash.startsWith("#q=") && showAddress());
  showAddress();
})();
