// Records the calls that the reader's commands make, so that a task can look at what was requested.
import { Cluster } from "../cluster.js";
import { fromBase64, NUL, toBytes } from "../etcdctl/bytes.js";

/** Whether the `key` and `range_end` of a request include a key. */
export function covers(range, key) {
  const [first, end] = [range.key, range.range_end].map((each) => toBytes(fromBase64(each)));
  const bytes = toBytes(key);
  return end ? bytes >= first && (end === NUL || bytes < end) : bytes === first;
}

/** Returns a key-value pair of a response as {key, value, revision}. */
export const pairOf = ({ key, value, mod_revision: revision }) => ({
  key: fromBase64(key),
  value: fromBase64(value),
  revision: Number(revision),
});

export class Call {
  /** The first response, or null. */
  response = null;
  /** The simulated time at which the client stopped waiting, or null. */
  endedAt = null;

  /** `details` are {member, path, request, story, line, startedAt}. */
  constructor(details) {
    Object.assign(this, details, { requests: [details.request] }); // a stream adds more
  }

  /** The puts of the request, from both branches of a transaction, as {key, value}. */
  get puts() {
    const { success = [], failure = [] } = this.request;
    const requests = [...success, ...failure].flatMap((each) => each.request_put ?? []);
    return (this.path === "/kv/put" ? [this.request] : requests).map(pairOf);
  }

  /** The puts that run if the request's comparisons hold, or if they do not. */
  putsIf(hasSucceeded) {
    const { success, failure } = this.request;
    const request = { success: hasSucceeded ? success : failure };
    return (this.path === "/kv/txn" ? new Call({ request }) : this).puts;
  }

  /** The reads that have a response, alone or in a transaction, as {request, response}. */
  get reads() {
    const { path, request, response } = this;
    if (path === "/kv/range" && response) return [{ request, response }];
    if (path !== "/kv/txn" || !response) return [];
    return (response.succeeded ? request.success : request.failure).flatMap((each, at) => {
      const read = { request: each.request_range, response: response.responses[at].response_range };
      return read.request ? read : [];
    });
  }

  /** The request's entry, if a leader has appended it: see path/entry.js. */
  get entry() {
    // The story of a watch follows the entries of other requests.
    return this.path === "/watch" ? undefined : this.story?.proposal?.entry;
  }

  /** The revision that the request has created, or 0. The client need not have learned it. */
  get revision() {
    const applied = this.entry?.applied;
    return applied?.changesKeys ? Number(applied.revision) : 0;
  }

  /** Whether the request has stored this value, or any value, under the key. */
  hasStored(key, value = undefined) {
    if (!this.revision) return false;
    return this.mayStore(key, value, this.putsIf(this.entry.applied.hasSucceeded));
  }

  /** Whether any branch of the request puts this value, or any value, under the key. */
  mayStore(key, value = undefined, puts = this.puts) {
    return puts.some((put) => put.key === key && put.value === (value ?? put.value));
  }

  get hasTimedOut() {
    const { notes = [], end } = this.story ?? {};
    return notes.some(({ row }) => row === "timeOut") || /timed out/.test(end?.text);
  }
}

export class ObservedCluster extends Cluster {
  /** Null, or {line, onCall(call), onResponse(call, response), onEnd(call)}. If `onCall` returns a
   * promise, the request is delayed until that promise has resolved. The request then arrives even
   * if its client has stopped waiting, so that a short timeout cannot avoid a task's fault. */
  observer = null;

  /** The option `isOwn` marks a call of the exercise, which is not recorded. */
  open(member, path, request, options = {}) {
    const { observer } = this;
    if (!observer || options.isOwn) return super.open(member, path, request, options);
    const [{ story }, { line }] = [options, observer];
    const call = new Call({ member, path, request, story, line, startedAt: this.now });
    const onMessage = (response) => {
      call.response ??= response;
      observer.onResponse(call, response);
      options.onMessage(response);
    };
    let opened;
    const send = () => {
      opened = super.open(member, path, request, { ...options, onMessage });
    };
    const delay = observer.onCall(call);
    if (delay) delay.then(send);
    else send();
    return {
      send: (next) => {
        call.requests.push(next);
        opened.send(next);
      },
      cancel: () => {
        call.endedAt ??= this.now;
        opened?.cancel();
        observer.onEnd(call);
      },
    };
  }
}
