// The shell behind the prompt: it reads lines, runs them as jobs, and reports output and state to
// its owner. It has no DOM and no real timer; commands progress only while the cluster advances.
import { _ } from "../../../../drawing/language.js";
import { clientUrl, peerUrl } from "../cluster.js";
import { Context } from "../etcdctl/context.js";
import { Killed, Lack, lack, SIGNAL } from "../etcdctl/errors.js";
import { BUILTINS } from "./builtins.js";
import { runList, Variables } from "./interpreter.js";
import { Job } from "./job.js";
import { Incomplete, parse } from "./parse.js";
import { Terminal } from "./terminal.js";
import { TEXT_TOOLS } from "./text_tools.js";
import { NAMES, WORDS } from "./words.js";

/** The exit status of a line that the page lacks. */
const LACKING = 127;
const QUEUED_MS = 500; // a command that has run for so long makes the reader wonder about a line
const withoutPrompt = (line) => line.replace(/^\s*(\([\w-]+\) )?\$( |$)/, "");

export class Shell {
  programs = new Map(Object.entries({ ...BUILTINS, ...TEXT_TOOLS, ...WORDS }));
  variables = new Variables([["?", "0"]]);
  /** The members after the last membership change, each as NAME=PEER_URL. */
  peers = [];
  /** The IDs of the members that a command has removed. */
  removedIds = new Set();
  runningJobs = [];
  /** A promise of the exit status of every job so far, by its value of $!. */
  statuses = new Map();
  #foreground = null;
  #reading = null; // the context in which the next command is read
  #detach = () => {};
  #lastProcessId = 1000;
  #isWatchingQueue = false;

  /**
   * `onOutput({kind, text, job, prompt})` gets each line. Its kind is "typed", "out" or "err", or
   * "note" or "lack" for the page's own words, or "queued" for an entered line that has to wait.
   * The kind "clear" erases the output. `onChange()` follows each change of the getters.
   */
  constructor(cluster, { onOutput, onChange = () => {} }) {
    Object.assign(this, { cluster, onOutput, onChange });
    this.terminal = new Terminal({ onOutput, onChange });
  }

  /** Starts a session's cluster, and resolves when `a` leads and the shell reads commands. */
  async boot({ members = 3, flags = [] } = {}) {
    const { cluster, variables } = this;
    await cluster.boot({ members, flags });
    for (const name of NAMES) {
      variables.set(`client_${name}`, clientUrl(name)).set(`peer_${name}`, peerUrl(name));
    }
    const founders = [...cluster.members.keys()];
    for (const name of founders) variables.set(`id_${name}`, cluster.look(name).id);
    variables.set("ENDPOINTS", founders.map(clientUrl).join()); // etcd's tutorials assume it
    this.#readCommands();
  }

  /** "ready" for a command, "more" of a command, a line of "input", a "password", or "busy". */
  get state() {
    return this.terminal.request?.state ?? "busy";
  }

  get prompt() {
    return this.terminal.request?.prompt ?? "";
  }

  get jobs() {
    return this.runningJobs.map(({ number, command }) => ({ number, command }));
  }

  /** Whether the foreground command only waits for simulated time, which may pass at full speed. */
  get isWaiting() {
    return this.#foreground?.isSkipping ?? false;
  }

