/** The node found an invariant broken, and can't go on: the page's or the terminal's. */
export class Stopped extends Error {}
