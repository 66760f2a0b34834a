"""Recipes for the programs about disks, restarts, the transport and a running server."""

from __future__ import annotations

from string import ascii_lowercase

from book.grading.inputs.draft import COLOURS, Draft

NAMES = "Ada Bo Cem Dev Eli Fay Gus Hal Ida Jo Kim Lev Mia Noa Oli Pia Raj Sam Tao".split()
HISTORIES = (
    'writes("blue", 1, 4), findsNothing(2, 3), reads("blue", 5, 6)',
    'writes("blue", 1, 2), findsNothing(3, 4)',
    'writes("blue", 1, k503), findsNothing(2, 3), reads("blue", 4, 5)',
    'writes("blue", 1, k503), reads("blue", 2, 3), findsNothing(4, 5)',
    'writes("blue", 1, k503), writes("red", 2, 3), reads("blue", 4, 5)',
    'writes("blue", 1, 2), writes("red", 3, 4), reads("blue", 5, 6)',
    'writes("blue", 1, 4), writes("red", 2, 3), reads("blue", 5, 6)',
    'writes("blue", 1, 6), reads("blue", 2, 3), findsNothing(4, 5)',
    'writes("blue", 1, 6), reads("blue", 2, 4), findsNothing(3, 5)',
    'reads("blue", 1, 2), writes("blue", 3, k503)',
)


def what_can_be_left(draft: Draft) -> None:
    first, second = draft.pick(COLOURS, 2)
    draft.replace(
        {
            '"one"': f'"{first}"',
            'write(3, "two")': f'write({len(first)}, "{second}")',
            '"x=1"': f'"x={draft.number(2, 98)}"',
        }
    )


def which_entries_come_back(draft: Draft) -> None:
    later, longer = draft.number(3, 43), draft.number(1, 4)
    draft.shift(
        later,
        *(f".term = <{term}>" for term in (1, 2, 3)),
        "5, <1>))",
        "4, <2>))",
        "4, <3>))",
    )
    draft.shift(
        longer,
        "entries(1, <5>,",
        "entries(<4>, <4>,",
        "entries(<3>, <4>,",
        "index <3>",
    )


def what_comes_back(draft: Draft) -> None:
    interval = draft.number(12, 48)
    last = 3 * interval + draft.number(1, 9)
    draft.replace(
        {"35": str(last), "i % 10": f"i % {interval}", "tenth entry": f"{interval} entries"}
    )


def applied_again(draft: Draft) -> None:
    interval = draft.number(6, 10)
    *first, second = draft.pick(ascii_lowercase, interval + draft.number(0, 1))
    draft.replace(
        {
            ".snapshotCount = 5": f".snapshotCount = {interval}",
            "applied five log": f"applied {interval} log",
            '"1234"': f'"{"".join(first)}"',
            '"5"': f'"{second}"',
            "1, 2, 3 and 4": f"{', '.join(first[:-1])} and {first[-1]}",
            "the note 5": f"the note {second}",
            "7 8 9": "x y z",
            "index 5 and contains three": f"index {interval} and contains {interval - 2}",
            "index 10": f"index {2 * interval}",
        }
    )


def who_has_what(draft: Draft) -> None:
    earlier, last = draft.number(3, 31), draft.number(7, 37)
    draft.shift(earlier, "entries 1 to <4>", "entries <5> and <6>", "sends <5>", "sends <6>")
    draft.replace(
        {
            'leader.propose("bread");': (
                f'for (int i = 0; i < {earlier}; ++i) leader.propose("tea");\n'
                '  leader.work(false);\n  leader.propose("bread");'
            ),
            "const raft::Index next : {4U, 5U, 6U}": (
                f"raft::Index next = 4; next <= {last}; ++next"
            ),
            "4, 5 and 6 in three messages": f"4 to {last} in one message each",
            "all three entries": "all those entries",
            "its three acknowledgements": "its acknowledgements",
        }
    )


def said_once(draft: Draft) -> None:
    term, last = draft.number(4, 40), draft.number(11, 89)
    terms = {last: term}
    statements = []
    for step in ("one", *draft.shuffled(("one", "one", "two", "none", "again", "new term"))):
        term += 2 * (step == "new term")
        before, count = last - (step == "again"), {"two": 2, "none": 0}.get(step, 1)
        last = before + count
        terms = dict.fromkeys(range(before + 1, last + 1), term) | terms
        label = f"term {term}, {('no entry', 'one entry', 'two entries')[count]} after {before}"
        statements.append(f'send("{label}", {term}, {before}, {terms[before]}, {count});')
    draft.main(statements)
    draft.blanks = r"\d$"


def is_there_an_order(draft: Draft) -> None:
    names = draft.pick(NAMES, 5)
    cases = zip(names, draft.shuffled(HISTORIES))
    draft.main([f'ask("{name}", {{{history}}});' for name, history in cases])
    draft.replace({"named Ann to Eve": "each named after a person"})
    draft.blanks = r"(yes|no)$"
    draft.last_hint(
        "A value that has been read cannot disappear for a read that starts later. Two overlapping "
        "writes can take effect in either order, but no write takes effect before it starts."
    )


def when_may_they_read(draft: Draft) -> None:
    draft.shift(
        draft.number(10, 98),
        "applied = <2>",
        "committed <4>",
        "committed <6>",
        ".index = <4>",
        ".index = <6>",
        *(f"apply(<{index}>)" for index in (3, 5, 6)),
        "the index <4>",
        "pass <4>",
    )


def a_snapshot_of_nothing(draft: Draft) -> None:
    index = draft.number(5, 9)
    *old, a, b, c, d = draft.pick(COLOURS, index + 4)
    draft.shift(
        index - 4,
        ".index = <4>",
        *(f"three.append(<{entry}>," for entry in (5, 6, 7, 8)),
        "up to entry <4>",
        "entries <5> to <8>",
        "entries <5>, <6> and <7>, so only entry <8>",
    )
    colours = zip(("red", "green", "grey", "gold", "white", "black"), (*old[:2], a, b, c, d))
    draft.replace(
        {f'"{before}"': f'"{after}"' for before, after in colours}
        | {r"red\ngreen\nblue\npink": r"\n".join(old), "four colours": f"{index} colours"}
    )


RECIPES = {
    "a-disk-that-forgets/what-can-be-left": what_can_be_left,
    "write-ahead-log/which-entries-come-back": which_entries_come_back,
    "snapshot-files/what-comes-back": what_comes_back,
    "restart/applied-again": applied_again,
    "a-server/who-has-what": who_has_what,
    "transport/said-once": said_once,
    "three-processes/is-there-an-order": is_there_an_order,
    "three-processes/when-may-they-read": when_may_they_read,
    "a-seat-in-etcd/a-snapshot-of-nothing": a_snapshot_of_nothing,
}
