// The bugs of *Break it*, as the page gets them: a module with all of them, and a list of what they
// are, made from tools/site/play/bugs.toml.

import { load } from "../core.js";
import { fetched } from "../fetched.js";
import { needCurrent } from "../products.js";
import { Planted } from "./node.js";

let all;

/** {make, list, text}, fetched once: whoever does not ask for them has no use for them. */
async function there(onProgress) {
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
export const bugs = async (onProgress) => (await there(onProgress)).list;

/** The playground's scenario file for a bug: its number stands there, and in all that is saved. */
export const begun = (text, number) => text.replace("\n", `\n# bug: ${number}\n`);

/** What the playground needs to begin with a bug; its name is in links: bug-3. */
export async function nodeOf(name) {
  const number = Number(/^bug-(\d+)$/.exec(name)?.[1]);
  const { make, list, text } = await there();
  if (!list[number - 1]) return undefined;
  return { make: () => new Planted(make, number), text: begun(text, number) };
}

/** The bug of a run's nodes; 0: none. */
export const numberIn = ({ directives }) =>
  Number(/^# bug: (\d+)$/m.exec(directives[0].source)?.[1] ?? 0);
