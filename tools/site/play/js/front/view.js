// The stage as HTML: three cards below the paper, and what the clients know.
//
// The build of the pages prints it once, for readers without scripts and for the moment until the
// node has come; the page then changes only what has changed. So it is drawn in one place.

import { badge } from "../../../../drawing/shapes.js";
import { numberIn } from "./clients.js";
import { SPEED } from "./paper.js";
import { LABELS, SENTENCES, STATES, linked, spoken } from "./words.js";

/** Numbers on a card, and requests of the writer that are shown. */
const SHOWN = 7;
const ASKED = 4;
const JUDGE = "chapters/three-processes.html#prove-it";

/** `raft`: in Raft's words? */
const say = (pair, raft) => pair[raft ? 1 : 0];

export const nameOf = (id, raft) => `${say(LABELS.machine, raft)} ${id}`;

export function sentence({ name, facts }, raft) {
  return linked(say(SENTENCES[name](facts), raft));
}

export const aloud = ({ name, facts }, raft) => spoken(say(SENTENCES[name](facts), raft));

/** Its state, as a shape and in words. */
export function role({ id, state, term }, isCut, raft) {
  const words = say(STATES[state], raft) + (raft && state !== "down" ? `, term ${term}` : "");
  const cut = isCut && state !== "down" ? ", cut off" : "";
  const shape = `<svg width="22" height="22" aria-hidden="true">${badge(state, 11, 11, 8)}</svg>`;
  return `${shape}<b>${nameOf(id, raft)}</b> <span class="front-role">${words}${cut}</span>`;
}

/** The newest numbers of its list; a line below those that it knows to be saved. */
export function list({ entries, first, applied }) {
  return entries
    .map((entry, i) => ({ number: numberIn(entry), term: entry.term, index: first + i }))
    .filter(({ number }) => number)
    .slice(-SHOWN)
    .map(
      ({ number, term, index }) =>
        `<li class="t${term % 6}${index <= applied ? " is-saved" : ""}">${number}</li>`,
    )
    .join("");
}

/** What the writer was told. */
export function writes(history, raft) {
  return history
    .filter(({ what }) => what === "put")
    .slice(-ASKED)
    .map(({ value, end, lost }) => {
      if (end !== undefined) return `<li class="is-saved">${value} ${say(LABELS.saved, raft)}</li>`;
      return lost
        ? `<li class="is-lost" title="It may have been saved: nobody knows.">${value} no answer</li>`
        : `<li>${value} asked</li>`;
    })
    .join("");
}

export function reads(history, raft) {
  const last = history.findLast(({ what, end }) => what === "get" && end !== undefined);
  return last ? `${last.value ?? "nothing"}, says ${nameOf(last.node, raft).toLowerCase()}` : "";
}

/** What the judge says of all answers. */
export function score({ answers, wrong }, raft) {
  if (wrong)
    return `<b class="is-wrong">${nameOf(wrong.node, raft)} answered ${wrong.value}: that can’t be true.</b>`;
  const verdict = raft ? "are linearizable" : "were right";
  return `All <b>${answers.length}</b> answers ${verdict}: <a href="${JUDGE}">one order</a> explains them.`;
}

const card = (node) => `<div class="front-card s-${node.state}" role="group" data-node="${node.id}"
  aria-label="Machine ${node.id}">
<p class="front-name">${role(node, false, false)}</p>
<ol class="front-list" aria-label="${LABELS.list[0]}">${list(node)}</ol>
<div class="front-does"><button type="button" data-does="power">Switch off</button>
<button type="button" data-does="cable">Cut off</button></div>
</div>`;

const ago = (seconds) =>
  `<span class="front-ago" style="bottom:${seconds * 1000 * SPEED}px">${seconds} s ago</span>`;

/** Everything. */
export const stage = ({
  cluster,
  clients,
  paper,
  story,
}) => `<p class="front-says"><span>${sentence(story.now, false)}</span></p>
<div class="front-sky" aria-hidden="true">
<svg class="front-paper" style="transform:translateY(${-paper.moved}px)">${paper.all.map(([, svg]) => svg).join("")}</svg>
${ago(2)}${ago(4)}${ago(6)}<div class="front-air"></div></div>
<div class="front-cards">${[...cluster.nodes.values()].map(card).join("\n")}</div>
<div class="front-clients">
<div>A client writes <ol class="front-writes">${writes(clients.history, false)}</ol></div>
<div>Another reads the latest: <span class="front-reads">${reads(clients.history)}</span></div>
<div class="front-score">${score(clients)}</div>
</div>
<div class="front-bar"><button type="button" data-does="pause">Pause</button>
<button type="button" data-does="step">Step</button>
<button type="button" data-does="slow" aria-pressed="false">Slow</button>
<button type="button" data-does="again">Start again</button>
<button type="button" data-does="words" aria-pressed="false">In Raft’s words</button></div>
<p class="front-aloud" aria-live="polite"></p>`;
