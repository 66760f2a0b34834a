"""Compares the pages' prompt with the real etcdctl, and with the sessions that the pages show."""

import json
import tempfile
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from book.checks import code, weave_commands
from book.checks.outcome import Context, Outcome, broken
from book.cluster import members, stock_etcd
from book.common import process
from book.common.paths import ROOT
from book.lab.api import running
from book.lab.cluster import etcds
from book.lab.conformance import peers
from book.wasm import prompt
from weave.pages import rst, shell, typist

TESTS = prompt.FOLDER / "tests"
SEED, COMMANDS = 1, 500
# Each of these pages must keep a session that the page can play.
PLAYED = (
    *("try-etcd", "life-of-a-put", "mvcc", "apply", "compaction", "v3-api", "leases"),
    *("membership-api", "kubernetes", "auth", "watch", "locks"),
)


def _node(*arguments: str | Path, **variables: str) -> process.Done:
    env = variables | {"BOOK_SERVER": str(prompt.MODULE)}
    return process.run(["node", *arguments], cwd=ROOT, env=env, timeout=900)


def against_etcdctl(_: Context) -> Outcome:
    if why := prompt.absent():
        return Outcome(skipped=why)
    try:
        etcdctl = etcds.tool("etcdctl")
    except peers.Absent as reason:
        return Outcome(skipped=f"no etcdctl 3.7: {reason}")
    own, added, moved = members.free_addresses(3)
    peer_urls = {"peer_a": own.peer, "peer_d": added.peer, "peer_e": moved.peer}
    with tempfile.TemporaryDirectory(prefix="book-") as scratch:
        cluster = stock_etcd.of(code.program("raftetcd"), [own], Path(scratch), names=["a"])
        with running.running(cluster):
            script = (TESTS / "against_etcdctl.mjs", str(SEED), str(COMMANDS))
            done = _node(*script, BOOK_ETCDCTL=etcdctl, client_a=own.client, **peer_urls)
    return Outcome(passed=int(done.ok), failed=int(not done.ok), log=done.output)


def _all_sessions() -> Iterator[tuple[str, shell.Session]]:
    for page in sorted([*ROOT.glob("chapters/*.rst"), *ROOT.glob("docs/**/*.rst")]):
        for session in shell.sessions(rst.read(page, ROOT).directives):
            yield page.stem, session


def in_terminal(_: Context) -> Outcome:
    """Types the sessions that are written for the page into ./book shell, which lacks `cut`."""
    clients = [client for client in weave_commands.clients() if client]
    if not clients:
        return Outcome(skipped="etcdctl is not installed")
    program = Path(code.program("raftetcd"))
    runs = [
        (session, program, client)
        for _, session in _all_sessions()
        if session.is_in_page and not any(x.text.startswith("cut ") for x in session.commands)
        for client in clients
    ]
    with ThreadPoolExecutor(len(clients)) as pool:
        results = list(pool.map(lambda run: typist.check(*run), runs))
    errors = [str(error) for errors in results for error in errors]
    return Outcome(results.count([]), len(errors), "\n".join(errors))


def sessions(_: Context) -> Outcome:
    if why := prompt.absent():
        return Outcome(skipped=why)
    found = [(name, session) for name, session in _all_sessions() if session.is_playable]
    with tempfile.TemporaryDirectory(prefix="book-") as scratch:
        file = Path(scratch, "sessions.json")
        file.write_text(json.dumps([session.as_json() for _, session in found]), encoding="utf-8")
        done = _node(TESTS / "play_sessions.mjs", file)
    if not done.ok:
        return broken(f"the sessions did not play:\n{done.output}")
    differences = [
        next(_differences(session, printed), "")
        for (_, session), printed in zip(found, json.loads(done.output), strict=True)
    ]
    missing = sorted(set(PLAYED) - {name for name, _ in found})
    problems = [*filter(None, differences), *(f"{x} has no playable session" for x in missing)]
    return Outcome(differences.count(""), len(problems), "\n".join(problems))


def _differences(session: shell.Session, printed: list[list[str]]) -> Iterator[str]:
    has_jobs = False
    for command, lines in zip(session.commands, printed, strict=True):
        has_jobs |= command.text.endswith("&")
        if not shell.matches(command.output, lines, has_jobs):
            remedy = f"correct the page's shell, or give the session :{shell.PAGE_LACKS}:"
            yield str(command.error(f"in the page, the command prints {lines!r}", remedy))
