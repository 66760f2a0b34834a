const GZIP = [0x1f, 0x8b];

/** Returns the bytes of a gzipped file. Some servers have already decompressed it on the way. */
export async function gunzipped(buffer) {
  const bytes = new Uint8Array(buffer);
  if (!GZIP.every((byte, at) => bytes[at] === byte)) return bytes;
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("gzip"));
  return new Uint8Array(await new Response(stream).arrayBuffer());
}
