// Runs a native clang and wasm-ld with the in-page compiler's headers and flags. They produce the
// same object files and programs in a fifth of the time.
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";

import { COMPILE, PRECOMPILE } from "../../site/play/js/compiler/flags.js";
import { Toolchain } from "../../site/play/js/compiler/toolchain.js";

// The driver of a released clang passes these too. They omit work that only debugs the compiler.
const QUICK = ["-disable-llvm-verifier", "-discard-value-names"];

const moved = (text, sysroot) => text.replace(/^(-L)?\/usr(?=\/|$)/, `$1${sysroot}`);

export class Native {
  /** `program` is a clang++, `sysroot` is a copy of the in-page compiler's /usr, and `extraFlags`
   * go to every call. Precompiled headers' sources stay in `headerDir`, because clang reads them
   * again on each use. */
  constructor(program, sysroot, extraFlags, headerDir = sysroot) {
    this.program = program;
    this.headerDir = headerDir;
    this.workDir = mkdtempSync(join(tmpdir(), "book-"));
    const flags = COMPILE.map((flag) => moved(flag, sysroot));
    this.flags = [...flags, ...QUICK, ...extraFlags, `-fmacro-prefix-map=${sysroot}=/usr`];
  }

  /** Executes an order in the format of compile.mjs. Returns {code, said, bytes}. */
  make({ how, source, files, bytes, pch, out, flags = [] }) {
    const reads = how === "precompile";
    const workDir = reads ? join(this.headerDir, basename(out)) : this.workDir;
    rmSync(workDir, { recursive: true, force: true });
    for (const [path, data] of Object.entries(files)) {
      mkdirSync(dirname(join(workDir, path)), { recursive: true });
      writeFileSync(join(workDir, path), data);
    }
    const what = reads
      ? [...PRECOMPILE, "-x", "c++-header"]
      : ["-emit-obj", ...(pch ? ["-include-pch", bytes[pch]] : []), "-x", "c++"];
    const name = ["-main-file-name", basename(source)];
    const done = spawnSync(
      this.program,
      ["-cc1", ...this.flags, ...flags, ...name, "-o", "result", ...what, source],
      { cwd: workDir, encoding: "utf8" },
    );
    const output = done.status === 0 ? readFileSync(join(workDir, "result")) : null;
    return { code: done.status ?? 1, said: done.stderr ?? String(done.error), bytes: output };
  }

  close() {
    rmSync(this.workDir, { recursive: true, force: true });
  }
}

/** The in-page toolchain, except that it uses the native linker if there is one. */
export class LinkedNatively extends Toolchain {
  /** `clang` is the native compiler, and `folder` is a copy of the sysroot's /usr. */
  constructor(module, sysroot, extraFlags, { clang, folder }) {
    super(module, sysroot, extraFlags);
    this.folder = folder;
    this.linker = clang.replace("clang++", "wasm-ld");
  }

  async run([program, ...args]) {
    if (program !== "wasm-ld" || !existsSync(this.linker)) return super.run([program, ...args]);
    const workDir = mkdtempSync(join(tmpdir(), "book-"));
    const result = args.at(-1);
    for (const path of args.filter((arg) => !/^[-/]/.test(arg))) {
      const data = this.root.read(path);
      if (!data) continue; // a flag's value
      mkdirSync(dirname(join(workDir, path)), { recursive: true });
      writeFileSync(join(workDir, path), data);
    }
    const nativeArgs = args.map((arg) => moved(arg, this.folder));
    const done = spawnSync(this.linker, nativeArgs, { cwd: workDir, encoding: "utf8" });
    if (done.status === 0)
      this.root.write(result, new Uint8Array(readFileSync(join(workDir, result))));
    rmSync(workDir, { recursive: true, force: true });
    return { code: done.status ?? 1, said: done.stderr ?? String(done.error) };
  }
}
