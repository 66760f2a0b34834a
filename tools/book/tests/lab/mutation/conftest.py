import pytest

from book.lab.mutation.sites import Mutant, mutants_of


@pytest.fixture
def generate():
    """Returns the mutants of a text."""
    return lambda text, *operators: mutants_of("code/wal/x.cpp", text, *operators)


@pytest.fixture
def mutant():
    """Makes a mutant for the tests that need only its module and number."""
    return lambda module, number: Mutant(
        f"{module}-{number:010x}", f"code/{module}/x.cpp", 1, "f", "delete", 0, 4, "f();", ""
    )
