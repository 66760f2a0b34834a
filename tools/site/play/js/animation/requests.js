// The clients' requests in a run, read from the bodies of their messages. A request and its retries
// share a client and a `msg_id`, and have one letter.

import { _ } from "../../../../drawing/language.js";
import { letterOf } from "./view.js";

export const NOT_LEADER = 11;
export const NO_SUCH_KEY = 20;
export const WRONG_VALUE = 22;
const REQUEST_FIELDS = ["type", "msg_id", "key", "value", "from", "to"];

function parsed(body) {
  try {
    return JSON.parse(body) ?? {};
  } catch {
    return {}; // a long body is cut off in the trace
  }
}

/** A field that a node wrote can be any JSON. */
const shown = (value) => String(JSON.stringify(value)).slice(0, 20);

function operation({ type, key, value, from, to }, text) {
  if (type === "read") return _("read key {key}", { key });
  if (type === "write") return _("write {value} to key {key}", { key, value });
  if (type === "cas") return _("change key {key} from {from} to {to}", { key, from, to });
  return text;
}

/** {words, isResult}. Only a result tells the client what has happened to its request. */
export function answer({ type, value, code }, text) {
  if (type === "read_ok")
    return { words: _("value {value}", { value: shown(value) }), isResult: true };
  if (type !== "error")
    return { words: /_ok$/.test(text) ? _("OK") : text.slice(0, 20), isResult: true };
  if (code === NO_SUCH_KEY) return { words: _("no such key"), isResult: true };
  if (code === WRONG_VALUE) return { words: _("mismatch"), isResult: true };
  const words = code === NOT_LEADER ? _("not leader") : _("error {code}", { code: shown(code) });
  return { words, isResult: false };
}

function summary({ type, key, value, to, from }, reply) {
  const held = { write: value, cas: to, read: shown(reply.value) }[type];
  if (reply.code === NO_SUCH_KEY) return _("no key {key}", { key });
  return reply.code === WRONG_VALUE
    ? _("key {key} ≠ {from}", { key, from })
    : _("key {key} = {held}", { key, held });
}

export class Requests {
  #byKey = new Map();

  /** {letter, client, words, ids, nodes, step, time, replies: [{words, isResult, step, time}]} */
  all = [];

  /** Records a client's `send` event, and returns its request. */
  sent({ lane, to, id, body, text }, step, time) {
    const fields = parsed(body);
    const key = `${lane} ${fields.msg_id ?? id}`;
    if (!this.#byKey.has(key)) {
      const letter = letterOf(this.all.length + 1);
      const words = operation(fields, text);
      this.all.push({
        letter,
        client: lane,
        words,
        fields,
        ids: [],
        nodes: [],
        step,
        time,
        replies: [],
      });
      this.#byKey.set(key, this.all.at(-1));
    }
    const request = this.#byKey.get(key);
    request.ids.push(id);
    request.nodes.push(to);
    return request;
  }

  /** The request that a node passes on to a peer unchanged, if this `send` event does that. */
  forwarded({ body }) {
    const copy = parsed(body);
    const isSame = ({ fields }) => REQUEST_FIELDS.every((name) => fields[name] === copy[name]);
    return "msg_id" in Object(copy) ? this.all.findLast(isSame) : undefined;
  }

  /** Records a `send` event to a client, and returns {request, words}. For a result, `summary` says
   * in a few letters what the key holds according to the node. */
  answered({ to, id, body, text }, step, time) {
    const fields = parsed(body);
    const request = this.#byKey.get(`${to} ${shown(fields.in_reply_to)}`);
    const reply = { ...answer(fields, text), id, step, time };
    request?.replies.push(reply);
    return {
      request,
      words: reply.words,
      summary: request && reply.isResult && summary(request.fields, fields),
    };
  }
}

/** The reply that counts after a step: the first result, or else the latest error. */
export function replyAt({ replies }, step) {
  const known = replies.filter((reply) => reply.step <= step);
  return known.find(({ isResult }) => isResult) ?? known.at(-1);
}
