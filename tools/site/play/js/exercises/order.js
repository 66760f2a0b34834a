// The order of threads in which a test failed, as a picture that the reader steps through.

import { _ } from "../../../../drawing/language.js";
import { Controls, whereIn } from "../controls.js";
import { make } from "../dom.js";
import { Drawn } from "../drawn.js";
import { Recording } from "../recording.js";

/** What stands below a verdict; `trace` as drawing/trace.js reads it, `uid` is the picture's. */
export function orderShown(trace, uid) {
  const order = new Recording(trace);
  const now = make("p", { class: "play-now", "aria-live": "polite" });
  const box = make("div", {});
  const picture = new Drawn(
    box,
    uid,
    () => order,
    (row) => controls.to(row),
  );
  const controls = new Controls(
    (position) => {
      now.textContent = whereIn(order, position);
      picture.show(position);
    },
    (position) => order.words(position),
  );
  controls.set(order.length, order.length);
  return make(
    "figure",
    { class: "ex-order" },
    make("figcaption", {}, _("The thread interleaving that fails the test")),
    controls.bar,
    now,
    box,
  );
}
