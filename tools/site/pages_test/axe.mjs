// Runs the axe accessibility checker on a page, skipping elements that it has already checked.
import { createRequire } from "node:module";

const require = createRequire(import.meta.url);

// axe ignores the contents of closed folds, so open them first.
export const unfold = (page) =>
  page.evaluate(() =>
    document.querySelectorAll("details").forEach((fold) => {
      fold.open = true;
    }),
  );

// A page of code has thousands of tokens in a dozen colours. Keep one token of each style.
export const oneOfEachWord = (page) =>
  page.evaluate(() => {
    const seen = new Set();
    for (const word of document.querySelectorAll("pre span[class]:not(:has(*))")) {
      const box = word.closest("figure, div.highlight");
      const looks = [word, word.parentElement, box].map((el) => el?.className).join("/");
      if (seen.has(looks)) word.replaceWith(word.textContent);
      seen.add(looks);
    }
  });

const measured = new Set(); // styles whose contrast passed on an earlier page
// Whether link-in-text-block has passed; all pages share their link style.
let linksStandOut = false;

// The contrast rule is axe's slowest, so only one text of each style is measured. This marks those
// texts, skips styles that passed on another page, and returns the styles that it found.
const oneOfEachLook = (page, within) =>
  page.evaluate(
    ([selector, measuredBefore]) => {
      const known = new Set(measuredBefore);
      const backgrounds = new Map();
      const backgroundOf = (el) => {
        if (!el) return "";
        if (!backgrounds.has(el)) {
          const { backgroundColor, backgroundImage, opacity } = getComputedStyle(el);
          const own = `${backgroundColor} ${backgroundImage} ${opacity}`;
          const solid = /^rgb\(.* none 1$/.test(own);
          const clear = own === "rgba(0, 0, 0, 0) none 1";
          backgrounds.set(el, (clear ? "" : own) + (solid ? "" : backgroundOf(el.parentElement)));
        }
        return backgrounds.get(el);
      };
      document.querySelectorAll("[data-look]").forEach((el) => el.removeAttribute("data-look"));
      const seen = new Set();
      for (const el of document.querySelectorAll(`${selector} *`)) {
        if (![...el.childNodes].some((n) => n.nodeType === 3 && n.data.trim())) continue;
        if (!el.checkVisibility()) continue;
        const { color, fill, fontSize, fontWeight } = getComputedStyle(el);
        const look = [el.localName, color, fill, fontSize, fontWeight, backgroundOf(el)].join("|");
        if (!seen.has(look) && !known.has(look)) el.dataset.look = "";
        seen.add(look);
      }
      return [...seen];
    },
    [within, [...measured]],
  );

// axe reads the whole page even when it checks only a part, so large elements outside that part are
// removed temporarily.
const LONG = "figure.excerpt, table, div.highlight, svg";

/** Returns the serious and critical violations in a page, or within some of its elements. */
export async function axe(page, within = "", { contrastOnly = false } = {}) {
  await unfold(page);
  await page.addScriptTag({ path: require.resolve("axe-core/axe.min.js") });
  const looks = await oneOfEachLook(page, within);
  if (!looks.length) return "no text is seen";
  const violations = await page.evaluate(
    async ([selector, few, long, linksKnown]) => {
      const others = selector ? [...document.querySelectorAll(long)] : [];
      const removed = others
        .filter((el) => !el.closest(selector) && !el.parentElement.closest(long))
        .map((el) => [el, document.createComment("")]);
      for (const [el, placeholder] of removed) el.replaceWith(placeholder);
      const run = async (context, options) =>
        (await window.axe.run(context, { resultTypes: ["violations"], ...options })).violations;
      const contrast = document.querySelector("[data-look]")
        ? await run({ include: [["[data-look]"]] }, { runOnly: ["color-contrast"] })
        : [];
      const rules = { "color-contrast": { enabled: false } };
      if (linksKnown) rules["link-in-text-block"] = { enabled: false };
      const rest = few ? [] : await run(selector || document, { rules });
      for (const [el, placeholder] of removed) placeholder.replaceWith(el);
      return [...contrast, ...rest];
    },
    [within, contrastOnly, LONG, linksStandOut],
  );
  const serious = violations.filter((v) => ["serious", "critical"].includes(v.impact));
  if (!serious.length) looks.forEach((look) => measured.add(look));
  linksStandOut ||= !serious.length && !within && !contrastOnly;
  return serious
    .map(
      (v) =>
        `axe ${v.id} at ${v.nodes
          .slice(0, 2)
          .map((n) => n.target.join(" "))
          .join(" and ")}` +
        (v.id === "color-contrast" ? ` (${v.nodes[0].any[0]?.data?.contrastRatio})` : ""),
    )
    .join("; ");
}
