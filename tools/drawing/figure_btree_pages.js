// Draws the pages of a database file as a tree and in file order, with the path of a lookup.
// diagrams/figures/btree_pages.cpp records the states.

import * as draws from "./figure_parts.js";
import { N_, _, joinSentences, ngettext, translated } from "./language.js";
import { el, num, text } from "./shapes.js";

const { box, hasBit, small } = draws;
const PAGE = 48; // the height of a page in the tree
const CELL = 22; // the height of an element
const TOPS = { meta: 2, root: 76, branch: 148, leaf: 228, file: 312 };
const METAS = [0, 1];
const KINDS = {
  meta: { name: N_("meta"), tint: "f-amber" },
  freelist: { name: N_("freelist"), tint: "f-grey" },
  branch: { name: N_("branch"), tint: "f-green" },
  leaf: { name: N_("leaf"), tint: "f-blue" },
  root: { name: N_("root"), tint: "f-grey" },
};

export const controls = ({ at }) => ({
  records: { label: _("Records in the file"), value: String(at.records) },
  lookup: { label: _("Look up revision"), value: String(at.lookup) },
  damaged: {
    label: _("Damaged meta pages"),
    flags: METAS.map((id) => ({
      label: _("page {id}", { id }),
      checked: hasBit(at.damaged, id),
    })),
  },
});

/** The file's pages. The leaf that lists the buckets gets the kind "root". */
function pagesOf({ at, state, shared }) {
  const pages = shared.files[at.records - 1];
  return pages.map((page, id) => ({
    ...page,
    id,
    kind: id === pages[0].root ? "root" : page.kind,
    isDamaged: page.kind === "meta" && hasBit(at.damaged, id),
    isVisited: page.kind === "meta" ? page.txid === state.txid : !!state.path?.includes(id),
  }));
}

/** Gives each page of the tree its place: the pages of one kind are centred in one row. */
function placed(pages, width) {
  const slot = width / 4;
  const cell = Math.min(36, (slot - 14) / 3);
  return pages.map((page) => {
    const row = pages.filter((other) => other.kind === page.kind);
    const step = page.kind === "meta" ? Math.max(150, 1.2 * slot) : slot;
    const centre = width / 2 + (row.indexOf(page) - (row.length - 1) / 2) * step;
    const size = page.kind === "leaf" ? 3 * cell + 8 : Math.max(124, 4 * cell + 8);
    const cellWidth = page.kind === "root" ? 2 * cell : cell;
    const cellAt = (i) => centre + (i - (page.keys.length - 1) / 2) * cellWidth;
    return { ...page, centre, size, top: TOPS[page.kind], cellWidth, cellAt };
  });
}

function arrow(x, y, target, isLit) {
  const [endX, endY] = [target.centre, target.top - 1];
  const bend = (y + endY) / 2;
  const curve = [x, bend + 4, endX, bend - 8, endX, endY - 6].map(num).join(" ");
  const d = `M${num(x)} ${num(y)}C${curve}v6m-4 -5l4 5l4 -5`;
  return el("path", "", { d, class: isLit ? "f-line f-lit" : "f-line" });
}

function meta(page, pages) {
  const y = page.top + 37;
  return [
    page.isDamaged
      ? small(page.centre, y, _("wrong checksum"), "f-accent")
      : [
          small(page.centre, y, _("txid {txid}, root {root}", page)),
          arrow(page.centre, page.top + PAGE, pages[page.root], page.isVisited),
        ],
  ];
}

function elements(page, pages, { at, state }) {
  const top = page.top + PAGE - CELL - 4;
  const cells = page.keys.map((key, i) => {
    const child = pages[page.children[i]];
    const isLit = page.isVisited && (child ? child.isVisited : state.found && key === at.lookup);
    const [x, size] = [page.cellAt(i), page.cellWidth];
    const parts = [
      box(x - size / 2, top, size, CELL, isLit ? "f-blank f-lit" : "f-blank", 2),
      text(x, top + 16, key, isLit ? "f-accent" : ""),
      child ? arrow(x, top + CELL, child, isLit) : "",
    ];
    return { isLit, parts };
  });
  // The highlighted element is drawn last, so that no neighbour covers its outline.
  return cells.sort((a, b) => a.isLit - b.isLit).map((cell) => cell.parts);
}

const classesOf = (page) =>
  page.isDamaged ? "f-absent" : `${KINDS[page.kind].tint} ${page.isVisited ? "f-lit" : ""}`;

const kindOf = (page) => translated(KINDS[page.kind].name);

export function draw(view, width) {
  const pages = placed(pagesOf(view), width);
  const tree = pages.filter((page) => page.kind !== "freelist");
  const slot = (width - 1) / view.shared.files.at(-1).length;
  const parts = [
    tree.map((page) => [
      box(page.centre - page.size / 2, page.top, page.size, PAGE, classesOf(page), 5),
      small(
        page.centre,
        page.top + 16,
        _("page {id}: {kind}", { id: page.id, kind: kindOf(page) }),
        "f-title",
      ),
    ]),
    tree.map((page) => (page.kind === "meta" ? meta(page, pages) : elements(page, pages, view))),
    draws.title(1, TOPS.file - 9, _("The same pages in file order")),
    pages.map((page) => [
      box(1.5 + page.id * slot, TOPS.file, slot - 2.5, 24, classesOf(page)),
      small((page.id + 0.5) * slot, TOPS.file + 16.5, page.id),
      small((page.id + 0.5) * slot, TOPS.file + 39, kindOf(page), "f-muted"),
    ]),
  ];
  return { height: TOPS.file + 45, parts };
}

export function sentence(view) {
  const { at, state } = view;
  if (state.error)
    return _("Both meta pages have a wrong checksum, so opening the file fails with “{error}”.", {
      error: state.error,
    });
  const pages = pagesOf(view);
  const [start, branch, leaf] = ["meta", "branch", "leaf"].map((kind) =>
    pages.find((page) => page.kind === kind && page.isVisited),
  );
  const facts = { ...at, meta: start.id, root: start.root, branch: branch?.id, leaf: leaf.id };
  const key = branch?.keys[branch.children.indexOf(leaf.id)];
  return joinSentences(
    ngettext("The file has {count} record.", "The file has {count} records.", at.records),
    at.damaged
      ? _("Meta page {meta} is the only valid one, and points to the root, page {root}.", facts)
      : _("Meta page {meta} has the higher txid, and points to the root, page {root}.", facts),
    branch
      ? _("Branch page {branch} leads to the leaf whose first key is {key}.", {
          ...facts,
          key,
        })
      : _("The bucket fits in one leaf, so it has no branch page."),
    state.found
      ? _("Leaf page {leaf} contains revision {lookup}.", facts)
      : _("Revision {lookup} is not in leaf page {leaf}, so it is not in the file.", facts),
  );
}
