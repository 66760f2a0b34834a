// Starts a slide deck in the reader's colour theme, and fits each slide's content to the slide.
// ?print-pdf uses the light theme, and ?print-pdf&notes adds the speaker's notes.

/* global startStage, pauseStages */

const MIN_FIT = 0.4; // of the style sheet's sizes
const MAX_DRAWING_SCALE = 2.6; // labels would otherwise be larger than the title
const BESIDE_GAIN = 1.04; // how much larger a drawing must get for its text to move beside it

const parameters = new URLSearchParams(location.search);
const paper = parameters.has("print-pdf");

const overflows = (box) =>
  box.scrollHeight > box.clientHeight + 1 || box.scrollWidth > box.clientWidth + 1;

/** Lowers an element's --fit, by which the style sheet multiplies sizes, until the boxes fit. */
const shrink = (element, boxes) => {
  const fitsAt = (fit) => {
    element.style.setProperty("--fit", fit);
    return !boxes.some(overflows);
  };
  if (fitsAt(1)) return;
  let [low, high] = [MIN_FIT, 1];
  while (high - low > 0.01) {
    const middle = (low + high) / 2;
    if (fitsAt(middle)) low = middle;
    else high = middle;
  }
  fitsAt(low);
};

/** Removes the empty margins that a drawing has on its page. */
const crop = (svg) => {
  const { x, y, width, height } = svg.getBBox();
  svg.setAttribute("viewBox", [x - 3, y - 3, width + 6, height + 6].join(" "));
  svg.style.maxWidth = `${MAX_DRAWING_SCALE * width}px`;
};

/** Puts the lead above or beside the drawing, whichever makes the drawing larger. */
const placeLead = (body, svg) => {
  const [above, beside] = [false, true].map((isBeside) => {
    body.classList.toggle("is-beside", isBeside);
    const { width, height } = svg.viewBox.baseVal;
    return Math.min(svg.clientWidth / width, svg.clientHeight / height);
  });
  body.classList.toggle("is-beside", beside > BESIDE_GAIN * above);
};

const fit = (slide) => {
  const body = slide.querySelector(".s-body");
  body.querySelectorAll(".picture-view > svg:is(:first-of-type, .fragment)").forEach(crop);
  const drawing = body.querySelector(":scope > .s-lead + .picture-view:last-child > svg");
  if (drawing) placeLead(body, drawing);
  for (const code of body.querySelectorAll("pre")) shrink(code, [code, body]);
  shrink(slide, [body, slide]);
  for (const stage of body.querySelectorAll(".s-stage")) shrink(stage, [stage]);
};

/** Resolves when a slide's runs have started, and its content is fitted with the final fonts. */
window.slideReady = async (slide = window.Reveal.getCurrentSlide()) => {
  const refit = () => slide.offsetHeight && fit(slide);
  refit();
  await Promise.all([...slide.querySelectorAll(".s-stage")].map((s) => startStage(s, refit)));
  await document.fonts.ready;
  refit();
};

try {
  document.body.dataset.theme = paper ? "light" : (localStorage.getItem("theme") ?? "auto");
} catch {
  document.body.dataset.theme = "auto"; // the browser blocks storage
}
window.Reveal.initialize({
  width: 1280,
  height: 720,
  margin: 0,
  center: false,
  controls: false,
  display: "flex",
  hash: true,
  pdfMaxPagesPerSlide: 1,
  scrollActivationWidth: null,
  showNotes: paper && parameters.has("notes") ? "separate-page" : false,
  slideNumber: "c/t",
  transition: "none",
  plugins: [window.RevealNotes],
});
for (const event of ["ready", "slidechanged"])
  window.Reveal.on(event, ({ currentSlide }) => {
    pauseStages();
    if (!paper) window.slideReady(currentSlide);
  });
for (const event of ["pdf-ready", "overviewshown"])
  window.Reveal.on(event, () => {
    for (const slide of document.querySelectorAll(".slides section")) window.slideReady(slide);
  });
document.querySelector(".s-print-hint code").textContent = new URL("?print-pdf", location.href);
