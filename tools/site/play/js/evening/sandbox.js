// The page's side of worker.js. The worker detects an endless loop in the reader's file by itself;
// if it nevertheless stops responding, it is terminated.

import { _, withWords } from "../../../../drawing/language.js";

const TIMEOUT_SECONDS = 15; // seconds

export class Silent extends Error {}

export class Sandbox {
  #worker;
  #reject;

  /** One order at a time: see worker.js. */
  ask(order, onProgress = () => {}) {
    const isFirst = !this.#worker;
    this.#worker ??= new Worker(new URL("worker.js", import.meta.url), { type: "module" });
    let timer;
    const wait = () => {
      clearTimeout(timer);
      const words = _("Your code did not respond for {seconds} s.", { seconds: TIMEOUT_SECONDS });
      timer = setTimeout(() => this.stop(new Silent(words)), TIMEOUT_SECONDS * 1000);
    };
    return new Promise((resolve, reject) => {
      this.#reject = reject;
      this.#worker.onerror = (event) =>
        this.stop(new Error(event.message || _("the worker did not start")));
      this.#worker.onmessage = ({ data: { progress, done, failure } }) => {
        if (done) resolve(done);
        else if (failure) this.stop(new Error(failure));
        else {
          wait();
          onProgress(progress);
        }
      };
      wait();
      this.#worker.postMessage(isFirst ? withWords(order) : order);
    }).finally(() => clearTimeout(timer));
  }

  stop(error = new Error("stopped")) {
    this.#worker?.terminate();
    this.#worker = undefined;
    this.#reject?.(error);
  }
}
