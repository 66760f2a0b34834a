// The message chart of a story: a list of rows, each with a strip of the members' lanes, a
// sentence, and links. The sentences and links are those of path.toml, which the site's build puts
// into BOOK_PATH.
import { _, joinSentences, listed, translated } from "../../../../drawing/language.js";
import { badge, el } from "../../../../drawing/shapes.js";
import { among, drawing, make } from "../../../play/js/dom.js";
import { rowsOf } from "../path/rows.js";
import { anyOf, namesOf } from "../path/sentences.js";
import { MAX_NOTES } from "../path/story.js";

const LANE_PX = 30;
const MARK_Y = 12; // the middle of a row's first line
const ARROW_GAP_PX = 7;
const HEAD_PX = 6;

const unique = (items) => [...new Set(items.filter(Boolean))].sort();

function arrow(from, to, y, fate) {
  const direction = Math.sign(to - from);
  const end = fate === "arrived" ? to - direction : to - (direction * LANE_PX) / 3;
  const back = -direction * HEAD_PX;
  const tip =
    fate === "lost"
      ? `M${end - 4} ${y - 4}l8 8m0 -8l-8 8`
      : `M${end + back} ${y - 3.5}L${end} ${y}l${back} 3.5`;
  return (
    el("path", "", { d: `M${from} ${y}H${end}`, class: `path-arrow is-${fate}` }) +
    el("path", "", { d: tip, class: `path-tip is-${fate}` })
  );
}

/** Draws a row's part of the lanes. `states` has each member's {role, isCut} in that row. */
function strip(states, marks = []) {
  const names = Object.keys(states);
  const xOf = (name) => (names.indexOf(name) + 0.5) * LANE_PX;
  const lanes = names.map((name) => {
    const { role, isCut } = states[name];
    const classes = `path-lane${role === "down" ? " is-down" : isCut ? " is-cut" : ""}`;
    return el("line", "", { x1: xOf(name), x2: xOf(name), y1: 0, y2: "100%", class: classes });
  });
  const drawn = marks.filter(({ who }) => who);
  const arrows = drawn.filter(({ to }) => to);
  const shapes = drawn.map((mark) => {
    const { who, to, role, fate, isNeeded } = mark;
    const y =
      MARK_Y + (to ? arrows.indexOf(mark) - Math.min(arrows.length - 1, 2) / 2 : 0) * ARROW_GAP_PX;
    const dot = el("circle", "", { cx: xOf(who), cy: y, r: to ? 2 : 4, class: "path-dot" });
    const shape = role
      ? badge(role, xOf(who), y, 6)
      : dot + (to ? arrow(xOf(who), xOf(to), y, fate) : "");
    return el("g", shape, { class: isNeeded ? null : "is-unneeded" });
  });
  const attributes = { class: "path-lanes", width: names.length * LANE_PX, "aria-hidden": "true" };
  return drawing(el("svg", lanes.join("") + shapes.join(""), attributes)); // no text of the reader's
}

/** Leaving the page would end its cluster, so another page opens in a new tab. */
function link({ url, text }, root, label, attributes = {}) {
  const href = new URL(url, root);
  const target = href.pathname === location.pathname ? null : "_blank";
  if (!target) href.search = location.search; // or the page would load again, without its seed
  return make("a", { href, target, title: label === text ? null : text, ...attributes }, label);
}

function remarkOf({ marks }) {
  const members = (fate, key) => unique(marks.map((one) => one.fate === fate && one[key]));
  const [lost, late] = [anyOf(members("lost", "to")), namesOf(members("late", "to"))];
  const count = Math.max(...marks.map((mark) => mark.count));
  const isShared = unique(marks.map(({ who }) => who)).length > 1;
  const loss = isShared
    ? _("Nothing arrived from {names}.", { names: anyOf(members("lost", "who")) })
    : _("Nothing arrived at {names}.", { names: lost });
  return joinSentences(
    count > 1 && _("This happened {count} times.", { count }),
    lost && loss,
    late && _("The message to {names} was delayed.", { names: late }),
  );
}

function sentenceOf({ values, marks }, says) {
  const names = (key) => make("b", {}, namesOf(unique(marks.map((mark) => mark[key]))));
  const text = (value) => (Array.isArray(value) ? namesOf(value) : String(value));
  // A getter, because a sentence may name its member twice, and an element has only one place.
  const blanks = new Proxy(values, {
    get: (_values, key) => (key in values ? text(values[key]) : names(key)),
  });
  return among(translated(says), blanks);
}

