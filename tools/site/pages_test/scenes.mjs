// Scenes in a real browser: what every page's are asked, and the recordings and the playground in
// particular.

import { checkBefore } from "./before.mjs";
import { checkBroken } from "./broken.mjs";
import { resize } from "./driver.mjs";
import { hasProduct } from "./manifest.mjs";
import { checkPlayground } from "./playground.mjs";
import { moves } from "./still.mjs";

const RECORDED = "chapters/channels.html"; // threads
const NODES = "chapters/what-is-committed.html"; // nodes, with logs and crashes
const OF_THE_NODE = /\/(core\.wasm|(core|live|session|run|picture|drawn|actions)\.js\?.*)$/;

const position = (scene) =>
  scene.locator("input[type=range]").evaluate((range) => [Number(range.value), Number(range.max)]);

/** The first scene of a page, awake. */
async function awake(opened) {
  const scene = opened.page.locator("raft-scene").first();
  await scene.scrollIntoViewIfNeeded();
  await opened.page.waitForSelector("raft-scene.alive");
  return scene;
}

/** All scenes of a page come to life, and none complains. */
export async function enlivened(opened) {
  const scenes = opened.page.locator("raft-scene");
  const dull = [];
  for (let i = 0; i < (await scenes.count()); i += 1) {
    // A scene in a closed fold starts only when the reader opens the fold.
    await scenes.nth(i).evaluate((scene) => scene.closest("details")?.setAttribute("open", ""));
    await scenes.nth(i).scrollIntoViewIfNeeded();
    const name = await scenes.nth(i).getAttribute("name");
    const lives = await opened.page
      .waitForFunction(
        (n) => document.querySelectorAll("raft-scene")[n].matches(".alive, .still"),
        i,
      )
      .catch(() => null);
    if (!lives || !(await scenes.nth(i).evaluate((scene) => scene.classList.contains("alive"))))
      dull.push(`${name} does not play`);
  }
  return dull;
}

/** On a page without scripts: the scenes that have no picture. */
export const unpictured = (page) =>
  page
    .locator("raft-scene")
    .evaluateAll((scenes) =>
      scenes
        .filter(
          (scene) =>
            ![...scene.querySelectorAll("svg .ev")].some(
              (row) => row.getBoundingClientRect().height,
            ),
        )
        .map((scene) => `${scene.getAttribute("name")} has no picture without scripts`),
    );

/**
 * A recording, by keyboard alone, from its question to its end; then what is wrong with it, or
 * nothing.
 */
async function byKeyboard(opened, scene) {
  const { page } = opened;
  await scene.locator(".play-answer").focus();
  await page.keyboard.type("the sender");
  await page.keyboard.press("Enter"); // the rest is there at once: this reader asks for less motion
  await scene.locator("input[type=range]").focus();
  await page.keyboard.press("Home");
  await page.keyboard.press("Shift+Tab"); // Step: Back is off at the beginning
  const [before, length] = await position(scene);
  for (let i = before; i < length; i += 1) {
    await page.keyboard.press("Enter"); // Step
    const [now] = await position(scene);
    const shown = await scene.locator("svg:visible .ev:visible").count();
    if (now !== i + 1 || shown !== now) return `step ${i + 1} leads to ${now}, with ${shown} rows`;
  }
  const said = await scene.locator(".play-now").innerText();
  const told = await opened.page
    .locator("details.transcript")
    .first()
    .locator("li")
    .last()
    .innerText()
    .catch(() => "");
  if (told && !said.endsWith(told)) return `at the end it says: ${said}`;
  await scene.locator(".ev[tabindex='0']:visible").focus();
  await page.keyboard.press("ArrowUp");
  await page.keyboard.press("Enter");
  if (!(await scene.locator(".play-details").innerText()).startsWith(`${length - 1}. `))
    return "Enter on a row does not tell it";
  const answer = page.locator("figure.scene").first().locator("details.answer");
  if (
    !(await answer.evaluate(
      (fold) => fold.open && fold.textContent.includes("You said: the sender"),
    ))
  )
    return "the two answers are not side by side";
  return "";
}

