"""Says which of the reader's functions to look at after a failure, and where they are explained."""

import re
from functools import partial

from book.common.paths import shown
from book.own import bodies, failures, goals, messages, notes, variables
from book.own.failures import Failure
from book.own.folder import Folder
from book.own.probes import Probe
from book.own.suspects import Search

MAX_GUESSES = 3  # functions that are named if no experiment found the faulty one


def lines(own: Folder, search: Search, failure: Failure) -> list[str]:
    hints = [f"    Hint: {hint['text']}" for hint in notes.HINTS if failure.test in hint["tests"]]
    return _causes(own, search, failure) + hints


def _causes(own: Folder, search: Search, failure: Failure) -> list[str]:
    found = search.suspects(failure.test)
    if not found:
        return [f"    To find the cause: ./book own check --filter {failure.test}"]
    if not found.executed:
        return [
            "    This test runs no function body that you wrote.",
            "    ./book own diff lists your other changes.",
            *failures.to_read(own.stage, failure),
        ]
    latest_first = found.executed[::-1]
    earlier = [one for one in latest_first if _is_earlier(own, one)]
    if named := found.faulty:
        output = [f"The test passes with the book's {_names(named)} in place of yours."]
    else:
        # The experiments could not clear a function without a replacement, so it comes first.
        ranked = sorted(latest_first, key=lambda one: (bool(one.replacement), one in earlier))
        named = ranked[:MAX_GUESSES]
        output = [f"The cause is uncertain. Of your functions, the test runs {_names(ranked)}."]
    for one in named:
        output += _location(own, one)
        output += _calls(own, one, found.executed) if found.faulty else []
    if others := [one for one in earlier if one not in named]:
        output.append(f"From earlier stages, the test also runs your {_names(others)}.")
    return [f"    {text}" for text in output]


def _location(own: Folder, probe: Probe) -> list[str]:
    place = f"{shown(own.path / probe.path)}:{probe.yours.line}"
    passage = goals.passage_of(own.stage, probe.path, probe.yours.name) if probe.book else None
    if not passage:
        return [f"{_name(probe)}: {place}"]
    return [f"{_name(probe)}: see {passage.title}", f"  {passage.address}", f"  {place}"]


def _calls(own: Folder, probe: Probe, executed: list[Probe]) -> list[str]:
    """Names the helpers that only one version calls, and the fields that only the book's uses."""
    words = set(re.findall(r"\w+", probe.yours.body))
    if added := [one for one in executed if not one.book and _name(one) in words]:
        return [f"  The mistake may be in your helper {_names(added)}."]
    helpers_of = partial(notes.helpers_of, own.checkout, own.stage, probe.path)
    wanted, called = helpers_of(probe.book) if probe.book else [], helpers_of(probe.yours)
    missing = " and ".join(name for name in wanted if name not in called)
    output = [f"  Unlike your version, the book's calls {missing}."] if missing else []
    names = variables.used(messages.without_messages(probe.book.body)) if probe.book else set()
    # An accessor such as term() is as good as the field term_.
    yours = {name.removesuffix("_") for name in variables.used(probe.yours.body)}
    if fields := sorted(name for name in names if name.endswith("_") and name[:-1] not in yours):
        output.append(f"  Unlike your version, the book's uses {' and '.join(fields)}.")
    return output


def _is_earlier(own: Folder, probe: Probe) -> bool:
    before = own.checkout.tree_before(own.stage).get(probe.path, "")
    return any(one.name == probe.yours.name for one in bodies.functions(before))


def _name(probe: Probe) -> str:
    return probe.yours.name.rpartition("::")[2]


def _names(probes: list[Probe]) -> str:
    names = list(dict.fromkeys("::".join(one.yours.name.split("::")[-2:]) for one in probes))
    rest = names[failures.MAX_NAMES :]
    return ", ".join(names[: failures.MAX_NAMES]) + (f" and {len(rest)} more" if rest else "")
