// Launches the system's Chromium, and runs and counts checks. Each check prints `ok NAME, SECONDS
// s` or `not ok NAME: why`.
import { existsSync } from "node:fs";
import { setTimeout } from "node:timers/promises";

const ARGS = [
  "--headless",
  "--no-sandbox",
  "--disable-gpu",
  "--disable-quic",
  "--no-first-run",
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-sync",
];
const UNOPTIMISED = "--js-flags=--liftoff-only"; // the pages' compiler runs only a few times

// The timeout is generous, because other checks may be compiling at the same time.
const TIMEOUT_MS = 120000;
const MAX_CHECK_MINUTES = 10;

export function refuse(words) {
  console.error(words);
  process.exit(2);
}

/** `optimises` enables the WebAssembly optimiser, as in a reader's browser. */
export async function launch({ optimises = false } = {}) {
  let chromium;
  try {
    ({ chromium } = await import("playwright-core"));
    import.meta.resolve("axe-core");
  } catch {
    refuse("playwright-core or axe-core is missing — run: npm ci");
  }
  const executablePath = process.env.BOOK_CHROMIUM ?? "";
  if (!existsSync(executablePath))
    refuse("BOOK_CHROMIUM names no browser — ./book test --only pages finds and names it");
  const args = optimises ? ARGS : [...ARGS, UNOPTIMISED];
  const browser = await chromium.launch({ executablePath, args });
  const fresh = browser.newContext.bind(browser);
  browser.newContext = async (options) => {
    const context = await fresh(options);
    context.setDefaultTimeout(TIMEOUT_MS);
    return context;
  };
  return browser;
}

/** Resizes the window, and waits for the frame after the page's resize observers have run. */
export async function resize(page, width, height) {
  await page.setViewportSize({ width, height });
  await page.waitForFunction((wanted) => innerWidth === wanted, width);
  for (let frame = 0; frame < 2; frame += 1)
    await page.evaluate(() => new Promise(requestAnimationFrame));
}

/**
 * {check, end}. Only checks whose name contains one of `wanted` are run, if it has any. end() calls
 * `close`, prints `N passed, N failed`, and exits with 1 when something failed.
 */
export function checker(wanted, close) {
  let passed = 0;
  let failed = 0;
  async function check(name, body) {
    if (wanted.length && !wanted.some((word) => name.includes(word))) return;
    const began = performance.now();
    let why;
    try {
      const reason = `it did not end within ${MAX_CHECK_MINUTES} minutes`;
      const overdue = setTimeout(MAX_CHECK_MINUTES * 60000, reason, { ref: false });
      why = (await Promise.race([body(), overdue])) || "";
    } catch (error) {
      why = String(error.message || error).split("\n")[0];
    }
    if (why) failed += 1;
    else passed += 1;
    const seconds = ((performance.now() - began) / 1000).toFixed(1);
    console.log(why ? `not ok ${name}: ${why}` : `ok ${name}, ${seconds} s`);
  }

  async function end() {
    await close();
    console.log(`${passed} passed, ${failed} failed`);
    process.exit(failed ? 1 : 0);
  }
  return { check, end };
}

/** Launches Chromium, and returns {browser, check, end}. */
export async function drive(wanted) {
  const browser = await launch();
  return { browser, ...checker(wanted, () => browser.close()) };
}
