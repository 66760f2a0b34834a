// Tests *Break it* in a real browser, where a reader has to trigger an unknown bug.
import { readFileSync } from "node:fs";
import { hasProduct } from "./manifest.mjs";

const PAGE = "docs/break-it.html";
const SECRET = "the leader commits an entry that only it has stored";

const write = (id) => `Write apple at node ${id}`;
const elect = (id) => `Start election at node ${id}`;
const deliver = (from, to, what) => `Deliver ${from} → ${to}: ${what}`;

/** For each level, the buttons that its second hint names. */
const SOLUTIONS = [
  ["Cut off node 1", write(1), elect(2)],
  ["Cut off node 1", elect(2), write(2), "Read at node 1"],
  ["Cut off node 3", write(1), "Reconnect node 3", elect(3)],
  ["Cut off node 3", write(1), "Reconnect node 3", "Heartbeat at node 1"],
  ["Cut off node 1", write(1), elect(2), "Reconnect node 1", "Heartbeat at node 2"],
  [
    ...[elect(2), elect(3), deliver(2, 1, "vote?"), deliver(3, 1, "vote?")],
    ...[deliver(1, 2, "vote"), deliver(1, 3, "vote")],
  ],
  [
    ...[write(1), deliver(1, 2, "apple"), deliver(2, 1, "ack"), "Cut off node 1"],
    ...[elect(2), deliver(2, 3, "vote?"), deliver(3, 2, "vote"), "Lose 2 → 3: empty entry"],
    ...["Read at node 2", "Deliver all messages"],
  ],
  [
    ...["Read at node 1", deliver(1, 2, "heartbeat")],
    ...[elect(2), deliver(2, 3, "vote?"), deliver(3, 2, "vote")],
    ...[deliver(2, 3, "empty entry"), deliver(3, 2, "ack")],
    ...[write(2), deliver(2, 3, "apple"), deliver(3, 2, "ack")],
    ...["Read at node 1", deliver(2, 1, "heartbeat ack")],
  ],
];

const pressOn = (page) => (name) => page.getByRole("button", { name, exact: true }).click();
const all = (...faults) => faults.flat().filter(Boolean).join("; ");

/** The text of the first control of the scene that is outside the window, if there is one. */
const outOfSight = (page) =>
  page.locator("raft-scene :is(button, .cluster-card):visible").evaluateAll(
    (parts) =>
      parts.find((part) => {
        const { bottom, right } = part.getBoundingClientRect();
        return bottom + scrollY > innerHeight || right > innerWidth;
      })?.textContent,
  );

/** Plays a level with its visible buttons; returns what is wrong, or nothing. */
async function wins(page, number) {
  const press = pressOn(page);
  await page.locator(".broken-strip", { hasText: `Bug ${number}: all guarantees` }).waitFor();
  const goal = await page.locator(".broken-goal").innerText();
  const onCards = await page.locator(".cluster-card button:visible").count();
  const faults = [
    goal.length < 40 && `its goal is "${goal}"`,
    onCards > 12 && `its cards have ${onCards} buttons`,
  ];
  for (const name of SOLUTIONS[number - 1]) {
    const hidden = await outOfSight(page);
    faults.push(hidden && `"${hidden}" needs scrolling`);
    faults.push((await page.locator(".is-broken.broken-strip").count()) && `won before ${name}`);
    await press(name);
  }
  const text = await page.locator("raft-scene").innerText();
  faults.push(!text.includes("You broke it!") && "it is not won");
  return all(faults) && `bug ${number}: ${all(faults)}`;
}

