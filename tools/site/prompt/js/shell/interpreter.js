// Runs what parse.js returns: expands words, connects pipes and starts programs.
//
// A program is `async (args, process) => exit status`. A scope is what a list of commands runs in:
// {shell, job, context, variables, stdin, stdout, stderr}. A subshell has a copy of the variables.
import { _ } from "../../../../drawing/language.js";
import { normalized } from "../etcdctl/bytes.js";
import { lack } from "../etcdctl/errors.js";
import { Pipe } from "./pipe.js";

const DISCARD = { write() {} };
const MAX_NESTING = 20;
const MAX_WORD_CHARACTERS = 1 << 22; // well above the servers' limit for a request

export const subshell = (scope, changes = {}) => ({
  ...scope,
  variables: scope.variables.copy(),
  ...changes,
});

/** The shell's variables. "?" and "!" are among them. */
export class Variables extends Map {
  exported = new Set();

  copy() {
    return Object.assign(new Variables(this), { exported: new Set(this.exported) });
  }

  export(name, value) {
    if (value !== undefined) this.set(name, value);
    this.exported.add(name);
  }

  environment() {
    return new Map([...this].filter(([name]) => this.exported.has(name)));
  }
}

export async function runList(list, scope) {
  let status = 0;
  for (const { chain, isBackground, source } of list) {
    if (isBackground) scope.shell.startJob(source, scope, (own) => runChain(chain, own));
    status = isBackground ? 0 : await runChain(chain, scope);
    scope.variables.set("?", String(status));
  }
  return status;
}

async function runChain(chain, scope) {
  let status = 0;
  for (const { operator, pipeline } of chain) {
    if (operator && (operator === "&&") !== (status === 0)) continue;
    if (scope.context.reason) throw scope.context.reason;
    status = await (pipeline.length > 1
      ? runPipeline(pipeline, scope)
      : runCommand(pipeline[0], scope));
    scope.variables.set("?", String(status));
  }
  return status;
}

/** The first command that throws, for example a Lack, ends the others. */
const runPipeline = (commands, scope) =>
  scope.context.within(async (context) => {
    // `etcdctl put k v | jq` must not write before the page says that it lacks jq.
    for (const { words } of commands) {
      if (words[0]?.every(({ text }) => text))
        programOf(await expandToText(words[0], scope), scope);
    }
    const pipes = commands.slice(1).map(() => new Pipe());
    const running = commands.map(async (command, i) => {
      const ends = { stdin: pipes[i - 1] ?? scope.stdin, stdout: pipes[i] ?? scope.stdout };
      const status = await runCommand(command, subshell(scope, { context, ...ends }));
      pipes[i]?.close();
      return status;
    });
    return (await Promise.all(running)).at(-1);
  });

async function valueOf({ text, variable, list }, scope) {
  if (!list) return text ?? scope.variables.get(variable) ?? "";
  let output = "";
  const status = await runList(
    list,
    subshell(scope, { stdout: { write: (more) => (output += more) } }),
  );
  scope.onSubstitution?.(status);
  return output.replaceAll("\0", "").replace(/\n+$/, "");
}

function bounded(text) {
  if (text.length > MAX_WORD_CHARACTERS) lack(_("This page lacks the memory for so long a text."));
  return text;
}

async function expandToText(word, scope) {
  let text = "";
  for (const part of word) text = bounded(text + (await valueOf(part, scope)));
  return text;
}

/** Expands a word to any number of arguments, because blanks split an unquoted expansion. */
async function expandToFields(word, scope) {
  const fields = [null];
  for (const part of word) {
    const value = await valueOf(part, scope);
    (part.isQuoted ? [value] : value.split(/[ \t\n]+/)).forEach((piece, i) => {
      if (i > 0) fields.push(null);
      if (piece || part.isQuoted) fields.push(bounded((fields.pop() ?? "") + piece));
    });
  }
  return fields.filter((field) => field !== null).map(normalized);
}

async function redirected(redirections, scope) {
  let { stdin, stdout, stderr } = scope;
  for (const { operator, word } of redirections) {
    if (operator.startsWith("<")) stdin = Pipe.of(await expandToText(word ?? [], scope));
    if (operator === "2>&1") stderr = stdout;
    if (operator === ">&2") stdout = stderr;
    if (/^&?>\//.test(operator)) stdout = DISCARD;
    if (/^[2&]>\//.test(operator)) stderr = DISCARD;
  }
  return { ...scope, stdin, stdout, stderr };
}

async function runCommand({ assignments, words, redirections }, scope) {
  let status = 0; // of the last command substitution
  const expanding = { ...scope, onSubstitution: (last) => (status = last) };
  const args = [];
  for (const word of words) args.push(await expandToFields(word, expanding));
  const argv = args.flat();
  // Assignments before a program's name apply to that program only.
  if (argv.length && assignments.length) expanding.variables = scope.variables.copy();
  const { variables } = expanding;
  for (const { name, word } of assignments) {
    if (name === "IFS") lack(_("This page lacks the variable IFS."));
    variables.set(name, await expandToText(word, expanding));
    if (argv.length) variables.export(name);
  }
  const own = await redirected(redirections, scope);
  return argv.length ? runProgram(argv, own, variables.environment()) : status;
}

function programOf(name, { shell }) {
  return (
    shell.programs.get(name.replace(/^\.\/(bin\/)?(?=etcdctl$)/, "")) ??
    lack(
      _("This page lacks the command {command}. Type help to list its commands.", {
        command: name,
      }),
    )
  );
}

function runProgram([name, ...args], scope, env) {
  const { depth = 0 } = scope;
  const program = programOf(name, scope);
  if (depth > MAX_NESTING) lack(_("This page lacks commands that are nested so deeply."));
  return scope.context.within(async (context) => {
    const process = processOf({ ...scope, context, depth: depth + 1 }, env);
    return (await program(args, process)) ?? 0;
  });
}

/** Returns what a program sees of the shell. */
function processOf(scope, env) {
  const { shell, job, context, stdin, stdout, stderr } = scope;
  const readLine = (until = context, how = undefined) => stdin.readLine(until, how);
  return {
    ...{ scope, env, context, readLine, cluster: shell.cluster, readsTerminal: stdin.isTerminal },
    write: (text) => stdout.write(text),
    print: (line) => stdout.write(`${line}\n`),
    warn: (line) => stderr.write(`${line}\n`),
    note: (line) => shell.say("note", line, job),
    contextAfterSignal: () => job.context,
    async readAll() {
      let text = "";
      for (let line; (line = await readLine());) text += line;
      return text;
    },
    async readPassword(prompt) {
      if (!stdin.isTerminal) stdout.write(`${prompt}\n`);
      return (await readLine(context, { state: "password", prompt })).replace(/\r?\n$/, "");
    },
    spawn: async (argv, more = {}, streams = {}) =>
      runProgram(argv, { ...scope, ...streams }, new Map([...env, ...Object.entries(more)])),
    /** Throws a Lack if the page lacks the program. Otherwise it returns a function that runs the
     * program with more variables, and without input, as Go's exec.Command does. */
    childCommand(argv) {
      programOf(argv[0], scope);
      return (more) => this.spawn(argv, more, { stdin: Pipe.of("") });
    },
  };
}
