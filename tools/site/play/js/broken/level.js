// What a level of *Break it* offers. A level has the controls that its solution in bugs.toml uses.
// Tested by tools/site/pages_test/broken.mjs.

import { _ } from "../../../../drawing/language.js";
import { labelOf } from "../plain.js";

/** The buttons that a card can have (../actions.js), in their order. */
export const ALL_BUTTONS = [
  "partition",
  "propose",
  "read-index",
  "campaign",
  "tick-heartbeat",
  "crash",
];

const uses = (bug, name) => bug.run.some((line) => line.split(" ")[0] === name);

export const buttonsOf = (bug) => ALL_BUTTONS.filter((name) => uses(bug, name));

/** Whether the reader has to deliver the messages one by one. */
export const isManual = (bug) => uses(bug, "deliver-msgs");

/** The directives that follow each action of the reader. `now()` returns the current moment. */
export function* followUp(now, isAutomatic) {
  const withWork = () => [...now().nodes.values()].find(({ ready }) => ready);
  if (!isAutomatic) for (let node; (node = withWork());) yield `process-ready ${node.id}`;
  else if (withWork() || now().flight.size) yield "stabilize";
}

/** For each message in flight: {words, deliver, lose}. The last two are directives. */
export function choicesFor({ flight }) {
  const messages = [...flight.values()];
  return messages.map((message, at) => {
    const { from, to, type } = message;
    const alike = messages.slice(0, at + 1).filter((each) => each.to === to && each.type === type);
    const which = `type=${type} nth=${alike.length}`;
    return {
      words: _("{from} → {to}: {what}", { from, to, what: labelOf(message) }),
      deliver: `deliver-msgs ${to} ${which}`,
      lose: `deliver-msgs drop=(${to}) ${which}`,
    };
  });
}
