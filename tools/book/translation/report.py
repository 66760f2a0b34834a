"""Reports the progress and the errors of translation catalogues."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, field
from pathlib import Path

from book.common import terminal
from book.common.paths import shown
from book.common.refusal import Refusal
from book.translation import catalogues, editions, faults


@dataclass
class Report:
    """The result for one catalogue. An outdated translation is not an error."""

    state: str = ""
    faults: list[str] = field(default_factory=list)
    remarks: list[str] = field(default_factory=list)


def examine(path: Path, tidy: bool = False) -> Report:
    """Checks one catalogue. With `tidy`, also reformats the file."""
    if path.suffix != ".po" or not path.is_file():
        raise Refusal(f"{path} is not a translation catalogue", "name a .po file below locale/")
    edition, report = editions.of(path), Report()
    try:
        entries = catalogues.read(path)
    except Refusal as refusal:
        return Report(f"{shown(path)}: can't be read", [str(refusal)])
    if tidy:
        catalogues.write(path, edition.language, entries)
        entries = catalogues.read(path)  # reload to get the new line numbers
    terms = faults.terms(edition)
    for entry in entries:
        place = f"{shown(path)}:{entry.line}"
        if entry.done:
            report.faults += [f"{place}: {fault}" for fault in faults.faults(entry, terms)]
            if doubts := "; ".join(faults.doubts(entry, terms)):
                report.remarks.append(f"{place}: check the terminology: {doubts}")
        elif entry.older:
            report.remarks.append(f"{place}: the English has changed")
        elif entry.translation:
            report.remarks.append(
                f"{place}: is still English; if that is intended, add the flag `same`"
            )
    older = sum(entry.older for entry in entries)
    missing = sum(not entry.done for entry in entries) - older
    report.state = f"{shown(path)}: {catalogues.share(entries)} %"
    report.state += f", {missing} missing" * bool(missing) + f", {older} older" * bool(older)
    return report


def tell(paths: Iterable[Path], remarks: bool) -> int:
    """Reformats and checks catalogues, prints the reports, and returns the exit code."""
    wrong = 0
    for path in paths:
        report = examine(path, tidy=True)
        for text in report.remarks if remarks else ():
            terminal.line(text, "dim")
        for text in report.faults:
            terminal.bad(text)
        terminal.line(report.state)
        wrong += len(report.faults)
    return 1 if wrong else 0
