// Starts a module of tools/site/play/evening, whose exports are called after `main` has exited.
//
// Of WASI, such a module gets only standard output and standard error. Without a clock, files or
// entropy, a node's outputs depend only on its inputs.

const BAD_DESCRIPTOR = 8;

export class Exit extends Error {}

/** Returns the exports. `page` has the imports of the module "page"; `print` receives bytes. */
export function instantiate(module, page, print) {
  const view = () => new DataView(exports.memory.buffer);
  const wasi = {
    fd_write(descriptor, vectors, count, result) {
      let written = 0;
      for (let at = vectors; at < vectors + 8 * count; at += 8) {
        const size = view().getUint32(at + 4, true);
        print(new Uint8Array(exports.memory.buffer, view().getUint32(at, true), size));
        written += size;
      }
      view().setUint32(result, written, true);
      return 0;
    },
    environ_sizes_get(count, size) {
      for (const at of [count, size]) view().setUint32(at, 0, true);
      return 0;
    },
    proc_exit() {
      throw new Exit("exit");
    },
  };
  const others = new Proxy(wasi, { get: (all, name) => all[name] ?? (() => BAD_DESCRIPTOR) });
  const { exports } = new WebAssembly.Instance(module, { page, wasi_snapshot_preview1: others });
  try {
    exports._start();
  } catch (error) {
    if (!(error instanceof Exit)) throw error;
  }
  return exports;
}
