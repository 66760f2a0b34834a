// What a reader can do to the cluster: directives of the conversation language, as buttons and as a
// line.

import { _, ngettext } from "../../../drawing/language.js";
import { button, make } from "./dom.js";

/** A word that one directive can carry. */
const word = (text) => text.trim().replace(/[\s()=,#"\\]+/g, "_") || "x";

const VALUES = ["apple", "lemon", "plum", "fig", "pear", "kiwi", "lime", "date"];

const countOf = ({ directives }, name) => directives.filter(({ cmd }) => cmd === name).length;

/** Each write has a value of its own, so that a read shows which write it returns. */
function nextValue(run) {
  const count = countOf(run, "propose");
  const round = Math.floor(count / VALUES.length);
  return VALUES[count % VALUES.length] + (round ? round + 1 : "");
}

/**
 * The buttons of a node's card, by the name of their directive: {words, label, lines, off}. A
 * button's text changes with the node's state, but its place does not.
 */
export function atNode({ id, state }, { cuts }, run) {
  const off = state === "down";
  const others = cuts.filter((side) => !(side.size === 1 && side.has(id)));
  const value = nextValue(run);
  const at = (words, line, isOff = off) => {
    const label = _("{words} at node {id}", { words, id });
    return { words, label, lines: [line], off: isOff };
  };
  const isVoting = state !== "leader" && state !== "learner";
  return {
    crash: off
      ? { words: _("Restart"), lines: [`restart ${id}`] }
      : { words: _("Crash"), lines: [`crash ${id}`] },
    partition:
      others.length < cuts.length
        ? {
            words: _("Reconnect"),
            // Healing ends all cuts: the others are made again.
            lines: ["heal", ...others.map((side) => `partition ${[...side].join(" ")}`)],
          }
        : { words: _("Cut off"), lines: [`partition ${id}`] },
    propose: at(_("Write {value}", { value }), `propose ${id} ${value}`),
    "read-index": at(_("Read"), `read-index ${id} r${countOf(run, "read-index") + 1}`),
    campaign: at(_("Start election"), `campaign ${id}`, off || !isVoting),
    "tick-heartbeat": at(_("Heartbeat"), `tick-heartbeat ${id}`, state !== "leader"),
  };
}

/** The names of the buttons that a card has unless a panel chooses others. */
export const usualButtons = ({ state }) => [
  "crash",
  "partition",
  "propose",
  state === "leader" ? "tick-heartbeat" : "campaign",
];

/** Buttons beside a node's details: act(lines). What is done more often stands at the node. */
export function nodeActions(node, act) {
  const { id } = node;
  if (node.state === "down") return "";
  const data = make("input", {
    type: "text",
    value: "hello",
    "aria-label": _("What node {id} proposes", { id }),
    size: "9",
    maxlength: "40",
  });
  const form = make(
    "form",
    { class: "play-inline" },
    make("button", { type: "submit" }, _("Propose this")),
    data,
  );
  form.addEventListener("submit", (event) => {
    event.preventDefault();
    act([`propose ${id} ${word(data.value)}`]);
  });
  return make(
    "div",
    { class: "play-does" },
    button(_("One tick"), () => act([`tick-heartbeat ${id}`])),
    button(_("Carry out its Ready"), () => act([`process-ready ${id}`]), { disabled: !node.ready }),
    ...threadActions(node, act),
    // Who leads, the node itself knows best: it passes the request on.
    button(_("Hand over to it"), () => act([`transfer-leadership from=${id} to=${id}`]), {
      disabled: node.state === "leader",
    }),
    form,
    button(_("Remove it"), () => act([`propose-conf-change ${id} v1=true : r${id}`])),
  );
}

/** For a node whose threads have work: each does its next piece. */
function threadActions({ id, appends, applies }, act) {
  return [
    appends ? button(_("Write its next piece"), () => act([`process-append-thread ${id}`])) : null,
    applies ? button(_("Apply its next piece"), () => act([`process-apply-thread ${id}`])) : null,
  ].filter(Boolean);
}

/** Buttons beside a message that is under way. The language speaks of a receiver and a type. */
export function messageActions({ to, type }, act) {
  return make(
    "div",
    { class: "play-does" },
    button(_("Deliver {type} to node {to}", { type, to }), () =>
      act([`deliver-msgs ${to} type=${type}`]),
    ),
    button(_("Deliver it, and a copy later"), () => act([`duplicate-msgs ${to} type=${type}`])),
    button(_("Lose it"), () => act([`deliver-msgs drop=(${to}) type=${type}`])),
  );
}

const conversation = ({ run }) =>
  run.directives.map((d) => `${d.source}----\n${d.said.trimEnd()}\n`).join("\n");

/** What the reader did, a line each; what time did between, in one. */
export function together(lines) {
  const told = [];
  let ticks = 0;
  for (const [i, line] of lines.entries()) {
    if (!line.startsWith("~")) told.push(line);
    else if (line.startsWith("~tick")) ticks += 1;
    if (!line.startsWith("~") || lines[i + 1]?.startsWith("~")) continue;
    told.push(ngettext("time passes: {count} tick", "time passes: {count} ticks", ticks));
    ticks = 0;
  }
  return told;
}

/** The panel below the picture. `does` has act, type, undo, restart, share and save. */
export class Panel {
  constructor(does) {
    this.does = does;
    this.nodes = make("span", { class: "play-cut" });
    this.cut = button(_("Cut"), () => this.#part());
    this.heal = button(_("Heal"), () => does.act(["heal"]));
    this.line = make("input", {
      type: "text",
      class: "play-line",
      "aria-label": _("A directive"),
      placeholder: "deliver-msgs 2 drop=(3)",
      autocomplete: "off",
      autocapitalize: "off",
      spellcheck: "false",
    });
    const form = make(
      "form",
      { class: "play-inline" },
      this.line,
      make("button", { type: "submit" }, _("Do it")),
    );
    form.addEventListener("submit", (event) => {
      event.preventDefault();
      if (this.line.value.trim() && does.type(this.line.value.trim())) this.line.value = "";
    });
    this.undo = button(_("Undo"), () => does.undo());
    this.restart = button(_("Back to the scene"), () => does.restart());
    this.answer = make("pre", {
      class: "play-answered",
      role: "status",
      tabindex: "0",
      "aria-label": _("What the cluster says"),
    });
    this.mine = make("ol", { class: "play-mine", "aria-label": _("What you did") });
    this.talk = make("pre", { tabindex: "0" });
    const fold = make(
      "details",
      { ontoggle: () => this.#tell() },
      make("summary", {}, _("The conversation so far")),
      this.talk,
    );
    this.fold = fold;
    this.box = make(
      "details",
      { class: "play-panel" },
      make("summary", {}, _("Go on yourself from here")),
      make(
        "div",
        { class: "play-inside" },
        make(
          "p",
          { class: "play-small" },
          _(
            "Select a node or a message above, or use the controls below. Your step follows the event that is shown.",
          ),
        ),
        make(
          "div",
          { class: "play-does" },
          button(_("Let it run"), () => does.act(["stabilize"])),
        ),
        make(
          "div",
          { class: "play-does", role: "group", "aria-label": _("The network") },
          _("Cut off from the others:"),
          this.nodes,
          this.cut,
          this.heal,
        ),
        form,
        this.answer,
        this.mine,
        make(
          "div",
          { class: "play-does" },
          this.undo,
          this.restart,
          button(_("Copy a link to this"), () => does.share()),
          button(_("Save as scenario file"), () => does.save()),
        ),
        fold,
      ),
    );
  }

  /** The nodes that are to stand on one side of a cut. */
  get #side() {
    return [...this.nodes.querySelectorAll("input:checked")];
  }

  #part() {
    if (!this.does.act([`partition ${this.#side.map((box) => box.value).join(" ")}`])) return;
    for (const box of this.#side) box.checked = false;
    this.#weigh();
    this.heal.focus({ preventScroll: true });
  }

  /** A cut has two sides. */
  #weigh() {
    this.cut.disabled = [0, this.nodes.children.length].includes(this.#side.length);
  }

  /** What was said last stands in sight. */
  #tell() {
    this.talk.textContent = this.fold.open ? conversation(this.session) : "";
    this.talk.scrollTop = this.talk.scrollHeight;
  }

  /** Shows how a session stands; `answer` is what the last directive said, or a complaint. */
  show(session, answer = "") {
    const ids = [...session.run.now.nodes.keys()];
    if (this.nodes.children.length !== ids.length) {
      this.nodes.replaceChildren(
        ...ids.map((id) =>
          make(
            "label",
            {},
            make("input", { type: "checkbox", value: id, onchange: () => this.#weigh() }),
            " ",
            _("node {id}", { id }),
          ),
        ),
      );
      this.#weigh();
    }
    this.answer.textContent = answer;
    this.mine.replaceChildren(
      ...together(session.lines).map((line) => make("li", {}, make("code", {}, line))),
    );
    this.undo.disabled = this.restart.disabled = !session.own;
    this.session = session;
    this.#tell();
  }
}
