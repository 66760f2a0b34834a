"""The checks of `./book own run`, which repeat the experiments of docs/a-tree-of-your-own.rst."""

import shutil
import sys
import tempfile
import urllib.error
import urllib.request
from collections.abc import Callable
from functools import partial
from pathlib import Path

from book.checks.outcome import Context, Outcome, broken, combined
from book.cluster import members
from book.cluster.members import Member
from book.common import local_http, polling, process
from book.common.refusal import Refusal
from book.cpp import history
from book.lab.cluster import older
from book.own import bodies, cluster, confined, driver, folder, run_tests, steps, stubbing
from book.own.folder import Folder
from book.own.watching import DriverWatch, OwnWatch
from weave import story
from weave.story import Stage

Experiment = Callable[[OwnWatch], None]
KEY, VALUE = "/kv/color", ' sky "blue"\n蓝'
MAX_SECONDS = 60  # correct code can go without a leader for several election timeouts
# The mistake begins after the first election, so that every experiment starts with one leader.
VOTES_TWICE = "return vote() == kNone || (vote() != id() && raftLog().lastIndex() > 0);"
# Each member changes the end of a long put in its own way, and sends and prints far too much.
CORRUPTS_AND_FLOODS = """
  for (auto& entry : m.entries) {
    if (entry.data.size() > 0) entry.data = std::string(entry.data.view()) + hex(id());
  }
  info(std::string(1'100'000, 'x'));
  heardFromLeader(m.from);
  const auto last = raftLog_.maybeAppend(
      {.term = m.term, .prev = {.term = m.logTerm, .index = m.index}, .entries = m.entries},
      m.commit);
  if (!last) return rejectAppend(m);
  send({.type = MessageType::MsgAppResp, .to = m.from, .index = *last});
  for (Index i = 0; i < 1'500; ++i)
    send({.type = MessageType::MsgVoteResp, .to = m.from, .term = m.term, .index = i,
          .reject = true});
"""
# Runs with the tools of an earlier release.
START_TREE = """
import pathlib, sys
sys.path[:0] = ["tools", "tools/site/ext"]
from book.own import steps
from weave import story
steps.begin(pathlib.Path(sys.argv[1]), story.load().stage(sys.argv[2]), True)
"""


def one_stage(_: Context) -> Outcome:
    """Runs a tree at COMMIT: with its stubs, with the book's code, and with mistakes."""
    with tempfile.TemporaryDirectory(prefix="book-") as scratch:
        own, _changes = steps.begin(Path(scratch), story.load().stage("COMMIT"), True)
        outcomes = [_run(own, partial(_await_notice, "which you have not written yet"))]
        _fill(own)
        outcomes.append(_run(own, _correct_code, _bad_requests, _full_event_files))
        _plant(own, "code/raft/raft_election.cpp", "raft::Raft::canVoteFor", VOTES_TWICE)
        _plant(own, "code/raft/log.cpp", "raft::RaftLog::isUpToDate", "return true;")
        outcomes.append(_run(own, _two_leaders, _lost_key))
        for path in ("code/raft/raft_election.cpp", "code/raft/log.cpp"):
            own.write(path, own.book()[path])
        append = "raft::Raft::handleAppendEntries"
        _plant(own, "code/raft/raft_append.cpp", append, CORRUPTS_AND_FLOODS)
        return combined([*outcomes, _run(own, _different_entries)])


def every_stage(_: Context) -> Outcome:
    """Runs the book's code at each stage of the driver, and at the first stage with a raftkv."""
    return combined(map(_at_stage, (*driver.stages(), story.load().stage(driver.RAFTKV_STAGE))))


def released_trees(_: Context) -> Outcome:
    """Runs trees that the tools of earlier releases have created."""
    commits = older.SINCE_SECOND[older.SINCE_SECOND.index(older.COMMITS["1.2.0"]) :]
    return combined(
        _released(commit, stage) for commit in commits for stage in ("ELECTION", "COMMIT", "READY")
    )


