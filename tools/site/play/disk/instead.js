// What takes the place of `fetch` and `Worker` in the scripts for the disk, where browsers refuse
// both. They do load classic scripts, so beside a file of the player's there is a script that holds
// it: tools/book/site/player.py writes those.

const page = globalThis.document; // a worker has none, and asks its page for files

/** Where the player's files are. */
export const PLAYER = page ? new URL("..", page.currentScript.src).href : "file:///";

/** The bytes of a file, by its path below the player; nothing if it is not there. */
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

/** As much of a worker as the pages use. What it is told waits until its script has come. */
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
