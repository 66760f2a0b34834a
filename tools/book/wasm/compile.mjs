// Compiles and links for WebAssembly with the toolchain that the pages have, for
// tools/book/wasm/objects.py:
//
//   node compile.mjs LLVM.wasm SYSROOT.tar [CLANG SYSROOT]
//
// With a native clang, and a folder of what is in the archive, that one compiles, and the wasm-ld
// beside it links.
//
// Takes orders from the standard input and answers each on the standard output, one line of JSON
// each. Paths of results and of `bytes` are the disk's; `files` are texts by the names that the
// compiler sees them under.
import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { createInterface } from "node:readline";

import { untar } from "../../site/play/js/compiler/archive.js";
import { PARTS } from "../../site/play/js/compiler/flags.js";
import { Toolchain } from "../../site/play/js/compiler/toolchain.js";
import { LinkedNatively, Native } from "./native.mjs";

const [llvm, sysroot, clang, folder] = process.argv.slice(2);
const native = clang ? new Native(clang, folder, [...PARTS, "-w"]) : null;
// Loading the module takes seconds, and a native compiler with its own linker never runs it.
const isAllNative = native && existsSync(clang.replace("clang++", "wasm-ld"));
const module = isAllNative ? null : await WebAssembly.compile(readFileSync(llvm));
const ours = [module, untar(readFileSync(sysroot)), [...PARTS, "-w"]];
const tools = native ? new LinkedNatively(...ours, { clang, folder }) : new Toolchain(...ours);
const RESULT = "result";

async function inWebAssembly({ how, source, files, bytes, pch, objects, flags }) {
  tools.clear("code", "exercise");
  for (const [path, text] of Object.entries(files)) tools.root.write(path, text);
  for (const [path, place] of Object.entries(bytes)) tools.root.write(path, readFileSync(place));
  const done = await {
    precompile: () => tools.precompile(source, RESULT),
    compile: () => tools.compile(source, RESULT, pch, flags),
    merge: () => tools.merge(objects, RESULT),
    link: () => tools.link(objects, RESULT),
  }[how]();
  return { ...done, bytes: done.code === 0 ? tools.root.read(RESULT) : null };
}

async function carryOut(order) {
  const compiles = order.how === "compile" || order.how === "precompile";
  const { code, said, bytes } = await (native && compiles
    ? native.make(order)
    : inWebAssembly(order));
  if (bytes) {
    const temporary = `${order.out}.${process.pid}.draft`; // another process may have the same order
    writeFileSync(temporary, bytes);
    renameSync(temporary, order.out); // whole, or not at all
  }
  return { code, said };
}

for await (const line of createInterface({ input: process.stdin })) {
  let answer;
  try {
    answer = await carryOut(JSON.parse(line));
  } catch (error) {
    answer = { code: 1, said: String(error.stack ?? error) };
  }
  console.log(JSON.stringify(answer));
}
native?.close();
