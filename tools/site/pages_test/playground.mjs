// The cluster without a story, in a real browser.
import { readFileSync } from "node:fs";
import { hasProduct } from "./manifest.mjs";

const PLAYGROUND = "docs/playground.html";

/** What is wrong when a reader crashes the leader at its card, or nothing. */
async function succeeds(open, how) {
  const opened = await open(PLAYGROUND, how);
  const { page } = opened;
  await page.clock.install();
  await page.getByRole("button", { name: "Let time pass" }).click();
  const crash = page.getByRole("button", { name: "Crash node 1" });
  await crash.evaluate((button) => button.scrollIntoView({ block: "center" }));
  const inSight = await page.evaluate(() => {
    const seen = (element) => {
      const { top, bottom } = element.getBoundingClientRect();
      return Math.min(bottom, innerHeight) - Math.max(top, 0);
    };
    const buttons = [...document.querySelectorAll(".play-at button")];
    return {
      picture: seen(document.querySelector(".cluster")),
      least: Math.min(...buttons.map((button) => button.offsetHeight)),
    };
  });
  // Time now passes only in runFor. After a long jump, the player would pause for an absent reader.
  await page.clock.pauseAt(Date.now() + 20_000);
  await crash.click();
  const leader = page.locator(".cluster-card", { hasText: /leader/ });
  let seconds = 0; // on the page's clock
  do {
    await page.clock.runFor(250);
    seconds += 0.25;
  } while (seconds < 10 && !(await leader.count()));
  const told = await page.locator(".play-aloud").innerText();
  await opened.close();
  return [
    ...opened.complaints,
    seconds < 10 ? "" : "no node leads after ten seconds",
    /^Node [23] leads in term \d+\.$/.test(told) ? "" : `it is told: ${told}`,
    inSight.picture > 200 ? "" : `${inSight.picture} px of the picture are in sight`,
    inSight.least >= 32 ? "" : `a button is ${inSight.least} px high`,
  ]
    .filter(Boolean)
    .join("; ");
}

