// Loads one file of etcd on demand, draws it with the book's notes, and marks a range of its lines.
// The data is in scripts (bookext/etcd_scripts.py), because a page on the disk cannot fetch files.
(() => {
  "use strict";

  const BLOCK_LINES = 30;
  const MIN_LINE_PX = 16;
  const MIN_HEADED_LINES = 4; // fewer lines get a heading only if they have a note
  const COMMENT = /^<span class="c1">\x2f\x2f/;
  const NAME = /<a data-go=\x22([^:]+:\d+):\d+\x22/g;
  const ALIGNED = /\t| {6}|[^ \x2f] {2}|\|/; // a comment that is part of a table or a diagram

  const { make } = globalThis.BOOK_PANE;
  const _ = (text) => globalThis.BOOK_WORDS?.[text] || text;
  const site = new URL("../../", document.currentScript.src);
  const edition = new URL(document.currentScript.dataset.root, location.href);
  const loading = new Map(); // a promise for each script's address

  function loadScript(url) {
    if (loading.has(url.href)) return loading.get(url.href);
    const loaded = new Promise((onload, onerror) => {
      document.head.append(make("script", { src: url.href, onload, onerror }));
    });
    loading.set(url.href, loaded);
    loaded.catch(() => loading.delete(url.href)); // the next click tries again
    return loaded;
  }

  /** Loads the notes and a file. Returns the file's data, or nothing if it cannot be loaded. */
  async function load(path) {
    await Promise.allSettled([
      loadScript(new URL(`_static/etcd/${path}.js`, site)),
      loadScript(new URL("_static/etcd-notes.js", edition)),
    ]);
    return globalThis.BOOK_ETCD?.[path];
  }

  /** Completes the tag of a name, which the script has in a short form. */
  const nameTag = (tag, place) =>
    `${tag} class="x-name" tabindex="-1" href="${globalThis.BOOK_ETCD_URL(place)}"`;

  /** Returns a line whose wrapped parts keep its indentation. The build has escaped `html`. */
  function row(html, index) {
    const [tabs] = /^\t*/.exec(html);
    const text = html.slice(tabs.length).replace(NAME, nameTag);
    const classes = COMMENT.test(text) && !ALIGNED.test(text) ? "etcd-line is-prose" : "etcd-line";
    const attributes = `class="${classes}" data-n="${index + 1}" style="--tabs:${tabs.length}"`;
    return `<div ${attributes}>${tabs && `<i>${tabs}</i>`}${text}\n</div>`;
  }

  /** Returns the heading of some lines, with links to the book. Each opens beside the file. */
  function heading(path, { name, first, section, ours, page }) {
    const link = ({ url, text }, root, label, className) => {
      const search = `etcd=${path}:${first}`;
      return make("a", { href: new URL(url, root), search, title: text, className }, label);
    };
    const toggle = ({ target }) => (target.ariaExpanded = box.classList.toggle("is-open"));
    const links = make(
      "span",
      {},
      section ? link(section, edition, section.text, "etcd-section") : "",
      ours ? link(ours, site, _("Our C++"), "etcd-ours") : "",
      page ? make("button", { onclick: toggle, ariaExpanded: false }, _("Commentary")) : "",
    );
    const note = make("p", { className: "etcd-note" }, make("b", { title: name }, name), links);
    const box = make("div", { className: "etcd-heading" }, note, page ? commentary(page) : "");
    return box;
  }

  /** Returns the lines of the declarations that no note covers, as notes that have only a name. */
  function unexplained(declarations, notes) {
    const gaps = declarations.flatMap(({ name, first, last }) => {
      const inside = notes.filter((one) => one.first <= last && first <= one.last);
      const starts = [first, ...inside.map((one) => one.last + 1)];
      const ends = [...inside.map((one) => one.first - 1), last];
      return starts.map((start, at) => ({ name, first: start, last: ends[at] }));
    });
    return gaps.filter(({ first, last }) => last - first + 1 >= MIN_HEADED_LINES);
  }

  const headingHeight = (element) =>
    element?.closest(".etcd-part")?.firstElementChild.offsetHeight ?? 0;

  /** Returns the nodes of a text in which backquotes enclose code. */
  const prose = (text) =>
    text.split("`").map((part, at) => (at % 2 ? make("code", {}, part) : part));

  /** Returns a branch's commentary from its function's page. */
  function commentary({ url, text }) {
    const link = make("a", { href: new URL(url, edition) }, _("whole function"));
    return make("p", { className: "etcd-commentary" }, ...prose(text), " ", link);
  }

  /** Returns what an older release has of a function, linked to its lines there. */
  function verdict({ release, word, url }) {
    const words = {
      same: _("{release}: same code"),
      differs: _("{release}: different code"),
      absent: _("{release}: no such function"),
    };
    const text = words[word].replace("{release}", release);
    return url ? make("a", { href: url }, text) : make("span", {}, text);
  }

  /** Wraps the rows in blocks, which the browser lays out only when they come near the window. */
  function wrapInBlocks(rows) {
    let block = null;
    for (const line of rows) {
      if (!block || line.previousSibling !== block || block.childElementCount === BLOCK_LINES) {
        block = make("div", { className: "etcd-block" });
        line.before(block);
      }
      block.append(line);
      block.style.setProperty("--lines", block.childElementCount);
    }
  }

  globalThis.BOOK_ETCD_FILE = class {
    static load = load;
    static prose = prose;
    static edition = edition;

    title = make("a", { title: _("Open on GitHub") });
    code = make("div", { className: "etcd-code highlight", tabIndex: 0, role: "group" });
    footer = make("footer", {});
    #path = ""; // of the file that is drawn
    #rows = [];
    #older = make("p", { className: "etcd-older" });
    #wanted = null; // the latest request, which overrides one that is still loading

    constructor() {
      this.code.addEventListener("scroll", () => this.#showVerdicts());
    }

    /** The number of the first line that no heading covers, or 0 if no file is shown. */
    get top() {
      const edge = this.code.getBoundingClientRect().top + MIN_LINE_PX / 2;
      const isBelow = (one) => one.getBoundingClientRect().bottom > edge + headingHeight(one);
      const block = [...this.code.querySelectorAll(".etcd-block")].find(isBelow);
      return Number([...(block?.children ?? [])].find(isBelow)?.dataset.n ?? 0);
    }

    /**
     * Shows {path, first, last, url, top}. `first` is 0 for a whole file. If `top` is a line's
     * number, the view starts at that line instead of at the marked range.
     */
    async show(place) {
      this.#wanted = place;
      this.title.textContent = this.code.ariaLabel = place.path;
      this.title.href = place.url;
      if (place.path !== this.#path) {
        this.#say(_("Loading…"));
        const file = await load(place.path);
        if (place !== this.#wanted) return;
        if (!file) {
          const link = make("a", { href: place.url }, _("Open on GitHub"));
          this.#say(_("This file could not be loaded."), " ", link);
          return;
        }
        this.#draw(place.path);
      }
      this.#mark(place);
      this.#showVerdicts();
    }

    /** Shows the verdicts of the marked function while it is in view, or else of the top one. */
    #showVerdicts() {
      if (!this.#path) return;
      const { top } = this;
      const { first } = this.#wanted;
      const marked = first >= top && this.#rows[first - 1]?.getBoundingClientRect();
      const line = marked && marked.top < this.code.getBoundingClientRect().bottom ? first : top;
      this.code.dataset.line = line; // the arrow key of names.js starts there
      const { declarations } = globalThis.BOOK_ETCD[this.#path];
      const found = declarations.find((one) => one.first <= line && line <= one.last);
      const verdicts = found?.verdicts.map(verdict) ?? [];
      this.#older.replaceChildren(verdicts.length ? make("b", {}, found.name) : "", ...verdicts);
    }

    #say(...message) {
      this.#path = "";
      this.#older.replaceChildren();
      this.code.replaceChildren(make("p", { role: "status" }, ...message));
    }

    #draw(path) {
      const { lines, declarations, credit, licence } = globalThis.BOOK_ETCD[path];
      this.#path = path;
      this.code.innerHTML = lines.map(row).join("");
      this.#rows = [...this.code.children];
      const notes = globalThis.BOOK_ETCD_NOTES?.[path] ?? [];
      for (const note of [...notes, ...unexplained(declarations, notes)]) {
        const rows = this.#rows.slice(note.first - 1, note.last);
        const group = make("div", { className: "etcd-part" }, heading(path, note));
        rows[0].before(group);
        group.append(...rows);
      }
      wrapInBlocks(this.#rows);
      globalThis.BOOK_WRITE_IT?.closeTwins(path, this.#rows, this.code);
      const licenceLink = make("a", { href: new URL(licence.url, site) }, licence.text);
      this.footer.replaceChildren(
        this.#older,
        make("span", {}, `${credit} · `, licenceLink),
        make("a", { href: new URL("docs/go-for-cpp.html", edition) }, _("Go for C++ programmers")),
      );
    }

    #mark({ first, last, top }) {
      for (const old of this.code.querySelectorAll(".is-marked")) old.classList.remove("is-marked");
      const rows = first ? this.#rows.slice(first - 1, last) : [];
      for (const marked of rows) marked.classList.add("is-marked");
      if (this.#rows[top - 1]) this.#scrollTo([this.#rows[top - 1]], 0);
      // A single line is a declaration or a use, so the lines after it matter most.
      else if (rows.length) this.#scrollTo(rows, rows.length > 1 ? 1 / 4 : 1 / 20);
      else this.code.scrollTop = 0;
    }

    /** Leaves a share of the free space above the rows, and at least room for their heading. */
    #scrollTo(rows, share) {
      // The nearby blocks need their true heights now, or the rows would move later.
      const nearby = Math.ceil(innerHeight / MIN_LINE_PX);
      const at = this.#rows.indexOf(rows[0]);
      const end = at + Math.max(rows.length, nearby);
      for (const line of this.#rows.slice(Math.max(0, at - 2 * nearby), end))
        line.parentElement.style.contentVisibility = "visible";
      const { top } = rows[0].getBoundingClientRect();
      const height = rows.at(-1).getBoundingClientRect().bottom - top;
      const covered = headingHeight(rows[0]);
      const above = covered + Math.max(0, (this.code.clientHeight - covered - height) * share);
      this.code.scrollTop += top - this.code.getBoundingClientRect().top - above;
    }
  };
})();
