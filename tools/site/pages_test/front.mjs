// Tests the front page's live cluster: three nodes run, and the reader can crash the leader.
const PAGE = "index.html";
const LEADER = ".cluster-card.s-leader";

// The timeout is generous, because other checks may be compiling at the same time.
const ELECTION_MS = 40000;

/** Changes whenever the picture moves. */
const picture = (page) => page.locator("front-stage").innerHTML();

const roles = (page) => page.locator(".cluster-role").allTextContents();

/** Lists the parts of the pitch, the cards and the stage that are outside the first screen. */
const outside = (page) =>
  page.evaluate(() =>
    [...document.querySelectorAll(".pitch, .ways a, front-stage button, .cluster-legend")]
      .filter((element) => {
        const { left, right, bottom } = element.getBoundingClientRect();
        return left < 0 || right > innerWidth || bottom > innerHeight;
      })
      .map((element) => element.textContent.trim().slice(0, 30)),
  );

async function killed({ open, sideways }, [width, height]) {
  const { page, complaints, close } = await open(PAGE, { width, reducedMotion: "no-preference" });
  await page.setViewportSize({ width, height });
  const pitch = await page.locator(".pitch").innerText();
  for (const word of ["book", "etcd", "C++", "raftetcd"])
    if (!pitch.includes(word)) complaints.push(`the first screen lacks the word ${word}`);
  await page
    .waitForFunction(
      (first) => document.querySelector("front-stage").innerHTML !== first,
      await picture(page),
    )
    .catch(() => complaints.push("nothing moves"));
  const old = await page.locator(LEADER).getAttribute("data-node");
  await page.locator(`${LEADER} [data-does=power]`).click();
  await page
    .locator(`${LEADER}:not([data-node="${old}"])`)
    .waitFor({ timeout: ELECTION_MS })
    .catch(() => complaints.push(`no node leads ${ELECTION_MS} ms after the click`));
  await page.getByText("has every write").first().waitFor({ timeout: ELECTION_MS });
  const out = [
    await sideways(page),
    ...(await outside(page)).map((words) => `${words} is outside`),
  ];
  await close();
  return [...complaints, ...out].filter(Boolean).join("; ");
}

// Presses Tab until the button has the focus, and then presses Enter twice.
async function byKeyboard({ open }) {
  const { page, close } = await open(PAGE, { reducedMotion: "no-preference" });
  const words = () => page.evaluate(() => document.activeElement.textContent);
  await page.getByRole("link", { name: /^Skip to/ }).focus(); // fails if there are two
  await page.keyboard.press("Enter");
  for (let i = 0; i < 20 && (await words()) !== "Crash"; i += 1) await page.keyboard.press("Tab");
  await page.keyboard.press("Enter");
  const after = await words();
  await page.keyboard.press("Enter");
  const again = await words();
  await close();
  return after === "Restart" && again === "Crash" ? "" : `the button says ${after}, then ${again}`;
}

async function pauses({ open }) {
  const { page, close } = await open(PAGE, { reducedMotion: "no-preference" });
  await page.getByRole("button", { name: "Pause" }).click();
  await page.getByRole("button", { name: "Play" }).waitFor();
  const before = await picture(page);
  await page.waitForTimeout(500);
  const after = await picture(page);
  await close();
  return before === after ? "" : "Pause does not stop it";
}

// With reduced motion, time advances only when the reader requests a step.
async function still({ open, axe }) {
  const { page, complaints, close } = await open(PAGE);
  await page.getByRole("button", { name: "Play" }).waitFor();
  const before = await picture(page);
  await page.waitForTimeout(500);
  const isStill = (await picture(page)) === before;
  await page.getByRole("button", { name: "Step" }).click();
  const stepped = (await picture(page)) !== before;
  await page.locator(`${LEADER} [data-does=power]`).click();
  for (
    let i = 0;
    i < 30 && !(await roles(page)).some((words) => words.startsWith("candidate"));
    i += 1
  )
    await page.getByRole("button", { name: "Step" }).click();
  const hasCandidate = (await roles(page)).some((words) => words.startsWith("candidate"));
  const serious = await axe(page, "front-stage");
  await page.evaluate(() => (document.body.dataset.theme = "dark"));
  const dark = await axe(page, "front-stage");
  await close();
  return [
    ...complaints,
    isStill ? "" : "it moves by itself",
    stepped ? "" : "Step does nothing",
    hasCandidate ? "" : "after 30 steps no node campaigns",
    serious,
    dark,
  ]
    .filter(Boolean)
    .join("; ");
}

async function asPicture({ open }) {
  const { page, close } = await open(PAGE, { javaScriptEnabled: false });
  const dead = await page.locator("front-stage button:visible").count();
  const cards = await page.locator(".cluster-card:visible").count();
  const { length } = await page.locator(".cluster-message").all();
  await close();
  return cards === 3 && length === 2 && !dead
    ? ""
    : `${cards} machines, ${length} messages, ${dead} buttons that do nothing`;
}

// Checks that the front page's links to the routes lead to existing pages.
async function routeLinks({ open }) {
  const { page, close } = await open(PAGE);
  const links = await page.locator(".ways a").evaluateAll((all) => all.map(({ href }) => href));
  const lost = [];
  for (const link of links) {
    const answer = await page.goto(link);
    const { hash } = new URL(link);
    if (!answer?.ok() && !hash) lost.push(link);
    if (hash && !(await page.locator(hash).count())) lost.push(link);
  }
  await close();
  return links.length === 3 ? lost.join("; ") : `there are ${links.length} links`;
}

export async function checkFront(tools) {
  const { check } = tools;
  for (const size of [
    [1366, 800],
    [390, 780],
  ])
    await check(`front: the leader crashes, at ${size[0]} px`, () => killed(tools, size));
  await check("front: by keyboard", () => byKeyboard(tools));
  await check("front: it can be paused", () => pauses(tools));
  await check("front: without motion", () => still(tools));
  await check("front: a picture without scripts", () => asPicture(tools));
  await check("front: the links to the routes resolve", () => routeLinks(tools));
}
