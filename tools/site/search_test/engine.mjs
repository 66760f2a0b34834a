// Loads the search page's scripts under Node.
import { existsSync, readFileSync } from "node:fs";
import { runInThisContext } from "node:vm";

const SCRIPTS = [
  "vendor/minisearch",
  "search/words",
  "search/query",
  "search/pasted",
  "search/go_name",
  "search/names",
  "search/declarations",
  "search/sections",
  "search/exact",
  "search/ranking",
];
const run = (file) => runInThisContext(readFileSync(file, "utf8"), { filename: String(file) });

for (const name of SCRIPTS) run(new URL(`../static/${name}.js`, import.meta.url));

export const { SiteSearch } = globalThis;

/** Returns the search of the site that was built into `folder`. */
export function searchOf(folder) {
  run(`${folder}/searchindex.js`);
  if (existsSync(`${folder}/_static/etcd-notes.js`)) run(`${folder}/_static/etcd-notes.js`);
  run(`${folder}/searchdeclarations.js`);
  const search = new SiteSearch(globalThis.SEARCH_INDEX, globalThis.BOOK_ETCD_NOTES);
  search.addDeclarations(globalThis.SEARCH_DECLARATIONS);
  return search;
}

/**
 * Returns the address of the first result if the front page has the best score. That tests the
 * rules of exact.js alone, and saves the time of scoring all sections.
 */
export function firstByRule({ exact }, query) {
  const { hits, declarations, isSourceFirst } = exact.reordered(query, [exact.hitAt("index.html")]);
  if (isSourceFirst && declarations.length) return declarations[0].url;
  const [{ section, anchor = section.source.anchor }] = hits;
  return `${section.entry.record.url}${anchor ? `#${anchor}` : ""}`;
}
