// Packs and unpacks zips of text files. tools/book/wasm/bundle.mjs bundles this file into
// _static/play/zip.js, which a page loads when the reader saves or opens a zip.

// This entry point uses the browser's own compression, and loads no other file.
import {
  TextReader,
  Uint8ArrayReader,
  Uint8ArrayWriter,
  WARNING_TRAILING_CENTRAL_DIRECTORY_DATA as UNLISTED_FILES,
  ZipReader,
  ZipWriter,
} from "@zip.js/zip.js/lib/zip-core-custom.js";
import { _ } from "../../../../drawing/language.js";
import { refuseLarge, textOf } from "./texts.js";

const WRITING = { useWebWorkers: false, dataDescriptor: false, extendedTimestamp: false };
const READING = { useWebWorkers: false, checkCrc32: true, checkLocalDirectory: true };

/** Packs {path: text} into the bytes of a zip. */
export async function zip(files) {
  const writer = new ZipWriter(new Uint8ArrayWriter(), WRITING);
  for (const [path, text] of Object.entries(files)) await writer.add(path, new TextReader(text));
  return writer.close();
}

/** Extracts the texts whose paths are `wanted`. Throws a readable error for an invalid file. */
export async function unzip(name, bytes, wanted) {
  const reader = new ZipReader(new Uint8ArrayReader(bytes), READING);
  const entries = await reader.getEntries().catch(() => undefined);
  if (!entries || reader.warnings.some(({ reason }) => reason === UNLISTED_FILES))
    throw new Error(_("{name} is not a zip file, or is incomplete", { name }));
  const texts = [];
  for (const entry of entries) {
    const path = entry.filename;
    const isWanted = wanted(path);
    if (isWanted) refuseLarge(path, entry.uncompressedSize);
    // No CRC covers a path, and a damaged path may look unwanted. A zip stores each path twice, so
    // the library compares the headers of unwanted entries too, but does not extract them.
    const data = await entry
      .getData(new Uint8ArrayWriter(), { checkOverlappingEntryOnly: !isWanted })
      .catch(() => {
        throw new Error(_("{name} is damaged or encrypted: {path} cannot be read", { name, path }));
      });
    if (isWanted) texts.push([path, textOf(path, data)]);
  }
  return Object.fromEntries(texts);
}
