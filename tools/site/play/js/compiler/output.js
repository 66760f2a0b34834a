// Collects a program's output. Of a long output, it keeps the beginning and the end, where a failed
// check prints its message and the explorer prints the failing schedule.

import { _ } from "../../../../drawing/language.js";

const KEPT_BYTES = 40960; // at each end

export class Output {
  #buffer = new Uint8Array(2 * KEPT_BYTES); // the second half is a ring
  #size = 0;

  write(bytes) {
    for (const byte of bytes) {
      const at = this.#size++;
      this.#buffer[at < KEPT_BYTES ? at : KEPT_BYTES + (at % KEPT_BYTES)] = byte;
    }
  }

  get text() {
    const decoder = new TextDecoder();
    const decode = (from, to, stream) =>
      decoder.decode(this.#buffer.subarray(from, to), { stream });
    const count = this.#size - this.#buffer.length;
    if (count <= 0) return decode(0, this.#size);
    const oldest = KEPT_BYTES + (this.#size % KEPT_BYTES);
    return [
      decode(0, KEPT_BYTES),
      _("… {count} more bytes of output are left out", { count }),
      decode(oldest, this.#buffer.length, true) + decode(KEPT_BYTES, oldest),
    ].join("\n");
  }
}
