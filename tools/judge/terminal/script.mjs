// Checks a script for the prompt in a worker thread, whose memory and time are limited. A limit on
// the address space would not do, because Node reserves several GB for each WebAssembly memory.

import { setFlagsFromString } from "node:v8";
import { Worker } from "node:worker_threads";

const MAX_HEAP_MEGABYTES = 500;
const MAX_SECONDS = 240; // of the wall clock; a script's own limits end it long before

/** Resolves to the verdict. Rejects if there is none, which must not count as a wrong answer. */
export function replay({ exercise, files, module }) {
  setFlagsFromString("--liftoff-only"); // optimising the module takes longer than the replay
  const worker = new Worker(new URL("../../site/prompt/worker.mjs", import.meta.url), {
    workerData: { exercise, files, module },
    resourceLimits: { maxOldGenerationSizeMb: MAX_HEAP_MEGABYTES },
  });
  return new Promise((resolve, reject) => {
    const giveUp = () => reject(new Error(`the replay did not finish in ${MAX_SECONDS} s`));
    setTimeout(giveUp, MAX_SECONDS * 1000).unref();
    worker.on("message", resolve).on("error", reject);
  }).finally(() => worker.terminate());
}
