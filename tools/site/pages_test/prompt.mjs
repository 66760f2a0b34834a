// Tests the view of the etcdctl prompt. What the commands print is tested under Node, by the checks
// whose names start with `prompt`.
import { deepEqual, equal, match, ok } from "node:assert/strict";
import { hasProduct } from "./manifest.mjs";
import { PHONE, visitor } from "./visitor.mjs";

const CHAPTER = "chapters/life-of-a-put";
const OPEN = "Run this session in the page";
const LONGEST_PAUSE_MS = 1000; // of the prompt's clock
const MAX_IDLE_RUNS = 100; // a step runs the module four times, so this allows 12 steps a second

/** A reader at one prompt of a page, by default the first. */
function readerOf(page, box = page.locator(".prompt").first()) {
  const field = box.locator("input");
  const sees = (selector, hasText) => box.locator(selector, { hasText }).first().waitFor();
  const isReady = () => sees("input[placeholder^=Type]");
  return {
    ...{ box, field, sees, isReady },
    press: (name) => box.getByRole("button", { name }).first().click(),
    lines: () => box.locator(".prompt-output > div").allTextContents(),
    async enter(line) {
      await isReady();
      await field.fill(line);
      await field.press("Enter");
      await sees(".is-typed", line);
    },
    async run(line) {
      await this.enter(line);
      await isReady();
    },
  };
}

async function opened({ page, go }, chapter = CHAPTER) {
  await go(chapter);
  await page.getByRole("button", { name: OPEN }).click();
  const reader = readerOf(page);
  await reader.isReady();
  return reader;
}

/** Runs in the page. Counts the runs of the module, which traps while `isBroken` is set. */
function observeModule() {
  const { instantiate } = WebAssembly;
  globalThis.runs = 0;
  WebAssembly.instantiate = async (...given) => {
    const instance = await instantiate(...given);
    if (!instance.exports?.runUntil) return instance;
    const runUntil = (time) => {
      if (globalThis.isBroken) throw new WebAssembly.RuntimeError("unreachable");
      globalThis.runs += 1;
      return instance.exports.runUntil(time);
    };
    return { exports: { ...instance.exports, runUntil } };
  };
}

