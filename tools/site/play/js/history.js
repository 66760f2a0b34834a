// What the clients of a live run (run.js) asked for, and which replies they got.

/** The value in a log entry; undefined for a new leader's empty entry. */
export const dataIn = ({ text }) => /"([^"]+)"/.exec(text)?.[1];
export const entryAt = ({ entries, first }, index) => entries[index - first];

/** The index before a run's first write. Beginners see the indexes counted from there. */
export function baseOf({ moments: [{ nodes }] }) {
  const { entries = [], first = 1 } = [...nodes.values()][0] ?? {};
  const at = entries.findIndex(dataIn);
  return first - 1 + (at < 0 ? entries.length : at);
}

/**
 * Returns the requests as their clients saw them. Times are doubled positions, so that a response
 * coincides with its event and the next request follows it.
 */
export function historyOf(run) {
  const history = [];
  const taken = new Set(); // entries that are already matched with a request
  for (const { source, said, from, to } of run.directives) {
    const [, verb, node, word] = /^(propose|read-index) (\d+) (\S+)$/m.exec(source) ?? [];
    if (!verb || said.includes("dropped")) continue;
    const request = { node: Number(node), call: 2 * from + 1, isDrawn: to > 0 };
    history.push(
      verb === "propose"
        ? { ...request, what: "put", value: word, ...saved(run, request, word, taken) }
        : { ...request, what: "get", ...read(run, request, from, word) },
    );
  }
  return history;
}

/** A write completes when its node has applied it. */
function saved(run, { node, call }, word, taken) {
  const from = (call - 1) / 2;
  let seen = run.moments[from].nodes.get(node).applied;
  for (let position = from; position <= run.length; position += 1) {
    const now = run.moments[position].nodes.get(node);
    for (let index = Math.max(seen + 1, now.first); index <= now.applied; index += 1) {
      seen = index;
      if (taken.has(index) || dataIn(entryAt(now, index) ?? { text: "" }) !== word) continue;
      taken.add(index);
      return { end: Math.max(2 * position, call + 1) };
    }
  }
  return {};
}

/** A read completes when its node has received the read index and applied up to that index. */
function read(run, { node, call }, from, word) {
  const note = `may read ${word} at `;
  for (let position = from + 1; position <= run.length; position += 1) {
    const { lane, text = "" } = run.events[position - 1];
    if (lane !== String(node) || !text.startsWith(note)) continue;
    const index = Number(text.slice(note.length));
    for (let later = position; later <= run.length; later += 1) {
      const now = run.moments[later].nodes.get(node);
      if (now.applied >= index) return { value: latest(now), end: Math.max(2 * later, call + 1) };
    }
  }
  return {};
}

/** The value of the last write that a node has applied. */
function latest(node) {
  for (let index = node.applied; index >= node.first; index -= 1) {
    const data = dataIn(entryAt(node, index));
    if (data) return data;
  }
  return undefined;
}
