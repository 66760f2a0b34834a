// The open prompt: the members' cards, the console, the session's next line, and the controls.
import { _, joinSentences, listed, ngettext } from "../../../../drawing/language.js";
import { button, make } from "../../../play/js/dom.js";
import { keep } from "../../../play/js/offline.js";
import { Cluster, MAX_MEMORY_BYTES, clientUrl } from "../cluster.js";
import { Recorder } from "../path/recorder.js";
import { Shell } from "../shell/shell.js";
import { Clock } from "./clock.js";
import { Console } from "./console.js";
import { Members, legend } from "./members.js";
import { Paths } from "./paths.js";
import { INTERRUPT, Steps } from "./steps.js";

const SKIP = { seconds: 10 };

function setText(element, text) {
  if (element.textContent !== text) element.textContent = text;
}

/** Hides the theme's button "Back to top" while a prompt is in sight, whose controls it covers. */
const inSight = new Set();
const backToTop = new IntersectionObserver((entries) => {
  for (const { target, isIntersecting } of entries)
    inSight[isIntersecting ? "add" : "delete"](target);
  document.querySelector(".back-to-top")?.classList.toggle("prompt-covered", inSight.size > 0);
});

export class Prompt {
  #shell = null; // null while the cluster starts, and after it has halted

  /** `blocks` are the elements in which the page prints `session`. */
  constructor(module, session, blocks) {
    Object.assign(this, { module, session });
    const type = (text) => this.#type(text);
    const keys = {
      c: () => type(INTERRUPT),
      d: () => this.#act((shell) => shell.endInput()),
      z: () => this.#act((shell) => shell.background()),
    };
    const onPrinted = (text) => {
      this.#typeCommand(text);
      this.show();
    };
    this.console = new Console(type, keys);
    this.steps = new Steps(session, blocks, { onLine: type, onPrinted });
    this.cards = make("div");
    this.paths = new Paths();
    this.caption = make("span", { role: "status" });
    this.useOther = button("", () => this.#typeCommand(this.#toOther), { class: "prompt-link" });
    this.alert = make("div", { class: "prompt-alert", role: "alert" });
    this.time = make("span", { class: "prompt-time" });
    this.endInput = button("Ctrl-D", keys.d);
    this.background = button(_("To the background"), keys.z);
    const bar = [
      button("Ctrl-C", keys.c),
      ...[this.endInput, this.background, this.time],
      button(_("Let {seconds} s pass", SKIP), () => this.clock.skip(SKIP.seconds * 1000)),
      button(_("Start again"), () => this.start()),
    ];
    const statement = _(
      "The servers are the book's raftetcd. The client is an imitation of etcdctl, and all times are simulated.",
    );
    this.element = make(
      "div",
      { class: "cluster prompt", role: "group", "aria-label": _("etcdctl prompt") },
      make("p", { class: "prompt-caption" }, this.caption, " ", this.useOther),
      ...[this.cards, this.alert, this.console.element, this.steps.element],
      make("div", { class: "cluster-bar" }, ...bar),
      this.paths.element,
      make("div", { class: "cluster-foot" }, legend(), make("p", {}, statement)),
    );
    this.element.addEventListener("keydown", ({ ctrlKey, key, target }) => {
      // The console handles the keys of its field, and Ctrl-C still copies a selection.
      if (target.matches("input") || String(getSelection())) return;
      if (ctrlKey && key.toLowerCase() === "c") keys.c();
    });
    backToTop.observe(this.element);
    for (const use of ["pointerdown", "keydown"])
      this.element.addEventListener(use, keep, { once: true });
    const [onTick, onHalt] = [() => this.#drawMembers(), (error) => this.#halt(error)];
    this.clock = new Clock(this.element, { onTick, onHalt });
  }

  /** Replaces the cluster with a new one. */
  async start() {
    if (this.isStarting) return;
    this.isStarting = true;
    this.#use(null);
    try {
      const cluster = await Cluster.load(this.module, { recorder: new Recorder() });
      const shell = new Shell(cluster, {
        onOutput: (line) => shell === this.#shell && this.#print(line),
        onChange: () => shell === this.#shell && this.#drawShell(),
      });
      await shell.boot(this.session);
      this.startedAt = cluster.now;
      this.members = new Members(cluster, (line) => this.#typeCommand(line));
      this.cards.replaceChildren(this.members.element);
      if (this.alert.contains(document.activeElement)) this.show();
      for (const old of [this.alert, this.console.output]) old.replaceChildren();
      this.steps.rewind();
      this.#use(shell);
      this.#drawMembers();
    } catch (error) {
      this.#halt(error);
    }
    this.isStarting = false;
  }

  /** The focus goes to the next line, because the field would open a phone's keyboard. */
  show() {
    this.element.scrollIntoView({ block: "nearest" });
    this.steps.element.focus();
  }

  #use(shell) {
    this.#shell = shell;
    this.clock.follow(shell);
    this.element.classList.toggle("is-stopped", !shell);
    this.#drawShell();
  }

  #halt(error) {
    this.#use(null);
    const size = MAX_MEMORY_BYTES >> 20;
    const cause =
      error.reason === "memory"
        ? _("The servers have reached this page's limit of {size} MiB of memory.", { size })
        : _("The servers have stopped because of a defect in the book's code.");
    const again = button(_("Start again"), () => this.start());
    this.alert.replaceChildren(make("p", {}, cause), again, make("code", {}, error.message));
  }

  #print(line) {
    this.console.print(line);
    if (line.kind !== "typed") return;
    this.steps.notice(line.text);
    this.#drawShell();
  }

