// Tests the page of the exercises at the prompt. The check `exercises-prompt` tests their rules.
import { deepEqual, equal, match, ok } from "node:assert/strict";
import { readFileSync } from "node:fs";
import { gunzipSync } from "node:zlib";
import { variedScript } from "../../judge/seeds.js";
import { checkScript } from "../prompt/js/replay/check.js";
import { hasProduct } from "./manifest.mjs";
import { PHONE, visitor } from "./visitor.mjs";

const READ = "v3-api/an-overwritten-value";
const ALL = [
  ...[READ, "v3-api/two-timeouts", "v3-api/take-exactly-one", "locks/the-former-holder"],
  ...["watch/a-copy-without-a-gap", "membership-api/replace-a-dead-member"],
];
const SEEDS = Array.from({ length: 20 }, (_, at) => 2020 + at);

const fileOf = (id, name) =>
  readFileSync(new URL(`../../../exercises/${id}/${name}`, import.meta.url), "utf8");

async function opened(page, root, id, query = "") {
  const [chapter, name] = id.split("/");
  await page.goto(`${root}chapters/${chapter}.html${query}#exercise-${name}`);
  const box = page.locator(`#exercise-${name}`);
  const [answer, field] = [box.locator("textarea"), box.locator(".prompt-line input")];
  await answer.waitFor();
  const sees = (selector, hasText) => box.locator(selector, { hasText }).first().waitFor();
  return {
    ...{ box, answer, sees },
    async openPrompt() {
      await box.getByRole("button", { name: "Open the prompt" }).press("Enter");
      await field.waitFor();
    },
    async enter(line) {
      await page.keyboard.type(`${line}\n`);
      await sees(".is-typed", line);
    },
    async check() {
      await answer.press("Control+Enter");
      await sees(".ex-outcome", /Solved|Not yet/);
      return (await box.locator(".ex-lines").textContent()).trimEnd().split("\n");
    },
  };
}

async function solvesByKeyboard({ page }, { root, axe, sideways }) {
  const reader = await opened(page, root, READ);
  await reader.openPrompt();
  await reader.sees(".is-exercise", "wall/color is blue");
  await reader.enter("etcdctl put wall/color red");
  await reader.enter("etcdctl --endpoints $client_c get wall/color --consistency s");
  match((await reader.check()).join("\n"), /answer.txt:3: This read did not return blue/);
  await reader.sees(".prompt-blamed details[open]", "without asking the leader");
  equal((await sideways(page)) || (await axe(page, "#exercise-an-overwritten-value")), "");

  await reader.answer.fill(`cut c\n${await reader.answer.inputValue()}`);
  await reader.sees(".prompt-status", "has changed");
  await reader.box.locator(".prompt-line input").focus();
  await reader.enter("leader");
  await reader.sees(".prompt-output .is-out", /^blue$/);
  await reader.check();
  await reader.sees(".ex-mark", "solved");
}

async function savesSeedsApart({ page }, { root }) {
  const seeded = await opened(page, root, READ, "?seed=2027");
  await seeded.sees(".brief", "wall_2027/color");
  match(await seeded.answer.inputValue(), /^# Variant 2027\n/);
  await seeded.answer.fill("leader\n");
  ok(!(await (await opened(page, root, READ)).answer.inputValue()).includes("leader"));
  equal(await (await opened(page, root, READ, "?seed=2027")).answer.inputValue(), "leader\n");
}

/** Each seed takes another exercise. The first pass through them has right answers. */
async function agreesWithNode({ page }, { root }) {
  const response = await fetch(`${root}_static/play/raftetcd.wasm.gz`);
  const module = await WebAssembly.compile(gunzipSync(await response.arrayBuffer()));
  for (const [at, seed] of SEEDS.entries()) {
    const id = ALL[at % ALL.length];
    const name = ["solution", "wrong", "right", "wrong-2"][Math.floor(at / ALL.length)];
    const reader = await opened(page, root, id, `?seed=${seed}`);
    const data = await reader.box.locator("raft-exercise > script").textContent();
    const exercise = { ...JSON.parse(data), seed };
    const script = variedScript(fileOf(id, `${name}.txt`), exercise);
    await reader.answer.fill(script);
    const expected = await checkScript(module, exercise, { "answer.txt": script });
    equal(expected.passed, !name.startsWith("wrong"), `${id}, seed ${seed}`);
    deepEqual(await reader.check(), expected.lines);
    equal(await reader.box.locator(".ex-said pre").textContent(), expected.said);
  }
}

export async function checkPromptExercises(tools) {
  if (!(await hasProduct(tools.root, "prompt"))) return;
  const visit = visitor(tools);
  for (const [name, body, options] of [
    ["typed commands become the answer, and a failure opens its path", solvesByKeyboard, PHONE],
    ["a seed changes the keys, and has its own saved answer", savesSeedsApart],
    ["twenty seeds give the same runs and verdicts as under Node", agreesWithNode],
  ])
    await visit(`prompt exercises: ${name}`, (given) => body(given, tools), options);
}
