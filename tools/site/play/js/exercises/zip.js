// Packs and unpacks zips of text files. tools/book/wasm/bundle.mjs bundles this file into
// _static/play/zip.js, which a page loads when the reader saves or opens a zip.

import { strToU8, unzipSync, zipSync } from "fflate";
import { _ } from "../../../../drawing/language.js";
import { LARGEST, refuseLarge, textOf } from "./texts.js";

/** Packs {path: text} into the bytes of a zip. */
export const zip = (files) =>
  zipSync(Object.fromEntries(Object.entries(files).map(([path, text]) => [path, strToU8(text)])));

/** Extracts the texts whose paths are `wanted`. Throws a readable error for an invalid file. */
export function unzip(name, bytes, wanted) {
  let large;
  let found;
  try {
    found = unzipSync(bytes, {
      filter(file) {
        if (!wanted(file.name)) return false;
        if (file.originalSize > LARGEST) large ??= file;
        return !large;
      },
    });
  } catch {
    throw new Error(_("{name} is not a zip file, or is incomplete", { name }));
  }
  if (large) refuseLarge(large.name, large.originalSize);
  return Object.fromEntries(
    Object.entries(found).map(([path, data]) => [path, textOf(path, data)]),
  );
}
