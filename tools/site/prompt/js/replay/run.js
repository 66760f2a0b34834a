// One run of a reader's script on a new cluster. The exercise's prompt and the checker both use
// this class, and only the script's lines advance the time, so they see the same run.
//
// README.md describes the task, which prepares the cluster and acts between the reader's commands.
import { _ } from "../../../../drawing/language.js";
import { withoutInvisibles } from "../../../../judge/compose.js";
import { Failure, Halted } from "../cluster.js";
import { NUL, toBase64 } from "../etcdctl/bytes.js";
import { lack } from "../etcdctl/errors.js";
import { keyRange } from "../etcdctl/kv.js";
import { Recorder } from "../path/recorder.js";
import { Shell } from "../shell/shell.js";
import { ObservedCluster, pairOf } from "./calls.js";

export const LIMITS = { lines: 300, characters: 20_000, steps: 1000, seconds: 600, mebibytes: 128 };
export const [INTERRUPT, END_OF_INPUT] = ["^C", "^D"];

const PAUSE_MS = 250; // after each command line, so that the followers apply its writes
const PATIENCE_MS = 10_000; // for a command that does not end, and for a request of the task
const AFTERMATH_MS = 10_000; // after the last line
const MAX_OUTPUT_CHARACTERS = 200_000;
const TXN_PARTS = 3;
/** The lines that are skipped, by the shell's state. `txn -i` prints these titles itself. */
const SKIPPED = {
  ready: /^(\$ *)?(#|$)/,
  busy: /^(\$ *)?(#|$)/,
  input: /^(#|compares:$|(success|failure) requests \()/,
};

export class Run {
  /** The reader's calls, in the order of their start. */
  calls = [];
  /** Every change of a key as {key, value, revision, isDeletion}, for as long as `a` runs. */
  history = [];
  /** What the shell and the exercise have shown: see Shell's `onOutput`. */
  output = [];
  /** The members' states after the last command line, for their cards. */
  looks = [];
  /** The line in which the current command starts, counted from 1. */
  line = 0;
  /** The first command that could not be run as written, and what has ended the run early. Each is
   * null or {problem, line}. */
  mistake = null;
  abort = null;
  isFinished = false;

  #lineCount = 0;
  #steps = 0;
  #outputCharacters = 0;
  #activeAt = 0; // when a command last started or ended
  #actions = Promise.resolve();
  #pendingActions = 0;
  #defect = null;

  /** Starts a cluster, and lets the task prepare it. */
  static async start(module, task) {
    const run = Object.assign(new Run(), { task });
    const options = { recorder: new Recorder(Infinity), maxMemoryBytes: LIMITS.mebibytes << 20 };
    run.cluster = await ObservedCluster.load(module, options);
    run.shell = new Shell(run.cluster, { onOutput: (line) => run.#show(line) });
    await run.shell.boot();
    await run.#prepare();
    return run;
  }

  async #prepare() {
    const { cluster, shell, task } = this;
    this.startedAt = cluster.now;
    const onMessage = ({ events = [] }) => {
      for (const { type, kv } of events)
        this.history.push({ ...pairOf(kv), isDeletion: type === "DELETE" });
    };
    cluster.open("a", "/watch", { create_request: keyRange(NUL, NUL) }, { isOwn: true, onMessage });
    for (const [name, program] of shell.programs)
      shell.programs.set(name, (args, process) => this.#runProgram(name, program, args, process));
    this.act(() => task.prepare?.(this));
    await this.#settle();
    if (this.abort) throw new Error(this.abort.problem);
    cluster.observer = this;
  }

  /** Enters the script's next line, and advances the time until the shell can take another. */
  async enter(line) {
    const { shell } = this;
    const { state } = shell;
    const text = withoutInvisibles(line).trim();
    this.#lineCount += 1;
    if (this.abort || SKIPPED[state]?.test(text)) return;
    if (state === "ready" || state === "busy") this.line = this.#lineCount;
    if (text === INTERRUPT) {
      this.#show({ kind: "out", text });
      shell.interrupt();
    } else if (text === END_OF_INPUT) {
      if (state !== "busy") shell.endInput();
    } else {
      if (state === "busy") this.say(_("The running command continues in the background."));
      shell.background();
      shell.enter(state === "more" ? text.replace(/^>( |$)/, "") : text);
    }
    await this.#settle();
  }

  /** Ends the script's last command, and lets the task and the cluster finish. */
  async finish() {
    // An editor may have removed the empty lines that end a transaction.
    for (let part = 0; part < TXN_PARTS && this.shell.state === "input"; part++)
      await this.enter("");
    if (this.shell.state === "more")
      this.#noteMistake(_("The script ends inside this command. Is a quote or EOF missing?"));
    this.act(() => this.task.finish?.(this));
    await this.#settle();
    if (!this.abort) await this.#advance(AFTERMATH_MS);
    this.#look();
    this.isFinished = true;
  }

  /** Runs an action of the task after its earlier ones. The reader's next command waits for it. */
  act(action) {
    this.#pendingActions += 1;
    this.#actions = this.#actions
      .then(action)
      .catch((error) => {
        if (!(error instanceof Failure)) this.#defect ??= error;
        this.#stop(_("Your commands made a request of the exercise fail: {message}", error));
      })
      .finally(() => (this.#pendingActions -= 1));
    return this.#actions;
  }

  /** Tells the reader what the exercise does. */
  say(text) {
    this.#show({ kind: "exercise", text });
  }

  /** Makes a call for the task, and resolves to the response. */
  request(path, request, member = "a") {
    const late = this.cluster.sleep(PATIENCE_MS).then(() => {
      throw new Failure("context deadline exceeded");
    });
    return Promise.race([this.cluster.call(member, path, request, { isOwn: true }), late]);
  }

  put(key, value, more = {}) {
    return this.request("/kv/put", { key: toBase64(key), value: toBase64(String(value)), ...more });
  }

  onCall(call) {
    this.calls.push(call);
    this.#countStep();
    const { task } = this;
    return task.beforeWrite && call.puts.length
      ? this.act(() => task.beforeWrite(this, call))
      : null;
  }

  onResponse(call, response) {
    this.task.onResponse?.(this, call, response);
  }

  onEnd(call) {
    this.task.onEnd?.(this, call);
  }

  async #runProgram(name, program, args, process) {
    this.#countStep();
    if (this.abort) lack(this.abort.problem);
    await process.context.wait(this.#actions);
    const refusal = this.task.refusal?.(name, args);
    if (refusal) {
      process.warn(refusal);
      return 1;
    }
    this.#activeAt = this.cluster.now;
    const [calls, shown] = [this.calls.length, this.output.length];
    const status = await program(args, process);
    this.#activeAt = this.cluster.now;
    const error = this.output.slice(shown).find(({ kind }) => kind === "err");
    if (status && error && calls === this.calls.length) this.#noteMistake(error.text);
    if (this.task.afterCommand) this.act(() => this.task.afterCommand(this));
    return status;
  }

  async #settle() {
    const { shell, cluster } = this;
    const isIdle = () => shell.state !== "busy" && this.#pendingActions === 0;
    const mayEnd = () =>
      this.#pendingActions > 0 || shell.isWaiting || cluster.now - this.#activeAt < PATIENCE_MS;
    this.#activeAt = cluster.now;
    do await this.#advance(PAUSE_MS, isIdle);
    while (!this.abort && !isIdle() && mayEnd());
    if (shell.state !== "ready" && shell.state !== "busy") return; // the command is incomplete
    await this.#advance(PAUSE_MS);
    this.#look();
  }

  async #advance(milliseconds, isDone = () => false) {
    try {
      await this.cluster.advance(milliseconds, () => Boolean(this.abort) || isDone());
    } catch (error) {
      if (!(error instanceof Halted) || error.reason !== "memory") throw error;
      this.#stop(_("The members may use at most {mebibytes} MiB of memory.", LIMITS));
    }
    if (this.#defect) throw this.#defect;
    if (this.cluster.now - this.startedAt > LIMITS.seconds * 1000)
      this.#stop(_("A run may take at most {seconds} simulated seconds.", LIMITS));
  }

  /** Looking at a member takes simulated time, so every run looks, whether or not it has cards. */
  #look() {
    this.looks = [...this.cluster.members.values()].map(({ name, isCut }) => {
      const look = this.cluster.look(name);
      return { name, isCut, isRemoved: this.shell.removedIds.has(look.id), ...look };
    });
  }

  #countStep() {
    if (++this.#steps > LIMITS.steps)
      this.#stop(_("A run may have at most {steps} commands and requests.", LIMITS));
  }

  #stop(problem) {
    if (this.abort) return;
    this.say(problem);
    this.abort = { problem, line: this.line };
  }

  #noteMistake(problem) {
    this.mistake ??= { problem, line: this.line };
  }

  #show(line) {
    if (this.abort) return;
    if (line.kind === "lack") this.#noteMistake(line.text);
    if (this.#outputCharacters > MAX_OUTPUT_CHARACTERS) return;
    this.#outputCharacters += line.text.length + 1;
    const isTooMuch = this.#outputCharacters > MAX_OUTPUT_CHARACTERS;
    this.output.push(isTooMuch ? { kind: "note", text: _("… and more") } : line);
  }
}