  /** Enters one or more lines: commands, or the input of the command that runs. */
  enter(text) {
    this.terminal.enter(text);
    if (!this.#isWatchingQueue) this.#watchQueue();
  }

  /** Ctrl-D. */
  endInput() {
    this.terminal.endInput();
  }

  /** Ctrl-C. */
  interrupt() {
    this.terminal.dropLines();
    if (this.#foreground) this.#foreground.kill(SIGNAL.INT);
    else this.#reading?.cancel(new Killed(SIGNAL.INT));
  }

  /** Moves the foreground command to the background, unless it reads the terminal. Like Ctrl-Z, it
   * discards the lines that wait. */
  background() {
    if (!this.#foreground || this.state !== "busy") return;
    this.terminal.dropLines();
    this.#number(this.#foreground);
    this.#foreground = null;
    this.#detach(0);
  }

  /** Advances simulated time until the shell or a command waits for a line. */
  settle(maxMilliseconds = 60_000) {
    return this.cluster.advance(maxMilliseconds, () => this.state !== "busy");
  }

  /** Shows a line in the page's own words. */
  say(kind, text, job) {
    this.onOutput({ kind, text, job: job?.number });
  }

  /** Runs `work` in the background, in a subshell of `scope`. */
  startJob(command, scope, work) {
    const job = new Job(this, command);
    // What a pipe or a redirection gets still goes there.
    const kept = ["stdout", "stderr"].filter((name) => !scope[name].isTerminal);
    const streams = Object.fromEntries(kept.map((name) => [name, scope[name]]));
    job.done = this.#run(job, scope.variables.copy(), async (own) => {
      await null; // the job gets its number before it prints
      return work({ ...own, ...streams });
    });
    this.#number(job);
    scope.variables.set("!", job.processId);
  }

  /** Explains why entered lines do not run, if they wait behind a command such as `watch`. */
  async #watchQueue() {
    const { terminal } = this;
    this.#isWatchingQueue = true;
    while (terminal.hasHiddenLines) {
      const job = this.#foreground;
      await this.cluster.sleep(QUEUED_MS);
      if (job !== this.#foreground || this.isWaiting || !terminal.hasHiddenLines) continue;
      terminal.showQueued();
      this.say(
        "note",
        _(
          "Your input waits until the running command ends. To continue now, press “To the background” or Ctrl-C, and enter it again.",
        ),
      );
    }
    this.#isWatchingQueue = false;
  }

  #number(job) {
    job.number = Math.max(0, ...this.runningJobs.map((each) => each.number)) + 1;
    job.processId = String(++this.#lastProcessId);
    this.runningJobs.push(job);
    this.statuses.set(job.processId, job.done);
    this.say("note", `[${job.number}] ${job.processId}`);
    job.done.then(() => {
      this.runningJobs = this.runningJobs.filter((each) => each !== job);
      this.onChange();
    });
    this.onChange();
  }

  async #readCommands() {
    for (;;) {
      this.#reading = new Context(this.cluster);
      const { list, text } = await this.#readCommand().catch((error) => {
        this.variables.set("?", String(this.#statusAfter(error)));
        return { list: [] };
      });
      if (!list.length) continue;
      const job = (this.#foreground = new Job(this, text.trim()));
      job.done = this.#run(job, this.variables, (scope) => runList(list, scope));
      const status = await Promise.race([
        job.done,
        new Promise((detach) => (this.#detach = detach)),
      ]);
      this.variables.set("?", String(status));
      this.#foreground = null;
    }
  }

  async #readCommand() {
    let how = { state: "ready", prompt: "$ ", tidy: withoutPrompt };
    for (let text = ""; ; how = { state: "more", prompt: "> " }) {
      const line = await this.terminal.readLine(this.#reading, how);
      if (!line) return { list: [] };
      try {
        return { list: parse((text += line)), text };
      } catch (error) {
        if (!(error instanceof Incomplete)) throw error;
      }
    }
  }

  /** Runs `work` in a new scope on the terminal, and returns the exit status. */
  async #run(job, variables, work) {
    const [stdout, stderr] = ["out", "err"].map((kind) => this.terminal.writer(kind, job));
    const stdin = {
      isTerminal: true,
      readLine: (...how) =>
        job.number
          ? lack(_("This page lacks input for a command in the background."))
          : this.terminal.readLine(...how),
    };
    try {
      return await work({
        shell: this,
        job,
        context: job.context,
        variables,
        stdin,
        stdout,
        stderr,
      });
    } catch (error) {
      return this.#statusAfter(error, job);
    } finally {
      stdout.close();
      stderr.close();
    }
  }

  /** Reports the error that ended a command line, and returns the line's exit status. */
  #statusAfter(error, job) {
    if (error instanceof Killed) return 128 + error.signal;
    // Lines that were pasted after this one may be part of it, such as the body of a loop.
    if (!job?.number) this.terminal.dropLines();
    if (error instanceof Lack) {
      this.say("lack", error.message, job);
    } else {
      console.error(error);
      this.say(
        "lack",
        _("This page could not run that command because of a defect in the page."),
        job,
      );
    }
    return LACKING;
  }
}