function functionsOf({ ours, etcd, page, differs, why }) {
  const { edition, site } = globalThis.BOOK_PATH;
  const code = ({ text }) => make("code", {}, text);
  const parts = [
    ours && make("span", {}, link(ours, site, code(ours), { title: null })),
    etcd && make("span", {}, "etcd: ", make("a", { href: etcd.url }, code(etcd))),
    page && make("span", {}, link(page, edition, _("whole function"))),
    why &&
      make(
        "span",
        { class: "path-differs" },
        translated(differs),
        " ",
        link(why, edition, _("Why")),
      ),
  ].filter(Boolean);
  return parts.length ? make("p", { class: "path-functions" }, ...parts) : null;
}

function item(row, states) {
  const { rows, edition } = globalThis.BOOK_PATH;
  const { says, section } = rows[row.name];
  const isNeeded = row.marks.some((mark) => mark.isNeeded);
  const text = make(
    "p",
    {},
    ...sentenceOf(row, says),
    " ",
    make("i", {}, remarkOf(row)),
    isNeeded
      ? null
      : make("span", { class: "cluster-aloud" }, _("The response did not need this step.")),
  );
  const chapter =
    section && link(section, edition, section.text.split(" · ")[0], { class: "path-section" });
  const parts = [strip(states, row.marks), text, chapter || null, functionsOf(rows[row.name])];
  return make("li", { class: isNeeded ? null : "is-unneeded" }, ...parts);
}

function pause({ pauseMs }, states) {
  const seconds = (pauseMs / 1000).toFixed(1);
  const text = make("p", {}, _("{seconds} s later", { seconds }));
  return make("li", { class: "path-pause" }, strip(states), text);
}

function head(states) {
  const names = Object.entries(states);
  const lanes = names.map(([name, { role }]) =>
    make(
      "span",
      {},
      make("b", {}, name),
      drawing(el("svg", badge(role, 8, 8, 6), { width: 16, height: 16 })),
    ),
  );
  const roles = names.map(([name, { role, isCut }]) => {
    const words = listed([translated(role), isCut && _("cut off")]);
    return _("{name} ({words})", { name, words });
  });
  const text = make("p", {}, _("At first: {roles}.", { roles: listed(roles) }));
  return make("li", { class: "path-head" }, make("div", { "aria-hidden": "true" }, ...lanes), text);
}

/** Returns the lanes' states at the top of the chart, by name in alphabetical order. */
function firstStates({ members }, rows) {
  const drawn = rows.flatMap(({ marks }) => marks.flatMap(({ who, to }) => [who, to]));
  const stateOf = ({ role = "down", isCut, isLearner } = {}) => {
    const shown = role === "follower" && isLearner ? "learner" : role;
    return { role: shown === "preCandidate" ? "pre-candidate" : shown, isCut };
  };
  const names = unique([...Object.keys(members), ...drawn]);
  return Object.fromEntries(names.map((name) => [name, stateOf(members[name])]));
}

export function chartOf(story) {
  const rows = rowsOf(story);
  const states = firstStates(story, rows);
  const style = `--lane:${LANE_PX}px;--lanes:${Object.keys(states).length}`;
  const list = make("ol", { class: "path-chart", style }, head(states));
  for (const row of rows) {
    if (row.pauseMs) list.append(pause(row, states));
    for (const { who, role } of row.marks.filter((mark) => mark.who)) {
      if (role || states[who].role === "down") states[who].role = role ?? "follower";
      if (row.name === "cut" || row.name === "heal") states[who].isCut = row.name === "cut";
    }
    list.append(item(row, states));
  }
  const caption = joinSentences(
    story.notes.length >= MAX_NOTES && _("The chart omits the later steps."),
    _("This is the recorded run of raftetcd, and not of etcd."),
    _("Time runs down."),
    rows.some(({ marks }) => marks.some((mark) => !mark.isNeeded)) &&
      _("Grey marks the steps that the outcome did not wait for."),
    list.querySelector(".is-cut") &&
      _("A dashed lane is cut off from the other members, but not from clients."),
    rows.some(({ values }) => values.revision) &&
      _("A store's revision starts at 1, and grows with each entry that changes a key."),
  );
  return [list, make("p", { class: "path-caption" }, caption)];
}
