// Tests the cards of Go's names in a site that was built with etcd's source, opened from the disk:
//   BOOK_CHROMIUM=… node go_names.mjs SITE [WORD…]
// test_go_names.py runs it on a small book. On build/site, it follows etcd, in each edition.
import { doesNotMatch, equal, match, ok } from "node:assert/strict";
import { existsSync } from "node:fs";
import { pathToFileURL } from "node:url";
import { axe } from "./axe.mjs";
import { drive } from "./driver.mjs";
import { PHONE, visitor } from "./visitor.mjs";

const [site, ...wanted] = process.argv.slice(2);
const root = `${pathToFileURL(site).href}/`;
const { browser, check, end } = await drive(wanted);
const visit = visitor({ check, browser, root });
const CARD = ".name-popup";
const DOOR = "chapters/front-door";
const START = "docs/functions/raftnode-start";
const LAPTOP = { viewport: { width: 1366, height: 768 } };

// A hop is [the name, a text on its line, the row of the card or else the card's main link].
const PUT = [
  ["raftRequest", "s.raftRequest("],
  ["processInternalRaftRequestOnce", "s.processInternalRaftRequestOnce("],
  ["Propose", "s.r.Propose(", "node.Propose"],
  ["stepWait", "n.stepWait("],
  ["stepWithWaitOption", "n.stepWithWaitOption("],
  ["propc", "ch := n.propc", "node.run"],
];
const SAVE = [
  ["Save", "r.storage.Save(", "storage.Save"],
  ["Save", "st.w.Save("],
  ["sync", "w.sync()"],
];

const isFocused = (element) => element.evaluate((one) => one === document.activeElement);
const inPane = (page, hasText) => page.locator(".pane .etcd-line", { hasText }).first();
const isInView = (element) => {
  const { left, top, width, height } = element.getClientRects()[0];
  return element.contains(document.elementFromPoint(left + width / 2, top + height / 2));
};

/** Waits for the code to which the address leads, and returns the first such name in it. */
async function nameAhead(page, text, line) {
  const place = new URL(page.url()).searchParams.get("etcd");
  const [path, first] = place?.split(":") ?? [];
  if (place) await page.locator(`.etcd-code[aria-label="${path}"] .is-marked`).first().waitFor();
  const rows = page.locator(`${place ? ".pane" : "article"} .etcd-line`, { hasText: line });
  const numbers = await rows.evaluateAll((all) => all.map((row) => Number(row.dataset.n)));
  const row = rows.nth(numbers.findIndex((number) => number >= (parseInt(first) || 0)));
  return row.getByText(text, { exact: true }).last();
}

async function pressUntil(page, key, element) {
  for (let count = 0; count < 300; count += 1) {
    await page.keyboard.press(key);
    if (await isFocused(element)) return;
  }
  throw new Error(`${key} does not reach ${await element.textContent()}`);
}

// Each way of using the page opens a name's card, and then follows one of its links.
const HANDS = {
  mouse: { open: (_page, name) => name.click(), follow: (_page, link) => link.click() },
  phone: { open: (_page, name) => name.tap(), follow: (_page, link) => link.tap() },
  keyboard: {
    async open(page, name) {
      const listing = await name.evaluateHandle((one) => one.closest("[role=group]"));
      if (!(await isFocused(listing))) await pressUntil(page, "Tab", listing);
      await pressUntil(page, "ArrowRight", name);
    },
    async follow(page, link) {
      await link.waitFor();
      await pressUntil(page, "ArrowDown", link);
      await page.keyboard.press("Enter");
    },
  },
};

