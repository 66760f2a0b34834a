// Finds the source lines of a stack trace, in a program that has line tables.

const HEADER_BYTES = 8;
const CODE_SECTION = 10;

/** A stack trace counts from the start of the module, and the line tables from that of its code. */
function codeStart(program) {
  for (let at = HEADER_BYTES; at < program.length;) {
    const section = program[at++];
    let size = 0;
    for (let shift = 0, hasMore = true; hasMore; shift += 7) {
      hasMore = program[at] > 0x7f;
      size |= (program[at++] & 0x7f) << shift;
    }
    if (section === CODE_SECTION) return at;
    at += size;
  }
  return 0;
}

/**
 * Returns the {file, line} of the innermost call in one of `files`, or {}. `offsets` are the calls'
 * positions in the module, and `tools` is a Toolchain.
 */
export async function lineAt(tools, { program, offsets, files }) {
  tools.root.write("crashed.wasm", program);
  const start = codeStart(program);
  const addresses = offsets.map((offset) => `0x${(offset - start).toString(16)}`);
  const { said } = await tools.run(["addr2line", "-i", "-e", "crashed.wasm", ...addresses]);
  for (const [, path, line] of said.matchAll(/^(.+):([1-9]\d*)/gm)) {
    const file = files.find((name) => `/${path}`.endsWith(`/${name}`));
    if (file) return { file, line: Number(line) };
  }
  return {};
}
