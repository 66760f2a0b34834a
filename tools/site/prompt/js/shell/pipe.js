/** Text on its way from a writer to a reader. It has no capacity, so the writer never waits. */
export class Pipe {
  #text = "";
  #isClosed = false;
  #wake = () => {};

  /** Returns a closed pipe that holds `text`. */
  static of(text) {
    const pipe = new Pipe();
    pipe.write(text);
    pipe.close();
    return pipe;
  }

  write(text) {
    this.#text += text;
    this.#wake();
  }

  close() {
    this.#isClosed = true;
    this.#wake();
  }

  /** Returns the next line with its newline. At the end it returns the rest, and then "". */
  async readLine(context) {
    while (!this.#text.includes("\n") && !this.#isClosed) {
      await context.wait(new Promise((wake) => (this.#wake = wake)));
    }
    const line = this.#text.slice(0, this.#text.indexOf("\n") + 1 || undefined);
    this.#text = this.#text.slice(line.length);
    return line;
  }
}
