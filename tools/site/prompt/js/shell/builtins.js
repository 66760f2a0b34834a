// The commands of Bash that deal with variables, jobs, time and the screen.
import { _ } from "../../../../drawing/language.js";
import { lack, SIGNAL } from "../etcdctl/errors.js";
import { runList, subshell, Variables } from "./interpreter.js";
import { Incomplete, parse } from "./parse.js";

const NAME = /^[A-Za-z_]\w*$/;
const MAX_SLEEP_SECONDS = 3600;

/** Refuses a use of a command that the page has only in the form `usage`. */
export const onlyAs = (usage) =>
  lack(_("This page lacks that form of the command. It has: {usage}", { usage }));

function exportVariables(args, { scope }) {
  const pairs = args.map((arg) => arg.split(/=(.*)/s));
  if (!args.length || pairs.some(([name]) => !NAME.test(name) || name === "IFS"))
    onlyAs("export NAME=VALUE");
  for (const [name, value] of pairs) scope.variables.export(name, value);
}

function unset(names, { scope }) {
  if (!names.every((name) => NAME.test(name))) onlyAs("unset NAME");
  for (const name of names) {
    scope.variables.delete(name);
    scope.variables.exported.delete(name);
  }
}

function env(args, process) {
  if (args.length) onlyAs("env");
  for (const [name, value] of process.env) process.print(`${name}=${value}`);
}

function sh([option, script, ...rest], process) {
  if (option !== "-c" || script === undefined || rest.length) onlyAs("sh -c 'COMMANDS'");
  const variables = new Variables();
  for (const [name, value] of process.env) variables.export(name, value);
  try {
    return runList(parse(`${script}\n`), subshell(process.scope, { variables }));
  } catch (error) {
    if (error instanceof Incomplete) onlyAs("sh -c 'COMMANDS'");
    throw error;
  }
}

async function sleep(args, { scope, context }) {
  const [, amount, unit] = /^(\d+\.?\d*|\.\d+)([smh]?)$/.exec(args.join(" ")) ?? [];
  const seconds = amount * ({ m: 60, h: 3600 }[unit] ?? 1);
  if (!(seconds <= MAX_SLEEP_SECONDS)) onlyAs(`sleep 0…${MAX_SLEEP_SECONDS}`);
  await scope.job.skipping(() => context.sleep(seconds * 1000));
}

/** Finds the jobs for words such as %1 or the value of $!. Returns null after a wrong word. */
function jobsOf(verb, words, { scope, warn }) {
  const running = scope.shell.runningJobs;
  const isNamed = (job, word) => word === `%${job.number}` || word === job.processId;
  const jobs = words.map((word) =>
    /^%[%+]?$/.test(word) ? running.at(-1) : running.find((job) => isNamed(job, word)),
  );
  if (jobs.every(Boolean)) return jobs;
  warn(`${verb}: ${words[jobs.indexOf(undefined)]}: no such job`);
  return null;
}

function kill(args, process) {
  const name = args[0]?.startsWith("-") ? args.shift().replace(/^-(SIG)?/, "") : "TERM";
  const [, signal] = Object.entries(SIGNAL).find((pair) => pair.map(String).includes(name)) ?? [];
  if (!signal || !args.length) onlyAs("kill [-INT | -TERM | -KILL] %JOB");
  const jobs = jobsOf("kill", args, process);
  for (const job of jobs ?? []) job.kill(signal);
  return jobs ? 0 : 1;
}

async function wait(args, process) {
  const { runningJobs, statuses } = process.scope.shell;
  // As in Bash, the value of $! still names a job that has ended.
  const statusOf = (word) => statuses.get(word) ?? jobsOf("wait", [word], process)?.[0].done ?? 127;
  const awaited = args.length ? args.map(statusOf) : runningJobs.map((job) => job.done);
  const ended = await process.context.wait(Promise.all(awaited));
  return args.length ? ended.at(-1) : 0;
}

function jobs(args, { scope, print }) {
  if (args.length) onlyAs("jobs");
  for (const { number, command } of scope.shell.runningJobs)
    print(`[${number}]  Running  ${command} &`);
}

export const BUILTINS = {
  ...{ export: exportVariables, unset, env, sh, bash: sh, sleep, kill, wait, jobs },
  clear: (_args, { scope }) => void scope.shell.say("clear", ""),
  true: () => 0,
  false: () => 1,
};