/** Follows the hops, calls `arrived`, and goes Back to each name. */
async function travel(page, hand, hops, arrived) {
  const left = [];
  for (const [text, line, row] of hops) {
    const name = await nameAhead(page, text, line);
    await name.evaluate((one) => one.scrollIntoView({ block: "center", behavior: "instant" }));
    await hand.open(page, name);
    const card = page.locator(`${CARD}[aria-label="${text}"]`);
    const link = card.locator(row ? `a:has(> code:text-is("${row}"))` : ".name-link");
    const { x, y, width, height } = await card.boundingBox();
    const window = page.viewportSize();
    ok(x >= 0 && y >= 0 && x + width <= window.width && y + height <= window.height, text);
    left.push({ text, line, url: page.url(), y: (await name.boundingBox()).y });
    const moved = page.waitForURL((url) => url.href !== left.at(-1).url);
    await Promise.all([moved, hand.follow(page, link)]);
  }
  await arrived();
  for (const { text, line, url, y } of left.reverse()) {
    await page.goBack();
    equal(page.url(), url);
    const name = page.locator(".etcd-line", { hasText: line }).locator(".x-name:focus");
    equal(await name.textContent(), text);
    const now = (await name.boundingBox()).y;
    ok(Math.abs(now - y) < 3, `Back moves ${text} from ${y} to ${now}`);
    ok(await name.evaluate(isInView), `${text} is covered after Back`);
  }
}

async function followPut({ page }, edition, hand) {
  const path = "server/etcdserver/v3_server.go";
  await page.goto(`${root}${edition}${DOOR}.html?etcd=${path}`);
  const first = await inPane(page, "EtcdServer) Put(").getAttribute("data-n");
  await page.goto(`${root}${edition}${DOOR}.html?etcd=${path}:${first}`);
  await travel(page, hand, PUT, async () => {
    await page.locator(".pane .is-marked", { hasText: "n.propc" }).waitFor();
    match(await page.textContent(".etcd-part:has(.is-marked) b"), /^node\.run/);
    const receiving = page.locator(".etcd-part", { hasText: "case pm := <-propc" });
    ok(await receiving.locator("b").first().evaluate(isInView), "the receiving branch is hidden");
  });
}

async function followSave({ page, go }, edition, hand) {
  await go(edition + START);
  await travel(page, hand, SAVE, async () => {
    const name = await nameAhead(page, "sync", "WAL) sync(");
    equal(await name.textContent(), "sync");
    ok(page.url().startsWith(root + edition), page.url());
  });
}

for (const edition of ["", "zh/"].filter((folder) => existsSync(`${site}/${folder}chapters`)))
  for (const [name, hand] of Object.entries(HANDS)) {
    const device = name === "phone" ? PHONE : LAPTOP;
    const put = (given) => followPut(given, edition, hand);
    const save = (given) => followSave(given, edition, hand);
    await visit(`${edition}${name}: from EtcdServer.Put to node.run, and Back`, put, device);
    await visit(`${edition}${name}: from raftNode.start to WAL.sync, and Back`, save, device);
  }

/** Opens node.go in the pane. Returns a function that opens the card of a name on a line. */
async function cardsOfNode(page) {
  await page.goto(`${root}${DOOR}.html?etcd=node.go`);
  return async (text, line) => {
    await page.keyboard.press("Tab"); // closes the previous card
    await inPane(page, line).getByText(text, { exact: true }).last().click();
    return page.locator(`${CARD}[aria-label="${text}"]`);
  };
}

await visit(
  "a card has a signature, our sentence, and what a name stands for",
  async ({ page }) => {
    const open = await cardsOfNode(page);
    const code = async (card) => (await card.locator("pre").innerText()).trim();
    match(await code(await open("stepWait", "n.stepWait(")), /^func .*stepWait\(.*\) error$/);
    const explained = await open("stepWithWaitOption", "n.stepWithWaitOption(");
    match(await explained.locator(".highlight + p").innerText(), /^(?:(?!\. ).)+\.$/);
    match(await (await open("GetType", ".GetType()")).innerText(), /^Message\.Type .*getter/s);
    match(
      await (await open("MsgProp", /[ .]MsgProp\b.*[,}]/)).innerText(),
      /^MessageType_.*alias/s,
    );
    const method = await open("Propose", "node) Propose(");
    match(await method.innerText(), /Implements\s+Node\.Propose.*through an interface/s);
  },
);

await visit("a long list of uses is folded, and marks assignments", async ({ page }) => {
  const card = await (await cardsOfNode(page))("lead", /\b[nr]\.lead\b/);
  equal(await card.locator("li:visible").count(), 5);
  match(await card.locator("ul").first().innerText(), /\d \(assigned\)/);
  match(await card.innerText(), /without tests.*through a pointer/s);
  const rows = await card.locator("li code").allTextContents();
  ok(rows.indexOf("node.run") < rows.findIndex((row) => /^(read0|getBasicStatus)$/.test(row)));
  await card.locator("summary").click();
  equal(await card.locator("li:visible").count(), await card.locator("li").count());
});

