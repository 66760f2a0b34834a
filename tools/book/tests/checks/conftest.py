"""Fixtures shared by the tests of the checks."""

import pytest

from book.checks import cache, costs, engine


@pytest.fixture
def here(monkeypatch, tmp_path):
    """Redirects logs, stored results and measurements to a temporary directory."""
    monkeypatch.setattr(engine, "LOGS", tmp_path)
    monkeypatch.setattr(cache, "LOCAL_DIR", tmp_path / "results")
    monkeypatch.setattr(cache, "SHARED_DIR", tmp_path / "shared")
    monkeypatch.setattr(costs, "MEASURED", tmp_path / "seconds.json")
    return tmp_path
