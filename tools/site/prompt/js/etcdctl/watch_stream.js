// A stream with any number of watchers. When the connection breaks, it reconnects and resumes each
// watcher after the last revision that the watcher has received, as etcd's client does.
import { CODES } from "../cluster.js";
import { failure } from "./errors.js";

const RECONNECT_MS = 100;
const COMPACTED = "etcdserver: mvcc: required revision has been compacted";

export class WatchStream {
  #watchers = new Set();
  #unconfirmed = []; // the server confirms the watchers in the order of their requests
  #send = null;

  constructor(client, { needsLeader }) {
    Object.assign(this, { client, needsLeader });
  }

  /** `receive` gets each response. That of a cancellation also has the reason, as `error`. */
  add(request, receive) {
    const watcher = { request: { ...request }, receive };
    this.#watchers.add(watcher);
    if (this.#send) this.#create(watcher);
  }

  requestProgress() {
    this.#send?.({ progress_request: {} });
  }

  /** Runs until `isDone()` holds after a response. */
  async run(context, isDone) {
    const onOpen = (send) => {
      [this.#send, this.#unconfirmed] = [send, []];
      for (const watcher of this.#watchers) this.#create(watcher);
    };
    const onMessage = (response) => {
      this.#dispatch(response);
      return isDone();
    };
    while (!isDone()) {
      const options = { onOpen, onMessage, needsLeader: this.needsLeader };
      // etcd's client logs in for each stream, because a restart invalidates the old token.
      const error = await this.client
        .logIn(context)
        .then(() => this.client.stream(context, "/watch", options))
        .catch(failure);
      this.#send = null;
      if (context.reason) throw context.reason;
      if (!(error instanceof Error)) return;
      if (error.code !== CODES.unavailable || error.message.endsWith("no leader")) {
        for (const watcher of this.#watchers) this.#cancel(watcher, {}, error.message);
      }
      await context.sleep(RECONNECT_MS);
    }
  }

  #create(watcher) {
    watcher.id = null;
    this.#unconfirmed.push(watcher);
    this.#send({ create_request: watcher.request });
  }

  #cancel(watcher, response, error) {
    this.#watchers.delete(watcher);
    watcher.receive({ ...response, canceled: true, error });
  }

  #dispatch(response) {
    const { header, watch_id: id = 0n, events, created, canceled } = response;
    if (created) {
      const watcher = this.#unconfirmed.shift();
      if (canceled) return this.#cancel(watcher, {}, reasonOf(response));
      watcher.id = id;
      watcher.request.start_revision ||= (header.revision ?? 0n) + 1n;
      return;
    }
    // The response to a progress request has the ID -1, and goes to every watcher.
    for (const watcher of this.#watchers) {
      if (watcher.id !== id && id !== -1n) continue;
      if (canceled) return this.#cancel(watcher, response, reasonOf(response));
      const next = (events?.at(-1).kv.mod_revision ?? header.revision ?? 0n) + 1n;
      if (next > watcher.request.start_revision) watcher.request.start_revision = next;
      watcher.receive(response);
    }
  }
}

const reasonOf = (response) => (response.compact_revision ? COMPACTED : response.cancel_reason);
