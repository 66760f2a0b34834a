// Fills raftcheck's page from the trace that is embedded in it. Every text of the trace is inserted
// as text, because much of it comes from the learner's program.

import { TracePlayer } from "../../site/play/js/animation/player.js";
import { button, make } from "../../site/play/js/dom.js";

const NO_REPORTS =
  "Your node sends no state reports, so a card shows the node's disk or its results instead of its " +
  "role and log. With reports, raftcheck usually finds a shorter run and can name the broken rule of Raft.";

const paragraph = (name, text) => (text ? make("p", { class: name }, text) : null);

function header({ title, failure }) {
  const { statement, detail, seed } = failure ?? {};
  const headline = failure ? "raftcheck found a violation" : "A run of raftcheck";
  return make(
    "header",
    {},
    paragraph("eyebrow", seed === undefined ? headline : `${headline} · seed ${seed}`),
    make("h1", {}, title),
    paragraph("rule", statement),
    paragraph("detail", detail),
  );
}

function command(text) {
  const code = make("code", {}, text);
  const copy = button("Copy", async () => {
    getSelection().selectAllChildren(code);
    await navigator.clipboard?.writeText(text).then(
      () => (copy.textContent = "Copied"),
      () => {}, // the command is selected, so the reader can still copy it
    );
  });
  return make("div", { class: "command" }, code, copy);
}

function reading({ title, url }) {
  const name = /^(https?|file):\/\//.test(url ?? "") ? make("a", { href: url }, title) : title;
  return make("p", {}, "The chapter “", name, "” of Raft, Step by Step explains this rule.");
}

function nextSteps({ failure, events, lanes }) {
  const { advice, chapter, replay } = failure ?? {};
  const isAlone = lanes.filter(({ kind }) => kind === "node").length === 1;
  const hasReports = events.some(({ kind }) => kind === "state");
  const section = (heading, ...parts) =>
    parts.some(Boolean) ? make("section", {}, make("h2", {}, heading), ...parts) : null;
  return make(
    "footer",
    {},
    section(
      "Where to look",
      paragraph("", advice),
      chapter ? reading(chapter) : null,
      paragraph("", hasReports || isAlone ? "" : NO_REPORTS),
    ),
    section("Replay this run", replay ? command(replay) : null),
  );
}

const trace = JSON.parse(document.getElementById("trace").textContent);
const player = new TracePlayer(trace);
document.title = `${trace.title} · raftcheck`;
document.querySelector("main").replaceChildren(header(trace), player.element, nextSteps(trace));
player.go(player.run.last.number);
addEventListener("keydown", (event) => event.target === document.body && player.onKey(event));
