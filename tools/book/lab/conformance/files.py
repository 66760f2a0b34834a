"""Tests that our log and snapshot files are byte for byte the same as those of etcd's packages, and
that each implementation reads the other's."""

import random
import tempfile
from pathlib import Path

from book.common import process
from book.cpp import shared_build
from book.cpp.stage_trees import stage_tree
from book.lab.conformance import peers


def etcd() -> Path:
    """Builds the Go program that writes and reads files with etcd's packages."""
    return peers.server_program("files")


def ours() -> Path:
    return shared_build.program(stage_tree(), "files")


def generate_script(seed: int) -> str:
    """Generates a script of writes for both programs; code/snap/files_main.cpp defines the format.

    A new leader's entries extend at least as far as those that they replace. Otherwise etcd's
    package, up to v3.6, reads some of the replaced entries back (etcd#22442).
    """
    rng = random.Random(seed)
    lines: list[str] = []
    terms = [0]  # the term of each entry, by index; index 0 is a placeholder
    term, commit = 1, 0
    for _ in range(rng.randint(5, 60)):
        roll = rng.random()
        if roll < 0.15:  # a local snapshot
            if commit > 0:
                at = rng.randint(1, commit)
                lines.append(f"snapshot {at} {terms[at]} 1 2 3")
            continue
        if roll < 0.2:  # a snapshot from the leader, which replaces the log
            at = len(terms) + rng.randint(1, 30)
            term, commit = term + 1, at
            terms = [*terms, *[term] * (at + 1 - len(terms))]
            lines += [f"snapshot {at} {term} 1 2 3", f"save {term} 0 {commit} {at + 1}"]
            continue
        first, minimum = len(terms), 1
        if roll < 0.3:  # a new leader, which may replace what is not committed
            term += 1
            first = rng.randint(commit + 1, len(terms))
            minimum = max(1, len(terms) - first)
        count = rng.randint(minimum, minimum + 3)
        sizes = [rng.choice((0, 10, 300, 1000)) for _ in range(count)]
        terms = [*terms[:first], *[term] * count]
        commit = rng.randint(commit, len(terms) - 1)
        entries = " ".join(f"{term}:{size}" for size in sizes)
        lines.append(f"save {term} {rng.randint(0, 3)} {commit} {first} {entries}")
    return "\n".join(lines) + "\n"


def compare(seed: int, etcd_program: Path, own: Path) -> str:
    """Describes how the written files or the results of reading them differ. Returns an empty
    string if they are equal."""
    with tempfile.TemporaryDirectory() as folder:
        script = Path(folder) / "script"
        script.write_text(generate_script(seed), encoding="utf-8")
        written: dict[str, dict[str, bytes]] = {}
        for name, writer in (("etcd", etcd_program), ("ours", own)):
            log, snapshots = Path(folder) / name / "wal", Path(folder) / name / "snap"
            snapshots.mkdir(parents=True)
            if writer == own:  # etcd's package makes the log's directory
                log.mkdir()
            done = process.run([writer, "write", log, snapshots, script])
            if not done.ok:
                return f"{name} wrote no output: {done.tail(3)}"
            written[name] = {
                path.name: path.read_bytes()
                for path in [*log.iterdir(), *snapshots.iterdir()]
                if path.suffix != ".tmp"  # etcd preallocates its next segment
            }
        if written["etcd"] != written["ours"]:
            names = sorted(written["etcd"].keys() | written["ours"].keys())
            unequal = [n for n in names if written["etcd"].get(n) != written["ours"].get(n)]
            return f"the files differ: {', '.join(unequal)}"
        outputs = {
            f"{reader.name} reads {name}'s": process.run(
                [reader, "read", Path(folder) / name / "wal", Path(folder) / name / "snap"]
            ).output
            for name in written
            for reader in (etcd_program, own)
        }
    if len(set(outputs.values())) == 1:
        return ""
    return "\n".join(f"{label}:\n{output[:600]}" for label, output in outputs.items())
