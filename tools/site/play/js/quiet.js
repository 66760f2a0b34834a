// Hides clock ticks and routine heartbeats from the picture while time passes. A hidden heartbeat
// is shown after all if the reader acts on it, for example by dropping it.

export class Quiet {
  #sent = new Map(); // id -> the event of a heartbeat that was not shown

  /** Returns the events to show for `event`. `isTime` is true if passing time caused it. */
  of(event, isTime) {
    const { kind, text = "", id } = event;
    const before = this.#sent.get(id);
    if (isTime && kind === "note" && text === "ticks") return [];
    if (isTime && kind === "send" && /^MsgHeartbeat/.test(text)) {
      this.#sent.set(id, event);
      return [];
    }
    if (!before || kind === "send") return [event];
    this.#sent.delete(id);
    return isTime ? [] : [before, event]; // the reader acted on the heartbeat
  }
}
