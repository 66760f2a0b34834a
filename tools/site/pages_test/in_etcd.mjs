// Tests the blocks "In etcd" in the small book of test_in_etcd.py: node in_etcd.mjs SITE [WORD…]
import { equal, match, ok } from "node:assert/strict";
import { pathToFileURL } from "node:url";
import { axe } from "./axe.mjs";
import { drive } from "./driver.mjs";
import { PHONE, visitor } from "./visitor.mjs";

const [site, ...wanted] = process.argv.slice(2);
const { browser, check, end } = await drive(wanted);
const root = `${pathToFileURL(site).href}/chapters/`;
const visit = visitor({ check, browser, root });
const DOOR = "front-door";
const SWITCH = ".in-etcd-switch input";

const states = (page) =>
  page.$$eval(".b-in-etcd", (all) => all.map(({ open }) => (open ? "open" : "closed")).join(" "));
const follow = (page, route) =>
  page.evaluate((name) => globalThis.BOOK_PROGRESS.update((all) => (all.route = name)), route);
const topOf = async (locator) => {
  await locator.evaluate(() => document.fonts.ready.then(() => new Promise(requestAnimationFrame)));
  return (await locator.boundingBox()).y;
};

async function stays(locator, action) {
  const before = await topOf(locator);
  await action();
  const moved = (await topOf(locator)) - before;
  ok(Math.abs(moved) < 2, `${action} moves the text by ${moved} px`);
}

await visit("the route sets the default, and the reader's choice wins", async ({ page, go }) => {
  await go(DOOR);
  equal(await states(page), "open open");
  for (const colorScheme of ["light", "dark"]) {
    await page.emulateMedia({ colorScheme });
    equal(await axe(page, "#step-1-send"), "");
  }
  await follow(page, "learn");
  equal(await states(page), "closed closed");
  await page.getByRole("button", { name: "Open all" }).first().click();
  await go("log");
  equal(await page.locator(SWITCH).count(), 0);
  await go(DOOR);
  equal(await states(page), "open open");
  ok(await page.locator(SWITCH).isChecked());
});

await visit("the switch works without storage", async ({ page, go }) => {
  await page.addInitScript(() => {
    for (const name of ["localStorage", "sessionStorage"])
      Object.defineProperty(globalThis, name, { value: { getItem: () => null, removeItem() {} } });
  });
  await go(DOOR);
  await page.locator(SWITCH).uncheck();
  equal(await states(page), "closed closed");
});

await visit("the reading position stays", async ({ page, go }) => {
  await go(`${DOOR}#summary`);
  await page.addStyleTag({ content: "* { overflow-anchor: none }" });
  const heading = page.locator("#summary h2");
  await stays(heading, () => page.locator(SWITCH).uncheck());
  await stays(heading, () => go("log").then(() => go(`${DOOR}#summary`)));
  const button = page.locator(".in-etcd-all button").last();
  await button.scrollIntoViewIfNeeded();
  await stays(button, () => button.click());
  await page.locator(".b-in-etcd > summary").first().click();
  await heading.scrollIntoViewIfNeeded();
  await stays(heading, () => page.reload());
  await stays(heading, () => go("log").then(() => page.goBack()));
  equal(await states(page), "closed open");
});

await visit("a link, a search result or a tour opens only its block", async ({ page, go }) => {
  await go(DOOR);
  await page.locator(SWITCH).uncheck();
  ok(await page.locator("#call-path h2").isHidden(), "a heading stands above a closed block");
  ok(await page.locator("#step-1-send h2").isVisible());
  await page.getByRole("link", { name: "the call path", exact: true }).click();
  await page.locator(".b-walk").waitFor();
  ok(await page.locator("#call-path h2").isVisible());
  for (const [suffix, expected] of [
    ["#step-1-send", "closed closed"],
    ["#former-anchor", "open closed"],
    ["#call-path", "closed open"],
    ["#former-heading", "closed open"],
    ["?in-etcd#step-1-send", "open closed"],
    ["?passage=The+function+stepWait#step-1-send", "open closed"],
    ["?etcd=node.go:9#step-1-send", "open closed"],
    ["#walk-1-step-1", "closed open"],
  ]) {
    await go("log");
    await page.goto(`${root}${DOOR}.html${suffix}`);
    equal(`${suffix} ${await states(page)}`, `${suffix} ${expected}`);
    equal(await page.locator(".pane").isVisible(), /etcd=|walk/.test(suffix));
  }
  await page.locator("#call-path summary").click();
  await page.getByRole("button", { name: "Next" }).click();
  equal(await states(page), "closed open");
});

