"""Tests the replacement of a member that has lost its data directory."""

import json

import pytest

from book.cluster.members import Member
from book.common.refusal import Refusal
from book.lab.cluster import replacing

PEER = "http://127.0.0.1:2380"
REFUSES = "raftkv: one has been a member before, and one has no log"


class Lost(Member):
    """A member that logs `message` at each start, and records its files when it joins."""

    def __init__(self, folder, message):
        folder.mkdir()
        super().__init__("one", folder, "", PEER, ["raftkv"])
        self.message, self.found = message, []

    def start(self):
        self.log.write_text(self.message)
        if "existing" in self.command:
            self.found = list(self.folder.iterdir())
        (self.folder / "identity").touch()


class Other(Member):
    """A member that applies each membership change, but whose responses are lost."""

    def __init__(self):
        super().__init__("two", None, "", "http://else:2380", [])
        self.listed = [{"id": 1, "peerURLs": [PEER]}, {"id": 2, "peerURLs": [self.peer]}]
        self.requests = []

    def start(self):
        self.is_started = True

    def send_request(self, path, method="GET", body=None):
        if method == "GET":
            return {"health": "true"} if path == "/health" else [dict(each) for each in self.listed]
        self.requests.append(f"{method} {path}")
        if method == "DELETE":
            self.listed = [each for each in self.listed if path != f"/members/{each['id']}"]
        elif body:
            self.listed.append({"id": 3, **json.loads(body)})
        else:
            self.listed[-1].pop("isLearner")
        return None


def test_a_lost_member_is_removed_added_as_a_learner_and_promoted(tmp_path):
    lost, other = Lost(tmp_path / "one", REFUSES), Other()
    replacing.replace(lost, lost.folder, [other])
    assert other.requests == ["DELETE /members/1", "POST /members", "POST /members/3/promote"]
    assert other.is_started, "the replacement needs a quorum"
    assert not lost.found, "the files of the rejected start must be deleted"


def test_a_member_that_starts_with_an_empty_directory_is_reported(tmp_path, monkeypatch):
    monkeypatch.setattr(replacing, "TIMEOUT_SECONDS", 0.01)
    lost, other = (
        Lost(tmp_path / "one", "raftkv: one serves clients at http://127.0.0.1:2379"),
        Other(),
    )
    with pytest.raises(Refusal, match="one serves clients at"):
        replacing.replace(lost, lost.folder, [other])
    assert not other.requests
