// The worker thread of script.mjs.

import { readFileSync } from "node:fs";
import { parentPort, workerData } from "node:worker_threads";
import { checkScript } from "../../site/prompt/js/replay/check.js";
import { linesOf } from "../verdict.js";

const { exercise, files, module } = workerData;
const compiled = await WebAssembly.compile(readFileSync(module));
const { passed, lines, parts, said } = await checkScript(compiled, exercise, files);
parentPort.postMessage({ passed, lines, parts, printed: passed ? [] : linesOf(said) });
