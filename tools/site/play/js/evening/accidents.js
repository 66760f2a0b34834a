// Why a call of the reader's code did not return, in the page and in the terminal. An accident is
// {kind, words, calls}, and gets a `line` of raft.cpp or an `offset` in the module if that is
// known. `calls` lists the reader's functions on the stack, innermost first.

import { N_, _, translated } from "../../../../drawing/language.js";
import { REASONS, describeCrash } from "../../../../judge/place.js";

/** What `require` in exercises/evening/glue/protocol.cpp prints. */
const MISUSE = /\nmisuse of the host: (\w+) (-?\d+)\n/;
const MISUSES = {
  send: ["argument", N_("host.send got the receiver {value}, which is not in host.peers")],
  reply: [
    "argument",
    N_(
      "host.reply got a request that no client sent, such as that of the placeholder log[0] or of an empty entry",
    ),
  ],
  setTimer: ["argument", N_("host.setTimer got the negative delay {value}")],
  random: [
    "argument",
    N_("host.random got the lower limit {value}, which is above the upper limit"),
  ],
  store: ["argument", N_("host.store got a log that does not start with the placeholder")],
  flood: ["endless", N_("more than {value} messages and replies were sent in one call")],
  entry: ["state", N_("an entry was copied from outside the log")],
  placeholder: ["state", N_("the placeholder log[0] was deleted")],
  commitIndex: ["state", N_("commitIndex has the negative value {value}")],
};

const accident = (kind, why, calls) => ({
  kind,
  words: describeCrash(why, calls),
  calls: [...new Set(calls.flatMap((call) => /^Raft::(\w+)/.exec(call)?.[1] ?? []))],
});

export const crashed = (why, calls) =>
  accident("crash", REASONS.find(([sign]) => sign.test(why))?.[1] ?? why, calls);

export const endless = (calls) => accident("endless", _("an endless loop"), calls);

/** The accident that the host has reported in a node's printed text, if any. */
export function misuseIn(printed, calls) {
  const [, name, value] = MISUSE.exec(printed) ?? [];
  if (!Object.hasOwn(MISUSES, name)) return undefined;
  const [kind, why] = MISUSES[name];
  return accident(kind, translated(why, { value }), calls);
}

export const withoutMisuse = (printed) => printed.replace(MISUSE, "");
