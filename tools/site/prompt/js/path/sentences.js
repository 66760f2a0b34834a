// The one sentence of each story. It claims only what the recorded steps prove, and says less where
// they leave the outcome open. tests/path_oracle.mjs checks each claim against the members.
import { _, listed } from "../../../../drawing/language.js";

/** Returns "a, b and c". */
export const namesOf = (names) =>
  names.length < 2
    ? names.join()
    : _("{others} and {last}", { others: listed(names.slice(0, -1)), last: names.at(-1) });

/** Returns "a, b or c", for a negation. */
export const anyOf = (names) =>
  names.length < 2
    ? names.join()
    : _("{others} or {last}", { others: listed(names.slice(0, -1)), last: names.at(-1) });

const sentence = (cause, effect) => _("{cause}; {effect}.", { cause, effect });

/** What applying a committed entry did. */
function effectOf({ applied }, path) {
  if (!applied) return _("no member has applied it yet");
  const { error, changesKeys, hasSucceeded, voters, learners } = applied;
  if (voters) {
    const counts = { voters: voters.length, members: voters.length + learners.length };
    return _("after that, {voters} of {members} members had a vote", counts);
  }
  if (error) return _("applying it failed, and changed nothing");
  if (path === "/kv/compaction")
    return _("applying it discarded the history before revision {compacted}", applied);
  if (path === "/lease/grant") return _("applying it created the lease");
  if (path === "/lease/revoke") {
    return changesKeys
      ? _("applying it removed the lease, and deleted its keys in revision {revision}", applied)
      : _("applying it removed the lease, which had no keys");
  }
  if (path === "/kv/txn" && hasSucceeded) {
    return changesKeys
      ? _("its success branch ran, and created revision {revision}", applied)
      : _("its success branch ran, and changed no key");
  }
  if (path === "/kv/txn") {
    return changesKeys
      ? _("a comparison failed, and the failure branch created revision {revision}", applied)
      : _("a comparison failed, and the failure branch changed no key");
  }
  return changesKeys
    ? _("applying it created revision {revision}", applied)
    : _("applying it changed no key");
}

function ofUncommitted({ values, isLost, wasOverwritten, disks, writing, voters, quorumSize }) {
  if (isLost) {
    return wasOverwritten
      ? _("Entry {entry} was overwritten by a newer leader, and will never be applied.", values)
      : _(
          "A newer leader has committed a log without entry {entry}, so it will never be applied.",
          values,
        );
  }
  const count = voters.filter((name) => disks.has(name)).length;
  if (writing.size > 0 || count === 0)
    return _("No member has committed entry {index} so far.", values);
  const copies = { ...values, count, voters: voters.length };
  return count < quorumSize
    ? _(
        "Entry {index} is on only {count} of {voters} disks, so it is not committed, but it may still be committed later.",
        copies,
      )
    : _(
        "Entry {index} is on {count} of {voters} disks, but no leader has counted a quorum yet.",
        copies,
      );
}

function ofEntry({ member, end, hasResult, path }, entry) {
  if (!entry.quorum) return ofUncommitted(entry);
  const { member: leader, term, copies, voters } = entry.quorum;
  const values = {
    member,
    leader,
    index: entry.index,
    count: copies.length,
    voters: voters.length,
  };
  let cause = _("Member {leader} committed the request as entry {index}", values);
  if (end && !hasResult) {
    cause = _(
      "The client got no result, but member {leader} committed the request as entry {index}",
      values,
    );
  } else if (term === entry.term && leader !== member) {
    cause = _(
      "Member {member} forwarded the request to the leader, {leader}, which committed it as entry {index}",
      values,
    );
  } else if (term === entry.term) {
    cause = _(
      "Member {leader} committed the request as entry {index}, once it had counted {count} of {voters} disks",
      values,
    );
  }
  return sentence(cause, effectOf(entry, path));
}

/** For a proposal that an event loop has taken, but that no leader has appended. */
function ofTaken({ isChange, isReleased }, { state, last }) {
  const { member, message } = last;
  // The member proposes a membership change again, so one attempt settles nothing.
  if (state === "dropped" && !isChange)
    return _("Raft on member {member} dropped the proposal, so the request is in no log.", {
      member,
    });
  if (state === "forwarded" && !last.arrival && (!isChange || isReleased)) {
    return _(
      "Member {member} forwarded the proposal, but it has not reached member {to}, so it is in no log so far.",
      { member, to: message.to },
    );
  }
  return _("No leader has appended the proposal so far.");
}

/** For a request that no event loop has taken, and that has not led to a read. */
function ofUnproposed(story) {
  const { member, end, proposal, response, isReleased } = story;
  const hadNoLeader = story.notes.some(({ row }) => row === "offerWithoutLeader");
  const values = { member };
  if (response) return _("Member {member} responded without proposing anything.", values);
  if (!isReleased) {
    return hadNoLeader && !story.recorder.members[member].lead
      ? _("Member {member} knows no leader, so its event loop has not taken the proposal.", values)
      : _("Member {member} has not passed the request to Raft so far.", values);
  }
  if (end.name === "exit")
    return _("Member {member} went down before Raft took the request, so it is in no log.", values);
  if (hadNoLeader) {
    return _(
      "Member {member} knew no leader, and withdrew the proposal before Raft took it, so it is in no log.",
      values,
    );
  }
  return end.name === "end" && !proposal
    ? _("Member {member} rejected the request before Raft, so it is in no log.", values)
    : _("The request ended before Raft took it, so it is in no log.");
}

