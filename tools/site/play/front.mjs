// Prints the stage of the front page as it stands when the page opens:
//
//   node front.mjs CORE.wasm < WORDS.json
import { readFileSync } from "node:fs";
import { speak } from "../../drawing/language.js";
import { load } from "./js/core.js";

speak(JSON.parse(readFileSync(0, "utf8"))); // as in a page, before the scripts that have texts
const { show } = await import("./js/front/show.js");
const { stage } = await import("./js/front/view.js");

const make = await load(readFileSync(process.argv[2]));
process.stdout.write(stage(show(make())));
