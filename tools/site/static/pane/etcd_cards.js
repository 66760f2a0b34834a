// The card of a name in etcd's Go, which names.js shows. A name's attribute `data-go` has the file,
// line and column of its declaration. That file's script (bookext/etcd_scripts.py) has the card.
// Tested by pages_test/go_names.mjs.
(() => {
  "use strict";

  const MAX_LINES = 60; // the link leads to the rest
  const MAX_OPEN_ROWS = 5;
  const STRUCT_TAG = / +<span class=.s.>\x60.*\x60<.span>/;
  const BODY = ' <span class="p">{</span>';

  const { make } = globalThis.BOOK_PANE;
  const { load, prose, edition } = globalThis.BOOK_ETCD_FILE;
  const _ = (text) => globalThis.BOOK_WORDS?.[text] || text;
  const headingOf = (path, name) => globalThis.BOOK_ETCD_EXPLAINED?.[path]?.[name];

  /** Returns a link that opens a line in the pane. */
  const toLine = (path, line, ...label) =>
    make("a", { href: globalThis.BOOK_ETCD_URL(`${path}:${line}`) }, ...label);

  /** Returns a link to the heading that explains a declaration, or else to the pane. */
  function toDeclaration(path, name, line, label) {
    const heading = headingOf(path, name);
    if (!heading) return toLine(path, line, label);
    const link = make("a", { href: new URL(heading.url, edition) }, label);
    if (heading.text) link.search = `etcd=${path}:${line}`; // a chapter may not print the Go
    return link;
  }

  /** Returns the declaration's lines of HTML. A function's body may answer an exercise. */
  function declaration(lines, first, { kind, last }) {
    const indent = new RegExp(`^\t{0,${lines[first - 1].search(/[^\t]/)}}`);
    let shown = lines
      .slice(first - 1, last)
      .map((line) => line.replace(indent, "").replaceAll("\t", "  "))
      .map((line) => line.replace(/<.?a\b[^>]*>/g, ""));
    if (kind === "type" || kind === "field")
      shown = shown.map((one) => one.replace(STRUCT_TAG, ""));
    if (kind === "function" || kind === "method") shown.push(shown.pop().split(BODY)[0]);
    return shown.length > MAX_LINES ? [...shown.slice(0, MAX_LINES), "⋯"] : shown;
  }

  /** Returns a titled list of {parts, path, rank}. The highest ranks come first. */
  function list(title, rows) {
    if (!rows.length) return [];
    const items = rows
      .toSorted((a, b) => b.rank - a.rank)
      .map(({ parts, path }) =>
        make("li", {}, make("span", {}, ...parts), make("small", {}, path)),
      );
    const more = items.length > MAX_OPEN_ROWS + 1 ? items.splice(MAX_OPEN_ROWS) : [];
    const summary = make("summary", {}, _("{count} more").replace("{count}", more.length));
    return [
      make("p", { className: "name-list-title" }, title),
      make("ul", {}, ...items),
      more.length ? make("details", {}, summary, make("ul", {}, ...more)) : "",
    ];
  }

  /** Returns 2 if a function page explains the line, 1 if a chapter does, and otherwise 0. */
  function explained(path, line) {
    const notes = globalThis.BOOK_ETCD_NOTES?.[path] ?? [];
    const note = notes.find(({ first, last }) => first <= line && line <= last);
    return note?.page ? 2 : note?.section ? 1 : 0;
  }

  function methodRow([path, name, line]) {
    const link = toDeclaration(path, name, line, make("code", {}, name));
    return { path, parts: [link], rank: explained(path, line) };
  }

  function useRow([path, name, lines, assigned]) {
    const links = lines.map((line) => {
      const mark = make("b", {}, _("{line} (assigned)").replace("{line}", line));
      return toLine(path, line, assigned.includes(line) ? mark : line);
    });
    if (name) links[0].prepend(make("code", {}, name), " ");
    const rank = 2 * Math.max(...lines.map((line) => explained(path, line)));
    const parts = links.flatMap((link) => [", ", link]).slice(1);
    return { path, parts, rank: rank + Math.sign(assigned.length) };
  }

  function coverage({ kind, interfaces }) {
    const sentences = [
      _(
        "Covers the Raft library, server, client, pkg, api and raftexample, without tests and generated code.",
      ),
      interfaces && _("A call through an interface is listed with the interface’s method."),
      (kind === "field" || kind === "variable") &&
        _("A change through a pointer or a method is not marked as an assignment."),
    ];
    return make("p", { className: "name-coverage" }, sentences.filter(Boolean).join(" "));
  }

  function standsFor(spelling, { name, kind }) {
    if (spelling === name.split(".").at(-1)) return "";
    const text =
      kind === "field" ? _("`{name}` is this field’s getter.") : _("`{name}` is an alias.");
    return make("p", {}, ...prose(text.replace("{name}", spelling)));
  }

  /**
   * Returns a name's card as {title, lines, rest}: an element, lines of HTML, and the elements
   * below them. Returns nothing if the file cannot be loaded.
   */
  globalThis.BOOK_ETCD_CARD = async ({ dataset, textContent }) => {
    const [path, line, column] = dataset.go.split(":");
    const file = await load(path);
    const card = file?.cards[`${line}:${column}`];
    if (!card) return null;
    const { name, implementations = [], interfaces = [], uses = [] } = card;
    const heading = headingOf(path, name);
    const label = heading ? heading.text || _("Read the commentary") : _("Open in the source");
    const link = Object.assign(toDeclaration(path, name, line, label), { className: "name-link" });
    const rest = [
      standsFor(textContent, card),
      heading?.sentence ? make("p", {}, ...prose(heading.sentence)) : "",
      link,
      ...list(_("Implementations"), implementations.map(methodRow)),
      ...list(_("Implements"), interfaces.map(methodRow)),
      ...list(_("Used in"), uses.map(useRow)),
      uses.length ? "" : make("p", { className: "name-list-title" }, _("No use was found.")),
      coverage(card),
    ];
    const title = make("p", {}, make("b", {}, name), " · ", toLine(path, line, `${path}:${line}`));
    return { title, lines: declaration(file.lines, line, card), rest };
  };
})();
