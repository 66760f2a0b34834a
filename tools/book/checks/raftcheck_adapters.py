"""The check `raftcheck-adapters`: raftcheck finds no violation in our RawNode or etcd-io/raft."""

from pathlib import Path

from book.checks.outcome import Context, Outcome, broken
from book.common import process
from book.common.refusal import Refusal
from book.cpp import cmake
from book.cpp.stage_trees import stage_tree
from book.lab.conformance import peers
from book.raftcheck import program

BUILD_DIR = program.BUILD_DIR.with_name("raftcheck-adapters")
SHORT, RUNS = 125, 2500  # of each configuration; with --only, each library gets 10,000 schedules
# An adapter's arguments: its election timeout in milliseconds, and its options.
COMMON = (
    "50",
    "5000 prevote forwarding",
    "150 forwarding exactly-once",
)
OURS = (*COMMON, "1000 prevote forwarding exactly-once snapshots")
THEIRS = (*COMMON, "1000 prevote forwarding read-index snapshots")


def check(context: Context) -> Outcome:
    try:
        etcd_adapter = peers.built(
            peers.GO / "raftcheck", BUILD_DIR / "etcd-raft", "go.etcd.io/raft/v3"
        )
        tester, ours = program.build(), rawnode()
    except peers.Absent as why:
        return Outcome(skipped=f"{why}, so there is no etcd-io/raft to test")
    except Refusal as refusal:
        return broken(str(refusal))
    problems = []
    for node, configurations in ((ours, OURS), (etcd_adapter, THEIRS)):
        for number, words in enumerate(configurations):
            options = [f"--runs={RUNS if context.named else SHORT}", f"--seed={number * RUNS + 1}"]
            options += [f"--out={BUILD_DIR / f'{node.name}-{number}'}"]
            done = process.run([tester, *options, "--", node, *words.split()], timeout=3600)
            if not done.ok:
                problems.append(f"FAILED {node.name} {words}:\n{done.tail(60)}")
    return Outcome(len(OURS) + len(THEIRS) - len(problems), len(problems), "\n".join(problems))


def rawnode() -> Path:
    """Compiles the adapter and the last stage's Raft core as one translation unit."""
    code = stage_tree() / "code"
    sources = [
        path
        for module in ("base", "raftpb", "raft")
        for path in sorted((code / module).rglob("*.cpp"))
        if not path.stem.endswith(("_test", "_main", "_fuzz"))
    ]
    sources.append(program.SOURCE / "adapters" / "rawnode_main.cpp")
    BUILD_DIR.mkdir(parents=True, exist_ok=True)
    unit, built = BUILD_DIR / "rawnode.cpp", BUILD_DIR / "rawnode"
    unit.write_text("".join(f'#include "{path}"\n' for path in sources), encoding="utf-8")
    flags = ["-std=c++23", "-O1", "-DRAFT_CHECK_INVARIANTS=false", f"-I{code}"]
    done = process.run(["c++", *flags, unit, "-o", built], timeout=900)
    if not done.ok:
        raise Refusal(
            f"the adapter of RawNode does not build:\n{cmake.error_excerpt(done.output)}",
            "fix the code",
        )
    return built
