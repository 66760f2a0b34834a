// Draws a batch of pictures for the pages and the terminal:
//
//   node draw.mjs < REQUESTS > RESPONSES
//
// Both have one JSON value per line, in the same order. The caller supplies each picture's element
// ID and description, and may pass placeholders for them.
//
//   {what: "scene", name, text, ident, description}   a trace, as its program printed it
//       {title, width, heights, threads, cluster, opening, sentences, transcript, wide, narrow}
//       or {complaint}
//   {what: "figure", name, text, description}         a recording, as its program printed it
//       {wide, narrow, sentence, controls} of its initial state, or {complaint}
//   {what: "rows", picture, description}              cells or lanes: {wide, narrow} or {complaint}
//   {what: "texts", name, text}                       its translatable {texts}, or {complaint}
//   {what: "words", words}                            {}; sets the translations for later requests
//   {what: "legend"}                                  {html}
//   {what: "rooms", ident, description, states}       {html}
import { createInterface } from "node:readline";
import { speak } from "./language.js";
import { initialView } from "./figures.js";
import { Layout } from "./layout.js";
import { NARROW, WIDE, svg } from "./picture.js";
import { authored, translateText } from "./texts.js";
import { TraceError, isCluster, opening, read } from "./trace.js";
import { sentence, transcript } from "./words.js";
import { legend } from "./legend.js";
import { rooms } from "./rooms.js";
import { drawRows } from "./rows.js";

const DRAW = {
  scene: withTrace(scene),
  figure: initialView,
  rows: drawRows,
  texts: withTrace((trace) => ({ texts: authored(trace) })),
  words: ({ words }) => (speak(words), {}),
  legend: () => ({ html: legend() }),
  rooms: (request) => ({ html: rooms(request) }),
};

const heightOf = (picture) => Number(/ height="([\d.]+)"/.exec(picture)[1]);

/** Wraps a request handler, so that it receives the request's parsed trace. */
function withTrace(answer) {
  return (request) => {
    try {
      return answer(read(request.text, request.name), request);
    } catch (error) {
      if (!(error instanceof TraceError)) throw error;
      return { complaint: error.message };
    }
  };
}

function scene(trace, { ident, description }) {
  const [wide, narrow] = [WIDE, NARROW].map((width) => svg(trace, width, ident, description));
  return {
    title: translateText(trace.title),
    width: new Layout(trace.lanes, WIDE).width,
    heights: { wide: heightOf(wide), narrow: heightOf(narrow) },
    threads: trace.channels.length > 0,
    cluster: isCluster(trace),
    opening: opening(trace.events),
    sentences: trace.events.map((event) => ({ seq: event.seq, words: sentence(trace, event) })),
    transcript: transcript(trace),
    wide,
    narrow,
  };
}

for await (const line of createInterface({ input: process.stdin })) {
  if (!line) continue;
  const request = JSON.parse(line);
  process.stdout.write(`${JSON.stringify(DRAW[request.what](request))}\n`);
}
