// One node that runs the reader's code, as an instance of the module that the page has linked with
// tools/site/play/evening/node.cpp. A crash or an endless loop ends the step, not the caller.

import { _ } from "../../../../drawing/language.js";
import { describeTrap, callsIn } from "../compiler/traps.js";
import { crashed, endless, misuseIn, withoutMisuse } from "./accidents.js";
import { Exit, instantiate } from "./instance.js";

/** Bytes of one step's printed text: what is kept, and what counts as an endless loop. */
const MAX_KEPT_BYTES = 4000;
const ENDLESS_OUTPUT_BYTES = 1 << 20;
const MAX_REASON_BYTES = 500;
const NOTHING = new Uint8Array();
/** How the standard library reports a violated precondition, such as an index out of range. */
const ASSERTION = /\/usr\/\S*: (?:libc\+\+ Hardening )?assertion .* failed: (.*)\n*/m;
/** The innermost function of the reader in a stack trace, and its offset in the module. */
const OWN_CALL = /^(?:\s*at )?(?:program\.wasm\.)?Raft::.*:(0x[0-9a-f]+)/m;

class Endless extends Error {}

export class ReaderNode {
  #exports;
  #printedBytes = 0;
  #lastPrinted = ""; // the reason for a crash is printed last

  /** What the last step printed, and why it ended early, if it did: see accidents.js. */
  printed = "";
  accident;

  constructor(module, features) {
    Object.assign(this, { module, features, decoder: new TextDecoder() });
  }

  /** The next step begins with a new instance, as if in a new process. */
  restart() {
    this.#exports = undefined;
  }

  /** Takes a line of the protocol, and returns the node's lines. Both are bytes of UTF-8. */
  step(line) {
    this.printed = this.#lastPrinted = "";
    this.accident = undefined;
    this.#printedBytes = 0;
    try {
      if (!this.#exports) this.#start();
      this.#write(line);
      const size = this.#exports.step();
      return new Uint8Array(this.#exports.memory.buffer, this.#exports.output(), size);
    } catch (error) {
      this.accident = { ...this.#explain(error), offset: Number(OWN_CALL.exec(error.stack)?.[1]) };
      this.restart();
      return NOTHING;
    }
  }

  #start() {
    const stop = () => {
      throw new Endless();
    };
    this.#exports = instantiate(this.module, { endless: stop }, (bytes) => {
      const text = this.decoder.decode(bytes.subarray(0, MAX_KEPT_BYTES), { stream: true });
      if (this.#printedBytes < MAX_KEPT_BYTES) this.printed += text;
      this.#lastPrinted = this.#lastPrinted.slice(-MAX_REASON_BYTES) + text;
      this.#printedBytes += bytes.length;
      if (this.#printedBytes > ENDLESS_OUTPUT_BYTES) stop();
    });
    for (const feature of this.features) {
      this.#write(new TextEncoder().encode(feature));
      this.#exports.declare();
    }
  }

  #write(bytes) {
    const address = this.#exports.reserve(bytes.length);
    new Uint8Array(this.#exports.memory.buffer).set(bytes, address);
  }

  #explain(error) {
    const calls = callsIn(error.stack).filter((name) => /^Raft::/.test(name));
    if (error instanceof Endless) return endless(calls);
    if (error instanceof Exit) return crashed(_("called exit"), calls);
    this.printed = withoutMisuse(this.printed).replace(ASSERTION, "");
    const [, violated] = ASSERTION.exec(this.#lastPrinted) ?? [];
    return (
      misuseIn(this.#lastPrinted, calls) ??
      crashed(violated ?? describeTrap(error.message, this.#lastPrinted), calls)
    );
  }
}
