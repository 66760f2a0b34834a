"""Finds etcd's own test scripts for the C++ tests. tools/package/etcd_scripts.cmake does the same
for CTest."""

import os

from book.common.paths import peer_scenarios
from book.etcd_source import checkouts

VARIABLE = "RAFT_PEER_SCENARIOS"


def environment() -> dict[str, str]:
    """Names the pinned checkout of etcd-io/raft if it is cached, unless the user has named another
    folder. Downloads nothing."""
    checkout = checkouts._directory("raft")
    if checkout.is_dir() and not os.environ.get(VARIABLE):
        return {VARIABLE: str(checkout)}
    return peer_scenarios()
