// Loads one file of etcd on demand, draws it with the book's notes, and marks a range of its lines.
// bookext/etcd_pane.py writes the data as scripts, because a page on the disk cannot fetch files.
(() => {
  "use strict";

  const BLOCK_LINES = 30;
  const MIN_LINE_PX = 16;

  const { make } = globalThis.BOOK_PANE;
  const _ = (text) => globalThis.BOOK_WORDS?.[text] || text;
  const site = new URL("../../", document.currentScript.src);
  const edition = new URL(document.currentScript.dataset.root, location.href);
  const loading = new Map(); // a promise for each script's address

  function load(url) {
    if (loading.has(url.href)) return loading.get(url.href);
    const loaded = new Promise((onload, onerror) => {
      document.head.append(make("script", { src: url.href, onload, onerror }));
    });
    loading.set(url.href, loaded);
    loaded.catch(() => loading.delete(url.href)); // the next click tries again
    return loaded;
  }

  /** Returns a line whose wrapped parts keep its indentation. The build has escaped `html`. */
  function row(html, index) {
    const [tabs] = /^\t*/.exec(html);
    const attributes = `class="etcd-line" data-n="${index + 1}" style="--tabs:${tabs.length}"`;
    return `<div ${attributes}>${tabs && `<i>${tabs}</i>`}${html.slice(tabs.length)}\n</div>`;
  }

  /** Returns the links from a declaration to the book. The section opens beside the file. */
  function note(path, { name, first, section, ours }) {
    const links = [];
    if (section) {
      const href = Object.assign(new URL(section.url, edition), {
        search: `etcd=${path}:${first}`,
      });
      links.push(make("a", { href, title: section.text }, section.text));
    }
    if (ours)
      links.push(make("a", { href: new URL(ours.url, site), title: ours.text }, _("Our C++")));
    return make("p", { className: "etcd-note" }, make("b", {}, name), ...links);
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
    title = make("a", { title: _("Open on GitHub") });
    code = make("div", { className: "etcd-code highlight", tabIndex: 0, role: "group" });
    footer = make("footer", {});
    #path = ""; // of the file that is drawn
    #rows = [];
    #wanted = null; // the latest request, which overrides one that is still loading

    /** Shows {path, first, last, url}. `first` is 0 for a whole file. */
    async show(place) {
      this.#wanted = place;
      this.title.textContent = this.code.ariaLabel = place.path;
      this.title.href = place.url;
      if (place.path !== this.#path) {
        this.#say(_("Loading…"));
        const [file] = await Promise.allSettled([
          load(new URL(`_static/etcd/${place.path}.js`, site)),
          load(new URL("_static/etcd-notes.js", edition)),
        ]);
        if (place !== this.#wanted) return;
        if (file.status === "rejected") {
          const link = make("a", { href: place.url }, _("Open on GitHub"));
          this.#say(_("This file could not be loaded."), " ", link);
          return;
        }
        this.#draw(place.path);
      }
      this.#mark(place);
    }

    #say(...message) {
      this.#path = "";
      this.code.replaceChildren(make("p", { role: "status" }, ...message));
    }

    #draw(path) {
      const { lines, credit, licence } = globalThis.BOOK_ETCD[path];
      this.#path = path;
      this.code.innerHTML = lines.map(row).join("");
      this.#rows = [...this.code.children];
      for (const declaration of globalThis.BOOK_ETCD_NOTES?.[path] ?? []) {
        const rows = this.#rows.slice(declaration.first - 1, declaration.last);
        const group = make("div", {}, note(path, declaration));
        rows[0].before(group);
        group.append(...rows);
      }
      wrapInBlocks(this.#rows);
      const licenceLink = make("a", { href: new URL(licence.url, site) }, licence.text);
      this.footer.replaceChildren(
        make("span", {}, `${credit} · `, licenceLink),
        make("a", { href: new URL("docs/go-for-cpp.html", edition) }, _("Go for C++ programmers")),
      );
    }

    #mark({ first, last }) {
      for (const old of this.code.querySelectorAll(".is-marked")) old.classList.remove("is-marked");
      const rows = first ? this.#rows.slice(first - 1, last) : [];
      for (const marked of rows) marked.classList.add("is-marked");
      if (!rows.length) {
        this.code.scrollTop = 0;
        return;
      }
      // The blocks above the range need their true heights now, or the range would move later.
      const nearby = Math.ceil((2 * innerHeight) / MIN_LINE_PX);
      for (const line of this.#rows.slice(Math.max(0, first - nearby), last))
        line.parentElement.style.contentVisibility = "visible";
      const { top } = rows[0].getBoundingClientRect();
      // A quarter of the free space goes above the range, and at least the height of the note.
      const height = rows.at(-1).getBoundingClientRect().bottom - top;
      const covered = this.code.querySelector(".etcd-note")?.offsetHeight ?? 0;
      const above = Math.max(covered, (this.code.clientHeight - height) / 4);
      this.code.scrollTop += top - this.code.getBoundingClientRect().top - above;
    }
  };
})();
