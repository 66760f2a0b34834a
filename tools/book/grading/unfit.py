"""What a student can mend."""

from __future__ import annotations

from book.common.refusal import Refusal

REFUSED = "refused: "  # how the words begin about what was not even run


class Unfit(Refusal):
    """No points, with the reason. Other refusals are the teacher's or the machine's, and nobody's
    marks."""
