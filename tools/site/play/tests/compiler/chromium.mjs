// Runs workers in a real browser, because Node cannot switch stacks: see stacks.js.
import { readFileSync } from "node:fs";

const PROGRAM = process.env.BOOK_CHROMIUM;
const SITE = "http://localhost/"; // there is no server; requests are intercepted here

let opened;
const handlers = new Map(); // each worker's message handler, by number

async function open(script) {
  // Every worker of world.mjs loads this module, and importing Playwright takes seconds.
  const { chromium } = await import("playwright-core");
  const browser = await chromium.launch({
    executablePath: PROGRAM,
    args: ["--headless", "--no-sandbox", "--disable-gpu"],
  });
  const page = await browser.newPage();
  await page.route(`${SITE}**`, (route) =>
    route.fulfill(
      route.request().url() === SITE
        ? { contentType: "text/html", body: "<title>Programs</title>" }
        : { contentType: "text/javascript", body: readFileSync(script, "utf8") },
    ),
  );
  await page.goto(SITE);
  await page.exposeFunction("tell", (number, data) => handlers.get(number)({ data }));
  await page.evaluate(() => {
    globalThis.workers = new Map();
  });
  return { browser, page };
}

/** Closes the browser, if it was started. */
export async function close() {
  await (await opened)?.browser.close();
}

/** Returns a proxy with the interface of a page's Worker, which runs the script in the browser. */
export function worker(script) {
  opened ??= open(script);
  const number = handlers.size;
  const like = {
    postMessage: (message) =>
      message.program
        ? call("program", Buffer.from(message.program).toString("base64"))
        : call("order", message),
    terminate: () => call("end"),
  };
  const call = async (what, value) => {
    const { page } = await opened;
    await page.evaluate(inPage, [number, what, value]).catch(({ message }) => {
      like.onerror?.({ message });
    });
  };
  handlers.set(number, (message) => like.onmessage(message));
  call("begin");
  return like;
}

/** Runs in the page. */
function inPage([number, what, value]) {
  const { workers, tell } = globalThis;
  const actions = {
    begin() {
      const instance = new Worker("runner.js", { type: "module" });
      instance.onmessage = ({ data }) => tell(number, data);
      workers.set(number, instance);
    },
    program: () =>
      workers
        .get(number)
        .postMessage({ program: Uint8Array.from(atob(value), (one) => one.charCodeAt(0)) }),
    order: () => workers.get(number).postMessage(value),
    end: () => workers.get(number).terminate(),
  };
  actions[what]();
}
