"""The error for a submission that cannot be graded as it is."""

from book.common.refusal import Refusal

REFUSED = "refused: "  # the start of the feedback on an answer that was not run


class InvalidSubmission(Refusal):
    """A fault that the student can fix. The answer gets no points, and the feedback gives the
    reason. Any other Refusal is a fault of the course or the machine, and affects no mark."""
