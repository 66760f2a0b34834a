"""A leader whose fsync hangs is replaced, although clients keep it busy with other requests."""

import signal
import threading
import time
from contextlib import closing, suppress

import pytest

from book.cluster import members
from book.common import process
from book.cpp import shared_build
from book.cpp.stage_trees import stage_tree
from book.lab.cluster.clients import KvConnection
from book.lab.cluster.etcds import EtcdConnection
from book.lab.cluster.gateway import NETWORK_ERRORS

# Every fsync waits for as long as the file that HANG_FILE names exists.
HANGING_FSYNC = """
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>
extern "C" int fsync(int file) {
  while (access(getenv("HANG_FILE"), F_OK) == 0) usleep(10000);
  return syscall(SYS_fsync, file);
}
extern "C" int fdatasync(int file) { return fsync(file); }
"""
SECONDS = 30


@pytest.fixture(params=["raftkv", "raftetcd"])
def cluster(request, raftkv, tmp_path):
    """Three running members, and the class of their clients."""
    is_raftkv = request.param == "raftkv"
    program = raftkv if is_raftkv else shared_build.program(stage_tree(), "raftetcd")
    source, library = tmp_path / "hang.cpp", tmp_path / "hang.so"
    source.write_text(HANGING_FSYNC, encoding="utf-8")
    assert process.run(["g++", "-shared", "-fPIC", "-o", library, source], timeout=60).ok
    started = members.of(program, members.free_addresses(3), tmp_path)
    for member in started:
        member.command[:0] = ["env", f"LD_PRELOAD={library}", f"HANG_FILE={member.folder}.hangs"]
    try:
        members.begin(started)
        yield started, KvConnection if is_raftkv else EtcdConnection
    finally:
        for member in started:
            member.end(signal.SIGKILL)


def put(opener, member):
    connection = opener(member.client, 1)
    with closing(connection.link), suppress(*NETWORK_ERRORS):
        return connection.send_request("key", "value")
    return None


def leads(member):
    return (member.send_request("/status") or {}).get("raftState") == "StateLeader"


def test_writes_resume_while_clients_read_renew_leases_and_probe(cluster):
    started, opener = cluster
    requests = [("/health",), ("/kv/key",)]
    members.wait_until(lambda: put(opener, started[0]), "the cluster accepts writes")
    if opener is EtcdConnection:
        grant = ("/v3/lease/grant", "POST", '{"ID": 7, "TTL": 600}')
        members.wait_until(lambda: started[0].send_request(*grant), "the lease is granted")
        requests[1:] = [
            ("/v3/kv/range", "POST", '{"key": "a2V5"}'),
            ("/v3/lease/keepalive", "POST", '{"ID": 7}'),
        ]
    members.wait_until(lambda: any(map(leads, started)), "a member leads")
    leader = max(started, key=leads)
    follower = min(started, key=lambda member: member is leader)
    done = threading.Event()

    def repeat(member, request):
        while not done.wait(0.1):
            member.send_request(*request)

    for member in (leader, follower):
        for request in requests:
            threading.Thread(target=repeat, args=(member, request), daemon=True).start()
    try:
        leader.folder.with_suffix(".hangs").touch()
        assert not put(opener, leader)
        deadline = time.monotonic() + SECONDS
        while not put(opener, follower):
            assert time.monotonic() < deadline, f"no write succeeded for {SECONDS} seconds"
    finally:
        done.set()
