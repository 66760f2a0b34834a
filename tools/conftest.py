"""Lets the Python processes that tests start import the same packages as the tests."""

import os

import pytest


def pytest_configure(config: pytest.Config) -> None:
    paths = [*map(str, config.getini("pythonpath")), os.environ.get("PYTHONPATH", "")]
    os.environ["PYTHONPATH"] = os.pathsep.join(filter(None, paths))
