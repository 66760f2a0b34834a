// How the compiler and the packs come into the page: with progress, and from what is kept when
// there is no network.

import { gunzipped } from "../gunzip.js";
import { Store } from "./store.js";

/** A response's body, counted as it comes: heard(bytes). */
function counted(response, heard) {
  let sum = 0;
  const count = new TransformStream({
    transform(chunk, out) {
      sum += chunk.length;
      heard(sum);
      out.enqueue(chunk);
    },
  });
  return new Response(response.body.pipeThrough(count), {
    headers: { "content-type": response.headers.get("content-type") ?? "" },
  });
}

async function asked(address, options) {
  const response = await fetch(address, options);
  if (!response.ok) throw new Error(`${address}: ${response.status}`);
  return response;
}

const unpressed = async (response) => gunzipped(await response.arrayBuffer());

export class Downloads {
  constructor(store) {
    this.store = store;
  }

  /** A file that never changes under its address: kept for good. heard(bytes) as it comes. */
  async lasting(address, heard = () => {}) {
    const kept = await this.store.match(address);
    if (kept) return unpressed(kept);
    const response = counted(await asked(address), heard);
    await this.store.put(address, response.clone());
    return unpressed(response);
  }

  /** A file that may be another tomorrow: kept for when there is no network. */
  async fresh(address) {
    try {
      const response = await asked(address, { cache: "no-cache" });
      await this.store.put(address, response.clone());
      return await unpressed(response);
    } catch (error) {
      const kept = await this.store.match(address);
      if (kept) return unpressed(kept);
      throw error;
    }
  }

  /**
   * The compiler, compiled. A browser keeps its own machine code of it, which saves seconds on the
   * next visit, but only if the module comes straight from its address, and was not asked for again
   * meanwhile: even the answer that nothing changed makes it compile anew. So it is downloaded
   * once, and then read from the HTTP cache, however old it is there; another version has another
   * address. That cache may drop or refuse so large a file, and then our own copy is compiled.
   */
  async module(address, heard) {
    const kept = await this.store.match(address);
    let bytes;
    if (!kept) {
      const response = counted(await asked(address), heard);
      await this.store.put(address, response.clone());
      bytes = await response.arrayBuffer();
    }
    try {
      const cached = await asked(address, { cache: "only-if-cached", mode: "same-origin" });
      return await WebAssembly.compileStreaming(cached);
    } catch {
      return WebAssembly.compile(bytes ?? (await kept.arrayBuffer()));
    }
  }
}

/** For what belongs to exercises, and may be another tomorrow. */
export const changing = new Downloads(new Store("exercises", "1"));
