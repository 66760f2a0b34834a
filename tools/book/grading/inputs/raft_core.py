"""Generates seeded variants of the Predict exercises about Raft's messages, log, quorums and
replication. Each function is named after the exercise that it varies."""

from collections.abc import Sequence

from book.grading.inputs.texts import VariantTexts


def vary_fewer_bytes(texts: VariantTexts) -> None:
    term, entry_term, index, empty_term, empty_index = texts.pick(range(7, 120), 5)
    commit = texts.number(301, 2000)
    texts.replace(
        {
            ".term = 2, .vote = 0, .commit = 300": f".term = {term}, .vote = 0, .commit = {commit}",
            ".term = 1, .index = 5": f".term = {entry_term}, .index = {index}",
            ".term = 1, .index = 6": f".term = {empty_term}, .index = {empty_index}",
            ": 08 02 __": f": 08 {term:02x} __",
        }
    )
    texts.last_hint(
        "The commit index takes two bytes: its remainder after division by 128, plus 128, and then "
        "the quotient. Only ``EveryField`` writes the vote and the first entry's type. The last "
        "entry has type 2 and no data, so both dialects write its type and neither writes field 4."
    )


def vary_three_cursors(texts: VariantTexts) -> None:
    compacted = texts.number(10, 98)
    texts.shift(
        compacted,
        "entriesAt(<1>,",
        "entriesAt(<2>,",
        "entriesAt(<4>,",
        "<2> and <3>",
        ".prev = {1, <1>}",
        ".prev = {2, <3>}",
        "{2, 2})}, <1>)",
        "{2})}, <9>)",
        ".index = <2>",
        ".index = <3>",
        "acceptApplying(<1>,",
        "acceptApplying(<3>,",
        "appliedTo(<1>,",
        "are both <2>, and the log still ends at <3>",
        "names index <3>",
        "commit index is <9>, but the message ends at index <4>",
    )
    texts.replace({"EntryId()": f"EntryId{{.term = 1, .index = {compacted}}}"})
    texts.explain(
        f"The storage has compacted the entries up to index {compacted}, so the log starts with "
        "those\nentries committed and applied."
    )


def vary_bars_and_blanks(texts: VariantTexts) -> None:
    def acks(voters: Sequence[int], levels: Sequence[int]) -> str:
        """Formats the voters' acknowledged indexes, in the relative order that `levels` gives.
        Equal levels give equal indexes, and voters beyond the end of `levels` are omitted."""
        lowest, step = texts.number(13, 71), texts.number(1, 5)
        pairs = sorted(zip(texts.shuffled(voters), levels))
        return ", ".join(f"{{{voter}, {lowest + step * level}}}" for voter, level in pairs)

    votes = sorted(zip(texts.shuffled(range(1, 6)), ("true", "true", "false", "false")))
    texts.shift(texts.number(1, 89), "{1, <4>}, {0xb, <4>}")
    texts.replace(
        {
            "{1, 12}, {2, 10}, {3, 12}, {4, 7}": acks(range(1, 5), (0, 1, 2, 2)),
            "{2, 30}, {3, 31}, {5, 29}": acks(range(1, 6), (0, 1, 2)),
            "{1, 9}, {2, 8}, {3, 5}, {4, 6}": acks(range(1, 6), (0, 1, 2, 3)),
            "{1, 9}, {2, 8}": acks(range(1, 4), (0, 1)),
            "{1, true}, {2, true}, {3, false}, {4, false}": ", ".join(
                f"{{{voter}, {vote}}}" for voter, vote in votes
            ),
        }
    )
    # A blank also covers the padding after its bar, which would reveal the bar's length.
    texts.blanks = r"^(x*>|\?) *(?=[ \d]{3}\d    \(id=)|(?<=committed )\d+|Vote\w+"
    texts.last_hint(
        "In B, two of the five voters have not responded, so the commit index is the lowest of the "
        "other three indexes. In D, the lower result of the two halves counts. In E, the outgoing "
        "half is empty and has no effect. In F, the joint vote is lost if either half is lost, and "
        "won only if both halves are won."
    )


def vary_what_comes_next(texts: VariantTexts) -> None:
    longer, later = texts.number(1, 7), texts.number(1, 23)
    leader, follower = (
        [str(term + later) for term in [1] * longer + terms]
        for terms in ([1, 1, 2, 5, 5], [1, 1, 2, 3, 3, 3])
    )
    texts.shift(later, "of term <6>", ".term = <3>", ".term = <5>", "term <3>)", "at most <3>")
    texts.shift(
        longer,
        *(f"acked(<{index}>)" for index in (5, 6, 7, 8)),
        "refused(<5>,",
        "refused(<6>,",
        ".index = <5>",
        "index <5>",
        "up to entry <5>",
        "has entry <6>",
        "has entry <7>",
        "of entry <6>",
        "of entry <8>",
    )
    texts.replace({"1, 1, 2, 5, 5": ", ".join(leader), "1 1 2 3 3 3": " ".join(follower)})


def vary_two_terms_one_disk(texts: VariantTexts) -> None:
    first = texts.number(3, 61)
    second = first + texts.number(1, 4)
    texts.shift(first - 1, ".term = <1>", ".logTerm = <1>", "term <1>")
    texts.shift(second - 2, ".term = <2>", "term <2>")


RECIPES = {
    "entries-and-messages/fewer-bytes": vary_fewer_bytes,
    "log/three-cursors": vary_three_cursors,
    "majorities/bars-and-blanks": vary_bars_and_blanks,
    "replication/what-comes-next": vary_what_comes_next,
    "ready/two-terms-one-disk": vary_two_terms_one_disk,
}
