"""Reports the progress and the errors of translation catalogues."""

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
    warnings: list[str] = field(default_factory=list)


def examine(path: Path, reformat: bool = False) -> Report:
    """Checks one catalogue. With `reformat`, also reformats the file."""
    if path.suffix != ".po" or not path.is_file():
        raise Refusal(f"{path} is not a translation catalogue", "name a .po file below locale/")
    edition, report = editions.of(path), Report()
    try:
        entries = catalogues.read(path)
    except Refusal as refusal:
        return Report(f"{shown(path)}: can't be read", [str(refusal)])
    if reformat:
        catalogues.write(path, edition.language, entries)
        entries = catalogues.read(path)  # reload to get the new line numbers
    terms = faults.terms(edition)
    for entry in entries:
        location = f"{shown(path)}:{entry.line}"
        if entry.done:
            report.faults += [f"{location}: {fault}" for fault in faults.faults(entry, terms)]
            if warnings := "; ".join(faults.warnings(entry, terms)):
                report.warnings.append(f"{location}: compare with the English: {warnings}")
        elif entry.is_outdated:
            report.warnings.append(f"{location}: the English has changed")
        elif entry.translation:
            report.warnings.append(
                f"{location}: is still English; if that is intended, add the flag `same`"
            )
    older = sum(entry.is_outdated for entry in entries)
    missing = sum(not entry.done for entry in entries) - older
    report.state = f"{shown(path)}: {catalogues.share(entries)} %"
    report.state += f", {missing} missing" * bool(missing) + f", {older} older" * bool(older)
    return report


def print_reports(paths: Iterable[Path], show_warnings: bool) -> int:
    """Reformats and checks catalogues, prints the reports, and returns the exit code."""
    error_count = 0
    for path in paths:
        report = examine(path, reformat=True)
        for text in report.warnings if show_warnings else ():
            terminal.line(text, "dim")
        for text in report.faults:
            terminal.bad(text)
        terminal.line(report.state)
        error_count += len(report.faults)
    return 1 if error_count else 0
