"""Runs an episode, finds the first step after which the members differ, and classifies the
difference.

A difference is a failure unless it is a bug of etcd itself. That is decided by the rules in
`_exemption`, not by a list of requests, and none of them applies to a step that was sent to
raftetcd. `is_replayed_rejection` recognizes one more bug, which an etcd's restart causes.
"""

import re
from dataclasses import dataclass, field, replace

from book.lab.cluster import mixed
from book.lab.differential import cluster as clusters
from book.lab.differential import protocol, states
from book.lab.differential.client import Reply
from book.lab.differential.cluster import Cluster, Exited, Programs, Stalled
from book.lab.differential.episodes import (
    ETCDS,
    JOIN,
    OUTAGE,
    RAFTETCD,
    RESTART,
    STOP,
    Episode,
    Step,
    name_of,
)
from book.lab.differential.states import State

STEPS_PER_COMPARISON = 40
WARNING = "upgrade to"  # in raftetcd's warnings about the release of an etcd
GUARD_ERRORS = re.compile(  # the errors for the requests that raftetcd keeps out of the log
    r"^PERMISSION_DENIED|user name is empty|could diverge|database space exceeded|corrupt cluster"
)
COMPARED_ITEMS = ("key ", "revision", "auth revision")  # what raftetcd compares with its peers
REJECTED_CHANGE = "Validation on configuration change failed"  # in the log of an etcd
REPLAYED = "after a restart, an etcd lists a membership change that it had rejected"
MISMATCH = "raftkv_peer_data_mismatch"
COMPARISONS = r'raftkv_peer_comparisons_total\{\S*result="(?:equal|different)"'


@dataclass(frozen=True)
class Finding:
    kind: str  # shrinking must preserve the kind
    details: str
    exemption: str = ""  # why the finding is not a failure


@dataclass
class Result:
    replies: list[Reply] = field(default_factory=list)  # one for each step that was run
    equal_steps: int = 0  # the members were last found equal after this many steps
    finding: Finding | None = None
    stall: str = ""  # if the episode ended without a result, the reason
    logs: dict[str, str] = field(default_factory=dict)

    @property
    def is_located(self) -> bool:
        """Whether the last step that was run is known to have caused the finding."""
        return len(self.replies) == self.equal_steps + 1

    @property
    def is_failure(self) -> bool:
        return bool(self.finding and not self.finding.exemption)


def examine(programs: Programs, episode: Episode) -> Result:
    """Runs the episode, and compares the members every STEPS_PER_COMPARISON steps. After a finding,
    runs it again and compares the members after each step that may be the cause."""
    result = run_episode(programs, episode, len(episode.steps))
    if not result.finding or result.is_located:
        return result
    executed = replace(episode, steps=episode.steps[: len(result.replies)])
    again = run_episode(programs, executed, result.equal_steps)
    return again if again.finding or again.stall else result


def run_episode(programs: Programs, episode: Episode, compare_from: int) -> Result:
    """Compares the members before and after every step from the index `compare_from` on."""
    result = Result()
    with clusters.temporary(programs, episode, result.logs) as cluster:
        try:
            cluster.start()
            _run_steps(cluster, programs, episode, compare_from, result)
        except Stalled as stall:
            result.stall = str(stall)
        except Exited as exited:
            program = "raftetcd" if exited.name.startswith("raftetcd") else "an etcd"
            result.finding = Finding(f"{program} exits", str(exited))
    if result.finding and result.finding.kind == "an etcd exits" and result.is_located:
        return _with_control_run(programs, episode, result)
    return result


def _run_steps(
    cluster: Cluster, programs: Programs, episode: Episode, compare_from: int, result: Result
) -> None:
    before: State = {}  # of all members, when they were last equal
    for count, step in enumerate(episode.steps, 1):
        cluster.require_running()
        result.replies.append(Reply(error="no response"))
        result.replies[-1] = cluster.perform(step)
        if count >= compare_from or count % STEPS_PER_COMPARISON == 0:
            observed = cluster.observe()
            if table := states.differences(observed):
                result.finding = Finding("the members differ", states.describe(table))
                if not result.is_located:
                    return
                logs = "".join(mixed.log_of(cluster.members[number]) for number in ETCDS)
                if REJECTED_CHANGE in logs and is_replayed_rejection(step, before, observed):
                    result.finding = replace(result.finding, exemption=REPLAYED)
                else:
                    result.finding = _classify(cluster, programs, step, observed, result.finding)
                return
            before = observed[name_of(RAFTETCD)]
        if step.method == "Authenticate" and (
            table := states.differences(cluster.logins(step.request))
        ):
            result.finding = Finding("a password is checked differently", states.describe(table))
            return
        if count >= compare_from or count % STEPS_PER_COMPARISON == 0:
            result.equal_steps = count
    if programs.compares and any(cluster.metric(RAFTETCD, MISMATCH)):
        result.finding = Finding("raftetcd reports a mismatch between equal members", MISMATCH)


