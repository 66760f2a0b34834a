// Replaces `fetch` and `Worker` for pages opened through file://, where browsers block both.
// Classic scripts still load, so tools/book/site/player.py wraps each of the player's files in a
// script.

const page = globalThis.document; // undefined in a worker, which requests files from its page

/** The base URL of the player's files. */
export const PLAYER = page ? new URL("..", page.currentScript.src).href : "file:///";

/** Loads a file by its path below the player. Resolves to nothing if the file is missing. */
const byScript = (path) =>
  new Promise((done) => {
    const script = page.createElement("script");
    script.src = `${PLAYER}disk/${path}.js`;
    script.onload = script.onerror = () => {
      script.remove();
      done(script.holds && Uint8Array.from(atob(script.holds), (byte) => byte.charCodeAt(0)));
    };
    page.head.append(script);
  });

const byPage = (path) =>
  new Promise((done) => {
    const { port1, port2 } = new MessageChannel();
    port1.onmessage = ({ data }) => done(data);
    postMessage(path, [port2]);
  });

export async function fetch(address) {
  const bytes = await (page ? byScript : byPage)(String(address).slice(PLAYER.length));
  return new Response(bytes, { status: bytes ? 200 : 404 });
}

/** The subset of Worker that the pages use. Messages are queued until the script has loaded. */
export class Worker {
  #started;

  constructor(address) {
    this.#started = this.#start(address).catch((error) => void this.onerror?.(error));
  }

  async #start(address) {
    const response = await fetch(address);
    if (!response.ok) throw new Error(`${address}: ${response.status}`);
    const script = new Blob([await response.text()], { type: "text/javascript" });
    const worker = new globalThis.Worker(URL.createObjectURL(script));
    worker.onerror = (event) => this.onerror?.(event);
    worker.onmessage = async (event) => {
      const [asker] = event.ports;
      if (asker) asker.postMessage(await byScript(event.data));
      else this.onmessage?.(event);
    };
    return worker;
  }

  postMessage(message) {
    this.#started.then((worker) => worker?.postMessage(message));
  }

  terminate() {
    this.#started.then((worker) => worker?.terminate());
  }
}
