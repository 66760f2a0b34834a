// Tests the page of the exercises at the prompt. The check `exercises-prompt` tests their rules.
import { deepEqual, equal, match } from "node:assert/strict";
import { readFileSync } from "node:fs";
import { gunzipSync } from "node:zlib";
import { variedScript } from "../../judge/seeds.js";
import { checkScript } from "../prompt/js/replay/check.js";
import { hasProduct } from "./manifest.mjs";
import { PHONE, visitor } from "./visitor.mjs";

export const READ = "v3-api/an-overwritten-value";
const ALL = [
  ...[READ, "v3-api/two-timeouts", "v3-api/take-exactly-one", "locks/the-former-holder"],
  ...["watch/a-copy-without-a-gap", "membership-api/replace-a-dead-member"],
];
const SEEDS = Array.from({ length: 20 }, (_, at) => 2020 + at);

export const fileOf = (id, name) =>
  readFileSync(new URL(`../../../exercises/${id}/${name}`, import.meta.url), "utf8");

export async function opened(page, root, id, query = "") {
  const [chapter, name] = id.split("/");
  await page.goto(`${root}chapters/${chapter}.html${query}#exercise-${name}`);
  return exerciseOn(page, id);
}

export async function exerciseOn(page, id) {
  const box = page.locator(`#exercise-${id.split("/")[1]}`);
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

async function fitsPhone({ page }, { root }) {
  for (const id of ALL) {
    const reader = await opened(page, root, id, "?seed=2027");
    await reader.answer.fill(fileOf(id, "wrong.txt"));
    await reader.check();
    const cutOff = await reader.box.locator("pre, textarea").evaluateAll((all) => {
      for (const each of all) each.closest("details")?.setAttribute("open", "");
      return all
        .filter((each) => each.scrollWidth > each.clientWidth)
        .map((each) => each.outerHTML);
    });
    deepEqual(cutOff, []);
  }
}

async function showsFurtherCase({ page }, { root }) {
  const id = "locks/the-former-holder";
  const reader = await opened(page, root, id);
  await reader.answer.fill(fileOf(id, "wrong-8.txt"));
  await reader.openPrompt();
  await reader.check();
  await reader.sees(".is-exercise", "Bob pauses");
  equal(await reader.box.locator("select").inputValue(), "Bob's lease ends just before attempt 2");
  await reader.box.locator(".prompt-line input").focus();
  await reader.enter("etcdctl get office/page");
  await reader.sees(".is-exercise", "Bob pauses");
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
    ["no brief, answer or result scrolls sideways on a phone", fitsPhone, PHONE],
    ["the prompt shows and replays a case that only this answer has", showsFurtherCase],
    ["twenty seeds give the same runs and verdicts as under Node", agreesWithNode],
  ])
    await visit(`prompt exercises: ${name}`, (given) => body(given, tools), options);
}
