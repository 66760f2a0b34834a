"""`./book own run`: runs the reader's tree, as it is, as a cluster of three processes."""

import shutil
import signal
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from functools import partial
from pathlib import Path

from book.cluster import members, notices, show
from book.common import ports, terminal
from book.common.paths import shown
from book.common.refusal import Refusal
from book.cpp import cmake
from book.own import driver, report, run_tests
from book.own.confined import ConfinedMember
from book.own.folder import Folder
from book.own.watching import DriverWatch, OwnWatch, RaftkvWatch
from weave import story
from weave.locks import exclusive

MEMBERS = 3
POLL_SECONDS = 0.5
MAX_TERMS_PER_POLL = 5  # the number of newest terms whose leaders are printed


def run(own: Folder, port: int | None, first_client_port: int) -> None:
    """Runs the cluster until Ctrl-C."""
    if own.stage.number < story.load().stage(driver.FIRST_STAGE).number:
        raise Refusal(
            f"a tree runs from {driver.FIRST_STAGE} on, and {shown(own.path)} is at {own.stage}",
            "advance it with ./book own next, or create another with "
            f"./book own start DIR --stage {driver.FIRST_STAGE} --essentials",
        )
    client_ports = members.default_ports(MEMBERS, first_client_port)
    members.must_be_free(client_ports)
    watch = watch_of(own)
    data = run_tests.BUILD_DIR / f"run-{first_client_port}"
    with ports.open_at(port, show.PORT, partial(show.listen, watch)) as server:
        with terminal.Step(f"Building {own.stage} in {shown(own.path)}") as step:
            program = build(run_tests.Mirror(own), step.at)
        with suppress(KeyboardInterrupt), started(watch, program, client_ports, data):
            threading.Thread(target=server.serve_forever, daemon=True).start()
            terminal.line("\n".join(["", *watch.about]))
            can_commit = not driver.no_commit_text(own.stage)
            show.print_curl_instructions(watch.members, server.server_port, can_commit)
            terminal.line(f"  Their logs are in {shown(data)}.\n")
            _narrate(watch)
    terminal.line("\nAll members have stopped. The next run starts with an empty store.")


def watch_of(own: Folder) -> OwnWatch:
    return (DriverWatch if own.stage in driver.stages() else RaftkvWatch)(own, list(_about(own)))


def build(
    mirror: run_tests.Mirror, progress: cmake.Tell | None = None, server: str = "raftkv"
) -> Path:
    """Builds a member's program where `own check` has compiled the libraries."""
    target = driver.TARGET if mirror.folder.stage in driver.stages() else server
    with exclusive(mirror.tree.with_suffix(".lock")):
        mirror.sync()
        mirror.configure(target)
        done = mirror.compile([target], progress)
    if not done.ok:
        errors = cmake.error_excerpt(done.output)
        for copy, original in mirror.names().items():
            errors = errors.replace(copy, original)
        supplied = shown(mirror.folder.path / driver.FOLDER)
        terminal.line(errors.replace(supplied, shown(driver.MAIN.parent)))
        raise Refusal(f"{shown(mirror.folder.path)} does not compile", "fix the first error above")
    return mirror.build_dir / target


@contextmanager
def started(watch: OwnWatch, program: Path, client_ports: list[int], data: Path) -> Iterator[None]:
    """Starts the members of `watch`, and kills them afterwards. `data` is emptied first, because
    what faulty code has saved could make corrected code violate an invariant."""
    members.must_be_free(client_ports)  # another run may have begun to use `data` during the build
    shutil.rmtree(data, ignore_errors=True)
    copy = data / program.name  # a later build must not change what a restarted member runs
    configured = members.of(copy, [*map(members.Address, client_ports)], data)
    watch.members = [ConfinedMember(**vars(member)) for member in configured]
    shutil.copy(program, copy)
    try:
        for number, member in enumerate(watch.members, 1):
            if isinstance(watch, DriverWatch):
                text = driver.no_commit_text(watch.own.stage)
                member.command = [copy, str(number), member.folder, text, *map(str, client_ports)]
            member.start()
        yield
    finally:
        for member in watch.members:
            member.end(signal.SIGKILL)  # unfinished code may never complete a shutdown


def _about(own: Folder) -> Iterator[str]:
    """Yields sentences on which code is the reader's, and which the book has supplied."""
    if own.stage in driver.stages():
        yield f"Each member runs the Raft in {shown(own.path)}, as it is."
        yield (
            "The book supplies a driver with a clock, a file, a network and a key-value store: "
            f"{shown(driver.MAIN)}"
        )
        unused = ", ".join(
            f"{chapter.number} ({chapter.title.partition(':')[0]})"
            for chapter in driver.unused_chapters(own.stage)
        )
        yield f"The driver does not use the features of chapters {unused}."
    else:
        yield f"Each member runs the raftkv in {shown(own.path)}, as it is, without a driver."
    routine = ", the routine functions (--essentials)" if own.essentials else ""
    yield f"The book has written the declarations{routine} and any stages that you skipped."
    if own.given:
        yield "You have also copied code from the book; ./book own status lists it."
    if stubs := own.stubs():
        yield (
            f"You have {report.pluralize(len(stubs), 'function')} left to write. "
            "A member that calls an unwritten function stops."
        )
    if text := driver.no_commit_text(own.stage):
        yield text


def _narrate(watch: OwnWatch) -> None:
    """Prints each new leader and notice. Ends if all members crash before one is elected, or
    if the history is full."""
    printed: set[str] = set()
    while True:
        time.sleep(POLL_SECONDS)
        all_crashed = all(notices.ending(member) == "crashed" for member in watch.members)
        with watch.lock:
            watch.current_state()
            elections = [
                notices.Notice(f"{name} leads term {term}.", is_failure=False)
                for term, names in sorted(watch.leaders.items())[-MAX_TERMS_PER_POLL:]
                for name in sorted(names)
            ]
            current = elections + watch.notices
        for notice in current:
            if notice.title not in printed:
                terminal.line(notice.title, "bold red" if notice.is_failure else None)
                for text in filter(None, (notice.detail, *notice.messages)):
                    terminal.line(f"    {text}")
        printed = {notice.title for notice in current}
        if watch.is_full():
            raise Refusal(
                "the run has ended, because it has more elections or entries than can be checked",
                "look for code that campaigns or appends endlessly, and run ./book own check",
            )
        if all_crashed and not elections:
            raise Refusal(
                "all members crashed before one was elected",
                "see their messages above, and run ./book own check",
            )
