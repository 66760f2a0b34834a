// Making elements: make("button", {type: "button", onclick: go}, "Play").

export function make(tag, attributes = {}, ...children) {
  const element = document.createElement(tag);
  for (const [key, value] of Object.entries(attributes)) {
    if (key.startsWith("on")) element.addEventListener(key.slice(2), value);
    else if (value === true) element.setAttribute(key, "");
    else if (value !== false && value !== null && value !== undefined)
      element.setAttribute(key, value);
  }
  element.append(...children.filter((child) => child !== null && child !== undefined));
  return element;
}

export const button = (words, onclick, attributes = {}) =>
  make("button", { type: "button", onclick, ...attributes }, words);

/** A sentence as children of an element, with elements in its blanks: "Run {command}." */
export const among = (sentence, elements) =>
  sentence.split(/\{(\w+)\}/).map((piece, i) => (i % 2 ? elements[piece] : piece));

/** A drawing of ours as an element. */
export function drawing(svg) {
  const holder = document.createElement("template");
  holder.innerHTML = svg;
  return holder.content.firstElementChild;
}
