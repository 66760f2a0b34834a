"""Reduces a page to its title, so that a build can skip the page but list it in the navigation."""

import re

TITLE = re.compile(r"^.+\n===+$", re.MULTILINE)


def title_alone(page: str) -> str:
    title = TITLE.search(page)
    return f":orphan:\n\n{title[0] if title else ''}\n"
