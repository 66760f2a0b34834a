// A cluster of raftetcd servers in one WebAssembly module, with simulated time. It uses no DOM and
// no real timer: nothing runs unless the caller advances the time.

export const peerUrl = (name) => `http://${name}:2380`;
export const clientUrl = (name) => `http://${name}:2379`;

/** The gRPC codes that a client acts on. */
export const CODES = { canceled: 1, unknown: 2, deadlineExceeded: 4, unavailable: 14 };

/** The members' wall clock at the start, in milliseconds. It is fixed, so runs are repeatable. */
export const EPOCH = Date.UTC(2027, 0, 1);
export const MAX_MEMORY_BYTES = 512 << 20;

const PAGE_BYTES = 64 << 10;
const INITIAL_PAGES = 64;
const NAMES = "abcde";
const SIGNALLED = 128; // a second SIGTERM ends a member at once, with a status above this one
const MAX_LINES = 1000;
const MAX_ENTRY_LETTERS = 60;
const SLICE_MS = 1000; // of simulated time, between two turns of the event loop
const PATIENCE_MS = 60_000;
const HEALTH_INTERVAL_MS = 5000; // a member is added only if the others are connected this long
const NEVER_SEEN = { id: "", leader: "", term: 0, commit: 0, applied: 0, revision: 0, entries: [] };

/** The status with which a call has failed. */
export class Failure extends Error {
  constructor(message, code = CODES.unknown, isRefused = false) {
    super(message);
    this.code = code;
    this.isRefused = isRefused; // the call has not reached a server
  }
}

/** The end of the whole simulation. `reason` is "trap" or "memory". */
export class Halted extends Error {
  constructor(reason, message) {
    super(message);
    this.reason = reason;
  }
}

/** Resolves after all pending promise callbacks, without the delay that setTimeout has. */
function nextTask() {
  return new Promise((resolve) => {
    if (globalThis.setImmediate) return globalThis.setImmediate(resolve);
    const { port1, port2 } = new MessageChannel();
    port1.onmessage = () => resolve(port1.close());
    port2.postMessage(null);
  });
}

/** Joins each flag with its value, as in ["--snapshot-count=20"]. */
function joined(words) {
  const flags = [];
  for (const word of words) {
    const isValue = !word.startsWith("--") && /^--[^=]*$/.test(flags.at(-1));
    flags.push(isValue ? `${flags.pop()}=${word}` : word);
  }
  return flags;
}

export function shortened(text) {
  const letters = [...text.replace(/\p{Cc}/gu, "\ufffd")];
  if (letters.length > MAX_ENTRY_LETTERS) letters.splice(MAX_ENTRY_LETTERS - 1, Infinity, "…");
  return letters.join("");
}

export class Cluster {
  /** The simulated milliseconds since `load`. */
  now = 0;
  /** Every member that was ever started, by name: {name, isUp, isListening, isCut, lines}. */
  members = new Map();
  /** Null, or the Halted error that has ended the simulation. */
  halted = null;
  /** Is called with the name, the status and the last line of a member that exits with an error. */
  onExit = () => {};
  /** Null, or the Recorder of path/recorder.js that takes the steps of the members. */
  recorder = null;

  #exports;
  #memory;
  #flags = [];
  #startFlags = new Map();
  #looks = new Map();
  #lastLook = undefined;
  #calls = new Map();
  #lastCall = 0;
  #callbacks = []; // they wait for `advance`, so that none runs inside the module or inside `open`
  #sleepers = []; // the earliest first
  #standardError = "";

