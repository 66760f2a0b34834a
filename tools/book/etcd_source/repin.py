"""`./book repin`: moves the book to other commits of etcd. See docs/contributing/new-etcd.rst."""

import difflib
from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from pathlib import Path

from book.common.refusal import Refusal
from book.common.terminal import Step
from book.etcd_source import checkouts, ranges, references, unlinked
from book.etcd_source.drift import Drift
from book.etcd_source.references import Reference
from weave.etcd import facts
from weave.etcd.links import PINNED, Link, Repository

PINS = "tools/weave/etcd/links.py"


def run(root: Path, revisions: Mapping[str, str], write: bool, accepted: Sequence[str]) -> None:
    """`revisions` has a tag, branch or commit for each repository whose pin is to move."""
    if accepted and (write or revisions):
        raise Refusal("--accept cannot be combined with other options", "run it after --write", 2)
    if write and not revisions:
        raise Refusal("--write needs the new revision", "add --etcd, --raft or both", 2)
    try:
        if accepted:
            return _accept(root, accepted)
        with Step("Downloading etcd's source"):
            wanted = revisions or dict.fromkeys(PINNED, "main")
            pins = PINNED | {key: checkouts.resolve(key, name) for key, name in wanted.items()}
            drift = Drift(checkouts.pinned(), checkouts.pinned(pins))
    except checkouts.Unavailable as reason:
        remedy = "check the revision, or set BOOK_ETCD_REPOSITORY and BOOK_RAFT_REPOSITORY"
        raise Refusal(str(reason), f"{remedy} to mirrors") from None
    found = references.in_book(root)
    if write:
        _write(root, found, drift, pins)
    _report(found, drift)
    _report_bodies(found, drift)
    for line in unlinked.vanished_flags(root, drift.old, drift.new):
        print(line)
    for key, pin in pins.items():
        print(f"{pin.name}: {PINNED[key].tag} -> {pin.tag}")
    print(f"Next, run {facts.REWRITE}" if write else "No file was changed; --write moves the pins.")


def _report(found: Sequence[Reference], drift: Drift) -> None:
    changed: defaultdict[tuple[Link, Link | None], list[Reference]] = defaultdict(list)
    moved = 0
    for one in found:
        new = drift.follow(one.link, one.parent)
        if new and drift.is_same(one.link, new):
            moved += new != one.link
        else:
            changed[one.link, new].append(one)
    for (old, new), uses in changed.items():
        for one in uses:
            print(f"{one.file}:{one.line}: {old} " + (f"changed; now {new}" if new else "is gone"))
        _print_diff(drift, old, new)
    for path in sorted({one.link.path for one in found}):
        if (renamed := drift.path(Link(path))) != path:
            print(f"{path} is now {renamed}, to judge by their similarity; check that.")
    count = sum(map(len, changed.values()))
    print(f"{len(found):,} references: {moved:,} only moved, {count:,} changed or gone.")


def _report_bodies(found: Sequence[Reference], drift: Drift) -> None:
    """Lists the links to the start of a function whose other lines have changed."""
    changed: defaultdict[tuple[Link, Link], list[Reference]] = defaultdict(list)
    for one in found:
        old = None if one.parent else unlinked.function_at(drift.old, one.link)
        place = old and drift.follow(Link(old.path, old.first, old.first))
        new = place and unlinked.function_at(drift.new, place)
        if old and new and ranges.lines(drift.old, old)[1:] != ranges.lines(drift.new, new)[1:]:
            changed[old, new].append(one)
    for (old, new), uses in changed.items():
        for one in uses:
            print(f"{one.file}:{one.line}: the body of the function at {one.link} changed")
        _print_diff(drift, old, new)
    print(f"Linked functions with a changed body: {len(changed)}.")


def _print_diff(drift: Drift, old: Link, new: Link | None) -> None:
    before = ranges.lines(drift.old, old) if old.first else []
    diff = difflib.unified_diff(before, ranges.lines(drift.new, new) if new else [])
    print("".join(f"    {line.rstrip()}\n" for line in list(diff)[3:]))


def _write(root: Path, found: list[Reference], drift: Drift, pins: dict[str, Repository]) -> None:
    linked, known = [one for one in found if one.link.first], ranges.recorded(root)
    current = ranges.compared(known, {one.link for one in linked}, drift.old)
    if not facts.recorded(root) or ranges.errors(linked, known, current):
        remedy = f"undo any edit of {PINS}, and make ./book test --only etcd-names pass"
        raise Refusal("some references are not verified against the current pins", remedy)
    followed = {
        one: drift.follow(one.link, one.parent)
        for one in [*found, *references.in_files(root, sorted(root.glob("locale/**/*.po")))]
    }
    # A deleted range keeps its numbers. Its row fails the check until the page is corrected.
    places = {
        one: new or Link(drift.path(one.link), one.link.first, one.link.last)
        for one, new in followed.items()
    }
    texts = {PINS: (root / PINS).read_text(encoding="utf-8")}
    for key, pin in pins.items():
        before, after = (f'"{one.tag}", "{one.commit}"' for one in (PINNED[key], pin))
        texts[PINS] = texts[PINS].replace(before, after)
        if after not in texts[PINS]:
            raise Refusal(f"{PINS} does not contain {before}", "write the pin on one line")
    for one, new in sorted(places.items(), key=lambda item: item[0].span, reverse=True):
        if new != one.link:
            text = texts.get(one.file) or (root / one.file).read_text(encoding="utf-8")
            start, end = one.span
            is_range = "-" in text[start:end] or new.first != new.last
            numbers = f"{new.first}-{new.last}" if is_range else str(new.first)
            texts[one.file] = text[:start] + (numbers if one.parent else str(new)) + text[end:]
    rows, kept = set(), Counter(followed[one] for one in linked)
    for one in linked:
        gone = "" if followed[one] else f"{ranges.GONE}{kept[places[one]]}"
        rows.add(ranges.Row(places[one], gone or ranges.digest(drift.old, one.link)))
    ranges.record(root, ranges.compared(rows, {row.link for row in rows}, drift.new))
    for file, text in texts.items():
        (root / file).write_text(text, encoding="utf-8")


def _accept(root: Path, targets: Sequence[str]) -> None:
    rows, source = ranges.recorded(root), checkouts.pinned()
    known = {str(row.link): row.link for row in rows}
    gone = ranges.gone(references.in_book(root), rows)
    for target in targets:
        if target not in known:
            raise Refusal(f"{target} is not a recorded range", "copy it from the check etcd-names")
        if not ranges.lines(source, known[target]):
            raise Refusal(f"etcd has no lines {target}", "correct or remove the reference")
        if known[target] in gone:
            problem = f"the linked text of {target} is gone, and those lines now hold other code"
            raise Refusal(problem, "correct or remove the reference")
    accepted = {known[target] for target in targets}
    rows = {row for row in rows if row.link not in accepted}
    ranges.record(root, rows | ranges.compared(set(), accepted, source))
    print(f"Accepted. Changed ranges left: {len({row.link for row in rows if row.is_changed})}")