await visit("For reference closes with the blocks, and a link opens it", async ({ page, go }) => {
  const isOpen = () => page.getByText("The disk is slow.").isVisible();
  await go("storage");
  ok(await isOpen());
  equal(await axe(page, "article"), "");
  await page.locator(SWITCH).uncheck();
  ok(!(await isOpen()));
  for (const [suffix, expected] of [
    ["#exercises", false],
    ["#symptoms", true],
    ["?passage=The+disk+is+slow#symptoms", true],
    ["#call-path", true],
  ]) {
    await go("log");
    await page.goto(`${root}storage.html${suffix}`);
    equal(`${suffix} ${await isOpen()}`, `${suffix} ${expected}`);
  }
  equal(await states(page), "closed open");
});

await visit("a tour's step is in view after Back, and after Previous", async ({ page, go }) => {
  const step = page.locator(".etcd-current");
  const note = page.locator(".etcd-note a[href$='#exercises']"); // opens that section's block
  async function followNoteAndReturn() {
    const address = page.url();
    await note.click();
    await page.waitForURL(/#exercises$/);
    await page.goBack();
    await page.waitForURL(address);
    await page.evaluate(() => new Promise((done) => setTimeout(done, 200)));
  }
  await go("storage");
  await page.locator(SWITCH).uncheck();
  await page.getByText("For reference").click();
  await page.locator("#call-path summary").click();
  await page.locator(".etcd-start").click();
  await page.getByRole("button", { name: "Next" }).click();
  await stays(step, followNoteAndReturn);

  // A note within the page keeps the document. After another page, Back undoes this style.
  await note.evaluate(
    (link, other) => (link.pathname = link.pathname.replace("storage", other)),
    DOOR,
  );
  await page.addStyleTag({ content: "#exercises p { display: none }" });
  await followNoteAndReturn();
  const top = await topOf(step);
  ok(top >= 0 && top < page.viewportSize().height, `the step is at ${top} px`);

  await page.getByText("For reference").click();
  await page.getByRole("button", { name: "Previous" }).click();
  ok(await step.isVisible(), "the step is in a closed block");
});

await visit("printing shows closed blocks", async ({ page, go }) => {
  await go(DOOR);
  await page.locator(SWITCH).uncheck();
  await page.evaluate(() => dispatchEvent(new Event("beforeprint")));
  equal(await states(page), "open open");
});

await visit(
  "a phone without scripts shows the blocks at full width",
  async ({ page, go }) => {
    await go(DOOR);
    const width = async (selector) => (await page.locator(selector).boundingBox()).width;
    ok((await width(".x-etcd")) > 385 && (await width(".b-walk")) >= (await width("#summary")));
    equal(await page.evaluate(() => document.documentElement.scrollWidth), 390);
    ok(await page.locator(SWITCH).isHidden());
  },
  { ...PHONE, javaScriptEnabled: false },
);

await visit("an invariant of another chapter shows its statement", async ({ page, go }) => {
  await go(DOOR);
  await page.getByRole("link", { name: "INV-LOG-1" }).focus();
  match(await page.locator(".term-popup").innerText(), /^INV-LOG-1\s+A vector<Entry> has no gap/);
  await page.getByRole("link", { name: "Go to the invariant" }).click();
  await page.waitForURL(`${root}log.html#inv-log-1`);
});

await end();
