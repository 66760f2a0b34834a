// Checks a script in the terminal, as the worker thread of tools/judge/terminal/script.mjs.

import { readFileSync } from "node:fs";
import { parentPort, workerData } from "node:worker_threads";
import { linesOf } from "../../judge/verdict.js";
import { checkScript } from "./js/replay/check.js";

const { exercise, files, module } = workerData;
const compiled = await WebAssembly.compile(readFileSync(module));
const { passed, lines, parts, said } = await checkScript(compiled, exercise, files);
parentPort.postMessage({ passed, lines, parts, printed: passed ? [] : linesOf(said) });
