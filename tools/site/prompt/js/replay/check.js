// Checks a script for the prompt: replays it in each case of its task, until one case fails.
import { _, translated } from "../../../../drawing/language.js";
import { varied } from "../../../../judge/seeds.js";
import { FILE, linesOf, part, verdict } from "../../../../judge/verdict.js";
import { Copy } from "../tasks/copy.js";
import { FormerHolder } from "../tasks/former_holder.js";
import { Replacement } from "../tasks/replacement.js";
import { StaleRead } from "../tasks/stale_read.js";
import { Stock } from "../tasks/stock.js";
import { Timeouts } from "../tasks/timeouts.js";
import { LIMITS, Run } from "./run.js";

/** By the key `task` of exercise.toml. */
const TASKS = { Copy, FormerHolder, Replacement, StaleRead, Stock, Timeouts };

/** The situations in which every answer must be right. Each has a `title`, unless it is alone. */
export const casesOf = (exercise) => TASKS[exercise.task].CASES ?? [{}];

/** Returns why a script is not run at all, or "". */
export function excessOf(script) {
  const fits = linesOf(script).length <= LIMITS.lines && script.length <= LIMITS.characters;
  return fits
    ? ""
    : _("A script may have at most {lines} lines and {characters} characters.", LIMITS);
}

/** Resolves to a Run of a script in one case. The run can take more lines. */
export async function play(module, exercise, situation, script) {
  const task = new TASKS[exercise.task]((text) => varied(text, exercise), situation);
  const run = Object.assign(await Run.start(module, task), { situation });
  for (const line of linesOf(script)) await run.enter(line);
  return run;
}

const located = ({ problem, line }) => (line ? `${FILE}:${line}: ${problem}` : problem);

function messageOf({ situation, mistake, abort }, failure) {
  const { call } = failure;
  return [
    "",
    ...(situation.title ? [_("Case: {title}", { title: translated(situation.title) })] : []),
    located({ line: call?.line, ...failure }),
    ...(call?.story?.isTraced ? [call.story.sentence] : []),
    ...(mistake && !abort ? [_("A command also failed: {why}", { why: located(mistake) })] : []),
  ];
}

function transcriptOf({ output }) {
  const shown = ({ kind, prompt = "", text }) => (kind === "exercise" ? "» " : prompt) + text;
  return output.map((line) => `${shown(line)}\n`).join("");
}

/** Resolves to a verdict with the deciding `run`, and the `story` of the wrong request. */
export async function checkScript(module, exercise, { [FILE]: script }) {
  const excess = excessOf(script);
  if (excess) return { ...verdict([part(_("your script"), false, [excess])]), said: "" };
  let first;
  const cases = [...casesOf(exercise)];
  for (const situation of cases) {
    const run = await play(module, exercise, situation, script);
    await run.finish();
    const goals = run.abort ? [[_("your script"), run.abort]] : run.task.goals(run);
    const parts = goals.map(([name, failure]) =>
      part(name, !failure, failure ? messageOf(run, failure) : []),
    );
    const result = { ...verdict(parts), said: transcriptOf(run), run };
    first ??= result;
    cases.push(...(run.task.furtherCases?.() ?? []));
    if (result.passed) continue;
    const { call, line = call?.line } = goals.find(([, failure]) => failure)[1];
    return { ...result, story: call?.story, at: line ? line - 1 : undefined };
  }
  return first;
}
