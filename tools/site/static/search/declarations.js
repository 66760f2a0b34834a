// Finds the declarations in etcd's Go that a query names, or that contain a line of a file.
// bookext/search_declarations.py writes the data, and page.js loads it on demand.
(() => {
  "use strict";

  const { GoName } = globalThis;

  const endsWith = (whole, parts, isSame) =>
    parts.length <= whole.length &&
    parts.every((part, i) => isSame(whole.at(i - parts.length), part));

  /** A stack frame names the package by its folder, which differs for `clientv3`. */
  function isNamed({ name, file }, parts, isSame) {
    const own = name.split(".");
    if (endsWith(own, parts, isSame)) return true;
    const packages = [file.package, file.folder.split("/").at(-1)];
    const rest = parts.slice(1);
    return packages.includes(parts[0]) && own.length === rest.length && endsWith(own, rest, isSame);
  }

  class DeclarationSearch {
    /** `declarations` are in the order in which equal names are listed. */
    constructor({ files = [], declarations = [], pane = "" } = {}) {
      this.pane = pane;
      this.all = declarations.map(([at, name, kind, first, last, explanation]) => ({
        ...{ file: files[at], name, kind, first, last, explanation },
        spelling: name.split(".").at(-1).toLowerCase(),
      }));
    }

    /** Whether a query may need the declarations. */
    static isNeededFor(query) {
      return Boolean(GoName.read(query) ?? GoName.lineIn(query));
    }

    /**
     * Returns the declarations with a name from `GoName.read`. They are not `isExact` if only the
     * end of the name matches, as when it starts with a variable: `r.raftLog.maybeAppend`.
     */
    named({ parts, folder, isPair }) {
      const candidates = this.all.filter(({ spelling }) => spelling === parts.at(-1).toLowerCase());
      for (let from = 0; from < (isPair ? 1 : parts.length); from++)
        for (const isSame of [Object.is, GoName.isSame]) {
          const found = candidates.filter((one) => isNamed(one, parts.slice(from), isSame));
          const inFolder = found.filter(({ file }) => `/${folder}`.endsWith(`/${file.folder}`));
          const matches = (inFolder.length ? inFolder : found).map((one) => this.described(one));
          if (matches.length) return { matches, isExact: from === 0 };
        }
      return { matches: [], isExact: false };
    }

    /** For a place from `GoName.lineIn`, returns the declaration at that line in each file that has
     * the name. A line between two declarations, such as a comment, belongs to the second. */
    atLine({ line, isFile }) {
      const byFile = new Map();
      const later = this.all.filter(({ file, last }) => line <= last && isFile(file.path));
      for (const one of later.sort((a, b) => a.first - b.first || b.last - a.last))
        if (!byFile.has(one.file)) byFile.set(one.file, one);
      return [...byFile.values()]
        .sort((a, b) => a.file.path.length - b.file.path.length)
        .map((one) => this.described({ ...one, first: line, last: line }));
    }

    described({ file, name, kind, first, last, explanation }) {
      const source = this.pane
        ? `${this.pane}?etcd=${file.path}:${first}-${last}`
        : `${file.url}#L${first}-L${last}`;
      const [title, location] = [`${file.package}.${name}`, `${file.path}:${first}`];
      return { title, name, kind, location, source, explanation, url: explanation?.url ?? source };
    }
  }

  globalThis.DeclarationSearch = DeclarationSearch;
})();