async function checkRecordings({ check, open, axe, sideways, browser, root }) {
  await check("player: a page with recordings loads nothing of the node", async () => {
    const opened = await open("docs/glossary.html"); // a first page, for the listeners
    const asked = [];
    opened.page.on("request", (request) => asked.push(request.url()));
    await opened.page.goto(`${root}${RECORDED}`);
    await awake(opened);
    await opened.close();
    const wrong = asked.filter((url) => OF_THE_NODE.test(url));
    return wrong.length
      ? `it asks for ${wrong[0]}`
      : asked.some((url) => url.includes("/recorded.js?"))
        ? ""
        : "it does not ask for recorded.js";
  });

  for (const width of [1280, 390]) {
    await check(`player: nothing moves when a recording comes, ${width} px`, () =>
      moves(browser, { address: root + RECORDED, needs: "**/scenes/rendezvous.json", width }),
    );
  }

  for (const theme of ["light", "dark"]) {
    await check(`player: a recording by keyboard to its end, ${theme}`, async () => {
      const opened = await open(RECORDED, { theme });
      await opened.page.evaluate((chosen) => {
        document.body.dataset.theme = chosen;
      }, theme);
      const scene = await awake(opened);
      const why = await byKeyboard(opened, scene);
      const wide = await axe(opened.page, "raft-scene");
      await resize(opened.page, 390, 844);
      const rows = await scene.locator("svg:visible .ev:visible").count();
      const narrow = (await sideways(opened.page)) || (await axe(opened.page, "raft-scene"));
      await opened.close();
      return [
        ...opened.complaints,
        why,
        wide,
        narrow && `at 390 px: ${narrow}`,
        rows ? "" : "the narrow picture is empty",
      ]
        .filter(Boolean)
        .join("; ");
    });
  }

  await check("player: readers say which thread goes on, and a link keeps it", async () => {
    const opened = await open(`${RECORDED}#play=rendezvous&at=0`);
    const scene = await awake(opened);
    if (!(await hasProduct(root, "threads"))) {
      await opened.close();
      return ""; // its program is not built here
    }
    const next = scene.locator("[aria-label='Who goes on']");
    const now = () => scene.locator(".play-now").innerText();
    await next.getByRole("button", { name: "receiver" }).click();
    await next.getByRole("button", { name: "As in the book" }).waitFor();
    const first = await now();
    await scene.getByRole("button", { name: "Copy a link to this" }).click();
    const address = opened.page.url();
    await next.getByRole("button", { name: "As in the book" }).click();
    await opened.page.waitForFunction(
      () => !document.querySelector("[aria-label='Who goes on']").innerText.includes("As in"),
    );
    const [at] = await position(scene);
    await opened.close();
    return [
      ...opened.complaints,
      /receiver calls recv\(\)$/.test(first) ? "" : `the receiver goes on, and ${first}`,
      /do=receiver/.test(address) ? "" : `the link is ${address}`,
      at === 0 ? "" : `the book's own order begins at ${at}`,
    ]
      .filter(Boolean)
      .join("; ");
  });

  await check("player: a shared link opens the fold around its scene", async () => {
    const opened = await open("chapters/elections.html#play=lost_vote&at=8");
    await opened.page.waitForSelector("details[open] raft-scene[name=lost_vote] .play-node");
    await opened.close();
    return opened.complaints.join("; ");
  });

  await check("player: a recording shows its nodes, and a link leads to an event", async () => {
    const opened = await open(`${NODES}#play=figure_8_overwritten&at=16`);
    await opened.page.waitForSelector(".play-node");
    const scene = opened.page.locator("raft-scene").first();
    const cards = await scene.locator(".cluster-card").allInnerTexts();
    await scene.locator(".play-node").first().click();
    const details = await scene.locator(".play-details").innerText();
    const [at] = await position(scene);
    const line = await scene.innerText();
    await opened.close();
    if (at !== 16) return `the link leads to ${at}`;
    if (!/^\s*S1\s+leader, term 4/.test(cards[0]) || !/down/.test(cards[4]))
      return `the cards say ${cards[0]} and ${cards[4]}`;
    return [
      ...opened.complaints,
      details.includes("3/t4") ? "" : "its log is not told",
      line.includes("./book scene figure_8_overwritten") ? "" : "it does not say how to run it",
    ]
      .filter(Boolean)
      .join("; ");
  });

  const bad = {
    "that is missing": { status: 404, body: "" },
    "that is no JSON": { status: 200, body: "<html>" },
    "of another picture": { status: 200, body: '{"lanes": [], "events": []}' },
  };
  for (const [which, answer] of Object.entries(bad)) {
    await check(`player: with a trace ${which} the picture stays`, async () => {
      const page = await browser.newPage();
      const errors = [];
      const warnings = [];
      page.on("pageerror", (error) => errors.push(error.message));
      page.on("console", (message) => {
        if (message.type() === "warning") warnings.push(message.text());
      });
      await page.route("**/scenes/rendezvous.json", (route) =>
        route.fulfill({ ...answer, contentType: "application/json" }),
      );
      await page.goto(root + RECORDED);
      await page.locator("raft-scene").first().scrollIntoViewIfNeeded();
      await page.waitForSelector("raft-scene.still");
      const rows = await page
        .locator("raft-scene")
        .first()
        .locator("svg:visible .ev:visible")
        .count();
      await page.close();
      return [
        ...errors,
        rows ? "" : "the picture is gone",
        warnings.some((w) => w.startsWith("this scene can't be played here"))
          ? ""
          : "nothing is said",
      ]
        .filter(Boolean)
        .join("; ");
    });
  }
}

export async function checkScenes(tools) {
  await checkBefore(tools);
  await checkRecordings(tools);
  await checkPlayground(tools);
  await checkBroken(tools);
}
