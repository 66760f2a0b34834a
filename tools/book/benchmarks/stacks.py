"""Samples the call stacks of running members with Linux's perf, and folds them.

A folded stack is one line: the frames from the outermost to the innermost, separated by semicolons,
and then the number of samples. Our stacks begin with the member's role and the kind of thread, keep
only the book's own functions, and end with the system call or library that was running, if any.
"""

import re
import shutil
import tempfile
from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import NamedTuple

from book.common import process
from book.common.refusal import Refusal

HERTZ = 499  # not a round number, so that samples do not fall in step with timers
MIN_SHARE = 0.005  # of all samples; a rarer function counts as part of its caller
KERNEL = "[kernel.kallsyms]"
# The threads have no names. These functions run near the start of each kind of thread.
THREADS = {
    "Ready thread": r"server::Server::run\b|server::Driver::process",
    "apply thread": r"server::Server::runApplier|backend::Backend::apply",
    "event loop": r"node::Node::run",
    "I/O thread": r"grpc::Server::",
    "workers": r"raftnet::WorkerPool::",
    "proposer thread": r"etcdserver::WritePipeline::(?!add)",
    "transport": r"rafthttp::|httplib::",
}
OTHER_THREADS = "other threads"
FOREIGN = re.compile(r"(std|__gnu_cxx|httplib|nlohmann)::")
# A system call passes through several wrappers, and a tail call can remove the outer ones.
SYSTEM_CALL = re.compile(r"(?:__(?:x64|arm64|se|do)_|k)sys_(\w+)")
FRAME = re.compile(r"\s*[0-9a-f]+ (.*) \((.*)\)")

Stack = tuple[str, ...]


class Frame(NamedTuple):
    symbol: str
    file: str  # the name of the program or library, without its folder


def require_perf() -> None:
    """Raises a Refusal unless perf can sample our own processes, including their system calls."""
    if not shutil.which("perf"):
        raise Refusal("Linux's profiler perf is not installed", "apt-get install linux-perf")
    with tempfile.TemporaryDirectory(prefix="book-perf-") as folder:
        probe = ["perf", "record", "-e", "cpu-clock:k", "-N", "-o", f"{folder}/data", "true"]
        if not process.run(probe, timeout=60).ok:
            raise Refusal(
                "perf is not permitted to sample system calls on this machine",
                "it needs the capability CAP_PERFMON, or kernel.perf_event_paranoid at 1 or lower",
            )


def record(pids: Sequence[int], command: Sequence[str]) -> str:
    """Samples the processes while `command` runs, and returns the output of `perf script`."""
    with tempfile.TemporaryDirectory(prefix="book-perf-") as folder:
        data, text = f"{folder}/data", f"{folder}/text"
        # The software clock also works in virtual machines, and DWARF needs no frame pointers.
        how = ["-e", "cpu-clock", "-F", str(HERTZ), "--call-graph", "dwarf,16384", "-N"]
        whom = ["-p", ",".join(map(str, pids))]
        # The text is longer than the output that process.run keeps, so it goes to a file.
        script = 'perf script -i "$1" --no-inline -F pid,tid,ip,sym,dso > "$2"'
        for step in (
            ["perf", "record", *how, *whom, "-o", data, "--", *command],
            ["sh", "-c", script, "sh", data, text],
        ):
            done = process.run(step, timeout=600)
            if not done.ok:
                raise Refusal(f"perf failed: {done.tail(1)}")
        return Path(text).read_text(encoding="utf-8", errors="replace")


def short_name(symbol: str) -> str:
    """Removes template arguments, parameters and the compiler's suffixes from a function's name.

    Returns "" for a lambda, which often runs far from the function whose name it has."""
    name = symbol.replace("(anonymous namespace)::", "")
    while (shorter := re.sub(r"<[^<>]*>", "", name)) != name:
        name = shorter
    if re.search(r"\{lambda|\$_\d", name):
        return ""
    name = re.split(r"[(.]|\[(?!\])", name)[0]
    return name.removesuffix("::operator").strip().rpartition(" ")[2]


def _own_functions(frames: Sequence[Frame], program: str) -> list[str]:
    names: list[str] = []
    for name in (short_name(frame.symbol) for frame in frames if frame.file == program):
        if "::" in name and not FOREIGN.match(name) and [name] != names[-1:]:
            names.append(name)
    return names


def _leaf(frames: Sequence[Frame], program: str) -> Stack:
    """Names the system call or library of the innermost frame; empty for the program itself."""
    if frames[-1].file == KERNEL:
        calls = (SYSTEM_CALL.fullmatch(frame.symbol) for frame in frames)
        return ("kernel: " + next((call[1] for call in calls if call), "other"),)
    if frames[-1].file == program:
        return ()
    if re.search(r"malloc|free|operator (new|delete)|unlink_chunk", frames[-1].symbol):
        return ("library: malloc",)
    return ("library: " + frames[-1].file.partition(".so")[0].strip("[]"),)


def _kind_of_thread(samples: Sequence[Sequence[Frame]]) -> str:
    """Lets the samples vote, because inlining or a failed unwinding can hide the outer frames."""
    votes: Counter[str] = Counter()
    for frames in samples:
        kinds = (k for f in frames for k, marks in THREADS.items() if re.search(marks, f.symbol))
        if kind := next(kinds, None):
            votes[kind] += 1
    return votes.most_common(1)[0][0] if votes else OTHER_THREADS


def fold(script: str, roles: Mapping[int, str], program: str) -> Counter[Stack]:
    """Counts the samples of each stack. `roles` names the first frame for each process ID."""
    threads: dict[str, list[list[Frame]]] = defaultdict(list)
    for sample in filter(str.strip, script.split("\n\n")):
        thread, *lines = sample.strip().splitlines()
        found = filter(None, map(FRAME.fullmatch, reversed(lines)))
        if frames := [Frame(each[1], Path(each[2]).name) for each in found]:
            threads[thread.strip()].append(frames)
    if not threads:
        raise Refusal("perf recorded no call stacks", "use a perf with DWARF support")
    counts: Counter[tuple[Stack, Stack]] = Counter()
    for thread, samples in threads.items():
        root = (roles[int(thread.partition("/")[0])], _kind_of_thread(samples))
        counts.update(((*root, *_own_functions(s, program)), _leaf(s, program)) for s in samples)
    return _without_rare_functions(counts)


def _without_rare_functions(counts: Counter[tuple[Stack, Stack]]) -> Counter[Stack]:
    """Keeps every sample with its role, its thread and its leaf, so those totals stay exact."""
    totals = inclusive([(stack, count) for (stack, _), count in counts.items()])
    kept: Counter[Stack] = Counter()
    for (stack, leaf), count in counts.items():
        while len(stack) > 2 and totals[stack] < MIN_SHARE * totals[()]:
            stack = stack[:-1]
        kept[stack + leaf] += count
    return kept


def inclusive(counts: Sequence[tuple[Stack, int]]) -> Counter[Stack]:
    """Returns for each prefix of a stack the samples that begin with it: the width of its frame."""
    totals: Counter[Stack] = Counter()
    for stack, count in counts:
        for depth in range(len(stack) + 1):
            totals[stack[:depth]] += count
    return totals


def to_text(counts: Counter[Stack]) -> str:
    return "".join(f"{';'.join(stack)} {count}\n" for stack, count in sorted(counts.items()))


def from_text(text: str) -> Counter[Stack]:
    lines = (line.rpartition(" ") for line in text.splitlines())
    return Counter({tuple(stack.split(";")): int(count) for stack, _, count in lines})
