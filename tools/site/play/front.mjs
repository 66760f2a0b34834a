// Prints the front page's stage as it looks when the page opens, from the committed recording:
//
//   node front.mjs < WORDS.json
//
// Or rewrites that recording from a run of the real module:
//
//   node front.mjs --record CORE.wasm
import { readFileSync, writeFileSync } from "node:fs";
import { speak } from "../../drawing/language.js";
import { load } from "./js/core.js";

const RECORDING = new URL("js/front/recording.json", import.meta.url);
const [option, module] = process.argv.slice(2);
if (option && (option !== "--record" || !module)) {
  console.error("usage: node front.mjs < WORDS.json, or node front.mjs --record CORE.wasm");
  process.exit(2);
}

// As in a page, the translations are set before the scripts that contain texts are loaded.
if (!option) speak(JSON.parse(readFileSync(0, "utf8")));
const { Replay, record } = await import("./js/front/replay.js");
const { Show } = await import("./js/front/show.js");
const { stage } = await import("./js/front/view.js");

if (option) writeFileSync(RECORDING, record((await load(readFileSync(module)))()));
else process.stdout.write(stage(new Show(new Replay(JSON.parse(readFileSync(RECORDING, "utf8"))))));
