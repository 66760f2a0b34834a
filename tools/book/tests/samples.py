"""Sample exercises for tests. They use the first stage, so that they compile quickly."""


def hunt_toml(
    fails_with: str, why: str, file: str, find: str, bug: str, name: str, buggy: str
) -> str:
    """An exercise.toml with one bug and one mutant at the same place."""
    return f"""
title = "Say why"
kind = "hunt"
stage = "TOUR"
stars = 1
minutes = 5
invariant = "INV-TOUR-9"
hints = ["look", "there", "why"]
fails_with = "{fails_with}"
why_it_fails = "{why}"
[[bug]]
file = "{file}"
find = "{find}"
replace = "{bug}"
[[mutant]]
name = "{name}"
file = "{file}"
find = "{find}"
replace = "{buggy}"
"""
