// Asks the reader for a prediction before a scene plays, and shows it beside the answer at the end.

import { _ } from "../../../drawing/language.js";
import { button, make } from "./dom.js";

const calm = matchMedia("(prefers-reduced-motion: reduce)");
const PLAY = { words: _("Play"), all: false };
const SHOW = { words: _("Show the rest"), all: true };

/**
 * Returns the form that replaces the controls until the run starts. begin(answer, all) plays the
 * run, or shows all of it at once. `what` is the text to show if there is no question. `hides` says
 * whether part of the picture is hidden.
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
  // A reader who prefers reduced motion is offered the still picture first.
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

/** Reveals the correct answer, together with the reader's prediction. */
export function showBoth(figure, answer) {
  const fold = figure.querySelector("details.answer");
  if (!fold || fold.open) return;
  if (answer)
    fold
      .querySelector(".folded")
      .prepend(make("p", { class: "play-said" }, _("You said: {answer}", { answer })));
  fold.open = true;
}
