// Prints what a page shows of a recorded run without scripts, and on paper: its message chart in
// both layouts, and its story. Also prints the trace, with its failure in the tutorial's words.
//
//   node still_run.mjs < {"trace": ..., "ident": ..., "description": ..., "words": ...}
import { readFileSync } from "node:fs";
import { speak } from "../../drawing/language.js";

const { trace: recorded, ident, description, words } = JSON.parse(readFileSync(0, "utf8"));
// As in a page, the translations are set before the scripts that contain texts are loaded.
if (Object.keys(words).length) speak(words);
const { NARROW, WIDE, svg } = await import("../../drawing/picture.js");
const { chartOf } = await import("./js/animation/chart.js");
const { Frames } = await import("./js/animation/frames.js");
const { Run } = await import("./js/animation/run.js");
const { numberOf, storyOf } = await import("./js/animation/story.js");
const { retold } = await import("./js/evening/retell.js");

const trace = recorded.failure ? retold(recorded) : recorded;
const run = new Run(trace);
const story = storyOf(run, trace.story);
const chart = chartOf(new Frames(run), trace.title, (step) => numberOf(story, step));
const layouts = [WIDE, NARROW].map((width) => svg(chart, width, `${ident}-${width}`, description));
console.log(
  JSON.stringify({ trace, chart: layouts.join(""), story: story.map(({ text }) => text) }),
);