def _at_stage(stage: Stage) -> Outcome:
    with tempfile.TemporaryDirectory(prefix="book-") as scratch:
        own, _changes = steps.begin(Path(scratch), stage, True)
        _fill(own)
        return _run(own, _correct_code)


def _released(commit: str, stage: str) -> Outcome:
    if not (source := history.source(commit)):
        return Outcome(skipped=f"this clone lacks commit {commit[:8]}")
    with tempfile.TemporaryDirectory(prefix="book-") as scratch:
        done = process.run([sys.executable, "-c", START_TREE, scratch, stage], cwd=source)
        if not done.ok:
            return broken(done.output)
        path = Path(scratch)
        _fill(folder.read(path))
        before = _contents(path)
        outcome = _run(folder.read(path), _correct_code)
        return outcome if _contents(path) == before else broken(f"{stage}: the tree was changed")


def _contents(path: Path) -> dict[Path, bytes]:
    return {file: file.read_bytes() for file in path.rglob("*") if file.is_file()}


def _fill(own: Folder) -> None:
    book = own.book()
    for path in {stub[0] for stub in own.stubs()}:
        own.write(path, stubbing.filled(own.text(path) or "", book[path]))


def _plant(own: Folder, path: str, name: str, body: str) -> None:
    text = own.text(path) or ""
    function = bodies.by_name([text])[0][name]
    own.write(path, text[: function.begin] + body + text[function.end :])


def _run(own: Folder, *experiments: Experiment) -> Outcome:
    """Builds the tree, and starts a new cluster for each experiment."""
    mirror = run_tests.Mirror(own)
    try:
        program = cluster.build(mirror)
        for experiment in experiments:
            watch, ports = cluster.watch_of(own), members.free_ports(cluster.MEMBERS)
            with cluster.started(watch, program, ports, mirror.tree / "data"):
                experiment(watch)
    except (Refusal, OSError) as error:
        return broken(f"{own.stage}: {error}; see {mirror.tree}")
    shutil.rmtree(mirror.tree)
    return Outcome(len(experiments), log=f"{own.stage}: passed")


def _correct_code(watch: OwnWatch) -> None:
    """The key survives the campaigns, a failover and a restart of all, without a violation."""
    if isinstance(watch, DriverWatch):
        _two_campaign(watch)
        _outdated_member_campaigns(watch)
    else:
        _catches_up_by_snapshot(watch)
    watch.act("kill", _settled(watch)[0])
    _read(watch)
    for action in ("kill", "start"):
        for member in watch.members:
            watch.act(action, member)
    _read(watch)
    _all_applied(watch)


def _catches_up_by_snapshot(watch: OwnWatch) -> None:
    _settled(watch)
    for member in watch.members:
        watch.act("kill", member)
        member.command += ["--snapshot-count", "5"]
    *majority, outdated = watch.members
    for member in majority:
        watch.act("start", member)
    for _ in range(48):  # a leader keeps up to 32 MiB of entries for slow followers
        members.request(_settled(watch)[0], "PUT", "/kv/large", b"x" * confined.MB)
    _put(watch, _settled(watch)[0])
    watch.act("start", outdated)
    _all_applied(watch)
    if b"restored snapshot" not in outdated.log.read_bytes():
        raise Refusal(f"{outdated.name} caught up without a snapshot")


def _full_event_files(watch: OwnWatch) -> None:
    """A member replaces a full file of events, even after a kill has cut the last line short."""
    files = [member.folder.with_suffix(".events") for member in _settled(watch)]
    for member in watch.members:
        watch.act("kill", member)
    watch.current_state()
    term = max(watch.leaders)
    for file in files:
        file.write_bytes(file.read_bytes() + b"{" * confined.MB)
    for member in watch.members:
        watch.act("start", member)
    _await(watch, lambda: max(watch.leaders) > term, "a new term")
    _settled(watch)
    if any(file.stat().st_size > confined.MB for file in files):
        raise Refusal("a full file of events was not replaced")


def _two_leaders(watch: OwnWatch) -> None:
    _two_campaign(watch)
    _await_notice("INV-ELECTION-1", watch)


def _lost_key(watch: OwnWatch) -> None:
    _outdated_member_campaigns(watch)
    _await_notice("The put of “color” is lost", watch)


