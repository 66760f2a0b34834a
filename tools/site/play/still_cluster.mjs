// Runs scenarios for beginners, and prints [{pictures, story}] for the PDF and the EPUB. The first
// picture is the frame on which the page rests. If the run goes on, the second shows its end.
//
//   node still_cluster.mjs CORE.wasm WORDS.js SCENARIO...      WORDS.js is "" for English
import { readFileSync } from "node:fs";
import { runInThisContext } from "node:vm";

async function draw(module, words, ...scenarios) {
  // As in a page, the translations are set before the scripts that contain texts are loaded.
  if (words) runInThisContext(readFileSync(words, "utf8"));
  const { clusterSvg } = await import("../../drawing/cluster.js");
  const { Beginner } = await import("./js/beginner.js");
  const { load } = await import("./js/core.js");
  const { frameOf } = await import("./js/frame.js");
  const { unabridged } = await import("./js/plain.js");
  const { Session } = await import("./js/session.js");

  const core = await load(readFileSync(module));
  return scenarios.map((file) => {
    const { run } = new Session(core, unabridged(readFileSync(file, "utf8")));
    const notation = new Beginner(run);
    const pictures = [...new Set([notation.poster, run.length])].map((position) => {
      const [[number, caption]] = notation.story(position, 1);
      return clusterSvg({ ...frameOf(notation, position, position), number, caption });
    });
    return { pictures, story: notation.story(run.length, Infinity).map(([, text]) => text) };
  });
}

try {
  console.log(JSON.stringify(await draw(...process.argv.slice(2))));
} catch (error) {
  console.error(error.message);
  process.exitCode = 1;
}
