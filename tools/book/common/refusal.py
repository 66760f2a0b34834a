"""The exception for errors that the user can fix."""

from __future__ import annotations


class Refusal(Exception):
    """An error that is printed as one line, without a stack trace. `mend` says how to fix it."""

    def __init__(self, message: str, mend: str = "", code: int = 1) -> None:
        super().__init__(message)
        self.message, self.mend, self.code = message, mend, code

    def __str__(self) -> str:
        return self.message + (f" — {self.mend}" if self.mend else "")
