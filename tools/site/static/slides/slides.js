// Starts a chapter's slide deck in the reader's colour theme. ?print-pdf uses the light theme, and
// ?print-pdf&notes adds the speaker's notes.

const parameters = new URLSearchParams(location.search);
const paper = parameters.has("print-pdf");

document.body.dataset.theme = paper ? "light" : (localStorage.getItem("theme") ?? "auto");
window.Reveal.initialize({
  width: 1280,
  height: 720,
  margin: 0.02,
  center: false,
  controls: false,
  display: "flex",
  hash: true,
  pdfMaxPagesPerSlide: 1,
  showNotes: paper && parameters.has("notes") ? "separate-page" : false,
  slideNumber: "c/t",
  transition: "none",
  plugins: [window.RevealNotes],
});
