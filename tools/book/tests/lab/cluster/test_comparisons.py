"""`./book endure` fails on a reported mismatch, and if the members compare nothing."""

from pathlib import Path

import pytest

from book.cluster import members
from book.common.refusal import Refusal
from book.lab.cluster import comparisons


@pytest.fixture
def cluster(tmp_path):
    return comparisons.of(
        Path("raftetcd"), [members.Address(n) for n in members.default_ports(3)], tmp_path
    )


def serve_counts(monkeypatch, **steps):
    """Makes each peer's count of equal comparisons grow by its step at each request."""
    requests: dict[str, int] = {}

    def metrics_of(member):
        count = requests[member.name] = requests.get(member.name, 0) + 1
        line = 'raftkv_peer_comparisons_total{{To="{}",result="equal"}} {}\n'
        return "".join(line.format(peer, 5 + step * count) for peer, step in steps.items())

    monkeypatch.setattr(comparisons, "metrics_of", metrics_of)


def test_a_mismatch_or_an_alarm_in_a_log_is_reported(cluster):
    lines = ("ready", "data mismatch with member ab: why", "alarm CORRUPT of member 0 is raised: x")
    for member, line in zip(cluster, lines, strict=True):
        member.log.write_text(f"{line}\nrestarted\n")
    assert comparisons.reports(cluster) == [
        "member2 reports: data mismatch with member ab: why",
        "member3 reports: alarm CORRUPT of member 0 is raised",
    ]


def test_each_comparison_is_counted_once(cluster, monkeypatch):
    serve_counts(monkeypatch, a=1, b=2)
    tally = comparisons.Tally(cluster)
    assert [tally.count(), tally.count()] == [3 * 13, 3 * 3]
    tally.await_all_pairs(0)


def test_a_peer_that_is_no_longer_compared_fails_the_round(cluster, monkeypatch):
    serve_counts(monkeypatch, a=1, b=0)
    with pytest.raises(Refusal, match=r"member1 has compared itself only with \['a'\]"):
        comparisons.Tally(cluster).await_all_pairs(0)
