// The stage as HTML: three cards below the paper, and what the clients know.
//
// The build of the pages prints it once, for readers without scripts and for the moment until the
// node has come; the page then changes only what has changed. So it is drawn in one place.

import { _, addressOf, pgettext } from "../../../../drawing/language.js";
import { badge, escape } from "../../../../drawing/shapes.js";
import { numberIn } from "./clients.js";
import { SPEED } from "./paper.js";
import { LABELS, SENTENCES, STATES, linked, spoken } from "./words.js";

/** Numbers on a card, and requests of the writer that are shown. */
const SHOWN = 7;
const ASKED = 4;
const JUDGE = addressOf("chapters/three-processes") + "#prove-it";

/** `raft`: in Raft's words? */
const say = (pair, raft) => pair[raft ? 1 : 0];

export const nameOf = (id, raft) => say(LABELS.machine(id), raft);

export function sentence({ name, facts }, raft) {
  return linked(say(SENTENCES[name](facts), raft));
}

export const aloud = ({ name, facts }, raft) => spoken(say(SENTENCES[name](facts), raft));

/** Its state, as a shape and in words. */
export function role({ id, state, term }, isCut, raft) {
  const isUp = state !== "down";
  const named = say(STATES[state], raft);
  const stands = raft && isUp ? _("{state}, term {term}", { state: named, term }) : named;
  const words = isCut && isUp ? _("{state}, cut off", { state: stands }) : stands;
  const shape = `<svg width="22" height="22" aria-hidden="true">${badge(state, 11, 11, 8)}</svg>`;
  return `${shape}<b>${nameOf(id, raft)}</b> <span class="front-role">${words}</span>`;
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
      if (end !== undefined) return `<li class="is-saved">${say(LABELS.saved(value), raft)}</li>`;
      const words = lost ? _("{value} no answer", { value }) : _("{value} asked", { value });
      const doubt = escape(_("It may have been saved: nobody knows."));
      return lost ? `<li class="is-lost" title="${doubt}">${words}</li>` : `<li>${words}</li>`;
    })
    .join("");
}

export function reads(history, raft) {
  const last = history.findLast(({ what, end }) => what === "get" && end !== undefined);
  if (!last) return "";
  return say(
    LABELS.says({ node: last.node, value: last.value ?? pgettext("value", "nothing") }),
    raft,
  );
}

/** What the judge says of all answers. */
export function score({ answers, wrong }, raft) {
  if (wrong) {
    const facts = { who: nameOf(wrong.node, raft), value: wrong.value };
    const words = _("{who} answered {value}: that can’t be true.", facts);
    return `<b class="is-wrong">${words}</b>`;
  }
  const words = say(LABELS.right({ count: `<b>${answers.length}</b>` }), raft);
  return words.replace("<a>", `<a href="${JUDGE}">`);
}

const does = (what, words, more = "") =>
  `<button type="button" data-does="${what}"${more}>${words}</button>`;
const UNPRESSED = ' aria-pressed="false"';

function card(node) {
  const named = escape(_("Its list"));
  const buttons = [does("power", _("Switch off")), does("cable", _("Cut off"))];
  return `<div class="front-card s-${node.state}" role="group" data-node="${node.id}"
  aria-label="${escape(nameOf(node.id, false))}">
<p class="front-name">${role(node, false, false)}</p>
<ol class="front-list" aria-label="${named}">${list(node)}</ol>
<div class="front-does">${buttons.join("\n")}</div>
</div>`;
}

function ago(seconds) {
  const words = _("{seconds} s ago", { seconds });
  return `<span class="front-ago" style="bottom:${seconds * 1000 * SPEED}px">${words}</span>`;
}

/** Everything. */
export function stage({ cluster, clients, paper, story }) {
  const writer = _("A client writes {numbers}", {
    numbers: `<ol class="front-writes">${writes(clients.history, false)}</ol>`,
  });
  const reader = _("Another reads the latest: {number}", {
    number: `<span class="front-reads">${reads(clients.history)}</span>`,
  });
  const buttons = [
    does("pause", _("Pause")),
    does("step", _("Step")),
    does("slow", _("Slow"), UNPRESSED),
    does("again", _("Start again")),
    does("words", _("In Raft’s words"), UNPRESSED),
  ];
  return `<p class="front-says"><span>${sentence(story.now, false)}</span></p>
<div class="front-sky" aria-hidden="true">
<svg class="front-paper" style="transform:translateY(${-paper.moved}px)">${paper.all.map(([, svg]) => svg).join("")}</svg>
${ago(2)}${ago(4)}${ago(6)}<div class="front-air"></div></div>
<div class="front-cards">${[...cluster.nodes.values()].map(card).join("\n")}</div>
<div class="front-clients">
<div>${writer}</div>
<div>${reader}</div>
<div class="front-score">${score(clients)}</div>
</div>
<div class="front-bar">${buttons.join("\n")}</div>
<p class="front-aloud" aria-live="polite"></p>`;
}
