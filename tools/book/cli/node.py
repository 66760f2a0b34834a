"""The node as a program: run, measured, and hurt."""

# Debian's typer reads Optional[List[str]], and does not yet read list[str] | None.
# ruff: noqa: UP045
from __future__ import annotations

from pathlib import Path
from typing import Optional

import typer

from book.cli.app import panel
from book.common.refusal import Refusal

command = panel("The node")


@command()
def cluster(
    nodes: int = typer.Option(3, "--nodes", min=1, max=7, help="how many members"),
    folder: Optional[Path] = typer.Option(
        None,
        "--dir",
        metavar="DIR",
        show_default=False,
        help="their files; used again the next time; default: practice/cluster, or "
        "practice/cluster-etcd",
    ),
    port: Optional[int] = typer.Option(
        None,
        "--port",
        show_default=False,
        help="of the page that shows them; default: 8008, or the next free one",
    ),
    first: int = typer.Option(
        2379, "--client-port", min=1, max=2700, help="port of the first member; 2379 is etcd's, too"
    ),
    etcd: bool = typer.Option(False, "--etcd", help="members of raftetcd, for etcdctl"),
    optimised: bool = typer.Option(
        False,
        "--optimised",
        help="run an optimised program, for measuring; its first build takes several minutes",
    ),
) -> None:
    """Start a key-value store on this machine, and watch it: kill members, and see who leads."""
    from book.cluster import show

    usual = Path("practice/cluster-etcd" if etcd else "practice/cluster")
    show.run(nodes, folder or usual, port, first, etcd, optimised)


@command()
def endure(
    minutes: float = typer.Option(1, "--minutes", min=0, help="how long"),
    faults: str = typer.Option(
        "kill,pause",
        "--faults",
        help="kill, pause, wipe (a directory), damage (a file), cut (off the network), power, "
        "full (a disk), or all; cut, power and full need root",
    ),
    seed: int = typer.Option(1, "--seed", help="another seed, other faults"),
    etcd: bool = typer.Option(False, "--etcd", help="hurt members of etcd instead of ours"),
    raftetcd: bool = typer.Option(
        False, "--raftetcd", help="hurt members of raftetcd instead of raftkv"
    ),
    robustness: bool = typer.Option(
        False, "--robustness", help="let etcd's own suite hurt and judge raftetcd; needs Go"
    ),
) -> None:
    """Hurt a cluster while clients write, and judge whether it told them the truth."""
    from book.api import robustness as of_etcd
    from book.cluster import endure as enduring
    from book.setup import install

    names = enduring.faults(faults)
    if robustness and etcd:
        raise Refusal("--robustness hurts raftetcd", "leave out --etcd")
    install.ensure("stage")
    if robustness:
        of_etcd.run(minutes)
    else:
        enduring.run(minutes, names, seed, etcd, raftetcd)


@command()
def simulate(
    seeds: str = typer.Argument("1..1000", metavar="[SEEDS]", help="one, 7, or a range, 1..1000"),
    events: int = typer.Option(3000, "--events", min=1, help="how many before the faults end"),
    jobs: Optional[int] = typer.Option(
        None, "--jobs", min=1, show_default=False, help="processes; default: one a processor"
    ),
    as_json: bool = typer.Option(False, "--json", help="print one line of totals, for --total"),
    total: Optional[Path] = typer.Option(
        None, "--total", metavar="FILE", show_default=False, help="add up a file of such lines"
    ),
    trace: Optional[Path] = typer.Option(
        None,
        "--trace",
        metavar="FILE",
        show_default=False,
        help="write one seed's run for etcd's specification in TLA+; what that can't express is "
        "left out",
    ),
    lines: int = typer.Option(300, "--lines", min=1, help="how many --trace writes"),
) -> None:
    """Play clusters that crash and lose messages, and judge what Raft promises."""
    from book.setup import install
    from book.simulation import runs

    if total:
        runs.add_up(total)
        return
    wanted = runs.seeds(seeds)
    install.ensure("stage")
    if trace:
        runs.trace(wanted, lines, trace)
        return
    runs.run(wanted, events, jobs or runs.workers(), as_json)


@command()
def explore(
    test: str = typer.Argument("", metavar="[TEST]", help="its name; default: all"),
    order: str = typer.Option("", "--order", help="play this order again, and tell it"),
    preemptions: int = typer.Option(2, "--preemptions", min=0, max=9, help="how many in one order"),
    svg: Optional[Path] = typer.Option(
        None, "--svg", metavar="OUT.svg", show_default=False, help="draw the order's picture here"
    ),
    rewrite: bool = typer.Option(False, "--rewrite", help="put the table on the pages"),
) -> None:
    """Test channels, select and the node's loop in every order of their threads."""
    from book.exploration import runs
    from book.setup import install

    if rewrite and (test or order):
        raise Refusal("--rewrite writes the tables of all tests", "name no test and no order")
    install.ensure("picture")
    runs.run(test, order, preemptions, svg, rewrite)


@command()
def conformance(
    seed: int = typer.Option(1, "--seed", help="another seed, other conversations"),
    count: int = typer.Option(2000, "--count", min=1, help="how many"),
    api: bool = typer.Option(
        False, "--api", help="raftetcd beside etcd instead: its clients, files and own tests"
    ),
    e2e: bool = typer.Option(False, "--e2e", help="etcd's end-to-end tests on raftetcd instead"),
    save: bool = typer.Option(
        False, "--save", help="with --api or --e2e: put the table on the pages"
    ),
) -> None:
    """Play random conversations on our core and on etcd's, and compare; needs Go."""
    from book.api import comparison as of_api
    from book.api import e2e as whole_tests
    from book.conformance import comparison
    from book.setup import install

    if save and not (api or e2e):
        raise Refusal("conversations have no table on the pages", "add --api, or leave out --save")
    install.ensure("stage")
    if e2e:
        whole_tests.run(save)
    elif api:
        of_api.run(seed, count, save)
    else:
        comparison.run(seed, count)


@command()
def bugs(
    threads: bool = typer.Option(
        False, "--threads", help="where threads meet, instead of in the core"
    ),
    disk: bool = typer.Option(False, "--disk", help="where log and snapshots are written, instead"),
    rewrite: bool = typer.Option(False, "--rewrite", help="put the table on the pages"),
) -> None:
    """Plant bugs in the core, one at a time, and see what notices each."""
    from book.exploration import bugs as threaded
    from book.setup import install
    from book.simulation import bugs as planted
    from book.simulation import disk_bugs

    if threads and disk:
        raise Refusal("--threads and --disk are two tables", "ask for one after the other")
    install.ensure("stage")
    (threaded if threads else disk_bugs if disk else planted).run(rewrite)


@command()
def bench(
    name: Optional[str] = typer.Argument(
        None,
        metavar="[NAME]",
        show_default=False,
        help="csp, node, codec, quorum, log, raft, database, api, streams or pages; default: all",
    ),
    save: bool = typer.Option(
        False, "--save", help="put the table on the pages: chapters/measured/"
    ),
) -> None:
    """Run the benchmarks, beside Go's and C's where these are installed."""
    from book.benchmarks import command

    command.run(name, save)
