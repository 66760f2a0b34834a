"""What an editor needs to know of a file in practice/: where its headers are.

clangd looks for compile_commands.json beside a file and above it; others can be told of it.
"""

from __future__ import annotations

import json

from book.cpp.stage_trees import stage_tree
from book.exercises import workspace
from book.exercises.model import Exercise
from weave.files import write_if_changed

FILE = "compile_commands.json"


def tell(exercise: Exercise) -> None:
    """The reader's headers come before the stage's own."""
    place = exercise.workspace
    if exercise.step:
        headers = ["-Wno-sign-compare", "-Wno-unused-parameter"]  # its header lies beside it
    else:
        headers = [f"-I{place / 'code'}", f"-I{stage_tree(exercise.stage) / 'code'}"]
    sources = [
        path
        for path in workspace.starter(exercise) | workspace.companions(exercise)
        if path.endswith(".cpp")
    ]
    if sources:
        commands = [
            {
                "directory": str(place),
                "file": str(place / path),
                "arguments": ["c++", "-std=c++20", "-Wall", "-Wextra", *headers, "-c", path],
            }
            for path in sources
        ]
        write_if_changed(place / FILE, json.dumps(commands, indent=1) + "\n")
