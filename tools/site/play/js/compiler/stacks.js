// Implements stack switching for code/explore/page/stack.cpp.
//
// WebAssembly cannot switch stacks, but with JSPI a call can wait for a promise while another call
// runs. Each stack is therefore one call, and all but one are suspended. They share the stack
// pointer into linear memory, which is saved and restored at each switch.
//
// In a browser without JSPI, the page refers the reader to the terminal.

const LEFT = new Error("left for good");

/** Whether a program imports the stack-switching functions. */
export const changesStacks = (module) =>
  WebAssembly.Module.imports(module).some((one) => one.module === "stacks");

export class Stacks {
  /** The suspended stacks by number. Each has goOn(), and also giveUp() once it has started. */
  #waiting = new Map();

  /** The functions that the program imports. */
  imports() {
    return {
      change: new WebAssembly.Suspending((from, to) => this.#change(from, to)),
      leave: (to) => {
        this.#enter(to);
        throw LEFT; // all calls on this stack end here
      },
      rewind: (stack, body, top) => {
        this.#waiting.get(stack)?.giveUp?.(LEFT);
        this.#waiting.set(stack, { goOn: () => queueMicrotask(() => this.#begin(body, top)) });
      },
    };
  }

  /** Runs the program's main function on the first stack. */
  start({ exports }) {
    this.exports = exports;
    this.run = WebAssembly.promising(exports.runOnStack);
    return WebAssembly.promising(exports._start)();
  }

  async #change(from, to) {
    const stackPointer = this.exports.__stack_pointer.value;
    await new Promise((goOn, giveUp) => {
      this.#waiting.set(from, { goOn, giveUp });
      this.#enter(to);
    });
    this.exports.__stack_pointer.value = stackPointer;
  }

  #enter(stack) {
    const { goOn } = this.#waiting.get(stack);
    this.#waiting.delete(stack);
    goOn();
  }

  async #begin(body, top) {
    this.exports.__stack_pointer.value = top;
    try {
      await this.run(body);
    } catch (error) {
      if (error !== LEFT) this.#crashed();
    }
  }

  /** Notifies the program of a crash, so that it switches to another stack. */
  #crashed() {
    try {
      this.exports.programCrashed();
    } catch (error) {
      if (error !== LEFT) throw error;
    }
  }
}
