// The pages' compiler without a page: the toolchain in this process, programs in a worker thread.
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { isMainThread, parentPort, Worker } from "node:worker_threads";
import { gunzipSync } from "node:zlib";
import { unpack, untar } from "../../js/compiler/archive.js";
import { Builder } from "../../js/compiler/builder.js";
import { Program } from "../../js/compiler/program.js";
import { judged } from "../../js/compiler/referee.js";
import { serve } from "../../js/compiler/running.js";
import { Toolchain } from "../../js/compiler/toolchain.js";
import { runProgram } from "../../../../judge/compose.js";
import * as chromium from "./chromium.mjs";
import { NativeToolchain } from "./native.mjs";

if (!isMainThread) {
  const port = { postMessage: (message) => parentPort.postMessage(message) };
  parentPort.on("message", (data) => port.onmessage({ data }));
  serve(port);
}

/** A worker as a page has it. */
function runner() {
  const worker = new Worker(fileURLToPath(import.meta.url));
  const like = {
    postMessage: (message) => worker.postMessage(message),
    terminate: () => worker.terminate(),
  };
  worker.on("message", (data) => like.onmessage?.({ data }));
  worker.on("error", ({ message }) => like.onerror?.({ message }));
  return like;
}

export const archive = (path) => new Uint8Array(gunzipSync(readFileSync(path)));

/**
 * The builder that a page has, from the files that a page gets; with a native compiler in the place
 * of the page's, if `native` says which: {clang, folder}.
 */
export async function builder(place, native = null) {
  const module = await WebAssembly.compile(readFileSync(`${place}/llvm.wasm`));
  const sysroot = untar(archive(`${place}/sysroot.tar.gz`));
  return new Builder(
    native ? new NativeToolchain(module, sysroot, native) : new Toolchain(module, sysroot),
    untar(archive(`${place}/gtest.tar.gz`)),
    { get: async () => undefined, put: async () => {} },
  );
}

/** Returns a Program. One that imports the module `stacks` runs in Chromium: see stacks.js. */
export function programOf(place, bytes) {
  const inChromium = () => chromium.worker(`${place}/runner.js`);
  return new Program(bytes, Buffer.from(bytes).includes("\x06stacks") ? inChromium : runner);
}

/** A verdict as the page's referee gives it. */
export async function verdict(made, place, pack, files) {
  const unpacked = unpack(archive(`${place}/${pack}`));
  const program = (bytes) => programOf(place, bytes);
  if (unpacked.manifest.runs === "judge")
    return runProgram(program(unpacked.files.get("program.wasm")), files);
  const built = await made.build(unpacked, files);
  return judged(unpacked, built, files, { tell() {}, program });
}
