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

/** Returns the line of `file` at an offset in the module, or undefined. `tools` is a Toolchain. */
export async function lineAt(tools, { program, offset, file }) {
  tools.root.write("crashed.wasm", program);
  const address = `0x${(offset - codeStart(program)).toString(16)}`;
  const { said } = await tools.run(["addr2line", "-i", "-s", "-e", "crashed.wasm", address]);
  const place = said.split("\n").find((line) => line.startsWith(`${file}:`));
  return parseInt(place?.slice(file.length + 1), 10) || undefined;
}