  /** `module` is a WebAssembly.Module or its bytes. */
  static async load(module, { seed = 1, maxMemoryBytes = MAX_MEMORY_BYTES, recorder = null } = {}) {
    const cluster = Object.assign(new this(), { recorder });
    const maximum = maxMemoryBytes / PAGE_BYTES;
    cluster.#memory = new WebAssembly.Memory({ initial: INITIAL_PAGES, maximum });
    const loaded = await WebAssembly.instantiate(module, cluster.#imports(maxMemoryBytes));
    cluster.#exports = (loaded.instance ?? loaded).exports;
    cluster.#exports.__wasm_call_ctors();
    cluster.#exports.setUp(seed, EPOCH, Boolean(recorder));
    return cluster;
  }

  /** The size of the module's memory, which never shrinks. */
  get memoryBytes() {
    return this.#memory.buffer.byteLength;
  }

  /** Founds the cluster, and advances the time until `a` leads and a member may be added. */
  async boot({ members = 3, flags = [] } = {}) {
    if (!NAMES[members - 1]) throw new Error(`a cluster has 1 to ${NAMES.length} members`);
    const names = [...NAMES.slice(0, members)];
    const list = names.map((name) => `${name}=${peerUrl(name)}`).join();
    this.#flags = joined(flags);
    for (const name of names) this.#launch(name, [`--initial-cluster=${list}`]);

    const waitFor = async (isReached) => {
      for (const end = this.now + PATIENCE_MS; !isReached(); await this.advance(100)) {
        const failed = [...this.members.values()].find((member) => !member.isUp);
        if (failed) throw new Error(failed.lines.at(-1));
        if (this.now > end) throw new Error("the members have not elected a leader");
      }
    };
    const follow = (id) => id && names.every((name) => this.look(name).leader === id);
    await waitFor(() => follow(this.look("a").leader));
    const { id } = this.look("a");
    const leader = names.find((name) => this.look(name).role === "leader");
    this.open(leader, "/maintenance/transfer-leadership", { targetID: `${BigInt(`0x${id}`)}` });
    await waitFor(() => follow(id));
    await this.advance(HEALTH_INTERVAL_MS);
    if (this.recorder) this.recorder.isStarted = true;
  }

  /** Restarts a member, or starts an added member with its value of --initial-cluster. */
  start(name, initialCluster) {
    if (this.members.get(name)?.isUp) return;
    const joining = [`--initial-cluster=${initialCluster}`, "--initial-cluster-state=existing"];
    this.#launch(name, initialCluster ? joining : (this.#startFlags.get(name) ?? []));
  }

  /** Gives a member that is down an empty disk. */
  erase(name) {
    if (this.members.get(name)?.isUp) throw new Error(`${name} is running`);
    this.#looks.delete(name);
    this.recorder?.take({ is: "erase", member: name, at: this.now });
    this.#order("erase", name);
  }

  /** Sends SIGTERM. The member is down when `isUp` has become false. */
  stop(name) {
    if (this.members.get(name)?.isListening) this.look(name);
    this.#order("stop", name);
  }

  /** Cuts the member's power, which may lose what it has not synced. */
  crash(name) {
    this.look(name);
    this.#order("crash", name);
  }

  /** Holds back the member's peer traffic. Clients still reach the member. */
  cut(name) {
    this.#link(name, true);
  }

  heal(name) {
    this.#link(name, false);
  }

  /** Returns {role, id, leader, term, commit, applied, revision, entries: [{index, term, text}]}.
   * A member whose role is "starting" or "down" keeps the values that it last had. */
  look(name) {
    const member = this.members.get(name);
    if (member?.isListening) {
      this.#lastLook = undefined;
      this.#order("look", name);
      const end = this.now + SLICE_MS; // the member may hold a lock during a sync
      const isPending = () => this.#lastLook === undefined && member.isUp && !this.halted;
      while (isPending() && this.now < end) this.#runUntil(end);
      for (const entry of this.#lastLook?.entries ?? []) entry.text = shortened(entry.text);
      if (this.#lastLook) this.#looks.set(name, this.#lastLook);
    }
    const last = this.#looks.get(name) ?? NEVER_SEEN;
    if (!member?.isUp) return { ...last, role: "down", leader: "" };
    return member.isListening ? last : { ...last, role: "starting", leader: "" };
  }

  /** Returns {snapshot, entries}: the snapshot's index and the entries from the index `first` on,
   * as a restart would find them on the member's disk. Returns null for a disk without a log. */
  lookAtDisk(name, first) {
    this.#order("disk", name, { first });
    return this.#lastLook;
  }

  /** Opens a call at a path of the JSON gateway, without /v3. `onEnd` gets a Failure or null.
   * Returns {send(request), cancel()}. */
  open(
    name,
    path,
    request = {},
    { token = "", needsLeader = false, onMessage, onEnd, story } = {},
  ) {
    const call = ++this.#lastCall;
    story?.opened(call, name, request);
    this.#calls.set(call, { name, onMessage, onEnd });
    this.#order("open", name, { call, path, json: JSON.stringify(request), token, needsLeader });
    return {
      send: (next) => this.#order("send", name, { call, json: JSON.stringify(next) }),
      cancel: () => this.#calls.delete(call) && this.#order("cancel", name, { call }),
    };
  }

  /** Resolves to the first response of a call, or rejects with a Failure. */
  call(name, path, request, options) {
    return new Promise((resolve, reject) => {
      const call = this.open(name, path, request, {
        ...options,
        onMessage(response) {
          call.cancel();
          resolve(response);
        },
        onEnd: (failure) => reject(failure ?? new Failure("the call ended without a response")),
      });
    });
  }

  /** Resolves when that much simulated time has passed. It does not advance the time. */
  sleep(milliseconds) {
    return new Promise((wake) => {
      const at = this.now + milliseconds;
      this.#sleepers.splice(this.#sleepers.findLastIndex((s) => s.at <= at) + 1, 0, { at, wake });
    });
  }

  /** Runs the members and the clients for `milliseconds`, or until `isDone()`. Resolves to whether
   * `isDone()` holds, and rejects with Halted. */
  async advance(milliseconds, isDone = () => false) {
    const end = this.now + milliseconds;
    for (;;) {
      await nextTask(); // the clients react to the last events before more time passes
      if (this.halted) throw this.halted;
      if (isDone()) return true;
      if (this.#callbacks.length === 0) {
        if (this.now >= end) return false;
        this.#runUntil(Math.min(end, this.now + SLICE_MS, this.#sleepers[0]?.at ?? end));
      }
      while (this.#callbacks.length > 0) this.#callbacks.shift()();
      while (this.#sleepers[0]?.at <= this.now) this.#sleepers.shift().wake();
    }
  }

  #launch(name, startFlags) {
    if (this.halted) return;
    if (!this.members.has(name)) {
      this.members.set(name, { name, isUp: false, isListening: false, isCut: false, lines: [] });
    }
    this.members.get(name).isUp = true;
    this.#startFlags.set(name, startFlags);
    const urls = [`--listen-peer-urls=${peerUrl(name)}`, `--listen-client-urls=${clientUrl(name)}`];
    this.#order("start", name, { arguments: [...urls, ...startFlags, ...this.#flags] });
  }

  #link(name, isCut) {
    if (this.halted || !this.members.has(name)) return;
    if (this.members.get(name).isCut !== isCut)
      this.recorder?.take({ is: isCut ? "cut" : "heal", member: name, at: this.now });
    this.members.get(name).isCut = isCut;
    this.#order("link", name, { isCut });
  }

  #order(what, member, details) {
    // The module's parser rejects half of a surrogate pair, which TextEncoder replaces.
    const wellFormed = (_, value) =>
      typeof value === "string" ? new TextDecoder().decode(new TextEncoder().encode(value)) : value;
    const json = JSON.stringify({ do: what, member: `${member}`, ...details }, wellFormed);
    const bytes = new TextEncoder().encode(json);
    this.#guarded(() => {
      const address = this.#exports.reserveOrder(bytes.length);
      new Uint8Array(this.#memory.buffer).set(bytes, address);
      this.#exports.takeOrder();
    });
  }

  #runUntil(time) {
    // A microsecond more, so that rounding cannot leave the clock just before `time`.
    this.#guarded(() => (this.now = this.#exports.runUntil(time + 0.001)));
  }