  #act(action) {
    if (!this.#shell) return;
    action(this.#shell);
    this.clock.skip();
  }

  #type(text) {
    this.#act((shell) => {
      if (text !== INTERRUPT) return shell.enter(text);
      this.steps.notice(text);
      const isSecret = shell.state === "password";
      const dropped = this.console.take();
      this.console.print({ kind: "out", text: shell.prompt + (isSecret ? "" : dropped) + text });
      return shell.interrupt();
    });
  }

  /** Types a button's command, which must neither wait for a watch nor become a command's input. */
  #typeCommand(text) {
    const { state, isWaiting } = this.#shell ?? {};
    if (state === "busy" && !isWaiting) this.#shell.background();
    else if (state !== "busy" && state !== "ready") this.#type(INTERRUPT);
    this.#type(text);
  }

  #drawShell() {
    const { state = "stopped", prompt = "", variables } = this.#shell ?? {};
    this.console.draw({ state, prompt });
    this.steps.draw(state, variables?.get("?") !== "0");
    this.endInput.hidden = state !== "input";
    this.background.hidden = state === "input";
    this.background.setAttribute("aria-disabled", state !== "busy");
  }

  #toOther = ""; // the command that makes etcdctl talk to a running member

  #drawMembers() {
    const { cluster, variables } = this.#shell;
    const members = [...cluster.members.values()];
    const looks = members.map(({ name, isCut }) => {
      const look = cluster.look(name);
      return { name, isCut, isRemoved: this.#shell.removedIds.has(look.id), ...look };
    });
    this.members.draw(looks);
    this.paths.draw(cluster.recorder, this.steps.isPredicting);
    this.element.style.setProperty("--nodes", looks.length);
    const seconds = Math.floor((cluster.now - this.startedAt) / 1000);
    setText(this.time, _("{seconds} s", { seconds }));

    const urls = variables.environment().get("ETCDCTL_ENDPOINTS") || clientUrl("a");
    const used = members.filter(({ name }) => urls.split(",").includes(clientUrl(name)));
    const names = listed(used.map(({ name }) => name));
    const [leader] = looks.filter(({ role }) => role === "leader").sort((x, y) => y.term - x.term);
    const leading = leader ? _("Member {name} leads.", leader) : _("No member leads.");
    const talking = ngettext(
      "etcdctl talks to member {names}.",
      "etcdctl talks to members {names}.",
      used.length,
      { names },
    );
    setText(this.caption, joinSentences(leading, names && talking));

    const isLost = names && used.every(({ isUp }) => !isUp);
    const other = isLost && members.find(({ isUp }) => isUp);
    this.useOther.toggleAttribute("hidden", !other);
    if (!other) return;
    setText(this.useOther, _("Talk to {name} instead", other));
    this.#toOther = `export ETCDCTL_ENDPOINTS=$client_${other.name}`;
  }
}
