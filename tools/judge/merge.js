// A three-way merge of C++ text by lines. Lines that differ only in white space count as equal.
// Tested by tests/carry.test.mjs.

export const CONFLICT = "// TODO, by hand: an earlier step changed these lines too:";
const MAX_TABLE_CELLS = 4e6; // larger texts are compared as a whole

export const squeezed = (code) => code.replace(/\s+/g, "");

/** Returns the edits {from, to, lines} that turn the lines `before` into the lines `after`. */
export function editsOf(before, after) {
  const [a, b] = [before.map(squeezed), after.map(squeezed)];
  if (a.join("") === b.join("")) return [];
  if (a.length * b.length > MAX_TABLE_CELLS) return [{ from: 0, to: a.length, lines: after }];
  // The most characters that the lines from i and from j on can have in common. Counting lines
  // instead would let a few braces outweigh a function's name.
  const common = Array.from({ length: a.length + 1 }, () => new Uint32Array(b.length + 1));
  for (let i = a.length - 1; i >= 0; i--)
    for (let j = b.length - 1; j >= 0; j--)
      common[i][j] =
        a[i] === b[j]
          ? common[i + 1][j + 1] + a[i].length + 1
          : Math.max(common[i + 1][j], common[i][j + 1]);
  const edits = [];
  for (let i = 0, j = 0; i < a.length || j < b.length;) {
    // A brace at another indent matches only if no later line matches equally well.
    const canInsert = j < b.length && common[i][j + 1] === common[i][j];
    const canDelete = i < a.length && common[i + 1][j] === common[i][j];
    if (before[i] === after[j] || !(canInsert || canDelete)) {
      [i, j] = [i + 1, j + 1];
      continue;
    }
    if (edits.at(-1)?.to !== i) edits.push({ from: i, to: i, lines: [] });
    if (canDelete) edits.at(-1).to = ++i;
    else edits.at(-1).lines.push(after[j++]);
  }
  return edits;
}

const described = (before, { from, to, lines }) => [
  ...before.slice(from, to).map((line) => `- ${line}`),
  ...lines.map((line) => `+ ${line}`),
];

/** Returns the lines that differ, each after "- " or "+ ", below their function's first line. */
export function differences(before, after) {
  const lines = before.split("\n");
  return editsOf(lines, after.split("\n")).flatMap((edit) => [
    `  ${lines.slice(0, edit.from).findLast((line) => /^ {0,2}\S/.test(line)) ?? ""}`,
    ...described(lines, edit),
  ]);
}

const overlap = (a, b) => (a.from < b.to && b.from < a.to) || (a.from === b.from && a.to === b.to);

/** Whether the edit `a` already does what `b` does. */
function covers(a, b) {
  const key = ({ lines }) => `\n${lines.map(squeezed).join("\n")}\n`;
  return a.from <= b.from && b.to <= a.to && key(a).includes(key(b));
}

/**
 * Returns `own` with the edits that turn `base` into `other`. An edit of lines that `own` has also
 * changed becomes a comment that starts with CONFLICT. With `onlyComments`, every edit does.
 */
export function merged(base, other, own, { onlyComments = false } = {}) {
  const [before, result] = [base.split("\n"), own.split("\n")];
  const incoming = editsOf(before, other.split("\n"));
  if (squeezed(base) === squeezed(own)) return incoming.length ? other : own;
  const ownEdits = editsOf(before, result);
  const growth = (edits) => edits.reduce((sum, e) => sum + e.lines.length - (e.to - e.from), 0);
  for (const edit of incoming.reverse()) {
    if (ownEdits.some((one) => covers(one, edit))) continue;
    const rival = ownEdits.find((one) => overlap(one, edit));
    const from = Math.min(edit.from, rival?.from ?? Infinity);
    const at = from + growth(ownEdits.filter((one) => one !== rival && one.to <= from));
    if (rival || onlyComments) {
      const comments = [CONFLICT, ...described(before, edit).map((line) => `// ${line}`)];
      result.splice(at, 0, ...comments.map((line) => `    ${line}`));
    } else result.splice(at, edit.to - edit.from, ...edit.lines);
  }
  return result.join("\n");
}
