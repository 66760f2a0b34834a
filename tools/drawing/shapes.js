// The small vocabulary of every picture: escaping, text, badges for a node's state, logs as
// strips.
//
// One colour and one shape for each state, the same in the whole book. Colours are CSS variables,
// so that light, dark and print each tune them; the shape says the same to who sees no colour.

// terms are bands of tint; after six they start again, and the number is always written
export const TINTS = 7;
const ESCAPES = { "&": "&amp;", "<": "&lt;", ">": "&gt;", '"': "&quot;", "'": "&#x27;" };

export const escape = (words) => String(words).replace(/[&<>"']/g, (c) => ESCAPES[c]);

/** A coordinate, short. Half a tenth is rounded to the even one; only quarters can be that. */
export function num(value) {
  const down = Math.abs(value % 1) === 0.25;
  return (down ? value - Math.sign(value) * 0.05 : value).toFixed(1).replace(/\.?0$/, "");
}

/** One SVG element; what is null is left out. */
export function el(tag, body = "", attributes = {}) {
  const parts = Object.entries(attributes)
    .filter(([, value]) => value !== null && value !== undefined)
    .map(([key, value]) => ` ${key}="${typeof value === "number" ? num(value) : escape(value)}"`)
    .join("");
  return body || ["g", "text", "title", "desc"].includes(tag)
    ? `<${tag}${parts}>${body}</${tag}>`
    : `<${tag}${parts}/>`;
}

export const text = (x, y, words, cls = "", anchor = "middle") =>
  el("text", escape(words), {
    x,
    y,
    class: cls || null,
    "text-anchor": anchor === "start" ? null : anchor,
  });

// Chinese, Japanese and Korean characters, and their marks.
const FULL = "\\u2e80-\\ua4cf\\uac00-\\ud7a3\\uf900-\\ufaff\\uff01-\\uff60\\u{20000}-\\u{3ffff}";
const IS_FULL = new RegExp(`[${FULL}]`, "u");
const SQUARE = 2.1; // as wide as so many letters
// A line may end behind any of them, but not behind a mark that opens, nor before one that closes.
const PIECE = new RegExp(
  `[（《「“‘]*(?:[${FULL}]|[^${FULL}“‘]+|.)[，。、；：？！）》」”’…]*`,
  "gu",
);

/** How many letters wide a text is. */
export const widthOf = (words) =>
  [...words].reduce((sum, letter) => sum + (IS_FULL.test(letter) ? SQUARE : 1), 0);

/** What stays on one line, if it can: [what stands between it and the one before, its letters]. */
const piecesOf = (words) =>
  words
    .split(/(?<!(?:^|\s)term)\s+|\s+(?!\d)/) // "term 1" stays together
    .filter(Boolean)
    .flatMap((word) => (IS_FULL.test(word) ? word.match(PIECE) : [word]).map(spaced));

const spaced = (piece, at) => [at ? "" : " ", [...piece]];

/** Lines at most `limit` letters wide; a longer word is cut where it must be. */
export function wrap(words, limit) {
  const lines = [];
  let line = "";
  for (const [space, letters] of piecesOf(words)) {
    let word = letters;
    while (word.length > limit) {
      if (line) {
        lines.push(line);
        line = "";
      }
      // code breaks after an opening, a comma or an equals sign, and before a full stop, if it
      // can
      let cut = 0;
      for (let n = 1; n <= limit; n += 1) {
        const before = word[n - 1];
        if (
          word[n] === "." ||
          before === "," ||
          before === "=" ||
          (before === "(" && word[n] !== ")")
        )
          cut = n;
      }
      cut ||= limit;
      lines.push(word.slice(0, cut).join(""));
      word = word.slice(cut);
    }
    const rest = word.join("");
    if (line && widthOf(line + space + rest) > limit) {
      lines.push(line);
      line = rest;
    } else line = line ? line + space + rest : rest;
  }
  return line ? [...lines, line] : lines;
}

function polygon(x, y, radius, corners, turn) {
  return Array.from({ length: corners }, (_, i) => {
    const angle = turn + (2 * Math.PI * i) / corners;
    return `${num(x + radius * Math.cos(angle))},${num(y + radius * Math.sin(angle))}`;
  }).join(" ");
}

/**
 * The shape of a state: hexagon leads, diamond asks, circle follows, triangle learns, cross is
 * down.
 */
export function badge(state, x, y, r = 8) {
  const mark = { class: `badge s-${state}` };
  if (state === "leader")
    return el("polygon", "", { points: polygon(x, y, r * 1.15, 6, 0), ...mark });
  if (state === "candidate" || state === "pre-candidate")
    return el("polygon", "", { points: polygon(x, y, r * 1.2, 4, 0), ...mark });
  if (state === "learner")
    return el("polygon", "", {
      points: polygon(x, y + r * 0.15, r * 1.25, 3, -Math.PI / 2),
      ...mark,
    });
  if (state === "down") {
    const d = r * 0.75;
    return el("path", "", {
      d: `M${num(x - d)} ${num(y - d)}l${num(2 * d)} ${num(2 * d)}m0 ${num(-2 * d)}l${num(-2 * d)} ${num(2 * d)}`,
      ...mark,
    });
  }
  return el("circle", "", { cx: x, cy: y, r, ...mark });
}

export const snapshotWidth = (index) => 15 + 6.2 * String(index).length;

/** A snapshot: everything up to an entry in one box, which names that entry's index. */
export function snapshotBox(x, y, index, height = 17) {
  const width = snapshotWidth(index);
  return (
    el("rect", "", { x, y, width, height, rx: 6, class: "snapshot" }) +
    text(x + width / 2, y + height * 0.72, `≤${index}`, "entry-term")
  );
}

/**
 * A log: one box an entry, tinted by term, the term inside; a line under what is committed. With
 * `snapshot`, what is before the first entry is drawn as one.
 */
export function logStrip(x, y, terms, first = 1, commit = 0, box = 17, snapshot = false) {
  const before = snapshot ? snapshotWidth(first - 1) : 0;
  const parts = terms.map((term, i) => {
    const left = x + before + i * box;
    return (
      el("rect", "", { x: left, y, width: box, height: box, class: `entry t${term % TINTS}` }) +
      text(left + box / 2, y + box * 0.72, String(term), "entry-term")
    );
  });
  if (snapshot) parts.unshift(snapshotBox(x, y, first - 1, box));
  const committed = before + box * Math.max(0, Math.min(commit - first + 1, terms.length));
  if (committed)
    parts.push(
      el("path", "", {
        d: `M${num(x)} ${num(y + box + 3.5)}h${num(committed)}`,
        class: "commit",
      }),
    );
  return parts.join("");
}
