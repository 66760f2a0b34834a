// *Break it*, in a real browser: a reader finds a bug whose name they don't know.
import { readFileSync } from "node:fs";
import { hasProduct } from "./manifest.mjs";

const PLAYGROUND = "docs/playground.html";
const SECRET = "a leader commits what nobody else has";

export async function checkBroken({ check, open, axe, sideways, root }) {
  if (!(await hasProduct(root, "broken"))) return;

  await check(
    "player: a bug shows itself to whoever breaks a promise, and not before",
    async () => {
      const opened = await open(PLAYGROUND);
      const { page } = opened;
      const press = (name) => page.getByRole("button", { name, exact: true }).click();
      const says = () => page.locator(".broken-strip [role=status]").innerText();
      const toTheEnd = () =>
        page.locator("input[type=range]").evaluate((range) => {
          range.value = range.max;
          range.dispatchEvent(new Event("input"));
        });
      await page.locator(".broken > summary").click();
      await press("Bug 1");
      await page.locator(".broken-strip", { hasText: "Bug 1" }).waitFor();
      const steps = ["Cut off node 1", "Propose node 1", "Let it run", "Time out node 2"];
      for (const step of steps) await press(step);
      await toTheEnd();
      const before = [await says(), await page.locator(".broken").innerText()];
      await press("Let it run");
      await toTheEnd();
      const after = [await says(), await page.locator(".broken").innerText()];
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
      await press("Do the same to the book's nodes");
      await page.locator(".broken-strip", { hasText: "No bug" }).waitFor();
      await toTheEnd();
      const book = await says();
      await opened.close();
      const other = await open(link.slice(root.length));
      await other.page.locator(".broken-strip.is-broken").waitFor();
      await other.close();
      return [
        ...opened.complaints,
        ...other.complaints,
        why,
        before[0] === "Bug 1: all promises hold." ? "" : `too early it says: ${before[0]}`,
        before[1].includes(SECRET) ? "the bug's name is told too early" : "",
        after[0].startsWith("Bug 1 broke a promise. Entry 12") ? "" : `it says: ${after[0]}`,
        after[1].includes(SECRET) ? "" : "the bug's name is not told",
        file.includes("\n# bug: 1\n") ? "" : "the file does not name the bug",
        book === "No bug: all promises hold." ? "" : `of the book's nodes it says: ${book}`,
      ]
        .filter(Boolean)
        .join("; ");
    },
  );
}
