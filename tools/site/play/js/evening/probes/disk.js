// Judges a Call by the rules for persistence: what a message depends on must be synced first.

import { N_ } from "../../../../../drawing/language.js";
import { startsWith, termAt } from "./call.js";

export function checkDisk(call) {
  const { node, before, after } = call;
  if (call.handler === "onStart" && !call.leads) {
    for (const name of ["currentTerm", "log"]) call.has("restore", name, before.disk[name]);
  }
  for (const message of call.sent) {
    const { to, m } = message;
    const saved = (rule, wanted) => requireSaved(call, rule, message, wanted);
    if (m.type === "RequestVote") saved("saveCandidacy", { currentTerm: m.term, votedFor: node });
    if (m.voteGranted) saved("saveVote", { currentTerm: m.term, votedFor: to });
    if (m.entries?.length)
      saved("saveOwnEntry", { log: after.log.slice(0, m.prevLogIndex + m.entries.length) });
    if (m.success) saved("saveEntries", { log: after.log.slice(0, m.matchIndex) });
    // The leader counts only a copy of an entry of its own term.
    if (m.success && termAt(after.log, m.matchIndex) === m.term)
      saved("saveEntries", { currentTerm: m.term });
  }
  for (const { request, disk } of call.leads ? call.replies : []) {
    const log = after.log.slice(0, after.log.findIndex((entry) => entry.request === request) + 1);
    requireSaved(call, "saveOwnEntry", { m: { type: "Result" }, disk }, { log });
  }
}

function requireSaved(call, rule, { m: { type }, disk }, state) {
  for (const [name, wanted] of Object.entries(state)) {
    const found = disk[name] ?? "kNobody";
    if (name === "log" ? startsWith(found, wanted) : found === wanted) continue;
    call.fail(
      call.after.hasUnsynced ? "sync" : rule,
      N_(
        "When {node} sent {type}, its disk had {name} = {found} instead of {wanted}. A crash at that moment would lose the change.",
      ),
      { type, name, found, wanted },
    );
  }
}
