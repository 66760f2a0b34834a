"""Tests the option --faults of `./book endure`, the clients' histories, and crash detection."""

import http.client
from types import SimpleNamespace

import pytest

from book.cluster import members
from book.common.refusal import Refusal
from book.lab.cluster import endurance
from book.lab.cluster.clients import Client, KvConnection, Reply


class Fake(KvConnection):
    """A connection that returns or raises the given results in order."""

    def __init__(self, *answers: Reply | None | Exception) -> None:
        self.answers = list(answers)
        self.link = SimpleNamespace(sock=1, close=lambda: None)  # type: ignore[assignment]

    def send_request(self, key: str, value: str | None) -> Reply | None:
        answer = self.answers.pop(0)
        if isinstance(answer, Exception):
            raise answer
        return answer


def recorded(connection: KvConnection, value: str | None) -> str:
    """Returns the history line that a client records for one request, without its timestamps."""
    client = Client("c", [], lambda *_: connection, [], 0)
    client.request(connection, "colour", value)
    _, end, *rest = client.history[0].split()
    return " ".join(["answered" if end != "-" else "unknown", *rest])


@pytest.mark.parametrize(
    "text, lines",
    [
        (b"raft proposal dropped\n", 0),
        (b"request timed out, possibly due to previous leader failure\n", 1),
    ],
)
def test_only_a_dropped_write_is_left_out_of_the_history(text, lines):
    connection = KvConnection("http://127.0.0.1:1")
    response = SimpleNamespace(status=503, read=lambda: text)
    connection.link = SimpleNamespace(
        sock=1, request=lambda *_, **__: None, getresponse=lambda: response
    )
    client = Client("c", [], lambda *_: connection, [], 0)
    assert not client.request(connection, "colour", "blue")
    assert len(client.history) == lines


def test_faults_are_chosen_by_name():
    assert endurance.parse_faults("kill, power") == ["kill", "power"]


@pytest.mark.parametrize("text, word", [("kil", "kill"), ("", "choose from"), ("x", "pause")])
def test_an_unknown_fault_is_rejected_with_the_valid_names(text, word):
    with pytest.raises(Refusal) as refusal:
        endurance.parse_faults(text)
    assert word in str(refusal.value)


def test_a_write_without_a_response_has_an_unknown_outcome():
    assert recorded(Fake(None), "blue") == "unknown put colour blue"
    assert recorded(Fake(http.client.BadStatusLine("")), "blue") == "unknown put colour blue"


def test_a_read_of_a_missing_key_is_recorded():
    assert recorded(Fake(Reply(None)), None) == "answered get colour -"
    assert recorded(Fake(Reply("blue")), None) == "answered get colour blue"


@pytest.mark.parametrize(("sign", "crashes"), [("SEGV", ["one: SIGSEGV after: oh"]), ("KILL", [])])
def test_a_crash_is_remembered_when_the_member_is_started_again(tmp_path, sign, crashes):
    command: list = ["sh", "-c", f"ulimit -c 0; echo oh; kill -{sign} $$"]
    member = members.Member("one", tmp_path / "one", "", "", command)
    for _ in range(2):
        member.start()
        member.wait()
    assert member.crashes == crashes
