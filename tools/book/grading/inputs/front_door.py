"""Generates seeded variants of the Predict exercises about channels, contexts and the node's event
loop. Each function is named after the exercise that it varies."""

from book.grading.inputs.texts import ANSWER, VariantTexts


def vary_what_is_left(texts: VariantTexts) -> None:
    first, second, third, last = texts.pick(range(10, 99), 4)
    texts.replace(
        {
            "send(1)": f"send({first})",
            "send(2)": f"send({second})",
            "send(3)": f"send({third})",
            "send(7)": f"send({last})",
            "When 1 is received, 3 moves": f"When {first} is received, {third} moves",
            "gets 7": f"gets {last}",
        }
    )


def vary_family_tree(texts: VariantTexts) -> None:
    guests, jobs = texts.number(2, 30), texts.number(2, 32)
    texts.insert_after(
        "csp::Clock::now() - 1s);",
        "std::vector guests{csp::withTimeout(office, 30min)};",
        f"while (guests.size() < {guests}) guests.push_back(csp::withTimeout(office, 30min));",
        "std::vector jobs{csp::withTimeout(server, 3h)};",
        f"while (jobs.size() < {jobs}) jobs.push_back(csp::withTimeout(server, 3h));",
    )
    texts.replace({"#include <iostream>": "#include <iostream>\n#include <vector>"})


def vary_who_is_left(texts: VariantTexts) -> None:
    letters = dict(zip("ABCDEFGH", texts.shuffled("ABCDEFGH")))
    texts.replace(
        {f"{old}:": f"{new}:" for old, new in letters.items()}
        | {f"void {old.lower()}()": f"void {new.lower()}()" for old, new in letters.items()}
        | {f"In {old}": f"In {letters[old]}" for old in "DEFG"}
    )
    comment, *lines = texts.files[ANSWER].splitlines(keepends=True)
    texts.files[ANSWER] = "".join([comment, *sorted(lines)])


def vary_five_readies(texts: VariantTexts) -> None:
    early, late = texts.number(3, 9), texts.number(2, 6)
    texts.replace(
        {
            'propose(node, "a"); propose(node, "b");': (
                f'for (int i = 0; i < {early}; ++i) propose(node, "a");'
            ),
            'propose(node, "c");': f'for (int i = 0; i < {late}; ++i) propose(node, "c");',
            "three proposals": f"{early + late} proposals",
            "three log entries": f"{early + late} log entries",
        }
    )
    texts.last_hint(
        "Ready 1 contains the vote, and Ready 2 writes the leader's empty entry. Each later Ready "
        "applies the entries that the previous Ready wrote, and writes the entries that were "
        "proposed after the previous Ready was taken."
    )


RECIPES = {
    "channels/what-is-left": vary_what_is_left,
    "giving-up-politely/family-tree": vary_family_tree,
    "front-door/who-is-left": vary_who_is_left,
    "one-thread-owns-everything/five-readies": vary_five_readies,
}