/** How a member made sure that its store was current, as far as the steps show it. */
function confirmationOf(read, values) {
  if (!read) return _("Member {member} answered without asking the leader", values);
  if (!values.leader) return _("Member {member} waited for the leader's commit index", values);
  return values.leader === values.member
    ? _("Member {member} confirmed with a quorum that it was still the leader", values)
    : _("Member {member} got the commit index, {index}, from the leader, {leader}", values);
}

function ofAnsweredRead({ member, read, request, response, path }) {
  const { revision } = response.header;
  const values = { member, revision, ...read?.confirmed };
  const cause = confirmationOf(read, values);
  // Each get of a transaction may name its own revision, so the sentence names none.
  if (path === "/kv/txn")
    return sentence(cause, _("the transaction only read, so it needed no entry"));
  if (request.revision > 0) {
    const effect = _(
      "it read the keys as they were at revision {wanted}, and its store was at revision {revision}",
      { wanted: request.revision, revision },
    );
    return sentence(cause, effect);
  }
  if (!read) {
    return _(
      "Member {member} answered from its own store, at revision {revision}, without asking the leader.",
      values,
    );
  }
  return sentence(
    cause,
    _("it then read current data from its own store, at revision {revision}", values),
  );
}

function ofRead(story) {
  const { member, read, end, response, hasRead } = story;
  if (response) return ofAnsweredRead(story);
  const values = { member, ...read?.confirmed };
  if (!end) return _("Member {member} has not answered the read so far.", values);
  if (end.name === "exit")
    return _("Member {member} went down before it answered the read.", values);
  if (hasRead && end.name === "end")
    return _("Member {member} rejected the read, and no log has changed.", values);
  if (!read || read.mayRead) return _("Member {member} did not answer the read.", values);
  if (read.confirmed)
    return _("Member {member} had not applied entry {index} in time, so it did not read.", values);
  if (read.leaders.size === 0)
    return _("Member {member} did not reach a leader in time, so it did not read.", values);
  return read.leaders.has(member)
    ? _(
        "Member {member} could not confirm with a quorum that it was still the leader, so it did not read.",
        values,
      )
    : _(
        "Member {member} reached a leader, but got no commit index in time, so it did not read.",
        values,
      );
}

const ofUnreceived = ({ end }) =>
  end ? _("No member took the request.") : _("No member has taken the request so far.");

export function sentenceOfRequest(story) {
  const { member, proposal, read, hasRead, isChange } = story;
  if (!member) return ofUnreceived(story);
  if (proposal?.entry) return ofEntry(story, proposal.entry);
  if (proposal?.wasTaken) return ofTaken(story, proposal);
  const isRead = !isChange && (read || hasRead);
  return isRead ? ofRead(story) : ofUnproposed(story);
}

export const sentenceOfElection = ({ member, term, votes }) =>
  _("Member {member} became the leader of term {term}, with the votes of {votes}.", {
    ...{ member, term },
    votes: namesOf(votes),
  });

export function sentenceOfExpiry({ member, proposal: { entry } }) {
  if (!entry?.quorum)
    return _("The lease has expired on member {member}, but this revocation is not committed.", {
      member,
    });
  const values = { member, index: entry.index };
  const cause = _(
    "The lease expired on member {member}, which revoked it with entry {index}",
    values,
  );
  return sentence(cause, effectOf(entry, "/lease/revoke"));
}

export function sentenceOfWatch(story) {
  const { member, revision, createdAt, end, isInQueue } = story;
  const values = { member, revision, index: story.proposal?.entry?.index };
  if (!member) return ofUnreceived(story);
  if (story.compacted)
    return _(
      "Member {member} canceled the watch, because a compaction had discarded the history before revision {compacted}.",
      story,
    );
  if (story.wasCanceled) return _("Member {member} canceled the watch.", values);
  if (!revision) {
    if (end) return _("The watch on member {member} ended without an event.", values);
    return isInQueue
      ? _("An older key is ahead in the queue, so the client waits until that key is deleted.")
      : _("The watch on member {member} waits for an event.", values);
  }
  if (revision <= createdAt)
    return _(
      "Member {member} sent the changes up to revision {revision} from its store's history.",
      values,
    );
  if (!values.index)
    return _("Member {member} sent the changes up to revision {revision}.", values);
  return isInQueue
    ? _(
        "Entry {index} changed the key ahead in the queue, and member {member} notified the waiting client.",
        values,
      )
    : _(
        "Member {member} applied entry {index}, which created revision {revision}, and then notified the watcher.",
        values,
      );
}
