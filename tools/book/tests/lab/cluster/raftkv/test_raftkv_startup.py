"""A user's first steps with raftkv, and mistakes and disturbances while it starts or stops."""

import signal
import socket
import time
import urllib.error
import urllib.request
from collections.abc import Callable, Iterator
from contextlib import closing, suppress
from http.client import HTTPConnection
from pathlib import Path

import pytest

from book.cluster import members
from book.cluster.members import Address, Member
from book.common import process
from book.lab.cluster import endurance

NewMembers = Callable[..., list[Member]]


@pytest.fixture
def silent() -> Iterator[socket.socket]:
    """A port that accepts connections and never responds."""
    with socket.create_server(("127.0.0.1", 0)) as server:
        yield server


def with_peer_port(server: socket.socket) -> Address:
    return Address(server.getsockname()[1] - 1)


def put(member: Member, value: str) -> int:
    """Makes one attempt and returns the HTTP status."""
    request = urllib.request.Request(f"{member.client}/kv/colour", value.encode(), method="PUT")
    try:
        with urllib.request.urlopen(request, timeout=10) as response:
            return int(response.status)
    except urllib.error.HTTPError as error:
        return error.code


def get(member: Member) -> str:
    with urllib.request.urlopen(f"{member.client}/kv/colour", timeout=10) as response:
        return str(response.read().decode())


def test_three_members_tolerate_one_failure_but_not_two(new_members: NewMembers) -> None:
    cluster = one, two, three = new_members(3, *endurance.FAST_FLAGS)
    members.begin(cluster)
    assert put(one, "blue") == 204
    assert get(three) == "blue"
    one.end(signal.SIGKILL)
    status = put(two, "red")
    if status == 503:  # the request was forwarded to the leader that had just been killed
        status = put(two, "red")
    assert status == 204
    two.end(signal.SIGKILL)
    assert put(three, "green") == 503
    for member in cluster:
        member.start()
    members.await_leader(cluster)
    assert get(one) in ("red", "green")  # a put that failed with 503 may still be applied
    members.end(cluster)


@pytest.mark.parametrize(
    ("flags", "message"),
    [
        ({"--listen-peer-urls": "{busy}"}, "--listen-peer-urls"),
        ({"--listen-client-urls": "{busy}", "--data-dir": "{tmp}/new"}, "--listen-client-urls"),
        ({"--listen-peer-urls": "{client}", "--data-dir": "{tmp}/new"}, "--listen-client-urls"),
        ({"--initial-cluster": "a"}, "--initial-cluster a"),
        ({"--initial-cluster": "a={client}"}, "has no member"),
        ({"--initial-cluster": "default={client}"}, "has default at"),
        ({"--initial-cluster": "default={peer},two={peer}"}, "two members at"),
        ({"--name": "other"}, "belongs to another member"),
        ({"--data-dir": "{tmp}/garbled"}, "/garbled/identity"),
        ({"--data-dir": "{tmp}/garbled/identity"}, "--data-dir"),  # a file
        ({"--peer-crl-file": "no.crl"}, "--peer-crl-file"),
        ({"--election-timeout": "10"}, "--election-timeout"),
        ({"--name": "\udcff"}, "UTF-8"),  # the byte 0xff
        ({"--no-such-flag": "1"}, "--no-such-flag"),
    ],
)
def test_a_wrong_flag_is_named_and_creates_no_log(
    raftkv: Path, tmp_path: Path, silent: socket.socket, flags: dict[str, str], message: str
) -> None:
    for folder, identity in (("used", "1 2"), ("garbled", "garbled")):
        (tmp_path / folder).mkdir()
        (tmp_path / folder / "identity").write_text(identity, encoding="utf-8")
    [address] = members.free_addresses(1)
    usual = {
        "--data-dir": "{tmp}/used",
        "--listen-client-urls": "{client}",
        "--listen-peer-urls": "{peer}",
    }
    busy = with_peer_port(silent).peer
    words = [
        word.format(tmp=tmp_path, client=address.client, peer=address.peer, busy=busy)
        for pair in (usual | flags).items()
        for word in pair
    ]
    done = process.run([raftkv, *words], timeout=10)
    assert done.code not in (0, 134, 139) and not done.timed_out, done.output
    assert message in done.output
    assert not list(tmp_path.glob("*/*.wal"))


@pytest.mark.parametrize(
    ("limit", "remedy"),
    [
        # Another check's lock may be inherited as descriptor 3, which the loader needs.
        ("exec 3>&- && ulimit -n 4", "open files"),
        ("ulimit -v 100000", "or memory"),  # each thread's stack takes 8 MB
    ],
)
def test_a_lack_of_resources_is_named(new_members: NewMembers, limit: str, remedy: str) -> None:
    [member] = new_members(1)
    script = f'{limit} && exec "$@"'
    done = process.run(
        ["bash", "-c", script, "bash", *member.command], timeout=members.TIMEOUT_SECONDS
    )
    assert done.code == 1 and remedy in done.tail(1)


def test_a_directory_that_cannot_be_created_is_named(new_members: NewMembers) -> None:
    [member] = new_members(1)
    unwritable = "/sys/raftkv"  # even for root
    done = process.run([*member.command, "--data-dir", unwritable], timeout=members.TIMEOUT_SECONDS)
    assert done.code == 1 and "write access" in done.tail(1)


def test_a_directory_is_locked_before_anything_is_written(
    new_members: NewMembers, silent: socket.socket
) -> None:
    own_address, other = members.free_addresses(2)
    first, _ = new_members([own_address, with_peer_port(silent)])  # it waits for its silent peer
    [second] = new_members([other])
    assert first.folder == second.folder
    first.start()
    members.wait_until((first.folder / "lock").exists, "the first member has created its lock")
    assert "another process" in process.run(second.command, timeout=3).output


def advertised_term(member: Member) -> str | None:
    with closing(HTTPConnection(member.peer.removeprefix("http://"), timeout=10)) as connection:
        connection.request("GET", "/members")
        return connection.getresponse().getheader("X-Raft-Term")


def test_the_peer_port_responds_during_startup_and_a_slow_caller_does_not_delay_it(
    new_members: NewMembers, silent: socket.socket
) -> None:
    [address] = members.free_addresses(1)
    member, _ = new_members([address, with_peer_port(silent)])
    silent.settimeout(30)
    member.start()
    with silent.accept()[0]:  # the member is now waiting for the response of its peer
        slow = socket.create_connection((address.host, address.port + 1))
        assert advertised_term(member) is None
    silent.close()
    with slow:
        for _attempt in range(100):
            slow.sendall(b"x")
            time.sleep(0.1)
            with suppress(OSError):
                if advertised_term(member) == "0":
                    return
    pytest.fail("the member never reported that it is new")


def test_a_slow_client_does_not_prevent_the_shutdown(new_members: NewMembers) -> None:
    [address] = members.free_addresses(1)
    [member] = new_members([address])
    members.begin([member])
    with socket.create_connection((address.host, address.port)) as slow:
        slow.sendall(b"GET /")
        member.send_request(
            "/status"
        )  # connections are accepted in order, so `slow` is accepted now
        member.send(signal.SIGTERM)
        end = time.monotonic() + 15
        while member.is_up and time.monotonic() < end:
            with suppress(ConnectionError):
                slow.sendall(b"x")
            time.sleep(0.5)
        assert not member.is_up