await visit("names are calm, Tab passes them, and data loads on demand", async ({ page, go }) => {
  const requests = [];
  page.on("request", (request) => requests.push(request.url()));
  await go(START);
  const name = await nameAhead(page, ...SAVE[0].slice(0, 2));
  const line = () => name.evaluate((one) => getComputedStyle(one).textDecorationLine);
  equal(await line(), "none");
  doesNotMatch(requests.join(), /_static\/etcd/);
  await name.click();
  await page.locator(CARD).waitFor();
  equal(await line(), "underline");
  equal(await page.locator(".pane").count(), 0);
  await page.locator(`${CARD} .name-link`).focus();
  await page.keyboard.press("Tab");
  equal(await page.locator(`${CARD}, .x-name:focus`).count(), 0);
});

await visit("the mouse opens a card by moving, and not by resting", async ({ page, go }) => {
  await go(START);
  const name = await nameAhead(page, ...SAVE[0].slice(0, 2));
  await page.evaluate(() => document.fonts.ready);
  await name.evaluate((one) => one.scrollIntoView({ block: "center", behavior: "instant" }));
  const { x, y } = await name.boundingBox();
  await page.mouse.move(x + 5, y + 5 - 100);
  await page.mouse.wheel(0, 100);
  await page.locator(".x-name:hover").waitFor();
  await page.waitForTimeout(1500);
  equal(await page.locator(`${CARD}[aria-label=Save]`).count(), 0);
  await page.mouse.move(2, 2);
  await name.hover();
  await page.locator(`${CARD}[aria-label=Save]`).waitFor();
});

await visit("a name in a chapter's excerpt opens its card", async ({ page, go }) => {
  await go(DOOR);
  await page.locator(".x-etcd .x-name:text-is('propc'):visible").first().click();
  match(await page.innerText(`${CARD} pre`), /^propc +chan/);
});

await visit("a card whose file is missing says so, and keeps the link", async ({ page, go }) => {
  await go(START);
  const name = await nameAhead(page, ...SAVE[0].slice(0, 2));
  await name.evaluate((one) => (one.dataset.go = "missing.go:1:0"));
  await name.click();
  match(await page.innerText(CARD), /could not be loaded/);
  match(await page.getAttribute(`${CARD} a`, "href"), /storage\.go#L/);
});

// An element with the prompt's classes stands for a running cluster, as in etcd_source.mjs.
await visit("beside a cluster, a card opens a page in a new tab", async ({ page, context }) => {
  const open = await cardsOfNode(page);
  await page.evaluate(() => {
    document.body.insertAdjacentHTML("beforeend", '<div class="cluster prompt"></div>');
  });
  const link = (await open("stepWithWaitOption", "n.stepWithWaitOption(")).locator(".name-link");
  const [tab] = await Promise.all([context.waitForEvent("page"), link.click()]);
  await tab.waitForURL(/docs\/functions\//);
  await (await open("propc", "ch := n.propc")).locator(".name-link").click();
  await page.locator(".pane .is-marked", { hasText: /propc +chan/ }).waitFor();
  equal(await page.locator(".prompt").count(), 1);
  equal(context.pages().length, 2);
});

const plainLinks = async ({ page, go }) => {
  await go(START);
  const name = page
    .locator(".etcd-line", { hasText: SAVE[0][1] })
    .getByRole("link", { name: "Save" });
  match(await name.getAttribute("href"), /^https:.*storage\.go#L\d+$/);
};
await visit("without JavaScript, a name is a link", plainLinks, { javaScriptEnabled: false });

for (const colorScheme of ["light", "dark"]) {
  const accessible = async ({ page }) => {
    await (await (await cardsOfNode(page))("lead", /\b[nr]\.lead\b/)).waitFor();
    equal(await axe(page, `:is(${CARD}, .etcd-line:has([aria-describedby]))`), "");
  };
  await visit(`axe accepts the ${colorScheme} card`, accessible, { colorScheme });
}

await end();
