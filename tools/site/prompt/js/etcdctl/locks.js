// The commands lock and elect. Like etcdctl, they run the recipe on the client's side: put a key
// with a lease under a prefix, and wait until every older key there has been deleted.
import { fromBase64, toBase64 } from "./bytes.js";
import { EXIT, fail, Killed, SIGNAL } from "./errors.js";
import { integer, toggle } from "./flags.js";
import { hex } from "./go.js";
import { keyRange, OPERATIONS, prefixRange } from "./kv.js";
import { keepAlive } from "./lease.js";
import { WatchStream } from "./watch_stream.js";

const DEFAULT_TTL = 60n;

const byCreation = (prefix, order) => ({
  ...prefixRange(prefix),
  sort_target: "CREATE",
  sort_order: order,
  limit: 1n,
});

/** Watches until `isWanted(event, header)` holds. */
async function waitForEvent(client, request, isWanted) {
  const stream = new WatchStream(client, { needsLeader: false });
  let isDone = false;
  stream.add(request, ({ header, events = [], error }) => {
    if (error) fail(error);
    isDone ||= events.some((event) => isWanted(event, header));
  });
  await stream.run(client.context, () => isDone);
}

const isDeletion = (event) => event.type === "DELETE";

/** A lease that is kept alive, and its key in the queue of a lock or an election. */
class Contender {
  static async create(client, name, TTL) {
    const { ID } = await client.call("/lease/grant", { TTL });
    const prefix = `${name}/`;
    // Ctrl-C ends the renewals, and the command gets the same error from its own wait.
    const expired = keepAlive(client, ID).catch(() => new Promise(() => {}));
    return Object.assign(new this(), { client, prefix, ID, expired, key: prefix + hex(ID) });
  }

  /** Creates the key unless it exists. Both branches of the transaction end with `reads`. */
  async join(value, reads = []) {
    const key = toBase64(this.key);
    const response = await this.client.call("/kv/txn", {
      compare: [this.wasCreatedAt(0n)],
      success: [{ request_put: { key, value: toBase64(value), lease: this.ID } }, ...reads],
      failure: [{ request_range: { key } }, ...reads],
    });
    const { succeeded, header, responses } = response;
    this.revision = succeeded
      ? header.revision
      : responses[0].response_range.kvs[0].create_revision;
    return response;
  }

  wasCreatedAt(revision) {
    const key = toBase64(this.key);
    return { key, target: "CREATE", result: "EQUAL", create_revision: revision };
  }

  async waitForOlderKeys() {
    const { client, prefix } = this;
    const older = { ...byCreation(prefix, "DESCEND"), max_create_revision: this.revision - 1n };
    for (;;) {
      const { header, kvs } = await client.call("/kv/range", older);
      if (!kvs) return;
      await waitForEvent(client, { key: kvs[0].key, start_revision: header.revision }, isDeletion);
    }
  }

  read() {
    return this.client.call("/kv/range", keyRange(this.key));
  }

  /** Acquires, and then runs `hold`. At Ctrl-C or `kill`, it leaves the queue before it ends,
   * unless the transaction that joins the queue has had no response. The lease remains. */
  async run(value, hold) {
    let isHolding = false;
    try {
      const header = await this.acquire(value);
      isHolding = true;
      await hold(header);
    } catch (error) {
      if (!isCatchable(error)) throw error;
      this.client.context = this.client.process.contextAfterSignal();
      if (this.revision) await this.release();
      if (!isHolding) fail("context canceled");
    }
  }
}

/** Follows Mutex in etcd's client/v3/concurrency. */
class Mutex extends Contender {
  /** Returns the header of a response from when this key was the oldest. */
  async acquire() {
    const readOwner = { request_range: byCreation(this.prefix, "ASCEND") };
    const { header, responses } = await this.join("", [readOwner]);
    if (responses[1].response_range.kvs[0].create_revision === this.revision) return header;
    await this.waitForOlderKeys();
    const own = await this.read();
    return own.kvs ? own.header : fail("mutex: session is expired");
  }

  release() {
    return this.client.call("/kv/deleterange", keyRange(this.key));
  }
}

/** Follows Election in etcd's client/v3/concurrency. */
class Election extends Contender {
  async acquire(value) {
    await this.join(value);
    await this.waitForOlderKeys();
  }

  release() {
    return this.client.call("/kv/txn", {
      compare: [this.wasCreatedAt(this.revision)],
      success: [{ request_delete_range: keyRange(this.key) }],
    });
  }
}

const isCatchable = (error) => error instanceof Killed && error.signal !== SIGNAL.KILL;

export const lock = {
  usage: "NAME [COMMAND]",
  flags: { ttl: integer(10n) },
  async run(command) {
    const { args, flags, process } = command;
    const [name, ...program] = args;
    if (!args.length) {
      fail("lock takes a lock name argument and an optional command to execute", EXIT.usage);
    }
    const runChild = program.length ? process.childCommand(program) : null;
    const ttl = flags.ttl > 0 ? flags.ttl : DEFAULT_TTL;
    const contender = await Mutex.create(await command.connect(), name, ttl);
    await contender.run("", async (header) => {
      if (!runChild) {
        const own = await contender.read();
        if (!own.kvs) fail("lock lost on init");
        command.show(own, OPERATIONS.get);
        await process.context.wait(contender.expired);
        fail("session expired");
      }
      const status = await runChild({
        ETCD_LOCK_KEY: contender.key,
        ETCD_LOCK_REV: String(header.revision),
        ...Object.fromEntries(process.env), // so the variables of an outer lock win, as in etcdctl
      }).finally(() => contender.release());
      if (status) fail(`exit status ${status}`, status);
    });
  },
};

/** Prints each new leader, and each new value of the current leader. */
async function observe(command, { client, prefix }) {
  const show = (header, kv) => command.show({ header, kvs: [kv] }, OPERATIONS.get);
  for (;;) {
    let { header, kvs: [kv] = [] } = await client.call("/kv/range", byCreation(prefix, "ASCEND"));
    if (!kv) {
      const request = { ...prefixRange(prefix), start_revision: header.revision };
      await waitForEvent(client, request, (event, at) => {
        [header, kv] = [{ ...at, revision: event.kv.mod_revision }, event.kv];
        return !isDeletion(event);
      });
    }
    show(header, kv);
    const request = { ...keyRange(fromBase64(kv.key)), start_revision: header.revision + 1n };
    await waitForEvent(client, request, (event, at) => isDeletion(event) || show(at, event.kv));
  }
}

export const elect = {
  usage: "NAME [PROPOSAL]",
  flags: { listen: toggle(false, "l") },
  async run(command) {
    const { args, flags, process } = command;
    if (args.length < 1 || args.length > 2) {
      fail("elect takes one election name argument and an optional proposal argument", EXIT.usage);
    }
    const client = await command.connect();
    if (args.length === 1 && !flags.listen) fail("no proposal argument but -l not set", EXIT.usage);
    if (args.length === 2 && flags.listen) fail("proposal given but -l is set", EXIT.usage);
    const contender = await Election.create(client, args[0], DEFAULT_TTL);
    if (flags.listen) {
      return observe(command, contender).catch((error) => {
        if (!isCatchable(error)) throw error;
      });
    }
    await contender.run(args[1], async () => {
      command.show(await contender.read(), OPERATIONS.get);
      await process.context.wait(contender.expired);
      fail("elect: session expired");
    });
  },
};
