"""`./book bench`: builds and runs the benchmarks, and saves their tables for the pages."""

from collections.abc import Iterator
from pathlib import Path

from book.benchmarks import (
    api,
    auth,
    core,
    database,
    edits,
    evening,
    go_client,
    loops,
    measuring,
    memory,
    pages,
    profile,
    puts,
    raftcheck,
    restart,
    stacks,
    stalls,
    streams,
)
from book.common import terminal
from book.common.paths import RECORDINGS, ROOT, SITE, in_repository
from book.common.refusal import Refusal
from book.cpp import cmake
from book.cpp.stage_trees import stage_tree
from book.lab.cluster.gateway import Failed
from book.setup import install
from book.site import build
from weave.errors import did_you_mean

PROGRAMS = ("csp", "node", "codec", "quorum", "log", "raft")
SERVERS = ("database", "api", "puts", "profile", "stalls", "restart", "streams", "auth")
COMPARISONS = {"puts": puts.table, "stalls": stalls.table, "restart": restart.table}
SUITES = (*PROGRAMS, *SERVERS, "memory", "raftcheck", "evening", "edits", "pages")
MEASURED = ROOT / "chapters" / "measured"


def refuse_unknown(name: str | None) -> None:
    if name and name not in SUITES:
        raise Refusal(
            f"there is no benchmark {name}",
            did_you_mean(name, SUITES, "the benchmarks are " + ", ".join(SUITES)),
        )


def chosen(name: str | None) -> list[str]:
    """Returns the benchmarks to run. A run of all benchmarks continues without perf."""
    suites = [name] if name else list(SUITES)
    if "profile" in suites:
        try:
            stacks.require_perf()
        except Refusal as refusal:
            if name:
                raise
            terminal.warn(f"skipping the benchmark profile: {refusal}")
            suites.remove("profile")
    return suites


def run(name: str | None, save: bool, beside: str | None = None) -> None:
    refuse_unknown(name)
    if beside is not None:
        if name and name not in COMPARISONS:
            raise Refusal(
                f"the benchmark {name} has no column for another raftetcd",
                f"use --beside with one of {', '.join(COMPARISONS)}",
            )
        go_client.other_title(beside)  # rejects a wrong value before the build
    suites = chosen(name)
    if name != "pages":
        install.ensure("exercise" if name in ("evening", "edits") else "bench")
    if name in (None, "edits", "pages"):
        install.ensure("test")  # installs a browser and its driver
    programs = _programs([s for s in suites if s in PROGRAMS])
    if name != "evening" and (warning := measuring.busy_warning()):  # its time is simulated
        terminal.warn(warning)
    try:
        for suite, lines in _reports(suites, programs, save, beside):
            _show(suite, lines, save)
    except Failed as failure:
        raise Refusal(f"a request failed: {failure}", "retry on a less busy machine") from None


def _show(suite: str, lines: list[str], save: bool) -> None:
    terminal.line()
    for text in lines:
        terminal.line(text)
    if save:
        MEASURED.mkdir(exist_ok=True)
        place = MEASURED / f"{suite}.txt"
        place.write_text("\n".join(lines) + "\n", encoding="utf-8")
        terminal.line(f"\nsaved in {in_repository(place)}", "dim")


def _reports(
    suites: list[str], programs: dict[str, Path], save: bool, beside: str | None
) -> Iterator[tuple[str, list[str]]]:
    for suite, program in programs.items():
        if suite == "raft":
            yield suite, core.table(*core.measure(program))
        else:
            yield suite, loops.table(*loops.measure(suite, program))
    if "database" in suites:
        yield "database", database.table()
    if "api" in suites:
        yield "api", api.table()
    for suite, table in COMPARISONS.items():
        if suite in suites:
            yield suite, table(go_client.build(beside))
    if "profile" in suites:
        result = profile.measure()
        if save:
            profile.save_data(result, MEASURED, ROOT / RECORDINGS)
        yield "profile", profile.table(result)
    if "streams" in suites:
        yield "streams", streams.table()
    if "auth" in suites:
        yield "auth", auth.table()
    if "memory" in suites:
        yield "memory", memory.table()
    if "raftcheck" in suites:
        yield "raftcheck", raftcheck.table()
    if "evening" in suites:
        yield "evening", evening.table()
    if "edits" in suites:
        build.build_site()
        yield "edits", edits.table(SITE)
    if "pages" in suites:
        yield "pages", pages.table(pages.measure())


def _programs(suites: list[str]) -> dict[str, Path]:
    if not suites:
        return {}
    tree = stage_tree()
    where = tree / "b-release"
    with terminal.Step("Building the benchmarks") as step:
        done = cmake.configure(tree, where, kind="Release", precompiled=False)
        if not done.ok:
            raise Refusal("CMake could not configure the code:\n" + done.tail(12))
        there = [s for s in suites if (tree / "code" / "bench" / f"{s}_bench.cpp").exists()]
        done = cmake.build(where, [f"{s}_bench" for s in there], step.at)
        if done.ok and "raft" in there:
            core.build_peer(where)
        if not done.ok:
            if "unknown target" in done.output:
                raise Refusal(
                    "Google Benchmark is not installed", "apt-get install libbenchmark-dev"
                )
            raise Refusal("the benchmarks do not compile:\n" + cmake.error_excerpt(done.output))
    return {s: where / f"{s}_bench" for s in there}
