"""Tests the relay between etcd's robustness suite and raftetcd, and the parsing of its results."""

import socket
import subprocess
import threading

import pytest

from book.lab.api import etcd_wrapper
from book.lab.api.relay import Relay
from book.lab.api.robustness import CHECKED, CUT, FAILPOINT_TIMEOUT, Report


def test_a_relay_closes_connections_while_its_member_is_down_and_then_forwards_again():
    with socket.socket() as member:
        member.bind(("127.0.0.1", 0))
        with Relay(0, member.getsockname()[1]) as relay:
            threading.Thread(target=relay.serve_forever, daemon=True).start()
            with socket.create_connection(relay.server_address, timeout=30) as caller:
                assert caller.recv(9) == b""
            member.listen()
            for word in (b"once", b"again"):
                with socket.create_connection(relay.server_address, timeout=30) as caller:
                    caller.sendall(word)
                    with member.accept()[0] as called:
                        called.sendall(called.recv(9).upper())
                    assert caller.makefile("rb").read() == word.upper()
            relay.shutdown()


def test_a_member_listens_behind_its_relay(tmp_path):
    etcd = etcd_wrapper.write(tmp_path, "/bin/echo", "--gates", moved={21: 121})
    flags = [
        "--listen-peer-urls=http://h:21",
        "--listen-peer-urls=http://h:221",
        "--to=http://h:21",
    ]
    received = subprocess.check_output([etcd, *flags], text=True).split()
    assert received == ["--listen-peer-urls=http://h:121", *flags[1:]]


@pytest.mark.parametrize(
    ("failpoint", "output", "is_wrong"),
    [
        (CUT, [FAILPOINT_TIMEOUT, *CHECKED], False),
        (CUT, [FAILPOINT_TIMEOUT, *CHECKED[1:]], True),
        (CUT, CHECKED, True),
        ("MemberReplace", [FAILPOINT_TIMEOUT, *CHECKED], True),
    ],
)
def test_a_failed_partition_is_tolerated_only_if_all_validations_pass(failpoint, output, is_wrong):
    name, report = f"T/Three/{failpoint}", Report()
    lines = [f"=== RUN   {name}", *output, "=== RUN   T/Next", *CHECKED, f"--- FAIL: {name} (1s)"]
    assert report.add("\n".join(lines))
    assert (report.failures, report.unpartitioned) == (([name], 0) if is_wrong else ([], 1))
    assert not report.passed


PURGE = "    main_test.go:107: open member/wal/03-0612.snap.db: no such file or directory"


@pytest.mark.parametrize(
    "output, is_wrong",
    [
        ([PURGE, "    logger.go:146: INFO", *CHECKED], False),
        ([PURGE, *CHECKED[1:]], True),
        ([PURGE, "    main_test.go:118: broke the watch guarantee", *CHECKED], True),
        ([PURGE.replace(".snap.db", ".wal"), *CHECKED], True),
        (CHECKED, True),
    ],
)
def test_a_snapshot_may_vanish_while_the_suite_copies_a_directory(output, is_wrong):
    name, report = "T/One/Kill", Report()
    assert report.add("\n".join([f"=== RUN   {name}", *output, f"--- FAIL: {name} (1s)"]))
    assert (report.failures, report.passed.total()) == (([name], 0) if is_wrong else ([], 1))
