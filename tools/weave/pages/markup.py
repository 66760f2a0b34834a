"""Parses the inline markup of reStructuredText, to compare a line with its translation."""

import re
from collections import Counter

PIECE = re.compile(
    r"(?P<escaped>\\.)"
    r"|``(?P<code>.+?)``(?!`)"
    r"|:(?P<role>[a-z][a-z-]*):`(?P<inside>[^`]+)`"
    r"|`(?P<link>[^`]+)`__?"
    r"|\*\*(?P<strong>[^*\s](?:[^*]*[^*\s])?)\*\*"
    r"|\*(?P<emphasis>[^*\s](?:[^*]*[^*\s])?)\*"
)
TITLED = re.compile(r"(.*?)\s*<([^<>]+)>")
# The title of these roles is prose.
PROSE_ROLES = ("term", "doc", "ref", "paper", "issue", "inv", "symptom", "branch")


def with_escaped_spaces(text: str) -> str:
    """Surrounds inline markup with escaped spaces, which are not rendered.

    reStructuredText recognizes markup by the spaces around it, but Chinese text has no spaces.
    """
    return PIECE.sub(lambda found: found[0] if found["escaped"] else rf"\ {found[0]}\ ", text)


def _titled(inside: str) -> tuple[str, str]:
    found = TITLED.fullmatch(inside)
    return (found[1], found[2]) if found else ("", inside)


def code(text: str) -> Counter[str]:
    return Counter(found[0] for found in PIECE.finditer(text) if found["code"])


def targets(text: str) -> Counter[str]:
    """Counts the targets of the text's roles and links."""
    found: Counter[str] = Counter()
    for piece in PIECE.finditer(text):
        if piece["role"]:
            target = _titled(piece["inside"])[1]
            # The targets of these roles may be capitalized.
            either_case = piece["role"] in ("term", "chapter")
            found[f":{piece['role']}:`{target.lower() if either_case else target}`"] += 1
        elif piece["link"]:
            found[f"<{_titled(piece['link'])[1].removesuffix('_')}>"] += 1
    return found


def role_titles(text: str) -> list[str]:
    """Returns the title of each role, or an empty string for a role without one."""
    return [_titled(piece["inside"])[0] for piece in PIECE.finditer(text) if piece["role"]]


def prose(text: str) -> str:
    """Removes the markup. A □ replaces code, and any text that a role generates."""
    return PIECE.sub(_visible_text, text)


def _visible_text(piece: re.Match[str]) -> str:
    if piece["role"] in PROSE_ROLES:
        title, target = _titled(piece["inside"])
        named = piece["role"] == "term" or (piece["role"] == "paper" and target[0].isalpha())
        return title or (target if named else "□")
    if piece["link"]:
        title, target = _titled(piece["link"])
        return title or ("□" if "://" in target else target)
    return piece["strong"] or piece["emphasis"] or "□"
