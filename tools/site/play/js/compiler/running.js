// Runs a program that was built for WASI, in a worker of its own: whoever started it can end it.
//
// The worker is given a program once, then runs: {args, files, env}. It answers each with how it
// ended.

import {
  ConsoleStdout,
  File,
  OpenFile,
  PreopenDirectory,
  WASI,
  WASIProcExit,
} from "@bjorn3/browser_wasi_shim";

import { speak } from "../../../../drawing/language.js";
import { Root } from "./files.js";
import { Output } from "./output.js";
import { Stacks, changesStacks } from "./stacks.js";
import { callsIn, offsetsIn } from "./traps.js";

const REPORT = "report.json";

/** The program's exit code. */
async function codeOf(module, wasi) {
  const imports = { wasi_snapshot_preview1: wasi.wasiImport };
  if (!changesStacks(module)) return wasi.start(await WebAssembly.instantiate(module, imports));
  const stacks = new Stacks();
  wasi.inst = await WebAssembly.instantiate(module, { ...imports, stacks: stacks.imports() });
  try {
    await stacks.start(wasi.inst);
    return 0;
  } catch (ended) {
    if (ended instanceof WASIProcExit) return ended.code;
    throw ended;
  }
}

Error.stackTraceLimit = 64; // where the browser counts them so

/**
 * {code, trap, calls, offsets, said, report}: the exit code, or why and where it crashed.
 */
async function run(module, { args, files = {}, env = {} }) {
  const output = new Output();
  const stream = () => new ConsoleStdout((bytes) => output.write(bytes));
  const root = new Root();
  for (const [path, text] of Object.entries(files)) root.write(path, text);
  const place = Object.assign(new PreopenDirectory("/", new Map()), { dir: root });
  const surroundings = Object.entries(env).map(([name, value]) => `${name}=${value}`);
  const wasi = new WASI(
    ["program", ...args],
    surroundings,
    [new OpenFile(new File([])), stream(), stream(), place],
    { debug: false },
  );
  let code = null;
  let trap = null;
  let stack;
  try {
    code = await codeOf(module, wasi);
  } catch (stopped) {
    trap = String(stopped.message ?? stopped);
    stack = stopped.stack;
  }
  const report = root.read(REPORT);
  return {
    code,
    trap,
    calls: callsIn(stack),
    offsets: offsetsIn(stack),
    said: output.text,
    report: report ? new TextDecoder().decode(report) : null,
  };
}

/** `port` has onmessage and postMessage: a worker's own self, or something like it. */
export function serve(port) {
  let module;
  port.onmessage = async ({ data }) => {
    if (data.words) speak(data.words);
    if (data.program) module = WebAssembly.compile(data.program);
    else port.postMessage(await run(await module, data));
  };
}
