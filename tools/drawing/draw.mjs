// Draws everything that pages and the terminal show, in one go:
//
//   node draw.mjs < QUESTIONS > ANSWERS
//
// Both are JSON, a value a line, in the same order. What is written in the place of an element's
// name and of a picture's description, whoever asks says: pages put their own there.
//
//   {what: "scene", name, text, ident, description}   a trace, as its program printed it
//       {title, widths, heights, threads, cards, opening, sentences, transcript, wide, narrow,
//       animation} or {complaint}
//   {what: "legend"}                                  {html}
//   {what: "rooms", ident, description, states}       {html}
import { readFileSync } from "node:fs";
import { animation } from "./animation.js";
import { Layout } from "./layout.js";
import { NARROW, WIDE, svg } from "./picture.js";
import { TraceError, opening, read, standing } from "./trace.js";
import { sentence, transcript } from "./words.js";
import { legend } from "./legend.js";
import { rooms } from "./rooms.js";

const DRAW = {
  scene,
  legend: () => ({ html: legend() }),
  rooms: (asked) => ({ html: rooms(asked) }),
};

const heightOf = (picture) => Number(/ height="([\d.]+)"/.exec(picture)[1]);

function scene({ name, text, ident, description }) {
  try {
    const trace = read(text, name);
    const [wide, narrow] = [WIDE, NARROW].map((width) => svg(trace, width, ident, description));
    return {
      title: trace.title,
      widths: { wide: new Layout(trace.lanes, WIDE).width, narrow: NARROW },
      heights: { wide: heightOf(wide), narrow: heightOf(narrow) },
      threads: trace.channels.length > 0,
      cards: standing(trace).length,
      opening: opening(trace.events),
      sentences: trace.events.map((event) => ({ seq: event.seq, words: sentence(trace, event) })),
      transcript: transcript(trace),
      wide,
      narrow,
      animation: animation(trace, ident),
    };
  } catch (error) {
    if (!(error instanceof TraceError)) throw error;
    return { complaint: error.message };
  }
}

for (const line of readFileSync(0, "utf8").split("\n").filter(Boolean)) {
  const asked = JSON.parse(line);
  process.stdout.write(`${JSON.stringify(DRAW[asked.what](asked))}\n`);
}
