// Shows why a check of the tutorial failed: the explanation, and the run that led to the failure.

import { _ } from "../../../../drawing/language.js";
import { TracePlayer } from "../animation/player.js";
import { make } from "../dom.js";

/** Fills `box`, whose first child becomes the title. Returns the run's player. */
export function showFailure(box, trace) {
  const { statement, detail, advice } = trace.failure;
  const paragraph = (name, text) => make("p", { class: name, lang: "en" }, text ?? "");
  const player = new TracePlayer(trace, { isCompact: true, showsFailure: false });
  box.replaceChildren(
    paragraph("bench-title ex-bad", `✗ ${trace.title}`),
    paragraph("bench-detail", detail),
    player.element,
    make(
      "details",
      { class: "run-fold" },
      make("summary", {}, _("The rule, and what usually breaks it")),
      paragraph("", statement),
      paragraph("", advice),
    ),
  );
  player.play();
  return player;
}
