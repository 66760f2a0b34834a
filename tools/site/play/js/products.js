// Finds out which compiled products the site has, and asks the local server to build missing ones.
//
// tools/book/site/player.py writes manifest.json; tools/book/wasm/products.py lists the product
// names. If the manifest has `on_demand`, POST /__book/make/NAME builds a product and streams JSON
// lines: any number of {done, total, what}, and then {ready} or {error}.

import { _ } from "../../../drawing/language.js";

/** The server could not build a product, or the site does not have it. */
export class BuildError extends Error {}

let loading; // a promise of the manifest
const builds = new Map(); // product name -> {finished, listeners, last}

/** Resolves to {on_demand, products}, or to null if the manifest cannot be fetched. */
export function manifest() {
  loading ??= fetch(new URL("manifest.json", import.meta.url), { cache: "no-cache" })
    .then((response) => response.json())
    .catch(() => {
      loading = undefined;
      return null;
    });
  return loading;
}

/**
 * Resolves to "ready", "buildable" or "absent". Without a manifest the reader is probably offline,
 * and the browser's cache may have the product, so it counts as ready.
 */
export async function stateOf(name) {
  const listed = await manifest();
  if (!listed || name in listed.products) return "ready";
  return listed.on_demand ? "buildable" : "absent";
}

/** Resolves when a product can be fetched. `onProgress` gets {done, total, what} during a build. */
export async function need(name, onProgress = () => {}) {
  const state = await stateOf(name);
  if (state === "absent") throw new BuildError(_("This copy of the book does not include it."));
  if (state === "buildable") await build(name, onProgress);
}

/** Like `need`, but also has the server rebuild a listed product whose sources have changed. */
export async function needCurrent(name, onProgress = () => {}) {
  const listed = await manifest();
  await (listed?.on_demand ? build(name, onProgress) : need(name));
}

/** All callers on a page share one request. After a failure, the next call sends a new request. */
async function build(name, onProgress) {
  if (!builds.has(name)) {
    const started = { listeners: new Set(), last: { done: 0, total: 0, what: "" } };
    started.finished = request(name, (progress) => {
      started.last = progress;
      for (const listener of started.listeners) listener(progress);
    }).then(
      () => {
        started.last = null;
        loading = undefined;
      },
      (error) => {
        builds.delete(name);
        throw error;
      },
    );
    builds.set(name, started);
  }
  const { finished, listeners, last } = builds.get(name);
  if (last) onProgress(last);
  listeners.add(onProgress);
  await finished.finally(() => listeners.delete(onProgress));
}

async function request(name, onProgress) {
  const wasListed = name in ((await manifest())?.products ?? {});
  const last = await whileVisible((signal) => lastLine(name, onProgress, signal)).catch(() => null);
  if (last?.error) throw new BuildError(last.error);
  // If the server has stopped, the browser may still have a copy of a product that was listed.
  if (!last && !wasListed)
    throw new BuildError(_("The server did not respond. Check that ./book read is still running."));
}

/**
 * A browser opens at most six connections to a server, so a hidden tab closes its connection and
 * sends the request again when it becomes visible.
 */
async function whileVisible(send) {
  for (;;) {
    if (document.hidden)
      await new Promise((done) => {
        document.addEventListener("visibilitychange", done, { once: true });
      });
    const hidden = new AbortController();
    const abort = () => hidden.abort();
    document.addEventListener("visibilitychange", abort);
    try {
      return await send(hidden.signal);
    } catch (error) {
      if (!hidden.signal.aborted) throw error;
    } finally {
      document.removeEventListener("visibilitychange", abort);
    }
  }
}

/** Resolves to the line with `ready` or `error`, or to null if the response ends before it. */
async function lastLine(name, onProgress, signal) {
  const address = new URL(`../../__book/make/${name}`, import.meta.url);
  const response = await fetch(address, { method: "POST", headers: { "X-Book": "make" }, signal });
  if (!response.ok) return { error: `POST ${address.pathname}: HTTP ${response.status}` };
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  for (let partial = ""; ;) {
    const { value = "\n", done } = await reader.read();
    const lines = (partial + value).split("\n");
    partial = lines.pop();
    for (const line of lines.filter((text) => text.trim()).map((text) => JSON.parse(text))) {
      if (line.ready || line.error) return line;
      onProgress(line);
    }
    if (done) return null;
  }
}
