// Texts in a zip and out of it again. This is what tools/book/wasm/bundle.mjs makes
// _static/play/zip.js of; a page loads it when its reader saves or opens one.

import { strToU8, unzipSync, zipSync } from "fflate";
import { _ } from "../../../../drawing/language.js";
import { LARGEST, refuseLarge, textOf } from "./texts.js";

/** A zip, as bytes, of {path: text}. */
export const zip = (files) =>
  zipSync(Object.fromEntries(Object.entries(files).map(([path, text]) => [path, strToU8(text)])));

/** Of a zip's texts those whose paths are wanted; it fails in words if there is one to refuse. */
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
