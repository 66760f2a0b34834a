"""A run of generated episodes, for `./book conformance --mixed` and for the checks."""

import os
import shlex
from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass, field, replace
from itertools import count
from pathlib import Path

from book.cluster import members
from book.common import process, terminal
from book.common.paths import BUILD, shown
from book.common.refusal import Refusal
from book.lab.cluster import etcds
from book.lab.cluster.mixed import Program
from book.lab.differential import episodes, generator, playing
from book.lab.differential.cluster import COMPARISON_FLAG, Programs
from book.lab.differential.episodes import Episode
from book.lab.differential.playing import Result
from book.lab.differential.shrinking import Shrinker

EPISODE_LENGTH = 400  # steps
FAILURES = BUILD / "differential"
Progress = Callable[[float, float | None, str], None]


@dataclass
class Totals:
    requests: int = 0  # counts only the requests after which the members were compared
    accepted: int = 0
    episodes: int = 0
    exemptions: Counter[str] = field(default_factory=Counter)

    def add(self, result: Result) -> None:
        self.episodes += 1
        self.requests += len(result.replies)
        self.accepted += sum(not reply.error for reply in result.replies)
        if result.finding:
            self.exemptions[result.finding.exemption] += 1

    def __str__(self) -> str:
        sent = f"{self.requests:,} requests ({self.accepted:,} accepted), {self.episodes} episodes"
        known = (
            f"known bugs of etcd, {times} times: {reason}"
            for reason, times in self.exemptions.items()
        )
        return "\n".join([sent, *known])


def programs_for(raftetcd: Path, etcd: Path, version: str) -> Programs:
    """Returns the programs to test. `raftetcd` may be an earlier release, which does not compare
    its data with its peers."""
    compares = COMPARISON_FLAG in process.run([raftetcd, "--help"], timeout=120).output
    return Programs(Program(raftetcd), Program(etcd, version), compares)


def examine(programs: Programs, episode: Episode) -> Result:
    """Runs the episode, and retries once on a new cluster if it stalls. A second stall raises a
    Refusal, because a hang must not count as a pass."""
    for _ in range(2):
        result = playing.examine(programs, episode)
        if not result.stall:
            return result
    executed = replace(episode, steps=episode.steps[: len(result.replies)])
    raise Refusal(
        f"no result, because two clusters stalled: {result.stall}",
        f"if the machine is not overloaded, a member hangs; "
        f"{_save_failure(programs, executed, result)}",
    )


def run(programs: Programs, seed: int, requests: int, progress: Progress) -> Totals:
    """Runs episodes until `requests` requests have been sent. After a failure, raises a Refusal
    that contains the shrunk episode."""
    totals = Totals()
    for number in count():
        if totals.requests >= requests:
            break
        episode = generator.episode(seed, number, min(EPISODE_LENGTH, requests - totals.requests))
        result = examine(programs, episode)
        if result.is_failure:
            shrunk_failure = failure(programs, *shrunk(programs, episode, result, progress))
            raise Refusal(f"in episode {number} of seed {seed}, {shrunk_failure}")
        totals.add(result)
        progress(totals.requests, requests, f"{totals.requests:,} requests")
    return totals


def shrunk(
    programs: Programs, episode: Episode, result: Result, progress: Progress
) -> tuple[Episode, Result]:
    """Returns a smaller failing episode and its result. If the failure did not recur in the second
    run, only the steps that never ran are removed."""
    episode = replace(episode, steps=episode.steps[: len(result.replies)])
    latest = [result]

    def fails(candidate: Episode) -> bool:
        progress(0, None, f"shrinking: {len(latest[-1].replies)} steps")
        trial = playing.run_episode(programs, candidate, len(candidate.steps) - 1)
        is_at_end = trial.is_located and len(trial.replies) == len(candidate.steps)
        if not (is_at_end and trial.is_failure and _kind(trial) == _kind(result)):
            return False
        latest.append(trial)
        return True

    if result.is_located:
        rejected = {index for index, reply in enumerate(result.replies) if reply.error}
        episode = Shrinker(episode, fails).shrink(rejected)
    return episode, latest[-1]


def _kind(result: Result) -> str:
    return result.finding.kind if result.finding else ""


def failure(programs: Programs, episode: Episode, result: Result) -> Refusal:
    assert result.finding
    lines = [f"beside {programs.etcd}, {result.finding.kind}:", str(episode)]
    if result.is_located:
        lines.append(f"The response to the last step was {result.replies[-1].error or 'OK'}.")
    else:
        lines.append(f"The members were last equal after step {result.equal_steps}.")
    return Refusal(
        "\n".join([*lines, result.finding.details, _save_failure(programs, episode, result)])
    )


def _save_failure(programs: Programs, episode: Episode, result: Result) -> str:
    """Saves the episode and the logs, and returns a sentence with the command that replays it."""
    folder = FAILURES / f"{programs.etcd.etcd}-{episodes.digest(episode)}"
    file = folder / "episode.json"
    episodes.save(episode, file)
    for name, log in result.logs.items():
        (folder / f"{name}.log").write_text(log, encoding="utf-8")
    argv = ["./book", "conformance", "--mixed", programs.etcd.etcd, "--replay", shown(file)]
    if BUILD not in programs.ours.path.parents:
        argv += ["--program", str(programs.ours.path)]
    if BUILD not in programs.etcd.path.parents:
        argv += ["--etcd-program", str(programs.etcd.path)]
    return f"The logs are in {shown(folder)}. To replay the steps: {shlex.join(argv)}"


def _prepare(version: str, raftetcd: Path | None, etcd: Path | None) -> Programs:
    """Builds the programs that the command line does not name."""
    etcds.validate_version(version)
    for given in filter(None, (raftetcd, etcd)):
        if not (given.is_file() and os.access(given, os.X_OK)):
            raise Refusal(f"{given} is not a program", "give the path of an executable file")
    etcd = etcd.absolute() if etcd else etcds.for_command(version)[0]
    if etcds.version_of(etcd) != version:
        raise Refusal(f"{etcd} is not etcd {version}", "give its minor version to --mixed")
    if not raftetcd:
        with terminal.Step("Building raftetcd") as step:
            raftetcd = members.program("raftetcd", step.at)
    return programs_for(raftetcd.absolute(), etcd, version)


def command(
    version: str,
    seed: int,
    requests: int,
    replay: Path | None,
    raftetcd: Path | None,
    etcd: Path | None,
) -> None:
    saved = episodes.load(replay) if replay else None
    programs = _prepare(version, raftetcd, etcd)
    if saved:
        _replay(programs, saved)
    else:
        with terminal.Step(f"Sending {requests:,} requests beside {programs.etcd}") as step:
            totals = run(programs, seed, requests, step.at)
        terminal.line(str(totals))
    terminal.good("raftetcd caused no difference between the members.")


def _replay(programs: Programs, episode: Episode) -> None:
    with terminal.Step(f"Replaying {len(episode.steps)} steps beside {programs.etcd}"):
        result = examine(programs, episode)
    if result.is_failure:
        executed = replace(episode, steps=episode.steps[: len(result.replies)])
        raise failure(programs, executed, result)
    if result.finding:
        terminal.line(f"Step {len(result.replies)} is a known bug: {result.finding.exemption}.")