  // After a trap, the module's state is undefined, so the module is never entered again.
  #guarded(enterModule) {
    if (this.halted) return;
    try {
      enterModule();
    } catch (error) {
      const cause = this.#standardError.trim() || error.message;
      this.halted = error instanceof Halted ? error : new Halted("trap", cause);
    }
  }

  #take(event) {
    this.recorder?.take(event);
    const member = this.members.get(event.member);
    if (event.is === "look") {
      this.#lastLook = event.look;
    } else if (event.is === "line") {
      member.lines.push(event.text.trimEnd());
      member.lines.splice(0, member.lines.length - MAX_LINES);
    } else if (event.is === "listening") {
      member.isListening = true;
    } else if (event.is === "exit") {
      this.#takeExit(member, event.status);
    } else if (event.is === "message") {
      this.#callbacks.push(() => this.#calls.get(event.call)?.onMessage?.(JSON.parse(event.text)));
    } else if (event.is === "refused") {
      this.#end(event.call, new Failure("connection refused", CODES.unavailable, true));
    } else if (event.is === "end") {
      this.#end(event.call, event.code ? new Failure(event.text, event.code) : null);
    }
  }

  #takeExit(member, status) {
    member.isUp = member.isListening = false;
    for (const [call, { name }] of this.#calls) {
      if (name !== member.name) continue;
      this.#end(call, new Failure("error reading from server: EOF", CODES.unavailable));
    }
    const line = member.lines.at(-1);
    if (status > 0 && status < SIGNALLED)
      this.#callbacks.push(() => this.onExit(member.name, status, line));
  }

  #end(call, failure) {
    this.#callbacks.push(() => {
      const { onEnd } = this.#calls.get(call) ?? {};
      this.#calls.delete(call);
      onEnd?.(failure);
    });
  }

  #imports(maxMemoryBytes) {
    const words = () => new Uint32Array(this.#memory.buffer);
    const text = (address, size) =>
      new TextDecoder().decode(new Uint8Array(this.#memory.buffer, address, size));
    const [badDescriptor, notSupported] = [8, 52];
    const wasi = {
      fd_prestat_get: () => badDescriptor,
      environ_sizes_get(count, size) {
        words()[count / 4] = words()[size / 4] = 0;
        return 0;
      },
      // Only a broken invariant writes here, just before its trap.
      fd_write: (_descriptor, parts, count, written) => {
        const pairs = words().subarray(parts / 4, parts / 4 + 2 * count);
        words()[written / 4] = 0;
        for (let i = 0; i < pairs.length; i += 2) {
          this.#standardError += text(pairs[i], pairs[i + 1]);
          words()[written / 4] += pairs[i + 1];
        }
        return 0;
      },
    };
    return {
      env: { memory: this.#memory },
      page: {
        tell: (address, size, at) => this.#take({ ...JSON.parse(text(address, size)), at }),
        outOfMemory() {
          throw new Halted("memory", `the members need more than ${maxMemoryBytes >> 20} MiB`);
        },
      },
      wasi_snapshot_preview1: new Proxy(wasi, {
        get: (_, name) => wasi[name] ?? (() => notSupported),
      }),
    };
  }
}
