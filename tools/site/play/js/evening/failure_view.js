// Shows why a check of the tutorial failed: the explanation, and the run at its failing event.

import { _ } from "../../../../drawing/language.js";
import { TracePlayer } from "../animation/player.js";
import { make } from "../dom.js";
import { eventsOf } from "./retell.js";

/** Above the picture, only the start of the failing event's printed text is shown. */
const FIRST_LINES = /^(?:.{0,200}\n?){0,4}/;

/** Fills `box`, whose first child becomes the title, from a retold trace. Returns the player. */
export function showFailure(box, trace) {
  const { statement, detail, advice } = trace.failure;
  const paragraph = (name, text) => make("p", { class: name }, text);
  const note = (name, text) => (text ? [make("samp", { class: `run-note ${name}` }, text)] : []);
  const player = new TracePlayer(trace, { isCompact: true, showsFailure: false });
  const events = eventsOf(player.run);
  events.forEach(({ received, printed }, number) => {
    const notes = [...note("", received), ...note("is-printed", printed)];
    if (number > 0) player.items[number - 1].append(...notes);
    else player.list.before(...notes);
  });
  player.list.closest("details").open = true;
  const message = events.at(-1).received;
  const [text] = FIRST_LINES.exec(events.at(-1).printed);
  box.replaceChildren(
    paragraph("bench-title ex-bad", `✗ ${trace.title}`),
    paragraph("bench-detail", detail),
    paragraph("bench-advice", statement),
    paragraph("bench-advice", advice),
    ...note("", message && _("Received: {message}", { message })),
    text && paragraph("bench-advice", _("In the last event, your code printed:")),
    ...note("is-printed", text),
    player.element,
  );
  player.go(player.run.last.number);
  return player;
}
