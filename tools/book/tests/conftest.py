"""What every test of the command is given."""

import signal

import pytest

ENDS = (signal.SIGHUP, signal.SIGINT, signal.SIGQUIT)


@pytest.fixture(autouse=True)
def as_in_a_terminal():
    """Lets a test's child processes receive signals even if the test runner ignores them, as it
    does under nohup or in a shell's background job."""
    deaf = [sign for sign in ENDS if signal.getsignal(sign) is signal.SIG_IGN]
    for sign in deaf:
        signal.signal(sign, signal.SIG_DFL)
    yield
    for sign in deaf:
        signal.signal(sign, signal.SIG_IGN)
