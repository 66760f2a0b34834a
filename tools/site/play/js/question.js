// The question that is answered before a scene plays. What the reader wrote is kept for the end.

import { _ } from "../../../drawing/language.js";
import { button, make } from "./dom.js";

const calm = matchMedia("(prefers-reduced-motion: reduce)");
const PLAY = { words: _("Play"), all: false };
const SHOW = { words: _("Show the rest"), all: true };

/**
 * What stands in the place of the controls until the run begins: begin(answer, all) starts it, or
 * shows all of it at once. `what`: said where nothing is asked. `hides`: is there a rest?
 */
export function ask(asks, { what, hides }, begin) {
  if (!asks)
    return make(
      "div",
      { class: "play-question" },
      button(_("Play"), () => begin("", false), { class: "play-main" }),
      make("span", { class: "play-small" }, what),
    );
  const field = make("input", {
    type: "text",
    class: "play-answer",
    autocomplete: "off",
    maxlength: "300",
  });
  const answered = ({ all }) => begin(field.value.trim(), all);
  // Who asks for less motion is offered the still picture first.
  const [first, second] = calm.matches ? [SHOW, PLAY] : [PLAY, SHOW];
  const main = hides ? first : PLAY;
  const form = make(
    "form",
    { class: "play-question" },
    make("label", {}, make("span", { class: "play-small" }, _("Your guess, if you like")), field),
    make("button", { type: "submit", class: "play-main" }, main.words),
    hides ? button(second.words, () => answered(second), { class: "play-quiet" }) : null,
  );
  form.addEventListener("submit", (event) => {
    event.preventDefault();
    answered(main);
  });
  return form;
}

/** At the end: both answers, side by side. */
export function showBoth(figure, answer) {
  const fold = figure.querySelector("details.answer");
  if (!fold || fold.open) return;
  if (answer)
    fold
      .querySelector(".folded")
      .prepend(make("p", { class: "play-said" }, _("You said: {answer}", { answer })));
  fold.open = true;
}
