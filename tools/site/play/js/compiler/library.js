// Explains the errors that a gap in the page's standard library may cause. The compiler reports
// such a gap in the same words as a mistake of the reader's.

import { _, listed } from "../../../../drawing/language.js";

const NAME = /^no (?:member|template|type) named '(\w+)' in namespace '(std(?:::\w+)*)'/;
const HEADER = /^'(\w+)' file not found/; // only the standard's headers have no extension

function missingIn({ message }) {
  const [, name, namespace] = NAME.exec(message) ?? [];
  if (name) return [`${namespace.replace("ranges::views", "views")}::${name}`];
  const [, header] = HEADER.exec(message) ?? [];
  return header ? [`<${header}>`] : [];
}

/** Returns a line about the standard names and headers that the compiler missed, or no line. */
export function aboutLibrary(diagnostics) {
  const names = listed([...new Set(diagnostics.flatMap(missingIn))]);
  if (!names) return [];
  return [
    _(
      "If the spelling and the #include are right, the page's standard library lacks {names}. It has only a part of C++23, so write the code in another way, or use a terminal.",
      { names },
    ),
  ];
}
