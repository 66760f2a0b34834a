"""Generates seeded variants of the Predict exercises about disks, restarts, the transport and a
running server. Each function is named after the exercise that it varies."""

from string import ascii_lowercase

from book.grading.inputs.texts import COLOURS, VariantTexts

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


def vary_what_can_be_left(texts: VariantTexts) -> None:
    first, second = texts.pick(COLOURS, 2)
    texts.replace(
        {
            '"one"': f'"{first}"',
            'write(3, "two")': f'write({len(first)}, "{second}")',
            '"x=1"': f'"x={texts.number(2, 98)}"',
        }
    )


def vary_which_entries_come_back(texts: VariantTexts) -> None:
    later, longer = texts.number(3, 43), texts.number(1, 4)
    texts.shift(
        later,
        *(f".term = <{term}>" for term in (1, 2, 3)),
        "5, <1>))",
        "4, <2>))",
        "4, <3>))",
    )
    texts.shift(
        longer,
        "entries(1, <5>,",
        "entries(<4>, <4>,",
        "entries(<3>, <4>,",
        "index <3>",
    )


def vary_what_comes_back(texts: VariantTexts) -> None:
    interval = texts.number(12, 48)
    last = 3 * interval + texts.number(1, 9)
    texts.replace(
        {"35": str(last), "i % 10": f"i % {interval}", "tenth entry": f"{interval} entries"}
    )


def vary_applied_again(texts: VariantTexts) -> None:
    interval = texts.number(6, 10)
    *first, second = texts.pick(ascii_lowercase, interval + texts.number(0, 1))
    texts.replace(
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


def vary_who_has_what(texts: VariantTexts) -> None:
    earlier, last = texts.number(3, 31), texts.number(7, 37)
    texts.shift(earlier, "entries 1 to <4>", "entries <5> and <6>", "sends <5>", "sends <6>")
    texts.replace(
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


def vary_said_once(texts: VariantTexts) -> None:
    term, last = texts.number(4, 40), texts.number(11, 89)
    terms = {last: term}
    statements = []
    for step in ("one", *texts.shuffled(("one", "one", "two", "none", "again", "new term"))):
        term += 2 * (step == "new term")
        before, count = last - (step == "again"), {"two": 2, "none": 0}.get(step, 1)
        last = before + count
        terms = dict.fromkeys(range(before + 1, last + 1), term) | terms
        label = f"term {term}, {('no entry', 'one entry', 'two entries')[count]} after {before}"
        statements.append(f'send("{label}", {term}, {before}, {terms[before]}, {count});')
    texts.main(statements)
    texts.blanks = r"\d$"


def vary_is_there_an_order(texts: VariantTexts) -> None:
    names = texts.pick(NAMES, 5)
    cases = zip(names, texts.shuffled(HISTORIES))
    texts.main([f'ask("{name}", {{{history}}});' for name, history in cases])
    texts.replace({"named Ann to Eve": "each named after a person"})
    texts.blanks = r"(yes|no)$"
    texts.last_hint(
        "A value that has been read cannot disappear for a read that starts later. Two overlapping "
        "writes can take effect in either order, but no write takes effect before it starts."
    )


def vary_when_may_they_read(texts: VariantTexts) -> None:
    texts.shift(
        texts.number(10, 98),
        "applied = <2>",
        "committed <4>",
        "committed <6>",
        ".index = <4>",
        ".index = <6>",
        *(f"apply(<{index}>)" for index in (3, 5, 6)),
        "the index <4>",
        "pass <4>",
    )


def vary_a_snapshot_of_nothing(texts: VariantTexts) -> None:
    index = texts.number(5, 9)
    *old, a, b, c, d = texts.pick(COLOURS, index + 4)
    texts.shift(
        index - 4,
        ".index = <4>",
        *(f"three.append(<{entry}>," for entry in (5, 6, 7, 8)),
        "up to entry <4>",
        "entries <5> to <8>",
        "entries <5>, <6> and <7>, so only entry <8>",
    )
    colours = zip(("red", "green", "grey", "gold", "white", "black"), (*old[:2], a, b, c, d))
    texts.replace(
        {f'"{before}"': f'"{after}"' for before, after in colours}
        | {r"red\ngreen\nblue\npink": r"\n".join(old), "four colours": f"{index} colours"}
    )


RECIPES = {
    "a-disk-that-forgets/what-can-be-left": vary_what_can_be_left,
    "write-ahead-log/which-entries-come-back": vary_which_entries_come_back,
    "snapshot-files/what-comes-back": vary_what_comes_back,
    "restart/applied-again": vary_applied_again,
    "a-server/who-has-what": vary_who_has_what,
    "transport/said-once": vary_said_once,
    "three-processes/is-there-an-order": vary_is_there_an_order,
    "three-processes/when-may-they-read": vary_when_may_they_read,
    "a-seat-in-etcd/a-snapshot-of-nothing": vary_a_snapshot_of_nothing,
}
