// Computes the layout of a picture at one width: the lanes' positions, their headers, and the space
// for labels between them.

import { widthOf, wrap } from "./shapes.js";
import { translateText } from "./texts.js";

export const WIDE = 720;
export const NARROW = 350;
export const BAR = 5.5; // half the width of the bar that marks a blocked lane
export const MARK = 9; // the distance from a lane's centre to its labels

export class Layout {
  constructor(lanes, width) {
    this.lanes = lanes;
    this.small = width <= NARROW;
    // A picture with few lanes does not need the full width.
    this.width = this.small ? width : Math.min(width, 185 + 290 * (lanes.length - 1));
    this.font = this.small ? 12.5 : 14;
    this.line = this.font * 1.22;
    this.gutter = this.small ? 22 : 34;
    const limit = this.small ? 11 : 18;
    this.headers = new Map(
      lanes.map((lane) => {
        const lines = wrap(translateText(lane.label), limit);
        return [lane.id, lines.length ? lines : [lane.id]];
      }),
    );
    this.x = this.#columns();
    this.xs = [...this.x.values()].sort((a, b) => a - b);
  }

  /** The y coordinate at which the lanes begin, below their headers. */
  get head() {
    return Math.max(...[...this.headers.values()].map((lines) => lines.length)) * this.line + 12;
  }

  headerWidth(lane) {
    const letters = Math.max(...this.headers.get(lane.id).map(widthOf));
    return letters * this.font * 0.56 + 20 + (lane.state ? 20 : 0);
  }

  #columns() {
    const { lanes } = this;
    const left = this.gutter + this.headerWidth(lanes[0]) / 2;
    const right = this.width - 2 - this.headerWidth(lanes.at(-1)) / 2;
    if (lanes.length === 1) return new Map([[lanes[0].id, Math.max(left, this.gutter + 40)]]);
    const step = (right - left) / (lanes.length - 1);
    return new Map(lanes.map((lane, i) => [lane.id, left + i * step]));
  }

  /** The number of characters that fit into this many pixels. */
  letters(pixels, mono = false) {
    return Math.max(6, Math.trunc(pixels / (this.font * (mono ? 0.6 : 0.475))));
  }

  lengthOf(words) {
    return widthOf(words) * this.font * 0.5;
  }

  /** Truncates a text with an ellipsis, so that it fits on one line of the picture. */
  oneLine(words) {
    const most = Math.trunc((this.width - this.gutter - 20) / (this.font * 0.5));
    if (widthOf(words) <= most) return words;
    const letters = [...words].slice(0, most - 1);
    while (widthOf(letters) > most - 1) letters.pop();
    return `${letters.join("")}…`;
  }

  /** Returns [the side of the lane that its labels use, the available width]. */
  side(lane) {
    const { xs } = this;
    const i = xs.indexOf(this.x.get(lane));
    if (i < xs.length - 1 || xs.length === 1) {
      const end = i < xs.length - 1 ? xs[i + 1] - MARK : this.width;
      return [1, end - xs[i] - MARK - 10];
    }
    return [-1, xs[i] - xs[i - 1] - 2 * MARK - 10];
  }

  /** The horizontal range that belongs to a lane: half of the gap on either side. */
  share(lane) {
    const here = this.x.get(lane);
    const half = this.xs.length > 1 ? (this.xs[1] - this.xs[0]) / 2 : this.width / 2;
    return [here - half, here + half];
  }

  /** The range for an arrow's label: from the sender to the first lane that the arrow reaches. */
  gap(start, end) {
    const between = [...this.x.values()].filter(
      (x) => Math.min(start, end) + 12 < x && x < Math.max(start, end) - 12,
    );
    return [start, between.length ? nearest(between, start) : end];
  }

  /** The x coordinate of the adjacent lane, or of where it would be. */
  beside(x) {
    const i = this.xs.indexOf(x);
    return this.xs[i + 1] ?? this.xs[i - 1] ?? x + 120;
  }

  farthest(x) {
    return [...this.x.values()].reduce((far, other) =>
      Math.abs(other - x) > Math.abs(far - x) ? other : far,
    );
  }
}

const nearest = (all, x) =>
  all.reduce((near, other) => (Math.abs(other - x) < Math.abs(near - x) ? other : near));
