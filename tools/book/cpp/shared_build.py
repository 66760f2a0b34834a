"""The build directory `t/` of a stage's tree, which several checks and commands share.

`cmake.configure` deletes a build directory that was configured with other options. Every user of
`t/` therefore configures it through this module.
"""

from collections.abc import Sequence
from pathlib import Path

from book.common import process
from book.common.refusal import Refusal
from book.cpp import cmake
from book.setup import install, needs
from weave import story


def directory(tree: Path) -> Path:
    return tree / "t"


def configure(
    tree: Path, separate_sources: str = "", only_tests: Sequence[str] = (), target: str = ""
) -> process.Done:
    """Configures `t/`, where a warning is not an error, because readers' compilers differ from
    ours. `separate_sources` and `only_tests` (see `cmake.options`) apply to earlier stages only,
    whose `t/` has a single user. The last stage has one configuration. With a `target`, only the
    headers that it needs are precompiled."""
    if tree.name == story.load().last.name:
        separate_sources, only_tests = "", ()
    return cmake.configure(
        tree,
        directory(tree),
        target=target,
        key=_installed_libraries(),
        alone=separate_sources,
        only_tests=only_tests,
    )


def _installed_libraries() -> str:
    """CMake omits the modules whose libraries are missing, as they are after the check `core`
    alone. It must look again when those libraries have been installed."""
    return " ".join(need.name for need in needs.STAGES if install.has_header(need))


def program(tree: Path, target: str, on_progress: cmake.Tell | None = None) -> Path:
    """Builds one program of the last stage's tree and returns its path."""
    done = configure(tree)
    if done.ok:
        done = cmake.build(directory(tree), [target], on_progress)
    if not done.ok:
        raise Refusal(
            f"the program {target} does not build:\n" + cmake.error_excerpt(done.output),
            "fix the code",
        )
    return directory(tree) / target
