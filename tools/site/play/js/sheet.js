// One layout of a picture, cut below a row. Time runs down in it, so what lies above a row is what
// had happened by then.

import { _ } from "../../../drawing/language.js";
import { drawing } from "./dom.js";

const EDGE = 6; // words may hang over the end of their row by so much

/** What a picture is called that does not show all. */
export const SO_FAR = _("The picture so far");

class Sheet {
  constructor(svg) {
    this.svg = svg;
    this.rows = [...svg.querySelectorAll(".ev[data-seq]")];
    [this.width, this.height] = svg.getAttribute("viewBox").split(" ").slice(2).map(Number);
    const areas = this.rows.map((row) => row.querySelector(".hit"));
    this.cuts = [Number(areas[0].getAttribute("y"))];
    for (const area of areas) {
      const end = Number(area.getAttribute("y")) + Number(area.getAttribute("height")) + EDGE;
      this.cuts.push(Math.max(this.cuts.at(-1), end)); // rows may share one moment
    }
    this.cuts[this.rows.length] = this.height;
    this.title = svg.querySelector("title");
    this.named = this.title.textContent;
    this.described = svg.getAttribute("aria-describedby");
  }

  /** Shows so many rows, and gives them back. Title and description speak of the whole. */
  cut(position) {
    const height = this.cuts[position];
    const whole = position === this.rows.length;
    this.svg.setAttribute("viewBox", `0 0 ${this.width} ${height}`);
    this.svg.setAttribute("height", height);
    this.rows.forEach((row, i) => row.classList.toggle("later", i >= position));
    this.title.textContent = whole ? this.named : SO_FAR;
    if (whole) this.svg.setAttribute("aria-describedby", this.described);
    else this.svg.removeAttribute("aria-describedby");
    return this.rows.slice(0, position);
  }
}

/** A copy of a picture, whose elements have names of their own. */
function copied(svg) {
  const name = svg.getAttribute("aria-labelledby").replace(/-t$/, "");
  return drawing(svg.outerHTML.replaceAll(name, `${name}-now`));
}

/** The layouts of a picture, to be cut; the picture itself stays whole. */
export const sheetsOf = (whole) =>
  [...whole.querySelectorAll("svg.st")].map((svg) => new Sheet(copied(svg)));
