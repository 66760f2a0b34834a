// One node that runs the reader's code, as an instance of the module that the page has linked with
// tools/site/play/evening/node.cpp. A crash or an endless loop ends the step, not the caller.

import { _ } from "../../../../drawing/language.js";
import { describeCrash } from "../../../../judge/place.js";
import { describeTrap, callsIn } from "../compiler/traps.js";
import { Exit, instantiate } from "./instance.js";

/** Bytes of one step's printed text: what is kept, and what counts as an endless loop. */
const MAX_KEPT_BYTES = 4000;
const ENDLESS_OUTPUT_BYTES = 1 << 20;
const NOTHING = new Uint8Array();
/** How the standard library reports a violated precondition, such as an index out of range. */
const ASSERTION = /^.*: (?:libc\+\+ Hardening )?assertion .* failed: (.*)\n*/m;

class Endless extends Error {}

export class ReaderNode {
  #exports;
  #printedBytes = 0;

  /** What the last step printed, and why it ended early; both may be empty. */
  printed = "";
  accident = "";
  isEndless = false;

  constructor(module, features) {
    Object.assign(this, { module, features, decoder: new TextDecoder() });
  }

  /** The next step begins with a new instance, as if in a new process. */
  restart() {
    this.#exports = undefined;
  }

  /** Takes a line of the protocol, and returns the node's lines. Both are bytes of UTF-8. */
  step(line) {
    this.printed = this.accident = "";
    this.#printedBytes = 0;
    try {
      if (!this.#exports) this.#start();
      this.#write(line);
      const size = this.#exports.step();
      return new Uint8Array(this.#exports.memory.buffer, this.#exports.output(), size);
    } catch (error) {
      this.isEndless = error instanceof Endless;
      this.accident = this.#explain(error);
      this.restart();
      return NOTHING;
    }
  }

  #start() {
    const endless = () => {
      throw new Endless();
    };
    this.#exports = instantiate(this.module, { endless }, (bytes) => {
      if (this.#printedBytes < MAX_KEPT_BYTES)
        this.printed += this.decoder.decode(bytes.subarray(0, MAX_KEPT_BYTES), { stream: true });
      this.#printedBytes += bytes.length;
      if (this.#printedBytes > ENDLESS_OUTPUT_BYTES) endless();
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

  /** Continues a sentence that starts with the node's name. */
  #explain(error) {
    const calls = callsIn(error.stack).filter((name) => /^Raft::/.test(name));
    if (error instanceof Endless)
      return describeCrash(_("is in an endless loop"), calls.slice(0, 1));
    if (error instanceof Exit) return describeCrash(_("called exit"), calls);
    const [, violated] = ASSERTION.exec(this.printed) ?? [];
    this.printed = this.printed.replace(ASSERTION, "");
    return _("crashed: {why}", {
      why: describeCrash(violated ?? describeTrap(error.message), calls),
    });
  }
}
