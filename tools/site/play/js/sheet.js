// Crops one layout of a picture below a row. Time runs downward, so the cropped picture shows the
// events up to that row.

import { _ } from "../../../drawing/language.js";
import { drawing } from "./dom.js";

const EDGE = 6; // pixels by which a label may extend below its row

/** The title of a cropped picture. */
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
      this.cuts.push(Math.max(this.cuts.at(-1), end)); // simultaneous events may share a row
    }
    this.cuts[this.rows.length] = this.height;
    this.title = svg.querySelector("title");
    this.named = this.title.textContent;
    this.described = svg.getAttribute("aria-describedby");
  }

  /** Shows and returns the first `position` rows. Only an uncropped picture keeps its own title. */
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

/** Copies a picture, giving its elements new IDs. */
function copied(svg) {
  const name = svg.getAttribute("aria-labelledby").replace(/-t$/, "");
  return drawing(svg.outerHTML.replaceAll(name, `${name}-now`));
}

/** Returns a croppable copy of each layout of a picture. */
export const sheetsOf = (whole) =>
  [...whole.querySelectorAll("svg.st")].map((svg) => new Sheet(copied(svg)));
