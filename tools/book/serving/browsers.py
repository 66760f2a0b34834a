"""Locates the Chromium with which pages are tested and measured."""

import shutil

SHELL = "chromium-headless-shell"  # takes half the time of the full browser


def environment() -> dict[str, str]:
    """Returns the environment variable that gives Chromium's path to the test scripts."""
    return {"BOOK_CHROMIUM": shutil.which(chromium()) or ""}


def chromium() -> str:
    """Returns the name of Chromium's command, which may not be installed."""
    return SHELL if shutil.which(SHELL) else "chromium"
