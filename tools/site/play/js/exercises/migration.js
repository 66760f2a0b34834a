// Updates answers that were saved before the book moved some of its files. `moved` maps each old
// path to its new path. The terminal does the same in tools/book/exercises/migration.py.

const INCLUDE = /(#[ \t]*include[ \t]*["<])([^">\n]+)/g;

export const withNewIncludes = (text, moved = {}) =>
  text.replace(INCLUDE, (line, start, path) => {
    const now = moved[`code/${path}`];
    return now ? start + now.slice("code/".length) : line;
  });

/** Whether `answersIn` omits a text of `files`, which another copy of the book has saved. */
export const isForeign = (files, starter, moved = {}) =>
  files instanceof Object &&
  (!answersIn(files, starter, moved).length ||
    Object.keys(files).some((path) => !(path in starter || moved[path] in starter)));

/**
 * Returns the answers in the stored `files`, each with the paths of `starter` in their order. The
 * list is empty if a file is missing. It has a second answer if the reader has written different
 * texts at a file's new path and at its old path.
 */
export function answersIn(files, starter, moved = {}) {
  if (!(files instanceof Object)) return [];
  const versions = Object.keys(starter).map((path) => {
    const former = Object.keys(moved).filter((old) => moved[old] === path);
    const texts = [path, ...former]
      .filter((each) => typeof files[each] === "string")
      .map((each) => withNewIncludes(files[each], moved));
    const written = texts.filter((text) => text !== starter[path]);
    return [path, [...new Set(written.length ? written : texts)]];
  });
  const counts = versions.map(([, texts]) => texts.length);
  if (counts.includes(0)) return [];
  return Array.from({ length: Math.max(...counts) }, (_, number) =>
    Object.fromEntries(versions.map(([path, texts]) => [path, texts[number] ?? texts[0]])),
  );
}
