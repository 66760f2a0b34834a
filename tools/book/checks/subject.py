"""Git's commit-msg hook: requires a subject of the form `area: imperative summary`.

    python3 tools/book/checks/subject.py FILE

The rules are in docs/contributing/commits.rst. Tested by tests/checks/test_subject.py.
"""

from __future__ import annotations

import re
import sys
from pathlib import Path

MAX_SUBJECT_CHARACTERS = 72
EXAMPLE = "wal: reject a record with a bad checksum"
GENERATED_BY_GIT = ("Merge ", "Revert ", "Reapply ", "fixup! ", "squash! ", "amend! ")
# `git commit --verbose` appends the diff below this line.
SCISSORS = "# ------------------------ >8 ------------------------"
SUBJECT = re.compile(r"[a-z0-9][a-z0-9_./-]*: (?P<first_word>\S+)")
# The hook cannot parse English, so it rejects only the usual mistakes: an article, or an inflected
# form of a common verb. A rule on suffixes alone would reject "embed", "bring" and "pass".
NOT_IMPERATIVE = re.compile(
    r"a|an|the|(?:add|fix)(?:e?s|ed|ing)"
    r"|(?:chang|creat|delet|implement|improv|mov|remov|renam|replac|updat|us)(?:e?s|ed|ing)",
    re.IGNORECASE,
)


def judge(message: str) -> list[str]:
    """Returns one error for each rule that the message breaks, ignoring git's comments."""
    written = message.partition(SCISSORS)[0]
    lines = [line.rstrip() for line in written.splitlines() if not line.startswith("#")]
    subject = lines[0] if lines else ""
    if subject.startswith(GENERATED_BY_GIT):
        return []
    errors = []
    parts = SUBJECT.match(subject)
    if not parts:
        errors.append(
            'the first line must have the form "area: imperative summary", with the area in '
            f'lower case; for example "{EXAMPLE}"'
        )
    elif NOT_IMPERATIVE.fullmatch(parts["first_word"]):
        errors.append(
            f'the summary starts with "{parts["first_word"]}"; start it with an imperative verb, '
            'such as "add" or "fix"'
        )
    if len(subject) > MAX_SUBJECT_CHARACTERS:
        errors.append(
            f"the subject has {len(subject)} characters; shorten it to at most "
            f"{MAX_SUBJECT_CHARACTERS} and move the details to the body"
        )
    if subject.endswith("."):
        errors.append("the subject ends with a full stop; remove it")
    if any(lines[1:2]):
        errors.append("the second line is not empty; put a blank line before the body")
    return errors


def main() -> int:
    errors = judge(Path(sys.argv[1]).read_text(encoding="utf-8"))
    for error in errors:
        print(f"commit message: {error}", file=sys.stderr)
    return 1 if errors else 0


if __name__ == "__main__":
    sys.exit(main())
