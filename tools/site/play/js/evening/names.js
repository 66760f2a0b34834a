// Names entries and logs as the picture of a run does: B₂ is request B in an entry of term 2.

const MAX_NAMED_ENTRIES = 12;

const subscript = (term) => String(term).replace(/\d/g, (digit) => "₀₁₂₃₄₅₆₇₈₉"[digit]);

export const entryName = ({ letter = "□", term }) => letter + subscript(term);

export function logName(log) {
  const names = log.slice(0, MAX_NAMED_ENTRIES).map(entryName);
  return `[${names.join(" ")}${log.length > names.length ? " …" : ""}]`;
}

/** Reads an entry as the glue writes it. `requests` are those of animation/requests.js. */
export function entryIn(text, requests) {
  const [, term, client, number] = /^term (-?\d+): (c-?\d+)#(-?\d+)/.exec(text) ?? [];
  const request = requests.find(
    (one) => one.client === client && one.fields.msg_id === Number(number),
  );
  return { text, term: Number(term), request, letter: request?.letter };
}
