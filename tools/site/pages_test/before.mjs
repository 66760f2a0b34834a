// Tests what a scene shows before it plays, and that playing it does not shift the page's layout.

const PAGES = { "a recording": "chapters/channels.html", "on the node": "chapters/elections.html" };
const UNFOLDED = "raft-scene:not(details:not([open]) *)";

/** Collects the visible and the screen-reader content of each scene on a page. */
const contentsOf = (page) =>
  page.locator(`figure.scene:has(${UNFOLDED})`).evaluateAll((figures) =>
    figures.map((figure) => {
      const seen = (element) =>
        element.getClientRects().length > 0 && getComputedStyle(element).visibility === "visible";
      const scene = figure.querySelector("raft-scene");
      const whole = scene.querySelector(".scene-view:not(.scene-now) desc");
      const pictures = [...scene.querySelectorAll("svg.st")].filter(seen);
      return {
        name: scene.getAttribute("name"),
        until: scene.getAttribute("until"),
        lines: figure.querySelectorAll("details.transcript li").length,
        rows: [...scene.querySelectorAll("svg.st .ev[data-seq]")].filter(seen).length,
        title: seen(figure.querySelector(".scene-title")),
        described: pictures.some(
          (picture) =>
            picture.hasAttribute("aria-describedby") &&
            picture.querySelector("desc").textContent === whole.textContent,
        ),
      };
    }),
  );

/** Waits until every unfolded scene on a page has its player. */
async function startPlayers(page) {
  const scenes = page.locator(UNFOLDED);
  for (let i = 0; i < (await scenes.count()); i += 1) {
    await scenes.nth(i).scrollIntoViewIfNeeded();
    await page.waitForFunction(
      ([selector, n]) => document.querySelectorAll(selector)[n].matches(".alive"),
      [UNFOLDED, i],
    );
  }
}

/** Returns the problems of scenes that should hide their outcome. */
const early = (scenes) =>
  scenes
    .filter(({ until }) => until !== null)
    .filter(({ until, rows, title, described }) => rows !== Number(until) || title || described)
    .map((scene) => `before playing, the scene reveals ${JSON.stringify(scene)}`);

/** Returns the problems of scenes that should show the whole run. */
const partial = (scenes) =>
  scenes
    .filter(({ lines, rows, title }) => rows !== lines || !title)
    .map((scene) => `the scene shows only ${JSON.stringify(scene)}`);

/** Plays the whole run, and returns how much the scene's height changed. */
const movedBy = (scene) =>
  scene.evaluate((element) => {
    const before = element.offsetHeight;
    const named = (words) =>
      [...element.querySelectorAll("button")].find((each) => each.textContent === words);
    named("Play").click();
    const heights = [element.offsetHeight];
    named("Pause").click();
    const range = element.querySelector("input[type=range]");
    for (let at = 0; at <= Number(range.max); at += 1) {
      range.value = at;
      range.dispatchEvent(new Event("input"));
      heights.push(element.offsetHeight);
    }
    return Math.max(...heights.map((height) => Math.abs(height - before)));
  });

/** Whether an element is inside the window, and not scrolled out of the picture's box. */
const isInSight = (element) => {
  const { top, bottom } = element.getBoundingClientRect();
  const box = element.closest(".play-view").getBoundingClientRect();
  return top >= Math.max(0, box.top) - 1 && bottom <= Math.min(innerHeight, box.bottom) + 1;
};

/** Presses a button of a long scene while only the buttons are on the screen. */
async function showsRows({ open }, button, selector) {
  const { page, close } = await open("chapters/what-is-committed.html", { view: "chart" });
  const scene = page.locator("raft-scene[name=figure_8_overwritten]");
  await scene.scrollIntoViewIfNeeded();
  const pressed = scene.getByRole("button", { name: button, exact: true });
  await pressed.evaluate((element) => element.scrollIntoView({ block: "end" }));
  await pressed.click();
  const wanted = selector(await scene.getAttribute("until"));
  const isSeen = await scene.locator(`${wanted}:visible`).first().evaluate(isInSight);
  await close();
  return isSeen ? "" : `${wanted} is out of sight`;
}

export async function checkBefore({ check, open, browser, root }) {
  await check(
    "player: the cluster stops at the question, and the chart is remembered",
    async () => {
      const { page, complaints, close } = await open(PAGES["on the node"]);
      await startPlayers(page);
      const scene = page.locator("raft-scene").first();
      const views = async () =>
        String([
          await scene.locator(".cluster").isVisible(),
          await scene.locator(".play-view").isVisible(),
        ]);
      const lines = String(await scene.locator(".play-story li").count());
      const [until, first] = [await scene.getAttribute("until"), await views()];
      await scene.getByRole("button", { name: "Message chart" }).click();
      await page.reload();
      await startPlayers(page);
      const second = await views();
      await close();
      if (lines !== until) return `the story has ${lines} lines, and the question ${until}`;
      if (first !== "true,false" || second !== "false,true") return `it shows ${first}; ${second}`;
      return complaints.join("; ");
    },
  );
  await check("player: Play scrolls the picture into sight", () =>
    showsRows({ open }, "Play", () => ".play-view"),
  );
  await check("player: Show the rest keeps the question's row in sight", () =>
    showsRows({ open }, "Show the rest", (row) => `.play-view .ev[data-seq="${row}"]`),
  );

  for (const [kind, path] of Object.entries(PAGES)) {
    await check(
      `player: before playing, a scene shows only up to its question, ${kind}`,
      async () => {
        const opened = await open(path, { view: "chart" });
        const asleep = early(await contentsOf(opened.page));
        await startPlayers(opened.page);
        const awake = early(await contentsOf(opened.page));
        await opened.page.emulateMedia({ media: "print" });
        const printed = partial(await contentsOf(opened.page));
        await opened.close();
        return [
          ...opened.complaints,
          ...asleep,
          ...awake,
          ...printed.map((why) => `printed, ${why}`),
        ]
          .filter(Boolean)
          .join("; ");
      },
    );

    for (const width of [1280, 390]) {
      await check(
        `player: nothing below a scene moves when it plays, ${kind}, ${width} px`,
        async () => {
          const opened = await open(path, { width });
          await startPlayers(opened.page);
          const moved = [];
          for (const scene of await opened.page.locator(UNFOLDED).all())
            moved.push(await movedBy(scene));
          await opened.close();
          return Math.max(...moved) <= 2 ? "" : `by ${moved.join(", ")} px`;
        },
      );
    }
  }

  await check("player: without scripts, or without the player, a scene is complete", async () => {
    const plain = await open(PAGES["on the node"], { javaScriptEnabled: false });
    const bare = partial(await contentsOf(plain.page));
    await plain.close();
    const page = await browser.newPage();
    await page.route("**/play/start.js*", (route) => route.abort());
    await page.goto(root + PAGES["on the node"]);
    const left = partial(await contentsOf(page));
    await page.close();
    return [...bare, ...left].join("; ");
  });

  await check("player: with reduced motion, the rest is shown at once", async () => {
    const opened = await open(PAGES["a recording"]);
    await startPlayers(opened.page);
    const scene = opened.page.locator("raft-scene").first();
    await scene.locator(".play-main").click();
    const [range, words] = [
      scene.locator("input[type=range]"),
      scene.locator(".play-bar .play-main"),
    ];
    const [at, end] = await range.evaluate((each) => [each.value, each.max]);
    const caption = await words.innerText();
    await opened.close();
    return at === end && caption === "Play"
      ? ""
      : `the position is ${at} of ${end}, with the text ${caption}`;
  });
}
