"""The check `syllabi`: each syllabus assigns a chapter's prerequisites before the chapter."""

from book.checks.outcome import Context, Outcome, broken, of_errors
from book.common.refusal import Refusal
from book.teaching import syllabus


def check(_: Context) -> Outcome:
    try:
        known = syllabus.named()
        problems = [f"FAILED {line}" for name in known for line in syllabus.unassigned(name, known)]
    except Refusal as refusal:
        return broken(str(refusal))
    return of_errors(sum(len(plan.rows) for plan in known.values()), problems, "\n".join(problems))
