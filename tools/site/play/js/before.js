// Shows a scene's picture only up to the event that its question refers to (see bookext/before.py).
// The complete picture stays in the page, for printing and in case the player fails to load.

import { sheetsOf } from "./sheet.js";

/** The complete picture in the page. */
export const wholeOf = (scene) => scene.querySelector(".scene-view:not(.scene-now)");

/** Inserts the partial picture before the complete one, which the style sheet then hides. */
export function showBefore(scene) {
  const whole = wholeOf(scene);
  const box = document.createElement("div");
  box.className = "scene-view scene-now";
  for (const sheet of sheetsOf(whole)) {
    sheet.cut(Number(scene.getAttribute("until") ?? sheet.rows.length));
    box.append(sheet.svg);
  }
  whole.before(box);
}
