// Prints the stage of the front page as it stands when the page opens:
//
//   node front.mjs CORE.wasm
import { readFileSync } from "node:fs";
import { load } from "./js/core.js";
import { show } from "./js/front/show.js";
import { stage } from "./js/front/view.js";

const make = await load(readFileSync(process.argv[2]));
process.stdout.write(stage(show(make())));
