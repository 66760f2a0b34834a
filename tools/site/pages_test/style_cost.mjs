// Checks, in the tab of a stock browser, that a chapter's styles do not multiply the time of its
// load or of an action, and that "Write it yourself" hides the answers. See tab.mjs for the times.
import { readdirSync, statSync } from "node:fs";
import { MADE_UP } from "./relay.mjs";

const MAX_RATIO = 5;
const NO_READING = "the browser reported no CPU time for loading the page, so nothing was measured";
const MAX_CLICKS = 10;
const PATIENCE = 150; // seconds

/** The names of the three largest chapters of a built site. */
export function longestChapters(site) {
  const size = (name) => statSync(`${site}/${name}`).size;
  const names = readdirSync(`${site}/chapters`).map((name) => `chapters/${name}`);
  const pages = names.filter((name) => name.endsWith(".html"));
  return pages.sort((a, b) => size(b) - size(a)).slice(0, 3);
}

// These functions run in the page.
export const exists = (selector) => Boolean(document.querySelector(selector));

/** Returns whether the page has the element. */
export function press(selector) {
  const element = document.querySelector(selector);
  if (!element) return false;
  for (let at = element; at; at = at.parentElement) if (at.matches("details")) at.open = true;
  element.scrollIntoView({ behavior: "instant", block: "center" });
  element.dispatchEvent(new MouseEvent("click", { bubbles: true, cancelable: true, detail: 1 }));
  return true;
}

async function openSource(madeUp) {
  const link = document.querySelector(
    "article a[href*='etcd-io/raft/blob/'][href*='.go#L']:not(.x-name)",
  );
  if (!globalThis.BOOK_ETCD_FILE) {
    // Without etcd's source, the page lacks what bookext/etcd_pane.py would add.
    const pane = new URL(document.querySelector("script[src*='pane/pane.js']").src);
    const add = (tag, properties, data) =>
      new Promise((onload, onerror) => {
        const element = Object.assign(document.createElement(tag), properties, { onload, onerror });
        Object.assign(element.dataset, data);
        document.head.append(element);
      });
    const [raft] = /.*\/blob\/[^/]+\//.exec(link.href);
    await add("link", { rel: "stylesheet", href: new URL("etcd.css", pane) });
    await add("script", { src: new URL("etcd_file.js", pane) }, { root: "../" });
    await add("script", { src: new URL("etcd_links.js", pane) }, { raft, etcdFolders: "server/" });
    link.href = `${raft}${madeUp}#L1000-L1010`;
  }
  link.click();
}

async function playScene() {
  const slider = document.querySelector("raft-scene.alive input[type=range]");
  for (let step = 0; step <= 10; step += 1) {
    slider.value = Math.round((slider.max * step) / 10);
    slider.dispatchEvent(new Event("input", { bubbles: true }));
    await new Promise(requestAnimationFrame);
  }
}

async function type(words) {
  const editor = document.querySelector(".cm-content");
  editor.focus();
  for (const letter of words) {
    document.execCommand("insertText", false, letter);
    await new Promise(requestAnimationFrame);
  }
  if (!editor.textContent.includes(words)) throw new Error("the editor took no typing");
}

/** The number of parts of answers that are on the screen, in the text or in the source pane. */
function answersShown() {
  for (const fold of document.querySelectorAll("article details")) fold.open = true;
  const parts = document.querySelectorAll("[data-answers]:not(code), code[data-answers] > *");
  return [...parts].filter((part) => part.getBoundingClientRect().height).length;
}

/** Loads a chapter and uses it. Returns the seconds of each action. */
export async function useChapter(tab, url) {
  const seen = (selector) => tab.until(exists, PATIENCE, selector);
  const click = (selector) => tab.until(press, PATIENCE, selector);
  const actions = {
    "the load": () => tab.goTo(url),
    // The pop-up closes whenever the focus moves, so one click may not be enough.
    "a definition": async () => {
      for (let count = 0; count < MAX_CLICKS; count += 1) {
        await click("a.x-name");
        if (await tab.until(exists, PATIENCE / MAX_CLICKS, ".name-popup").catch(() => false))
          return;
      }
      throw new Error("no definition opens");
    },
    "a scene": async () => {
      await click("raft-scene");
      await click("raft-scene.alive .play-main");
      await seen("raft-scene.alive input[type=range]");
      await tab.run(playScene);
    },
    "etcd's source": () => tab.run(openSource, MADE_UP).then(() => seen(".pane .is-marked")),
    "an editor": () => click(".ex-offer button").then(() => seen(".cm-content")),
    typing: () => tab.run(type, "typed"),
  };
  const seconds = {};
  await tab.goTo("about:blank");
  for (const [name, action] of Object.entries(actions))
    seconds[name] = await tab.busySeconds(action);
  return seconds;
}

const turnWriteIt = (choice) => localStorage.setItem("raft-step-by-step.write-it", choice);

/**
 * Uses a chapter with and without its styles, and returns what is wrong. `roots` has the addresses
 * of the two relays, and `views` is a list of [width, whether "Write it yourself" is on].
 */
export async function styleFaults(tab, roots, page, views) {
  await tab.wide(views[0][0]);
  const bare = await useChapter(tab, roots.bare + page);
  if (!(bare["the load"] > 0)) return NO_READING;
  const faults = [];
  for (const [width, writesIt] of views) {
    await tab.goTo(`${roots.styled}404.html`);
    await tab.run(turnWriteIt, writesIt ? "on" : "off");
    await tab.wide(width);
    const view = `at ${width} px${writesIt ? ' with "Write it yourself"' : ""}`;
    const styled = await useChapter(tab, roots.styled + page);
    if (!(styled["the load"] > 0)) return NO_READING;
    for (const [action, seconds] of Object.entries(styled)) {
      // Without styles, an action may take too little time to measure, so the load is the floor.
      const ratio = seconds / Math.max(bare[action], bare["the load"]);
      const finding = `${view}, ${action} takes ${seconds} s, or ${ratio.toFixed(1)} times as long`;
      console.log(`# ${page} ${finding}`);
      if (!(ratio <= MAX_RATIO)) faults.push(`${finding} as without styles`);
    }
    const shown = await tab.run(answersShown);
    if (writesIt === shown > 0) faults.push(`${view}, ${shown} parts of answers are shown`);
    if (faults.length) break;
  }
  return faults.join("; ");
}
