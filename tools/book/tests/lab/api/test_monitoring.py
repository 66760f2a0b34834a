"""The comparison of raftetcd's metrics with etcd's mixin and with the manual."""

from pathlib import Path

import pytest

from book.etcd_source import checkouts
from book.lab.api import monitoring


def test_names_are_read_from_the_queries_of_the_mixin(tmp_path: Path) -> None:
    query = 'rate(etcd_a_seconds_bucket{%(etcd_selector)s, grpc_type="unary"}) / process_b{x="1"}'
    (tmp_path / "alerts.libsonnet").write_text(query, encoding="utf-8")
    assert monitoring.wanted(tmp_path) == {"etcd_a_seconds", "process_b"}
    assert monitoring.wanted(tmp_path / "absent") == monitoring.KNOWN


@pytest.mark.skipif(not checkouts.for_site(), reason="etcd's source is off or not downloaded")
def test_the_fallback_list_matches_the_pinned_mixin() -> None:
    assert monitoring.wanted() == monitoring.KNOWN


@pytest.mark.parametrize(
    ("metrics", "manual", "expected"),
    [
        ("etcd_a_count 1\n", "``etcd_a``", None),
        ("", "``etcd_a`` is not exported", None),
        ("# TYPE etcd_a counter\n", "``etcd_a``", "etcd_a is not exported"),
        ("etcd_a 1\n", "``etcd_a`` is not exported", "etcd_a is exported"),
        ("etcd_a 1\n", "``etcd_a``, ``etcd_b``", "etcd_b is not exported"),
        ("etcd_a 1\netcd_b 1\n", "``etcd_a``", "etcd_b is missing"),
    ],
)
def test_each_metric_is_exported_or_explained(
    metrics: str, manual: str, expected: str | None
) -> None:
    found = list(monitoring.mismatches(frozenset({"etcd_a"}), metrics, manual))
    assert [line[: len(expected or "")] for line in found] == ([expected] if expected else [])
