// The levels of *Break it* that the reader has won. The browser stores each under a key of its own.

import { withStorage } from "../animation/views.js";

const PREFIX = "raft-step-by-step.break-it.";
const WON = "won";

/** The numbers of the won levels. */
export const allWins = () =>
  withStorage((storage) =>
    Object.keys(storage)
      .filter((key) => key.startsWith(PREFIX) && storage.getItem(key) === WON)
      .map((key) => Number(key.slice(PREFIX.length))),
  ) ?? [];

export const keepWon = (number) => withStorage((storage) => storage.setItem(PREFIX + number, WON));

/** The items of localStorage that record these wins, as [key, value]. */
export const itemsOfWins = (numbers) => numbers.map((number) => [PREFIX + number, WON]);
