// The exercise v3-api/two-timeouts.
import { _ } from "../../../../drawing/language.js";

const MIN_WAIT_MS = 999; // a second, less the rounding of the simulated clock

/** Returns null if one of the writes of a key times out in a log and has no `problemOf`. */
function failureOf({ calls }, key, problemOf) {
  const failures = calls
    .filter((call) => call.mayStore(key))
    .map((call) => {
      if (!call.hasTimedOut) return { problem: _("This write did not time out."), call };
      if (call.endedAt - call.startedAt < MIN_WAIT_MS)
        return { problem: _("The client must wait for at least one second."), call };
      if (!call.entry) return { problem: _("This write never reached a leader's log."), call };
      return { problem: problemOf(call), call };
    });
  if (failures.some(({ problem }) => !problem)) return null;
  const none = { problem: _("No command sent a write of {key} to a member.", { key }) };
  return failures.findLast(({ call }) => call.hasTimedOut) ?? failures.at(-1) ?? none;
}

export class Timeouts {
  constructor(vary) {
    [this.lost, this.kept] = [vary("mail/lost"), vary("mail/kept")];
  }

  goals(run) {
    const { lost, kept } = this;
    const undecided = _("At the end of the run, this write is neither committed nor overwritten.");
    const ofLost = ({ entry, startedAt }) => {
      const isResent = run.calls.some((call) => call.startedAt > startedAt && call.hasStored(lost));
      if (entry.isLost) return isResent ? _("This write vanished, but you sent it again.") : "";
      return entry.quorum ? _("This write timed out, but it was committed.") : undecided;
    };
    const ofKept = (call) => {
      if (call.hasStored(kept)) return "";
      return call.entry.isSettled ? _("This write timed out, and stored nothing.") : undecided;
    };
    return [
      [_("one write times out and vanishes"), failureOf(run, lost, ofLost)],
      [_("one write times out and is applied"), failureOf(run, kept, ofKept)],
    ];
  }
}
