// Drives the pages of "Raft in an evening" in any browser. A `tab` has goTo, run and until, as in
// bidi.mjs.

const TIMEOUT_SECONDS = 600; // seconds; other checks may be compiling at the same time

// These functions run in the page.
const textOf = (selector) => document.querySelector(selector)?.textContent ?? "";
const isReady = () => document.querySelector(".ex-outcome")?.textContent.startsWith("Ready");

function paste(text) {
  const editor = document.querySelector(".cm-content");
  const options = { bubbles: true, cancelable: true };
  editor.focus();
  editor.dispatchEvent(new KeyboardEvent("keydown", { ...options, key: "a", ctrlKey: true }));
  const clipboardData = { getData: () => text };
  editor.dispatchEvent(Object.assign(new Event("paste", options), { clipboardData }));
}

function outcome() {
  const words = document.querySelector(".ex-outcome").textContent;
  return words.endsWith("…") ? "" : words;
}

export function reader(tab, root) {
  const press = (selector) => tab.run((one) => document.querySelector(one).click(), selector);
  return {
    press,
    text: (selector) => tab.run(textOf, selector),
    sees: (selector) => tab.until(textOf, TIMEOUT_SECONDS, selector),

    /** Opens a step's page, and scrolls until the compiler has loaded. */
    async open(name) {
      await tab.goTo(`${root}docs/evening/${name}.html`);
      await tab.until(textOf, TIMEOUT_SECONDS, ".cm-content");
      await tab.run(() => document.querySelector(".bench").scrollIntoView());
      await tab.until(isReady, TIMEOUT_SECONDS);
    },

    /** The file that the browser keeps for a step. */
    saved: (name) =>
      tab
        .run(
          (id) => JSON.parse(localStorage.getItem("raft-step-by-step")).exercises[id].files,
          `evening/${name}`,
        )
        .then((files) => files["raft.cpp"]),

    write: (text) => tab.run(paste, text),

    /** Presses Check, and returns the first line of the result. */
    async check() {
      await press(".dock-body > .ex-does .ex-main");
      return tab.until(outcome, TIMEOUT_SECONDS);
    },
  };
}
