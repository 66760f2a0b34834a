// Checksums of the reader's texts. An exercise's entry lists them to record what has happened to
// exactly that text, so an edit cannot inherit the record.

const MAX_LISTED = 100; // tools/book/exercises/progress.py has the same limit
const CODE = /\.[ch]pp$/;

/** The CRC-32 of a text in UTF-8, as zlib computes it, in eight hexadecimal digits. */
export function crc32(text) {
  let sum = ~0;
  for (const byte of new TextEncoder().encode(text)) {
    sum ^= byte;
    for (let bit = 0; bit < 8; bit += 1) sum = (sum >>> 1) ^ (sum & 1 ? 0xedb88320 : 0);
  }
  return (~sum >>> 0).toString(16).padStart(8, "0");
}

const ofPaths = (files, paths) => crc32(paths.map((path) => files[path]).join("\0"));
const pathsOf = (files) => Object.keys(files).sort();

export const checksumOf = (files) => ofPaths(files, pathsOf(files));

/** The checksum of an answer's C++ files. The grader computes the same value. */
export const checksumOfCode = (files) =>
  ofPaths(
    files,
    pathsOf(files).filter((path) => CODE.test(path)),
  );

/** Joins checksums and lists of them, and keeps the latest. Other values are ignored. */
export function joinedChecksums(...lists) {
  const all = lists.flat().filter((each) => typeof each === "string");
  return [...new Set(all.reverse())].slice(0, MAX_LISTED).reverse();
}
