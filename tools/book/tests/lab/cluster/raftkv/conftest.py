"""Fixtures for the tests that run real raftkv processes.

`./book test --only cluster` names the program in the variable RAFTKV. Without that variable, the
tests build an unoptimised program.
"""

import os
import signal
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path

import pytest

from book.cluster import members
from book.cluster.members import Address, Member
from book.cpp import shared_build
from book.cpp.stage_trees import stage_tree


@pytest.fixture(scope="session")
def raftkv() -> Path:
    return Path(os.environ.get("RAFTKV") or shared_build.program(stage_tree(), "raftkv"))


@pytest.fixture
def new_members(raftkv: Path, tmp_path: Path) -> Iterator[Callable[..., list[Member]]]:
    """A function that configures the members of one cluster, without starting them.

    It takes their number or their addresses, further flags, and the folder below `tmp_path` for
    their directories. All members are killed when the test ends."""
    created: list[Member] = []

    def create(addresses: int | Sequence[Address], *flags: str, folder: str = "") -> list[Member]:
        if isinstance(addresses, int):
            addresses = members.free_addresses(addresses)
        cluster = members.of(raftkv, addresses, tmp_path / folder, *flags)
        created.extend(cluster)
        return cluster

    yield create
    for member in created:
        member.end(signal.SIGKILL)
