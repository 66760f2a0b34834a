// A scene and an exercise in a stock Firefox: whether another browser than Chromium runs what pages
// bring along.
//
//   BOOK_SITE=build/site node tools/site/pages_test/firefox.mjs http://localhost:8000/ [WORD]
//
// Prints what run.mjs prints. WORD selects checks by name; the tutorial's run only if selected.
import { Firefox } from "./bidi.mjs";
import { reader } from "./evening_hands.mjs";
import { hasProduct } from "./manifest.mjs";
import { runsFirstLine } from "./prompt.mjs";
import { relays } from "./relay.mjs";
import { longestChapters, styleFaults } from "./style_cost.mjs";

const SCENE = "chapters/elections.html";
const COMPOSE = ["chapters/talking-to-a-cluster.html", "#exercise-the-shorter-log-leads"];
const FILL = ["chapters/majorities.html", "#exercise-the-middle-of-the-row"];
const BUG_TEST = "Election.AVoteSurvivesACrash";
const PATIENCE = 150; // seconds; on a busy machine everything takes its time

const root = process.argv[2].replace(/\/?$/, "/");
const wanted = process.argv[3];
const firefox = await Firefox.start(process.env.BOOK_FIREFOX ?? "firefox-esr");
let passed = 0;
let failed = 0;

async function check(name, body) {
  if (wanted ? !name.includes(wanted) : name.includes("tutorial")) return;
  const why = await body().then(
    (words) => words ?? "",
    (error) => String(error.message),
  );
  if (why) failed += 1;
  else passed += 1;
  console.log(why ? `not ok ${name}: ${why}` : `ok ${name}`);
}

const exists = (selector) => Boolean(document.querySelector(selector));
const press = (selector) => document.querySelector(selector).click();
const tryBug = (test) =>
  [...document.querySelectorAll(".b-break")]
    .find((box) => box.textContent.includes(test))
    .querySelector(".listing-open")
    .click();
const outcome = (exercise) => {
  const words = document.querySelector(`${exercise} .ex-outcome`)?.textContent ?? "";
  return /…$|^$|^Ready/.test(words) ? "" : words;
};
const lines = (exercise) => document.querySelector(`${exercise} .ex-lines`).textContent;

/** Presses Check; the verdict's first line and its lines. */
async function verdict(exercise) {
  await firefox.run(press, `${exercise} .ex-main`);
  const words = await firefox.until(outcome, PATIENCE, exercise);
  return { words, lines: await firefox.run(lines, exercise) };
}

/** What of the stage is not on the first screen, sideways or below. */
const outside = () =>
  [...document.querySelectorAll("front-stage button, .cluster-caption, .cluster-card")]
    .filter((element) => {
      const { left, right, bottom } = element.getBoundingClientRect();
      return left < 0 || right > innerWidth || bottom > innerHeight;
    })
    .map((element) => element.textContent.trim().slice(0, 30))
    .join(", ");

async function succeeded(width) {
  await firefox.wide(width);
  await firefox.goTo(`${root}index.html`);
  if (!(await hasProduct(root, "node"))) return "";
  const leader = ".cluster-card.s-leader";
  const old = await firefox.run((card) => document.querySelector(card).dataset.node, leader);
  await firefox.run(press, `${leader} [data-does=power]`);
  await firefox.until(exists, PATIENCE, `${leader}:not([data-node="${old}"])`);
  const out = await firefox.run(outside);
  return out ? `outside of the screen: ${out}` : "";
}

for (const width of [390, 1280])
  await check(`firefox: a leader that is switched off has a successor, at ${width} px`, () =>
    succeeded(width),
  );

await check("firefox: a scene plays", async () => {
  await firefox.goTo(root + SCENE);
  if (!(await hasProduct(root, "node"))) return;
  await firefox.run(() => document.querySelector("raft-scene").scrollIntoView());
  await firefox.until(exists, PATIENCE, "raft-scene.alive .play-main");
  await firefox.run(press, "raft-scene .play-main");
  await firefox.until(
    () => Number(document.querySelector("raft-scene input[type=range]").value) > 1,
    PATIENCE,
  );
  await firefox.until(
    () => document.querySelectorAll("raft-scene svg .ev[data-seq]").length > 1,
    PATIENCE,
  );
});