export async function checkPlayground({ check, open, axe, sideways, browser, root }) {
  if (!(await hasProduct(root, "node"))) return;

  for (const width of [1280, 390]) {
    await check(
      `player: the playground is there at once, and nothing moves, ${width} px`,
      async () => {
        const page = await browser.newPage({ viewport: { width, height: 900 } });
        await page.goto(root + PLAYGROUND);
        await page.waitForSelector("raft-scene .play-panel[open]");
        const shift = await page.evaluate(
          () =>
            new Promise((done) => {
              let sum = 0;
              new PerformanceObserver((list) => {
                for (const entry of list.getEntries()) sum += entry.value;
              }).observe({ type: "layout-shift", buffered: true });
              setTimeout(() => done(sum), 500);
            }),
        );
        await page.close();
        return shift <= 0.05 ? "" : `layout shift ${shift.toFixed(3)}`;
      },
    );
  }

  for (const [width, reducedMotion] of [
    [1280, "no-preference"],
    [390, "reduce"],
  ]) {
    await check(
      `player: time passes, the leader crashes, and another leads in ten seconds, ${width} px`,
      () => succeeds(open, { width, reducedMotion }),
    );
  }

  await check("player: a button at a node is pressed by keyboard while time passes", async () => {
    const opened = await open(PLAYGROUND);
    const { page } = opened;
    await page.getByRole("button", { name: "Let time pass" }).focus();
    await page.keyboard.press("Enter");
    await page.getByRole("button", { name: "Cut off node 3" }).focus();
    await page.waitForTimeout(1000);
    await page.keyboard.press("Enter");
    const held = await page.evaluate(() => document.activeElement.getAttribute("aria-label"));
    await page.getByRole("button", { name: "Pause" }).click();
    const why = await page.locator(".play-why").innerText();
    await opened.close();
    return [
      ...opened.complaints,
      held === "Reconnect node 3" ? "" : `the focus is on ${held}`,
      /^Node 3 receives no heartbeats, and waits/.test(why) ? "" : `it says: ${why}`,
    ]
      .filter(Boolean)
      .join("; ");
  });

  await check("player: links to a scene of the introduction keep their positions", async () => {
    // The first link was made when the scene's player left out MsgApp, as its chart on paper does.
    const lengths = [];
    for (const core of ["", "&core=all-messages"]) {
      const opened = await open(`docs/what-raft-is-for.html#play=intro_same_order&at=9${core}`);
      const range = opened.page.locator("[name=intro_same_order] input[type=range]");
      lengths.push(Number(await range.getAttribute("max")));
      await opened.close();
    }
    return lengths[0] === 18 && lengths[1] > 18 ? "" : `the runs have ${lengths} events`;
  });

  await check(
    "player: a beginner's story ends with Replay until the reader takes over",
    async () => {
      const { page, complaints, close } = await open("docs/what-raft-is-for.html");
      const scene = page.locator("[name=intro_partition]");
      const main = (words) => scene.locator(".play-bar .play-main", { hasText: words }).waitFor();
      await scene.scrollIntoViewIfNeeded();
      await scene.locator(".play-story", { hasText: "The partition ends" }).waitFor();
      await scene.getByRole("button", { name: "Play", exact: true }).click();
      await scene.locator("input[type=range]").press("End");
      await main("Replay");
      const why = await scene.locator(".play-why").textContent();
      const hasNote = await page.locator(".chart-note").isVisible();
      await scene.locator(".play-panel > summary").click();
      await main("Let time pass");
      await scene.getByRole("button", { name: "Message chart" }).click();
      await page.locator(".chart-note").waitFor();
      await close();
      return [...complaints, why, hasNote && "the chart is explained without a chart"]
        .filter(Boolean)
        .join("; ");
    },
  );

  await check("player: the playground's cluster is the reader's", async () => {
    const opened = await open(PLAYGROUND);
    const { page } = opened;
    await page.waitForSelector("raft-scene .play-panel[open]");
    for (const directive of ["propose 1 mine", "stabilize"]) {
      await page.locator(".play-line").fill(directive);
      await page.keyboard.press("Enter");
    }
    const cards = await page.locator(".cluster-card .is-committed").allInnerTexts();
    await page.getByLabel("Show terms").check();
    const terms = await page.locator(".cluster-card").allInnerTexts();
    const why =
      (await axe(page)) ||
      (await page.setViewportSize({ width: 390, height: 844 }), await sideways(page));
    const [download] = await Promise.all([
      page.waitForEvent("download"),
      page.getByRole("button", { name: "Save as scenario file" }).click(),
    ]);
    const text = readFileSync(await download.path(), "utf8");
    await page.getByRole("button", { name: "Copy a link to this" }).click();
    const link = page.url();
    await opened.close();
    const other = await open(link.slice(root.length));
    await other.page.locator(".play-mine li").first().waitFor();
    const mine = await other.page.locator(".play-mine li").allInnerTexts();
    await other.close();
    if (cards.join() !== "mine,mine,mine") return `the logs hold ${cards.join()}`;
    if (!terms.every((card) => card.includes("commit 12")))
      return `the cards say ${terms.join(" | ")}`;
    if (mine.join("; ") !== "propose 1 mine; stabilize")
      return `the link leads to ${mine.join("; ")}`;
    return [
      ...opened.complaints,
      ...other.complaints,
      why,
      text.includes("propose 1 mine\n----\n") ? "" : "the file lacks what was done",
    ]
      .filter(Boolean)
      .join("; ");
  });

  await check(
    "player: who presses quickly loses nothing, and who goes back hears what is gone",
    async () => {
      const opened = await open(PLAYGROUND);
      const { page } = opened;
      await page.waitForSelector("raft-scene .play-panel[open]");
      const mine = async () => (await page.locator(".play-mine li").allInnerTexts()).join("; ");
      const says = () => page.locator(".play-answered").innerText();
      await page.getByRole("button", { name: "Write apple at node 1" }).click();
      await page.getByRole("button", { name: "Let it run" }).click();
      const quick = await mine();
      await page.locator(".play-line").fill("wobble 3");
      await page.keyboard.press("Enter");
      const refused = [await says(), await mine()];
      await page.locator("input[type=range]").evaluate((range) => {
        range.value = 7;
        range.dispatchEvent(new Event("input"));
      });
      await page.locator(".play-line").fill("tick-heartbeat 1");
      await page.keyboard.press("Enter");
      const back = [await says(), await mine()];
      await opened.close();
      return [
        ...opened.complaints,
        quick === "propose 1 apple; stabilize" ? "" : `after two quick clicks there is ${quick}`,
        refused[0].startsWith("wobble 3: unknown command") && refused[1] === quick
          ? ""
          : `a word that is none: ${refused.join(" / ")}`,
        back[0].startsWith("Discarded the steps after this event: ") &&
        back[1].endsWith("tick-heartbeat 1")
          ? ""
          : `after going back: ${back.join(" / ")}`,
      ]
        .filter(Boolean)
        .join("; ");
    },
  );
}
