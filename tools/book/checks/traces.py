"""etcd's TLA+ specification accepts the traces of our core, and rejects those of planted bugs.

The check also compares the recording of the chapter's figure with TLC's output, which `./book
traces --bugs --save` updates. A crash or a timeout of TLC is a failure."""

from book.checks.outcome import Context, Outcome, broken
from book.common.refusal import Refusal
from book.lab.traces import bugs, downloads, figure, programs, tlc


def check(_: Context) -> Outcome:
    """Each bug counts twice: its trace is rejected, and the correct trace of its seed is not."""
    try:
        tools = downloads.fetch()
    except downloads.Unavailable as reason:
        return Outcome(skipped=reason.message)
    correct, faulty = programs.correct(), programs.with_bugs()
    log = []
    try:
        for name, tracer in faulty.items():
            log.append(f"ok {name}: {bugs.find(tools, name, tracer, correct)}")
        recording = figure.record(tools, correct, faulty)
    except Refusal as error:
        return broken("\n".join([*log, f"FAILED {error}"]), 2 * len(log))
    except tlc.NoResult as error:
        return broken("\n".join([*log, error.output[-3000:], f"FAILED {error}"]), 2 * len(log))
    if figure.RECORDING.read_text("utf-8") != recording:
        outdated = "FAILED the figure's recording is outdated; run ./book traces --bugs --save"
        return broken("\n".join([*log, outdated]), 2 * len(log))
    return Outcome(2 * len(log) + 1, 0, "\n".join(log))
