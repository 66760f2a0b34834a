// Measures how long edits of the tutorial wait for their results; see book/benchmarks/edits.py.
//
//   node tools/site/pages_test/evening_times.mjs URL chromium|firefox EDITS.json
//
// EDITS.json lists {name, passing, failing}. Prints, for each step, one line of JSON with the
// seconds of loading, of the passing edit and of the failing edit.
import { readFileSync } from "node:fs";
import { Firefox } from "./bidi.mjs";
import { launch } from "./driver.mjs";
import { reader } from "./evening_hands.mjs";

async function chromium() {
  const browser = await launch({ optimises: true });
  const page = await browser.newPage();
  const call = (body, values) => `(${body})(...${JSON.stringify(values)})`;
  return {
    goTo: (address) => page.goto(address),
    run: (body, ...values) => page.evaluate(call(body, values)),
    async until(body, seconds, ...values) {
      const options = { timeout: 1000 * seconds, polling: 200 };
      return (await page.waitForFunction(call(body, values), null, options)).jsonValue();
    },
    end: () => browser.close(),
  };
}

async function secondsOf(action) {
  const began = performance.now();
  await action();
  return (performance.now() - began) / 1000;
}

const [root, browser, file] = process.argv.slice(2);
const tab = await (browser === "firefox" ? Firefox.start("firefox-esr") : chromium());
const it = reader(tab, root.replace(/\/?$/, "/"));

const edit = (text, expected) =>
  secondsOf(async () => {
    await it.write(text);
    const outcome = await it.check();
    if (!outcome.startsWith(expected)) throw new Error(`unexpected result: ${outcome}`);
  });

try {
  for (const { name, passing, failing } of JSON.parse(readFileSync(file, "utf8"))) {
    const loading = await secondsOf(() => it.open(name));
    console.log(
      JSON.stringify([loading, await edit(passing, "Solved"), await edit(failing, "Not yet")]),
    );
  }
} finally {
  await tab.end();
}
