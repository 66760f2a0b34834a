"""Seeded inputs for the Predict exercises that are C++ programs.

Each exercise has a recipe: a function that generates a variant by editing the exercise's
`VariantTexts`. The expected output is never computed here: `book.grading.program_variant` compiles
and runs the edited program.
"""

from collections.abc import Callable

from book.grading.inputs import (
    front_door,
    key_value,
    linearizability,
    mutation,
    performance,
    raft_core,
    server,
    simulation,
)
from book.grading.inputs.texts import VariantTexts

# Keyed by exercise ID.
RECIPES: dict[str, Callable[[VariantTexts], None]] = {
    **front_door.RECIPES,
    **raft_core.RECIPES,
    **server.RECIPES,
    **key_value.RECIPES,
    **simulation.RECIPES,
    **linearizability.RECIPES,
    **mutation.RECIPES,
    **performance.RECIPES,
}
