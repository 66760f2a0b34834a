// Lets a clicker play a slide's run, and makes the previews in the speaker's window passive.
//
// A slide with a run gets an empty reveal.js fragment, the cue. Every way of advancing shows the
// cue before it turns the slide, and reveal.js keeps it in step between the two windows.
// Tested by tools/site/pages_test/presenting.mjs.

{
  const { Reveal } = window;
  /** Once started, each of these has `playback`: its controls, and positions `from` and `to`. */
  const RUNS = "lecture-run.plays, .s-stage :is(raft-scene, cluster-run)";
  const query = new URLSearchParams(location.search);
  const isPreview = query.has("receiver");
  const isUpcomingPreview = isPreview && !query.has("postMessageEvents");
  let cue;
  let cued; // the playback that the cue started, until the lecturer takes it over by hand
  let isSkippingCue = false;

  /** Only the current slide has a cue, so a run plays again whenever its slide is revisited. */
  const placeCue = ({ currentSlide }) => {
    cued?.controls.to(cued.to);
    cued = undefined;
    cue?.remove();
    cue = undefined;
    if (!currentSlide.querySelector(RUNS)) return;
    cue = Object.assign(document.createElement("span"), { className: "fragment" });
    currentSlide.append(cue);
    Reveal.syncFragments();
    currentSlide.dataset.fragment = -1; // reveal.js would report the position of the last visit
  };

  const followCue = async ({ fragment }) => {
    if (fragment !== cue || isSkippingCue) return;
    const run = cue.parentNode.querySelector(RUNS);
    await Promise.all([window.slideReady(), customElements.whenDefined(run.localName)]);
    if (fragment !== cue || !run.playback) return;
    cued = run.playback;
    const { controls, from, to } = cued;
    if (cue.classList.contains("visible")) controls.playBetween(from, to);
    else controls.to(to);
  };

  /** After a click on a control, the next key turns the slide. */
  const onClick = ({ detail, target }) => {
    const control = target.closest('button, summary, [type="range"]');
    if (!control) return;
    if (detail) control.blur();
    cued = undefined;
    isSkippingCue = true;
    if (cue) Reveal.nextFragment();
    isSkippingCue = false;
  };

  if (!query.has("print-pdf") && !isUpcomingPreview) {
    for (const event of ["ready", "slidechanged"]) Reveal.on(event, placeCue);
    for (const event of ["fragmentshown", "fragmenthidden"]) Reveal.on(event, followCue);
  }
  addEventListener("click", onClick);
  document.querySelector(".slides").inert = isPreview;
}
