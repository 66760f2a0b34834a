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
  "search/sections",
  "search/ranking",
];
const run = (file) => runInThisContext(readFileSync(file, "utf8"), { filename: String(file) });

for (const name of SCRIPTS) run(new URL(`../static/${name}.js`, import.meta.url));

export const { SiteSearch } = globalThis;

/** Returns the search of the site that was built into `folder`. */
export function searchOf(folder) {
  run(`${folder}/searchindex.js`);
  if (existsSync(`${folder}/_static/etcd-notes.js`)) run(`${folder}/_static/etcd-notes.js`);
  return new SiteSearch(globalThis.SEARCH_INDEX, globalThis.BOOK_ETCD_NOTES);
}
