"""Fixtures for all tests of `./book`."""

import signal

import pytest

from book.own.checkouts import MissingHistory

TERMINATION_SIGNALS = (signal.SIGHUP, signal.SIGINT, signal.SIGQUIT)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_call():
    """Skips a test that needs an earlier release in a shallow clone."""
    try:
        return (yield)
    except MissingHistory as missing:
        pytest.skip(missing.message)


@pytest.fixture(autouse=True)
def without_etcd_source(monkeypatch):
    """Keeps a test from downloading etcd's source, or from using a cached copy."""
    monkeypatch.setenv("BOOK_ETCD_SOURCE", "off")


@pytest.fixture(autouse=True)
def default_signal_handlers():
    """Lets a test's child processes receive signals even if the test runner ignores them, as it
    does under nohup or in a shell's background job."""
    ignored = [
        number for number in TERMINATION_SIGNALS if signal.getsignal(number) is signal.SIG_IGN
    ]
    for number in ignored:
        signal.signal(number, signal.SIG_DFL)
    yield
    for number in ignored:
        signal.signal(number, signal.SIG_IGN)
