"""Users of one build directory must configure it identically, or they delete each other's build."""

from collections.abc import Callable
from contextlib import suppress

import pytest

from book.checks import code
from book.checks.outcome import Context
from book.common import process
from book.common.paths import BUILD, CACHE
from book.common.refusal import Refusal
from book.cpp import cmake
from book.cpp.stage_trees import stage_tree
from book.lab.conformance import files, peers, transport
from book.scenes import pictures
from weave import story


@pytest.fixture
def configured(monkeypatch):
    """Records each configuration and makes it fail, so that nothing is compiled."""
    calls = []

    def configure(tree, build, tests=True, target="", key="", **options):
        calls.append((build, key, tuple(cmake.options(**options))))
        return process.Done(1, "", 0.0)

    monkeypatch.setattr(cmake, "configure", configure)
    monkeypatch.setattr(code, "replaced", lambda stage: "raft/raft.cpp")
    return calls


def test_all_users_of_the_last_stage_configure_it_identically(configured):
    users: list[Callable[[], object]] = [
        lambda: code.whole_stage(story.load().last.name, Context()),
        lambda: code.core(Context()),
        lambda: pictures.build_programs(stage_tree(), strict=True),
        peers.ours,
        files.ours,
        lambda: transport.check_round_trip(BUILD / "unused", 1),
    ]
    for user in users:
        with suppress(Refusal):
            user()
    assert len(configured) == len(users) and len(set(configured)) == 1


def test_go_cache_is_shared_between_clones():
    assert peers.ENV["GOCACHE"].startswith(str(CACHE))
