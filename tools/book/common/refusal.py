"""The exception for errors that the user can fix."""


class Refusal(Exception):
    """An error that is printed as one line, without a stack trace. `remedy` says how to fix it."""

    def __init__(self, message: str, remedy: str = "", code: int = 1) -> None:
        super().__init__(message)
        self.message, self.remedy, self.code = message, remedy, code

    def __str__(self) -> str:
        return self.message + (f" — {self.remedy}" if self.remedy else "")
