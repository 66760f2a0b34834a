// Draws a flame graph of three members under load, zoomed to the frame that the reader selects.
// `./book bench profile --save` records the frames, each with its callees before it.

import { buttons } from "./figure_controls.js";
import * as draws from "./figure_parts.js";
import { clientsOf } from "./figure_put_scaling.js";
import { _, joinSentences } from "./language.js";
import { el, escape } from "./shapes.js";

export const WIDE = 832; // the width of a page
const ROW = 20;
const LETTER = 0.92; // the width of a label, relative to that of small text
const MIN_WIDTH = 1; // narrower frames are not drawn
const KINDS = [
  [/^kernel: /, "f-amber"],
  [/^library: /, "f-green"],
  [/::/, "f-blue"],
  [/^/, "f-grey"],
];

/** Links the recorded frames of the selected profile into a tree, and returns them by index. */
function framesOf({ at, shared }) {
  const profile = shared.clients.indexOf(at.clients);
  const frames = shared.frames.map(([name, , samples], index) => ({
    name,
    index,
    samples: samples[profile],
    callees: [],
  }));
  for (const frame of frames.slice(0, -1)) {
    frame.caller = frames[shared.frames[frame.index][1]];
    frame.caller.callees.push(frame);
  }
  return frames;
}

const pathTo = (frame) => (frame.caller ? [...pathTo(frame.caller), frame] : [frame]);
const depthOf = ({ callees }) => 1 + Math.max(0, ...callees.map(depthOf));
const shareOf = (frame) => ((100 * frame.samples) / pathTo(frame)[0].samples).toFixed(1);
const withoutScope = (name) => name.split(/::|: /).at(-1);

const widestFirst = (frames) =>
  frames.filter(({ samples }) => samples > 0).sort((a, b) => b.samples - a.samples);

/** The buttons reach every frame without a pointer. */
export function controls(view) {
  const frames = framesOf(view);
  const frame = frames[view.at.zoom];
  const siblings = widestFirst(frame.caller?.callees ?? []);
  const next = siblings[(siblings.indexOf(frame) + 1) % siblings.length];
  const moves = [
    [_("widest callee"), widestFirst(frame.callees)[0]],
    [_("next sibling"), next === frame ? undefined : next],
    [_("caller"), frame.caller],
    [_("whole profile"), frame.caller && frames.at(-1)],
  ].map(([label, target]) => ({ label, value: target?.index }));
  const { clients } = view.shared;
  return {
    zoom: { label: _("Zoom to"), moves },
    clients: buttons(_("Load"), view.at.clients, clients.map(clientsOf), clients),
  };
}

/** The longest form of the name that fits: whole, without its scope, or cut off. */
function labelOf(name, width) {
  const fits = (words) => draws.smallWidth(words) * LETTER + 4 <= width;
  const last = withoutScope(name);
  const cuts = draws.fromTo(1, last.length - 2).map((dropped) => `${last.slice(0, -dropped)}…`);
  return [name, name.split("::").slice(-2).join("::"), last, ...cuts].find(fits) ?? "";
}

export function draw(view, width) {
  const frames = framesOf(view);
  const selected = frames[view.at.zoom];
  const path = pathTo(selected);
  const rows = depthOf(frames.at(-1));

  function drawn(frame, x, size, row) {
    const y = 1 + (rows - 1 - row) * ROW;
    const look = KINDS.find(([pattern]) => pattern.test(frame.name))[1];
    const label = labelOf(frame.name, size);
    const parts = [
      el("title", escape(`${frame.name}, ${shareOf(frame)}%`)),
      draws.box(x, y, size, ROW - 1, frame === selected ? `${look} f-lit` : look, 0),
      label && draws.small(x + 2, y + 13.5, label, "f-tiny", "start"),
    ];
    return draws.choice("zoom", frame.index, parts.join(""));
  }

  function above(frame, x, size, row) {
    return frame.callees.map((callee) => {
      const [left, own] = [x, (size * callee.samples) / (frame.samples || 1)];
      x += own;
      return own < MIN_WIDTH
        ? ""
        : [drawn(callee, left, own, row), above(callee, left, own, row + 1)];
    });
  }

  const key = draws.legend(rows * ROW + 6, width, [
    [draws.swatch("f-grey"), _("member or thread")],
    [draws.swatch("f-blue"), _("our function")],
    [draws.swatch("f-green"), _("library")],
    [draws.swatch("f-amber"), _("kernel")],
  ]);
  const parts = [
    above(selected, 1, width - 2, path.length),
    path.map((frame, row) => drawn(frame, 1, width - 2, row)),
    key.parts,
  ];
  return { height: key.height, parts };
}

export function sentence(view) {
  const frame = framesOf(view)[view.at.zoom];
  const [widest] = widestFirst(frame.callees);
  const [all, ...path] = pathTo(frame);
  const facts = {
    clients: clientsOf(view.at.clients),
    all: all.samples.toLocaleString("en"),
    path: path.map(({ name }) => name).join(" › "),
    share: shareOf(frame),
  };
  return joinSentences(
    path.length
      ? _("With {clients}, {share}% of the samples are in {path}.", facts)
      : _("With {clients}, the profile of the three members has {all} samples.", facts),
    widest
      ? _("The widest frame above is “{name}”, with {share}% of all samples.", {
          name: widest.name,
          share: shareOf(widest),
        })
      : "",
  );
}
