"""Fixtures for the tests that start raftetcd as kubeadm and Debian start etcd.

`./book test --only kubeadm` names the program in the variable RAFTETCD. Without that variable, the
tests build an unoptimised program. They also pass if RAFTETCD names etcd 3.6.
"""

import os
import signal
from collections.abc import Iterator
from pathlib import Path

import pytest

from book.cluster import members
from book.cluster.members import Member


@pytest.fixture(scope="session")
def raftetcd() -> Path:
    return Path(os.environ.get("RAFTETCD") or members.unoptimised_program("raftetcd"))


@pytest.fixture
def started() -> Iterator[list[Member]]:
    """The members in this list are killed when the test ends."""
    processes: list[Member] = []
    yield processes
    for member in processes:
        member.end(signal.SIGKILL)
