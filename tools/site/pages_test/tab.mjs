// What the tabs of Firefox (bidi.mjs) and of WebKit (webdriver.mjs) have in common. A subclass has
// the browser's process in `browser`, and the methods goTo, wide, evaluate and end.
import { readFileSync, readdirSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

const TICKS_PER_SECOND = 100; // the unit of the times in /proc
const POLL_MS = 200;

/** Returns {parent, ticks} of a process's main thread, or null if the process has exited. */
function mainThread(pid) {
  try {
    const fields = readFileSync(`/proc/${pid}/task/${pid}/stat`, "utf8").split(") ").at(-1);
    const [, parent, , , , , , , , , , user, system] = fields.split(" ").map(Number);
    return { parent, ticks: user + system };
  } catch {
    return null;
  }
}

/** Maps a process and each of its descendants to the CPU time of its main thread. */
function ticksBelow(root) {
  const pids = readdirSync("/proc").map(Number).filter(Boolean);
  const threads = new Map(pids.map((pid) => [pid, mainThread(pid)]));
  const isBelow = (pid) => threads.get(pid) && (pid === root || isBelow(threads.get(pid).parent));
  return new Map(pids.filter(isBelow).map((pid) => [pid, threads.get(pid).ticks]));
}

export class Tab {
  /** Calls a function in the page. Its arguments and its result must be plain values. */
  async run(body, ...given) {
    const call = `(${body})(...${JSON.stringify(given)})`;
    return JSON.parse(
      await this.evaluate(`(async () => JSON.stringify(await ${call}) ?? "null")()`),
    );
  }

  /** Calls a function in the page until its result is truthy, and returns that result. */
  async until(body, seconds, ...given) {
    for (const end = Date.now() + 1000 * seconds; Date.now() < end; await sleep(POLL_MS)) {
      const found = await this.run(body, ...given);
      if (found) return found;
    }
    const condition = `${String(body).replace(/\s+/g, " ").slice(0, 100)} ${given}`;
    throw new Error(`after ${seconds} s still not: ${condition}`);
  }

  /**
   * Returns the CPU seconds that the browser's main threads spend on an action and on drawing its
   * result. A page is blocked for that long, and other programs on the machine hardly change it.
   */
  async busySeconds(action) {
    const before = ticksBelow(this.browser.pid);
    await action();
    for (let frame = 0; frame < 2; frame += 1)
      await this.run(() => new Promise(requestAnimationFrame));
    const spent = [...ticksBelow(this.browser.pid)].map(
      ([pid, now]) => now - (before.get(pid) ?? 0),
    );
    return spent.reduce((sum, ticks) => sum + ticks) / TICKS_PER_SECOND;
  }
}