def _different_entries(watch: OwnWatch) -> None:
    _await(watch, lambda: bool(watch.leaders), "a leader")

    def is_reported() -> bool:
        for member in watch.members:  # the flood can delay or lose a put
            member.send_request(KEY, "PUT", "x" * 1000)
        return any("INV-COMMIT-4" in notice.detail for notice in watch.notices)

    _await(watch, is_reported, "INV-COMMIT-4")
    if any(member.log.stat().st_size > confined.MAX_LOG_BYTES for member in watch.members):
        raise Refusal("a member's log has exceeded its limit")


def _bad_requests(watch: OwnWatch) -> None:
    leader = _settled(watch)[0]
    _expect(leader, "GET", "/kv/", None, "400 Use PUT")
    _expect(leader, "DELETE", KEY, None, "400 Use PUT")
    _expect(leader, "PUT", KEY, "x" * 8192, "413 ")
    _expect(leader, "GET", KEY, None, "404 ")


def _two_campaign(watch: OwnWatch) -> None:
    followers, term = _settled(watch)[1:], max(watch.leaders)
    for member in followers:
        watch.act("campaign", member)
    _await(watch, lambda: max(watch.leaders) > term, "a new term")


def _outdated_member_campaigns(watch: OwnWatch) -> None:
    leader, outdated, _ = _settled(watch)
    term = max(watch.leaders)
    watch.act("kill", outdated)
    _put(watch, leader)
    watch.act("campaign", outdated)
    _await(watch, lambda: max(watch.leaders) > term, "a new term")


def _put(watch: OwnWatch, member: Member) -> None:
    text = driver.no_commit_text(watch.own.stage)
    _expect(member, "PUT", KEY, VALUE, f"501 {text}" if text else "20")


def _read(watch: OwnWatch) -> None:
    text = driver.no_commit_text(watch.own.stage)
    _expect(_settled(watch)[-1], "GET", KEY, None, f"501 {text}" if text else f"200 {VALUE}")


def _expect(member: Member, method: str, path: str, body: str | None, beginning: str) -> None:
    request = urllib.request.Request(
        member.client + path, body.encode() if body else None, method=method
    )
    try:
        response = local_http.urlopen(request, timeout=MAX_SECONDS)
    except urllib.error.HTTPError as error:
        response = error
    with response:
        found = f"{response.status} {response.read().decode()}"
    if not found.startswith(beginning):
        raise Refusal(f"{method} {path} gave {found!r} instead of {beginning!r}")


def _settled(watch: OwnWatch) -> list[Member]:
    """Waits until the running members follow one leader, and returns them with the leader first.
    Raises a Refusal if the page reports a failure."""

    def agreed_leader() -> str:
        statuses = [card["status"] for card in watch.current_state()["members"] if card["isUp"]]
        for notice in watch.notices:
            if notice.is_failure:
                raise Refusal("\n".join((notice.title, *notice.messages)))
        if not all(statuses) or len({(one["term"], one["lead"]) for one in statuses}) != 1:
            return ""
        return next((watch.names[one["id"]] for one in statuses if one["id"] == one["lead"]), "")

    leader = polling.until(agreed_leader, "for a leader", MAX_SECONDS, interval=0.2)
    return sorted((one for one in watch.members if one.is_up), key=lambda one: one.name != leader)


def _all_applied(watch: OwnWatch) -> None:
    """Waits until all members have applied the same index, so that the page has compared them."""

    def are_level() -> bool:
        statuses = [card["status"] for card in watch.current_state()["members"]]
        return all(statuses) and len({status["applied"] for status in statuses}) == 1

    _await(watch, are_level, "all members to apply the log")
    _settled(watch)


def _await_notice(text: str, watch: OwnWatch) -> None:
    _await(watch, lambda: any(text in one.title + one.detail for one in watch.notices), repr(text))


def _await(watch: OwnWatch, condition: Callable[[], bool], what: str) -> None:
    polling.until(condition, f"for {what}", MAX_SECONDS, interval=0.2, watch=watch.current_state)