const TESTS = {
  async "only the button's script is fetched before the click"({ page, go }) {
    const fetched = [];
    page.on("request", (request) => fetched.push(new URL(request.url()).pathname));
    const ofPrompt = () => fetched.filter((path) => /\/prompt\/.*\.js|raftetcd\.wasm/.test(path));
    await go(CHAPTER);
    await page.getByRole("button", { name: OPEN }).scrollIntoViewIfNeeded();
    await page.waitForLoadState("networkidle");
    match(ofPrompt().join(), /^[^,]*\/view\/start\.js$/);
    await page.getByRole("button", { name: OPEN }).click();
    await readerOf(page).isReady();
    match(ofPrompt().join(), /raftetcd\.wasm\.gz/);
  },

  async "the cards show what a typed command did, and the arrows recall it"(visit) {
    const reader = await opened(visit);
    await reader.run("etcdctl put owner Bob");
    await reader.sees("[data-member=c] li:has(.is-committed)", "put owner Bob");
    await reader.sees("[data-member=c]", "revision 2");
    await reader.press("Server log");
    await reader.sees(".prompt-lines", "became leader");
    await reader.run("echo two");
    await reader.field.fill("draft");
    const recalled = [];
    for (const key of ["ArrowUp", "ArrowUp", "ArrowDown", "ArrowDown"]) {
      await reader.field.press(key);
      recalled.push(await reader.field.inputValue());
    }
    deepEqual(recalled, ["echo two", "etcdctl put owner Bob", "echo two", "draft"]);
  },

  async "Ctrl-C ends a watch, as a key and as a button"(visit) {
    const reader = await opened(visit);
    const stops = [
      () => reader.field.press("Control+c"),
      () => reader.box.locator(".prompt-next").press("Control+c"),
      () => reader.box.locator(".prompt-output").press("Control+c"),
      () => reader.field.dispatchEvent("keydown", { key: "C", ctrlKey: true }), // Caps Lock
      () => reader.press("Ctrl-C"),
    ];
    for (const stop of stops) {
      await reader.enter("etcdctl watch color");
      await reader.sees("input[placeholder^=Running]");
      await stop();
      await reader.isReady();
      equal((await reader.lines()).at(-1), "^C");
    }
  },

  async "a session offers Ctrl-C as the line that ends its watch"({ page, go }) {
    await go("docs/try-etcd");
    const section = page.locator("#a-watch-after-a-compaction");
    await section.getByRole("button", { name: OPEN }).click();
    const reader = readerOf(page, section.locator(".prompt"));
    for (let line = 1; line <= 6; line++) await reader.press(`Run line ${line} of 7`);
    await reader.sees(".is-out", "green");
    await reader.press("Run line 7 of 7");
    await reader.isReady();
    deepEqual((await reader.lines()).slice(-4), ["PUT", "color", "green", "^C"]);
  },

  async "a line behind a watch is echoed with a hint, and clear erases the output"(visit) {
    const reader = await opened(visit);
    await reader.enter("etcdctl watch x");
    await reader.field.fill("etcdctl put x 1");
    await reader.field.press("Enter");
    await reader.sees(".is-queued", "etcdctl put x 1");
    await reader.sees(".is-note", "To the background");
    await reader.press("To the background");
    await reader.sees(".is-note", "[1]");
    await reader.field.fill("clear; etcdctl get x; echo done");
    await reader.field.press("Enter");
    await reader.sees(".is-out", "done");
    deepEqual(await reader.lines(), ["done"]);
  },

  async "the caption follows ETCDCTL_ENDPOINTS only after export"(visit) {
    const reader = await opened(visit);
    await reader.run("ETCDCTL_ENDPOINTS=$client_b; etcdctl put k v");
    await reader.sees("[data-member=c]", "revision 2");
    match(await reader.box.locator(".prompt-caption").textContent(), /talks to member a/);
    await reader.run("export ETCDCTL_ENDPOINTS");
    await reader.sees(".prompt-caption", "talks to member b");
  },

  async "a mistyped transaction is offered again"(visit) {
    const reader = await opened(visit, "chapters/apply");
    for (const line of [1, 2]) await reader.press(`Run line ${line} of`);
    await reader.sees(".is-out", "compares:");
    await reader.field.fill("value(lock) = free");
    await reader.field.press("Enter");
    await reader.sees(".is-err", "malformed comparison");
    await reader.isReady();
    match(await reader.box.locator(".prompt-next").textContent(), /^Run line 2 of/);
  },

  async "the card of a removed member says so"(visit) {
    const reader = await opened(visit);
    await reader.run("crash c; etcdctl member remove $id_c");
    await reader.sees("[data-member=c] .cluster-tag", "removed");
  },

  async "Start again erases a half-typed password"(visit) {
    const reader = await opened(visit);
    await reader.enter("etcdctl user add ann");
    await reader.sees("input[type=password]");
    await reader.field.fill("secret");
    await reader.press("Start again");
    await reader.isReady();
    equal(await reader.field.inputValue(), "");
  },

  async "a session that needs a terminal says why, and links to the prompt"({ page, go }) {
    await go("chapters/locks");
    const note = page.locator(".b-launcher p", { hasText: "needs a terminal" });
    match(await note.textContent(), /lacks curl/);
    match(await note.getByRole("link").getAttribute("href"), /try-etcd\.html$/);
    await page.getByRole("button", { name: OPEN }).waitFor();
  },

  async "a key with markup stays text"(visit) {
    const reader = await opened(visit);
    const key = "<img src=x onerror=alert(1)>";
    await reader.run(`etcdctl put '${key}' 1`);
    await reader.run("etcdctl get '<' --prefix");
    await reader.sees("[data-member=a] li", "put");
    equal(await reader.box.locator("img").count(), 0);
    equal((await reader.lines()).at(-2), key);
    match(await reader.box.locator("[data-member=a] li").last().textContent(), /<img src=x/);
  },

  async "the keyboard opens a request's chart, and only one chart is open"(visit) {
    const reader = await opened(visit);
    const { keyboard } = visit.page;
    await reader.run("etcdctl put '<b>x</b>' blue");
    await reader.run("etcdctl get color");
    await reader.sees("summary", "read current data");
    const [get, put] = await reader.box.locator(".prompt-paths details").all();
    match(await put.innerText(), /^put <b>x<\/b> blue Member a committed .* revision 2\.$/);
    await get.locator("summary").press("Enter");
    await reader.sees(".path-chart li", "was still the leader");
    await put.locator("summary").press("Enter");
    await reader.sees("details[open] .path-chart li", "wrote entry");
    equal(await reader.box.locator("details[open]").count(), 1);
    await keyboard.press("Tab");
    match(await visit.page.evaluate(() => document.activeElement.href), /life-of-a-put\.html#/);
  },

  async "a chart names the functions only while the blocks In etcd are open"(visit) {
    const reader = await opened(visit);
    await reader.run("etcdctl put color blue");
    await reader.box.locator("summary").click();
    const names = reader.box.locator(".path-functions a", { hasText: "stepWithWaitOption" });
    await names.first().waitFor();
    match(await names.first().getAttribute("href"), /\/source\/.*node/);
    match(await names.last().getAttribute("href"), /etcd-io\/raft\/.*node\.go/);
    const whole = reader.box.locator(".path-functions a[href*='functions/node-run.html#']");
    equal(await whole.first().innerText(), "whole function");
    await visit.page.getByRole("button", { name: "Close all" }).first().click();
    await names.first().waitFor({ state: "hidden" });
  },

  async "a page without a block In etcd shows the functions, and has the switch"({ page, go }) {
    for (const name of ["docs/try-etcd", "docs/functions/index"]) {
      await go(name);
      if (name !== "docs/try-etcd") await page.getByRole("button", { name: OPEN }).first().click();
      const reader = readerOf(page);
      await reader.box.scrollIntoViewIfNeeded();
      await reader.run("etcdctl put color blue");
      await reader.box.locator("summary").click();
      await reader.sees(".path-chart li", "wrote entry");
      const links = reader.box.locator(".path-functions a:visible", { hasText: "appendEntry" });
      equal(await links.count(), 2, `${name} hides the functions`);
      await page.locator(".in-etcd-switch input").uncheck();
      equal(await links.count(), 0);
      await page.locator(".in-etcd-switch input").check();
    }
  },

  async "a link of the source pane opens a new tab, and the cluster keeps its keys"(visit) {
    const { page, context } = visit;
    const reader = await opened(visit);
    if (!(await page.evaluate(() => "BOOK_ETCD_FILE" in globalThis))) return; // no source, no pane
    await reader.run("etcdctl put color blue");
    await reader.box.locator("summary").click();
    await reader.box.locator("a[href*='github.com']", { hasText: "WAL.Save" }).first().click();
    const link = page.locator(".etcd-part:has(.is-marked) .etcd-commentary a").first();
    const [tab] = await Promise.all([context.waitForEvent("page"), link.click()]);
    await tab.waitForURL(/docs\/functions\//);
    await tab.close();
    await reader.run("etcdctl get color");
    await reader.sees(".is-out", "blue");
  },

  async "the chart of a partition negates a list of members with or"(visit) {
    const reader = await opened(visit);
    await reader.run("cut a; etcdctl put color red --command-timeout 100ms");
    await reader.box.locator("summary", { hasText: "put color" }).click();
    const row = reader.box.locator(".path-chart li", { hasText: "a sent entry" }).first();
    match(await row.innerText(), /to b and c\. .*Nothing arrived at b or c\./);
  },

  async "no path answers an experiment before its prediction"({ page, go }) {
    await go("docs/try-etcd");
    const experiment = page.locator("#a-write-that-times-out");
    await experiment.getByRole("button", { name: OPEN }).click();
    const reader = readerOf(page, experiment.locator(".prompt"));
    await reader.run("etcdctl put color blue");
    await reader.sees(".path-caption", "when you open the answer");
    ok(await reader.box.locator("summary").isHidden());
    await experiment.locator("details.question > summary").click();
    await reader.box.scrollIntoViewIfNeeded();
    await reader.sees("summary", "committed the request");
  },

  async "Start again brings an empty cluster and the session's first line"(visit) {
    const reader = await opened(visit);
    await reader.press("Run line 1 of");
    await reader.sees(".is-out", "OK");
    await reader.press("Start again");
    await reader.sees(".prompt-next", "Run line 1 of");
    await reader.run("etcdctl get color");
    deepEqual(await reader.lines(), ["$ etcdctl get color"]);
  },

  async "after a trap, the page says so and starts again"(visit) {
    await visit.page.addInitScript(observeModule);
    const reader = await opened(visit);
    await visit.page.evaluate(() => (globalThis.isBroken = true));
    await reader.sees("[role=alert]", "The servers have stopped");
    await visit.page.evaluate(() => (globalThis.isBroken = false));
    await reader.box.getByRole("alert").getByRole("button", { name: "Start again" }).click();
    await reader.run("etcdctl put color red");
    equal((await reader.lines()).at(-1), "OK");
    equal(await reader.box.getByRole("alert").textContent(), "");
  },

  async "an idle prompt changes only its clock, and a hidden one does not run"(visit) {
    const { page } = visit;
    await page.addInitScript(observeModule);
    const reader = await opened(visit);
    const runs = () => page.evaluate(() => globalThis.runs);
    const goesOn = async () => page.waitForFunction((old) => globalThis.runs > old, await runs());
    const runsInAWhile = async () => {
      await page.waitForTimeout(2 * LONGEST_PAUSE_MS); // for the step that has already begun
      const before = await runs();
      await page.waitForTimeout(2 * LONGEST_PAUSE_MS);
      return (await runs()) - before;
    };
    // A headless browser has no hidden tabs.
    const setHidden = (value) => {
      Object.defineProperty(document, "hidden", { value, configurable: true });
      document.dispatchEvent(new Event("visibilitychange"));
    };
    await reader.box.evaluate((box) => {
      globalThis.changed = new Set();
      new MutationObserver((changes) => {
        for (const { target } of changes)
          if (!target.matches(".prompt-time")) globalThis.changed.add(target.className);
      }).observe(box, { subtree: true, childList: true, attributes: true });
    });
    const idle = await runsInAWhile();
    ok(idle < MAX_IDLE_RUNS, `an idle prompt has run the module ${idle} times`);
    await goesOn();
    deepEqual(await page.evaluate(() => [...globalThis.changed]), []);
    await page.evaluate(setHidden, true);
    equal(await runsInAWhile(), 0, "a hidden tab runs the module");
    await page.evaluate(setHidden, false);
    await goesOn();
    await page.evaluate(() => scrollTo({ top: 0, behavior: "instant" }));
    equal(await runsInAWhile(), 0, "a prompt that is out of sight runs the module");
  },

  async "print shows the sessions, and no prompt"({ page, go }) {
    await go("docs/try-etcd");
    await readerOf(page).isReady();
    equal(await page.locator(".b-shell").first().isVisible(), false);
    await page.emulateMedia({ media: "print" });
    equal(await page.locator(".b-shell").first().isVisible(), true);
    equal(await page.locator(".prompt-box:visible").count(), 0);
  },
};

async function playsByTapping(visit, { axe, sideways }) {
  const { page } = visit;
  const reader = await opened(visit);
  await page.locator(".b-typed", { hasText: "put color" }).tap();
  for (const line of [2, 3, 4])
    await reader.box.getByRole("button", { name: `Run line ${line} of`, disabled: false }).tap();
  await reader.sees(".is-out", "blue");
  match(
    (await reader.lines()).join("|"),
    /OK\|\$ crash a\|\$ leader\|[bc] leads\..*\|color\|blue$/,
  );
  await reader.sees("[data-member=a].s-down");
  await page.evaluate(() => document.documentElement.classList.add("show-back-to-top"));
  equal(await page.locator(".back-to-top").isVisible(), false, "Back to top covers the controls");
  await reader.press("Server log");
  equal((await sideways(page)) || (await axe(page, ".prompt, .b-shell")), "");
  await page.evaluate(() => (document.body.dataset.theme = "dark"));
  equal(await axe(page, ".prompt, .b-shell", { contrastOnly: true }), "");
}

export async function checkPrompt(tools) {
  if (!(await hasProduct(tools.root, "prompt"))) return;
  const visit = visitor(tools);
  for (const [name, body] of Object.entries(TESTS)) await visit(`prompt: ${name}`, body);
  const onPhone = (given) => playsByTapping(given, tools);
  await visit("prompt: a phone plays a session by tapping, and axe passes", onPhone, PHONE);
}

/** For Firefox and WebKit: opens a chapter's prompt, and runs the session's first line. */
export async function runsFirstLine(tab, root, seconds) {
  const find = (selector, isPressed) => {
    const found = document.querySelector(selector);
    if (isPressed) found?.click();
    return found?.textContent;
  };
  await tab.goTo(`${root}${CHAPTER}.html`);
  for (const button of [".prompt-open", ".prompt-next[aria-disabled=false]"])
    await tab.until(find, seconds, button, true);
  equal(await tab.until(find, seconds, ".prompt-output .is-out"), "OK");
}
