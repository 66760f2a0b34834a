// Imitates etcd's Go client on the gateway's routes: endpoints, deadlines, retries and logging in.
// The 64-bit numbers of requests and responses are BigInts.
import { _ } from "../../../../drawing/language.js";
import { clientUrl, CODES } from "../cluster.js";
import { Failure, failure, lack } from "./errors.js";

const MAX_ATTEMPTS = 100;
const BACKOFF_MS = 25;
const RECONNECT_MS = 250;
const REPEATABLE = /\/kv\/range|\/lease\/|\/maintenance\/|\/(list|get)$/;
const NEEDS_TOKEN = /user name is empty|invalid auth token|revision of auth store is old/;
const INTEGERS =
  /^(ID|TTL|lease|leader|version|count|deleted|hash|grantedTTL|memberID|authRevision|dbSize\w*|raft\w+|\w+_id|\w*revision)$/;

/** The ports of etcd's default configuration and of the local cluster in its tutorials. */
const LOCAL_PORTS = { 2379: "a", 22379: "b", 32379: "c" };

/** etcd's client prints the errors that it knows without their code, and all others in full. */
const KNOWN_ERROR =
  /^etcdserver: (?!permission not given|request canceled|context deadline|watch canceled|.*applied index)/;
const CODE_NAMES = `OK Canceled Unknown InvalidArgument DeadlineExceeded NotFound AlreadyExists
  PermissionDenied ResourceExhausted FailedPrecondition Aborted OutOfRange Unimplemented Internal
  Unavailable DataLoss Unauthenticated`.split(/\s+/);

function asPrinted({ message, code, isRefused }) {
  const text = KNOWN_ERROR.test(message)
    ? message
    : `rpc error: code = ${CODE_NAMES[code]} desc = ${message}`;
  return Object.assign(new Failure(text, undefined, code), { isRefused });
}

function memberAt(endpoint) {
  const [, host, port] = /^(?:http:\/\/)?([\w.]*):(\d+)\/?$/.exec(endpoint.trim()) ?? [];
  if (/^[a-e]$/.test(host) && clientUrl(host).endsWith(`:${port}`)) return host;
  if (/^(localhost|127\.0\.0\.1|)$/.test(host) && LOCAL_PORTS[port]) return LOCAL_PORTS[port];
  return lack(
    _(
      "This page lacks a network, so it cannot reach “{endpoint}”. Its members are at $client_a, $client_b and so on.",
      { endpoint },
    ),
  );
}

function encoded(_name, value) {
  if (typeof value === "string" && /\p{Cs}/u.test(value)) {
    lack(_("This page lacks names and passwords that are not UTF-8."));
  }
  return typeof value === "bigint" ? String(value) : value;
}
const decoded = (name, value) =>
  INTEGERS.test(name) && /^-?\d+$/.test(value) ? BigInt(value) : value;
const toGateway = (request) => JSON.parse(JSON.stringify(request, encoded));
const fromGateway = (response) => JSON.parse(JSON.stringify(response), decoded);

export class Client {
  #members;
  #turn = 0;
  #token;

  /** `credentials` is {name, password} or null. `process.context` ends every call. */
  constructor(process, { endpoints, credentials, dialTimeout }) {
    Object.assign(this, { process, context: process.context, endpoints, credentials, dialTimeout });
    this.#members = endpoints.map(memberAt);
  }

  async logIn(context) {
    if (!this.credentials) return;
    this.#token = undefined;
    try {
      this.#token = (await this.#retry(context, "/auth/authenticate", this.credentials)).token;
    } catch (error) {
      if (!failure(error).message.endsWith("authentication is not enabled")) throw error;
    }
  }

  /** Returns the first response, or throws a Failure. */
  call(path, request, deadline = Infinity) {
    return this.context.within((context) => this.#retry(context, path, request), deadline);
  }

  async #retry(context, path, request) {
    for (let attempt = 1; ; attempt++) {
      try {
        const onOpen = (send) => send(request);
        const response = await this.stream(context, path, { onOpen, onMessage: (first) => first });
        this.process.onResponse?.(path, response, request);
        return response;
      } catch (error) {
        if (context.reason || attempt === MAX_ATTEMPTS) throw error;
        const { code, message } = failure(error);
        const isAtLearner =
          message.endsWith("not supported for learner") && this.endpoints.length > 1;
        const isRepeatable = code === CODES.unavailable && REPEATABLE.test(path);
        const wasAbandoned = code === CODES.deadlineExceeded || code === CODES.canceled;
        if (this.credentials && NEEDS_TOKEN.test(message) && !path.endsWith("authenticate")) {
          await this.logIn(context);
        } else if (!isRepeatable && !wasAbandoned && !isAtLearner) {
          throw error;
        }
        await context.sleep(BACKOFF_MS);
      }
    }
  }

  /** Waits until an endpoint accepts connections. The endpoints take turns. */
  async #nextMember(context) {
    for (;;) {
      if (context.reason) throw context.reason;
      const { members } = this.process.cluster;
      const ready = this.#members.filter((name) => members.get(name)?.isListening);
      if (ready.length) return ready[this.#turn++ % ready.length];
      await context.sleep(RECONNECT_MS);
    }
  }

  /**
   * Calls one member. `onOpen` gets the function that sends a request, and the first request opens
   * the call. The call ends when `onMessage` returns a value, which is then the result.
   */
  async stream(context, path, { onOpen, onMessage, needsLeader = false }) {
    const story = this.process.cluster.recorder?.begin(this.process, path, context);
    const member = await this.#nextMember(context);
    let call;
    const outcome = new Promise((resolve, reject) => {
      const options = {
        token: this.#token,
        needsLeader,
        story,
        onMessage(message) {
          try {
            const result = onMessage(fromGateway(message));
            if (result) resolve(result);
          } catch (error) {
            reject(error);
          }
        },
        onEnd: (error) => reject(asPrinted(error ?? { code: CODES.unavailable, message: "EOF" })),
      };
      onOpen((request) => {
        if (call) call.send(toGateway(request));
        else call = this.process.cluster.open(member, path, toGateway(request), options);
      });
    });
    try {
      return await context.wait(outcome);
    } catch (error) {
      if (!error.isRefused) throw error;
    } finally {
      call?.cancel();
    }
    await context.sleep(RECONNECT_MS);
    return this.stream(context, path, { onOpen, onMessage, needsLeader });
  }
}
