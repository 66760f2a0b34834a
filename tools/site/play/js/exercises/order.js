// Shows the thread interleaving in which a test failed, as a picture to step through.

import { _ } from "../../../../drawing/language.js";
import { Controls, whereIn } from "../controls.js";
import { make } from "../dom.js";
import { Drawn } from "../drawn.js";
import { Recording } from "../recording.js";

/**
 * Returns the elements below a result. `trace` is parsed by drawing/trace.js; `uid` is the
 * picture's ID.
 */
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
