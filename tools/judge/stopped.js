/** Thrown when a node, in the page or in the terminal, aborts because an invariant is violated. */
export class Stopped extends Error {}
