"""Writes compile_commands.json for an exercise in practice/, so that editors find its headers.

clangd finds that file by itself. Other editors can be configured to use it.
"""

from book.cpp import compile_commands
from book.cpp.stage_trees import stage_tree
from book.exercises import workspace
from book.exercises.model import Exercise


def write_compile_commands(exercise: Exercise) -> None:
    """Writes the file. The reader's headers take precedence over the stage's headers."""
    if exercise.task:
        return
    folder = exercise.workspace
    if exercise.step:
        headers = ["-Wno-sign-compare", "-Wno-unused-parameter"]  # node.hpp needs no -I
    else:
        headers = [f"-I{folder / 'code'}", f"-I{stage_tree(exercise.stage) / 'code'}"]
    sources = [
        path
        for path in workspace.starter(exercise) | workspace.companions(exercise)
        if path.endswith(".cpp")
    ]
    if sources:
        compile_commands.write(folder, dict.fromkeys(sources, headers))
