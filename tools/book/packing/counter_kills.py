"""Runs the manual's counter on three processes, and kills its leader while commands are in flight.

The counter's final value must be at least the number of applied commands, and at most that number
plus the commands with an unknown outcome. A command that a killed process has not answered counts
as unknown. Those commands would hide a duplicate elsewhere, so the test keeps two counts in the one
value: a command adds AT_VICTIM if its process is about to be killed, and AT_SURVIVOR otherwise."""

import random
import subprocess
import threading
import time
from collections import Counter
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path

from book.cluster import members
from book.common import polling
from book.common.refusal import Refusal

AT_VICTIM, AT_SURVIVOR = 1, 10**9
BURST = 3  # commands that each process receives at once
TIMEOUT = 60  # seconds for an election or a reply


class Process:
    """One run of the program `counter`."""

    def __init__(self, command: list[str]) -> None:
        self.command = command
        self.replies: list[str] = []
        self.sent = 0
        self.leads = False
        self._child = subprocess.Popen(
            command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT
        )
        self._other_lines: list[str] = []
        self._reader = threading.Thread(target=self._read, daemon=True)
        self._reader.start()

    def send(self, word: str, count: int = 1) -> None:
        assert self._child.stdin
        self.sent += count
        with suppress(BrokenPipeError):  # require_healthy() reports the exit
            self._child.stdin.write(f"{word}\n".encode() * count)
            self._child.stdin.flush()

    def take_replies(self) -> list[str]:
        """Returns one reply for each word that was sent, with "unknown" for a missing reply."""
        replies = self.replies + ["unknown"] * (self.sent - len(self.replies))
        if len(replies) > self.sent:
            raise Refusal(f"{self.sent} commands got {len(replies)} replies")
        self.replies, self.sent = [], 0
        return replies

    def require_healthy(self) -> None:
        if self._other_lines or self._child.poll() is not None:
            raise Refusal(f"{' '.join(self.command)} has failed:\n{''.join(self._other_lines)}")

    def kill(self) -> None:
        self._child.kill()
        self._reader.join()
        with suppress(BrokenPipeError), self._child:
            pass  # closes the pipes

    def _read(self) -> None:
        assert self._child.stdout
        for line in map(bytes.decode, self._child.stdout):
            if line.startswith(("leader", "follower")):
                self.leads = line.startswith("leader")
            elif line.startswith(("applied ", "rejected: ", "unknown: ", "value ")):
                self.replies.append(line)
            else:
                self._other_lines.append(line)


def check(command: Callable[[list[str]], list[str]], program: Path, kills: int) -> None:
    """Raises a Refusal if the counter is wrong. `command` adapts a command to the test system."""
    ports = [str(port) for port in members.free_ports(3)]
    in_own_folder = ["env", "-C", str(program.parent), str(program)]
    outcomes: dict[int, Counter[str]] = {AT_VICTIM: Counter(), AT_SURVIVOR: Counter()}
    results: list[int] = []
    cluster: list[Process] = []
    try:
        cluster.extend(Process(command([*in_own_folder, port, *ports])) for port in ports)
        for _ in range(kills):
            for amount, reply in _kill_leader(cluster):
                outcome, *rest = reply.replace(":", "").split()
                outcomes[amount][outcome] += 1
                results += [int(rest[0])] if outcome == "applied" else []
        values = {_read_value(process, cluster) for process in cluster}
    finally:
        for process in cluster:
            process.kill()
    verify_counter(outcomes, results, values, kills)


def verify_counter(
    outcomes: dict[int, Counter[str]], results: list[int], values: set[int], kills: int
) -> None:
    """`outcomes` counts the replies by amount, `results` are the results of the applied commands,
    and `values` are the values that the processes have read at the end."""
    for value in values:
        for amount, count in zip((AT_SURVIVOR, AT_VICTIM), divmod(value, AT_SURVIVOR), strict=True):
            applied, unknown = outcomes[amount]["applied"], outcomes[amount]["unknown"]
            if not applied <= count <= applied + unknown:
                raise Refusal(
                    f"the counter contains {count} additions of {amount}, but {applied} were "
                    f"reported as applied and {unknown} as unknown"
                )
    if len(set(results)) < len(results):
        raise Refusal("two applied commands have the same result")
    if len(results) < kills * BURST:
        raise Refusal(f"only {len(results)} commands were applied during {kills} kills")


def _kill_leader(cluster: list[Process]) -> list[tuple[int, str]]:
    """Kills and restarts the leader, and returns the amount and the reply of each command."""
    leaders = _wait("a leader", cluster, lambda: [each for each in cluster if each.leads])
    victim = leaders[0]
    survivors = [process for process in cluster if process is not victim]
    amounts = {process: AT_VICTIM if process is victim else AT_SURVIVOR for process in cluster}

    def send_to_all() -> None:
        for process, amount in amounts.items():
            process.send(str(amount), BURST)

    def await_replies(processes: list[Process]) -> None:
        _wait("replies", processes, lambda: all(len(p.replies) >= p.sent for p in processes))

    send_to_all()
    await_replies(cluster)
    for _ in range(3):
        send_to_all()
        time.sleep(random.uniform(0, 0.002))
    victim.require_healthy()
    victim.kill()
    cluster[cluster.index(victim)] = Process(victim.command)
    for process in survivors:
        process.send(str(AT_SURVIVOR), BURST)
    await_replies(survivors)
    return [(amounts[process], reply) for process in amounts for reply in process.take_replies()]


def _read_value(process: Process, cluster: list[Process]) -> int:
    def attempt() -> list[int]:
        process.send("get")
        _wait("a reply", cluster, lambda: process.replies)
        [reply] = process.take_replies()
        return [int(reply.split()[1])] if reply.startswith("value") else []

    return _wait("a linearizable read", cluster, attempt)[0]


def _wait[T](description: str, processes: list[Process], condition: Callable[[], T]) -> T:
    def watch() -> None:
        for process in processes:
            process.require_healthy()

    return polling.until(condition, f"for {description}", TIMEOUT, interval=0.005, watch=watch)