export async function checkBroken({ check, open, axe, sideways, root }) {
  if (!(await hasProduct(root, "broken"))) return;

  await check("player: every level of Break it is won with its visible controls", async () => {
    const { page, complaints, close } = await open(PAGE, { width: 1440 });
    let fault = "";
    for (let number = 1; number <= SOLUTIONS.length && !fault; number += 1) {
      if (number > 1) await pressOn(page)("Next bug");
      fault = await wins(page, number);
    }
    const isLast = !(await page.getByRole("button", { name: "Next bug" }).count());
    await close();
    return all(complaints, fault, !fault && !isLast && "a level has no solution in this test");
  });

  await check(
    "player: Break it reveals a bug when a guarantee is violated, and not before",
    async () => {
      const opened = await open(PAGE);
      const { page } = opened;
      const press = pressOn(page);
      const statusText = () => page.locator(".broken-strip").innerText();
      await page.locator(".broken-strip", { hasText: "Bug 1" }).waitFor();
      for (const step of [...SOLUTIONS[0], "Undo"]) await press(step);
      const before = [await statusText(), await page.locator("raft-scene").innerText()];
      await press(elect(2));
      const after = [await statusText(), await page.locator("raft-scene").innerText()];
      await page.getByLabel("Show all controls").check();
      const why =
        (await axe(page)) ||
        (await page.setViewportSize({ width: 390, height: 844 }), await sideways(page));
      const [download] = await Promise.all([
        page.waitForEvent("download"),
        press("Save as scenario file"),
      ]);
      const file = readFileSync(await download.path(), "utf8");
      await press("Copy a link to this");
      await page.waitForFunction(() => location.hash.includes("core=bug-1"));
      const link = page.url();
      await press("Replay without the bug");
      await page.locator(".broken-strip", { hasText: "No bug: all guarantees hold" }).waitFor();
      await opened.close();
      // Such links used to lead to the playground, and still have to work.
      const other = await open(link.slice(root.length).replace("break-it", "playground"));
      await other.page.locator(".broken-strip.is-broken").waitFor();
      await other.close();
      return all(
        opened.complaints,
        other.complaints,
        why,
        before[0] !== "Bug 1: all guarantees hold so far." &&
          `the status before the win is: ${before[0]}`,
        before[1].includes(SECRET) && "the bug's name is shown too early",
        !after[0].startsWith("You broke it! Entry 1, “apple”,") && `it says: ${after[0]}`,
        !after[1].includes(SECRET) && "the bug's name is not shown",
        !file.includes("\n# bug: 1\n") && "the file does not name the bug",
      );
    },
  );

  await check("player: Break it offers no buttons before its goal, and marks wins", async () => {
    const { page, complaints, close } = await open(PAGE, { serviceWorkers: "block" });
    const won = () => page.locator(".broken .is-won").allInnerTexts();
    await page.locator(".broken-goal b").waitFor();
    const marks = [await won()];
    for (const name of SOLUTIONS[0]) await pressOn(page)(name);
    marks.push(await won());
    let release;
    const isReleased = new Promise((resolve) => {
      release = resolve;
    });
    await page.route("**/bugs.json*", (route) => isReleased.then(() => route.continue()));
    await page.reload();
    await page.locator(".broken").waitFor({ state: "attached" });
    const early = await page.locator(".play-at button:visible").count();
    release();
    await page.locator(".broken-goal b").waitFor();
    marks.push(await won());
    await close();
    return all(
      complaints,
      early && `${early} buttons are visible before the goal`,
      marks.join("|") !== "|1|1" && `the marked levels are ${marks.join("|")}`,
    );
  });

  await check("player: Break it gives two hints before the solution", async () => {
    const { page, complaints, close } = await open(PAGE);
    const press = pressOn(page);
    for (const name of ["Bug 3", "Show a hint", "Show another hint"]) await press(name);
    const hints = await page.locator(".broken-hints li").count();
    const early = await page.locator(".broken-strip.is-broken").count();
    await press("Play the solution");
    await page.locator(".broken-found", { hasText: "Bug 3: a voter" }).waitFor();
    const status = await page.locator(".broken-strip").innerText();
    const wins = await page.locator(".broken .is-won").count();
    await close();
    return all(
      complaints,
      (hints !== 2 || early) && `${hints} hints, ${early} violations`,
      (wins || !status.startsWith("The book's solution")) && `${wins} wins, and it says ${status}`,
    );
  });
}