def is_replayed_rejection(step: Step, before: State, observed: dict[str, State]) -> bool:
    """Whether only the etcds' lists of members have changed, in a restart that asked for no such
    change. etcd 3.7 replays the membership changes of its log without validating them again."""
    ours = observed[name_of(RAFTETCD)]
    restarts = step.method == RESTART or step.fault in (STOP, OUTAGE)
    only_restarts = restarts and not step.method.startswith("Member")
    return only_restarts and all(
        item.startswith("member ") and ours.get(item) == before.get(item)
        for item in states.differences(observed)
    )


def _classify(
    cluster: Cluster, programs: Programs, step: Step, observed: dict[str, State], finding: Finding
) -> Finding:
    exemption = _exemption(cluster, step, observed)
    if not exemption:
        return finding
    is_detectable = any(item.startswith(COMPARED_ITEMS) for item in states.differences(observed))
    if is_detectable and not (programs.compares and _is_reported(cluster)):
        return Finding("raftetcd does not report a difference", finding.details)
    return replace(finding, exemption=exemption)


def _exemption(cluster: Cluster, step: Step, observed: dict[str, State]) -> str:
    if step.member == RAFTETCD or step.method in (RESTART, JOIN):
        return ""
    if states.differences({name: observed[name] for name in map(name_of, ETCDS)}):
        return "the etcds differ from each other after a request to an etcd"
    has_warned = WARNING in mixed.log_of(cluster.members[RAFTETCD])
    repeated = replace(step, member=RAFTETCD, fault="")
    if has_warned and GUARD_ERRORS.search(cluster.perform(repeated).error):
        return "an older etcd accepts a request that raftetcd rejects"
    return ""


def _is_reported(cluster: Cluster) -> bool:
    """Returns whether raftetcd reports a mismatch with its peers.

    Waits for a number of comparisons instead of a fixed time. One comparison with each peer may
    have begun before the members diverged, and raftetcd may repeat a comparison before it reports.
    """
    target_count = sum(cluster.metric(RAFTETCD, COMPARISONS)) + 4 * len(cluster.members)

    def is_decided() -> bool:
        has_compared = sum(cluster.metric(RAFTETCD, COMPARISONS)) >= target_count
        return has_compared or any(cluster.metric(RAFTETCD, MISMATCH))

    cluster.until("raftetcd has compared itself with its peers", is_decided)
    return any(cluster.metric(RAFTETCD, MISMATCH))


def _with_control_run(programs: Programs, episode: Episode, result: Result) -> Result:
    """Exempts the exit of an etcd if the same request also makes an etcd exit in a cluster without
    raftetcd."""
    *earlier, (last, _) = zip(episode.steps, result.replies)
    if programs.ours.etcd or last.member == RAFTETCD:
        return result
    assert result.finding
    only_etcds = Programs(programs.etcd, programs.etcd)
    # An etcd in raftetcd's place may exit at an earlier step, so try the last step alone first, and
    # then with more and more of the steps before it.
    accepted = [step for step, reply in earlier if not reply.error]
    services = [each for each in protocol.SERVICES.values() if last.method in each]
    related = [step for step in accepted if any(step.method in each for each in services)]
    for before in (accepted[:0], related, accepted):
        control = run_episode(only_etcds, replace(episode, steps=[*before, last]), len(before))
        if control.stall:
            return replace(result, finding=None, stall=control.stall)
        is_at_last = control.is_located and len(control.replies) > len(before)
        if is_at_last and control.finding and control.finding.kind.endswith("exits"):
            exemption = "an etcd also exits in a cluster of etcds"
            return replace(result, finding=replace(result.finding, exemption=exemption))
    return result