await check("firefox: a composition has its verdict, and the page is kept", async () => {
  const [page, exercise] = COMPOSE;
  await firefox.goTo(root + page);
  if (!(await hasProduct(root, "node"))) return;
  const { words, lines: told } = await verdict(exercise);
  const kept = await firefox.run(
    async () => (await navigator.serviceWorker.getRegistrations()).length,
  );
  return words.startsWith("Not yet. You have not changed the starter") &&
    told.startsWith("✗ node 2 leads") &&
    kept === 1
    ? ""
    : `it says ${words} ${told}, and ${kept} service workers are there`;
});

await check("firefox: C++ is compiled, and has its verdict", async () => {
  const [page, exercise] = FILL;
  await firefox.goTo(root + page);
  if (!(await hasProduct(root, "compiler")))
    return console.log("the compiler for pages is not built here");
  await firefox.run(press, `${exercise} .ex-offer button`);
  await firefox.until(exists, PATIENCE, `${exercise} .cm-content`);
  const { words, lines: told } = await verdict(exercise);
  return words.startsWith("Not yet. You have not changed the starter") && told.startsWith("✗ ")
    ? ""
    : `it says ${words} ${told}`;
});

await check("firefox: a deliberate bug fails its test", async () => {
  await firefox.goTo(root + SCENE);
  if (!(await hasProduct(root, "listings/elections"))) return "the chapter's pack is not built";
  await firefox.until(exists, PATIENCE, ".b-break .listing-open");
  await firefox.run(tryBug, BUG_TEST);
  const words = await firefox.until(outcome, 4 * PATIENCE, "raft-listings");
  const told = await firefox.run(lines, "raft-listings");
  return told.startsWith(`✗ ${BUG_TEST}`) ? "" : `it says ${words} ${told}`;
});

if (await hasProduct(root, "prompt"))
  await check("firefox: the prompt runs a Put", () => runsFirstLine(firefox, root, PATIENCE));

const roots = await relays(root);
for (const page of longestChapters(process.env.BOOK_SITE))
  await check(`firefox: ${page} does not freeze`, () =>
    styleFaults(firefox, roots, page, [
      [1280, false],
      [390, true],
    ]),
  );

const it = reader(firefox, root);
const MINE = "// A comment of my own.\n";
const lacks = (text, wanted) => (text.includes(wanted) ? "" : `"${wanted}" is not in: ${text}`);

await check("firefox: the tutorial keeps code across steps, and plays a failure", async () => {
  await it.open("store");
  const { files } = JSON.parse(await it.text("raft-exercise > script"));
  await it.write(MINE + files["raft.cpp"]);
  await it.open("elections");
  const outcome = await it.check();
  await it.sees(".bench-side .run .cluster-card");
  await it.press(".bench-solution button");
  return lacks(outcome, "Not yet.") || lacks(await it.saved("elections"), MINE);
});

await check("firefox: the tutorial survives an endless loop and a crash", async () => {
  const solution = await it.saved("elections");
  const found = [];
  for (const [code, description] of [
    ["while (true) {}", "endless loop, in Raft::becomeLeader"],
    ["role = Role(host.peers[9]);", "index is out of range, in Raft::becomeLeader"],
  ]) {
    await it.write(solution.replace("void becomeLeader() {", `$& ${code}`));
    await it.check();
    found.push(lacks(await it.text(".bench-detail"), description));
    found.push(lacks(await it.saved("elections"), code));
  }
  await it.write(solution);
  return found.filter(Boolean).join("; ");
});

await check("firefox: at the next visit, the tutorial runs the reader's cluster", async () => {
  await it.open("elections");
  const outcome = await it.check();
  await firefox.run(() => document.querySelector(".live").scrollIntoView());
  await it.sees(".live .cluster-card.s-leader");
  await it.press(".live .s-leader [data-does=power]");
  await firefox.until(() => !document.querySelector(".live .s-leader"), PATIENCE);
  await it.sees(".live .cluster-card.s-leader");
  return lacks(outcome, "Solved");
});

await firefox.end();
console.log(`${passed} passed, ${failed} failed`);
process.exit(failed ? 1 : 0);
