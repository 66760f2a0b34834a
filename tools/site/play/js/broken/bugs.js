// Loads the bugs of *Break it*: a module that contains all of them, and their descriptions, which
// are generated from tools/site/play/bugs.toml.

import { load } from "../core.js";
import { fetched } from "../fetched.js";
import { needCurrent } from "../products.js";
import { Planted } from "./node.js";

let all;

/** Returns {make, list, text}, which are fetched on first use. */
async function loadBugs(onProgress) {
  await needCurrent("broken", onProgress);
  all ??= Promise.all([
    fetched("broken.wasm", "arrayBuffer").then(load),
    fetched("bugs.json", "json"),
    fetched("scenes/free_cluster.txt", "text"),
  ]).then(
    ([make, list, text]) => ({ make, list, text }),
    (error) => {
      all = undefined;
      throw error;
    },
  );
  return all;
}

/** `onProgress` is called while the server builds the module. */
export const bugs = async (onProgress) => (await loadBugs(onProgress)).list;

/** Adds a bug's number to the playground's scenario, so that saved runs include it. */
export const withBugNumber = (text, number) => text.replace("\n", `\n# bug: ${number}\n`);

/** Returns the playground's setup for a bug. `name` is the name used in links, such as bug-3. */
export async function nodeOf(name) {
  const number = Number(/^bug-(\d+)$/.exec(name)?.[1]);
  const { make, list, text } = await loadBugs();
  if (!list[number - 1]) return undefined;
  return { make: () => new Planted(make, number), text: withBugNumber(text, number) };
}

/** The number of the bug in a run, or 0 if it has none. */
export const numberIn = ({ directives }) =>
  Number(/^# bug: (\d+)$/m.exec(directives[0].source)?.[1] ?? 0);
