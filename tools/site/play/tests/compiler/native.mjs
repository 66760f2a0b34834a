// The page's toolchain with a native compiler and linker, which give the same results faster.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { LinkedNatively, Native } from "../../../../book/wasm/native.mjs";
import { MINE } from "../../js/compiler/flags.js";

const ITS_OWN = "usr/"; // the compiler's own headers, which the native compiler already has

/** Yields the path and contents of each source file and header. */
function* texts({ contents }, above = "") {
  for (const [name, entry] of contents) {
    const path = above + name;
    if (!entry.contents && /\.(hpp|cpp|h)$/.test(name)) yield [path, entry.data];
    else if (entry.contents && `${path}/` !== ITS_OWN) yield* texts(entry, `${path}/`);
  }
}

export class NativeToolchain extends LinkedNatively {
  constructor(module, sysroot, native) {
    super(module, sysroot, MINE, native);
    this.kept = mkdtempSync(join(tmpdir(), "book-"));
    this.native = new Native(native.clang, native.folder, MINE, this.kept);
  }

  async precompile(header, result) {
    const done = this.#make({ how: "precompile", source: header, out: `${result}.from` }, result);
    if (done.code === 0) writeFileSync(join(this.kept, result), this.root.read(result));
    return done;
  }

  async compile(source, object, pch) {
    return this.#make(
      { how: "compile", source, pch, bytes: { [pch]: join(this.kept, pch) } },
      object,
    );
  }

  #make(order, result) {
    const files = Object.fromEntries(texts(this.root));
    const { code, said, bytes } = this.native.make({ ...order, files });
    if (bytes) this.root.write(result, new Uint8Array(bytes));
    return { code, said };
  }

  close() {
    this.native.close();
    rmSync(this.kept, { recursive: true, force: true });
  }
}
