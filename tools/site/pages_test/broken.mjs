// *Break it*, in a real browser: a reader finds a bug whose name they don't know.
import { readFileSync } from "node:fs";
import { hasProduct } from "./manifest.mjs";

const PAGE = "docs/break-it.html";
const SECRET = "the leader commits an entry that only it has stored";

export async function checkBroken({ check, open, axe, sideways, root }) {
  if (!(await hasProduct(root, "broken"))) return;

  await check(
    "player: Break it reveals a bug when a guarantee is violated, and not before",
    async () => {
      const opened = await open(PAGE);
      const { page } = opened;
      const press = (name) => page.getByRole("button", { name, exact: true }).click();
      const says = () => page.locator(".broken-strip").innerText();
      const toTheEnd = () =>
        page.locator("input[type=range]").evaluate((range) => {
          range.value = range.max;
          range.dispatchEvent(new Event("input"));
        });
      await page.locator(".broken-strip", { hasText: "Bug 1" }).waitFor();
      const steps = ["Cut off node 1", "Propose node 1", "Deliver all messages", "Time out node 2"];
      for (const step of steps) await press(step);
      await toTheEnd();
      const before = [await says(), await page.locator("raft-scene").innerText()];
      await press("Deliver all messages");
      await toTheEnd();
      const after = [await says(), await page.locator("raft-scene").innerText()];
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
      await press("Repeat these steps without the bug");
      await page.locator(".broken-strip", { hasText: "No bug" }).waitFor();
      await toTheEnd();
      const book = await says();
      await opened.close();
      // Such links used to lead to the playground, and still have to work.
      const other = await open(link.slice(root.length).replace("break-it", "playground"));
      await other.page.locator(".broken-strip.is-broken").waitFor();
      await other.close();
      return [
        ...opened.complaints,
        ...other.complaints,
        why,
        before[0] === "Bug 1: all guarantees hold so far." ? "" : `too early it says: ${before[0]}`,
        before[1].includes(SECRET) ? "the bug's name is told too early" : "",
        after[0].startsWith("Bug 1: a guarantee is violated. Entry 12")
          ? ""
          : `it says: ${after[0]}`,
        after[1].includes(SECRET) ? "" : "the bug's name is not told",
        file.includes("\n# bug: 1\n") ? "" : "the file does not name the bug",
        book === "No bug: all guarantees hold so far."
          ? ""
          : `of the book's nodes it says: ${book}`,
      ]
        .filter(Boolean)
        .join("; ");
    },
  );

  await check("player: Break it gives two hints before the solution", async () => {
    const { page, complaints, close } = await open(PAGE);
    const press = (name) => page.getByRole("button", { name, exact: true }).click();
    for (const name of ["Bug 3", "Show a hint", "Show another hint"]) await press(name);
    const hints = await page.locator(".broken-hints li").count();
    const early = await page.locator(".broken-strip.is-broken").count();
    await press("Play the solution");
    await page.locator(".broken-found", { hasText: "Bug 3: a voter" }).waitFor();
    await close();
    return [...complaints, hints === 2 && !early ? "" : `${hints} hints, ${early} violations`]
      .filter(Boolean)
      .join("; ");
  });
}
