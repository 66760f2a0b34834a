"""Checks the Python imports in tools/ for cycles and for imports from a higher layer.

An import inside a function counts too, because it only hides a cycle. PACKAGES orders the packages,
and the list LAYERS in a package's __init__.py orders the modules of that package.
"""

import ast
from collections import deque
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path

from weave.errors import WeaveError

PACKAGES = ("weave", "book", "bookext")  # lowest first
SEARCHED = ("tools", "tools/site/ext")  # where the interpreter looks for modules


@dataclass(frozen=True)
class Module:
    name: str
    file: str
    imports: dict[str, int]  # the line number of each imported module


def check(root: Path) -> Iterator[WeaveError]:
    modules = read(root)
    layers_by_package = {
        name: layers
        for name, module in modules.items()
        if module.file.endswith("/__init__.py") and (layers := layers_of(root / module.file))
    }
    for module in modules.values():
        yield from _layer_violations(module, layers_by_package)
    for cycle in cycles({m.name: list(m.imports) for m in modules.values()}):
        first = modules[cycle[0]]
        yield WeaveError(
            first.file,
            first.imports[cycle[1]],
            "circular import: " + " → ".join(cycle),
            "move what both need into a module below them",
        )


def layers_of(init: Path) -> list[str]:
    """Returns a package's modules and folders, lowest first, or [] if it has no LAYERS."""
    for node in ast.parse(init.read_text(encoding="utf-8")).body:
        if isinstance(node, ast.Assign) and [ast.unparse(t) for t in node.targets] == ["LAYERS"]:
            return list(ast.literal_eval(node.value))
    return []


def _layer_violations(
    module: Module, layers_by_package: dict[str, list[str]]
) -> Iterator[WeaveError]:
    """Yields unlisted modules and imports from a higher layer. Tests may import everything."""
    parts = module.name.split(".")
    for depth in range(1, len(parts)):
        package, layer = ".".join(parts[:depth]), parts[depth]
        if package in layers_by_package and layer not in (
            *layers_by_package[package],
            "__main__",
            "tests",
        ):
            yield WeaveError(
                module.file,
                None,
                f"{layer} is not listed among the layers of {package}",
                f"add it to LAYERS in {'/'.join(parts[:depth])}/__init__.py",
            )
            return
    for name, line in module.imports.items():
        # The two names are compared in the innermost package that contains both.
        diffs = ((n, a, b) for n, (a, b) in enumerate(zip(parts, name.split("."))) if a != b)
        depth, importer, imported = next(diffs, (0, "", ""))
        order = layers_by_package.get(".".join(parts[:depth]), []) if depth else list(PACKAGES)
        if (
            importer in order
            and imported in order
            and order.index(imported) > order.index(importer)
        ):
            yield WeaveError(
                module.file,
                line,
                f"{importer} imports {name} from a higher layer",
                f"the order is {' '.join(order)}; move the shared code to a lower layer",
            )


def read(root: Path) -> dict[str, Module]:
    """The modules of all packages, by name."""
    files = {}
    for folder in SEARCHED:
        for package in PACKAGES:
            for path in sorted((root / folder / package).rglob("*.py")):
                parts = path.relative_to(root / folder).with_suffix("").parts
                files[".".join(parts[:-1] if parts[-1] == "__init__" else parts)] = path
    return {
        name: Module(name, path.relative_to(root).as_posix(), dict(_imports(name, path, files)))
        for name, path in files.items()
    }


def _imports(name: str, path: Path, known: Iterable[str]) -> Iterator[tuple[str, int]]:
    """Yields each import with its line. `from a import b` imports `a`, unless `a.b` is a module."""
    package = name if path.name == "__init__.py" else name.rpartition(".")[0]
    for node in ast.walk(ast.parse(path.read_text(encoding="utf-8"), str(path))):
        if not isinstance(node, ast.Import | ast.ImportFrom):
            continue
        if isinstance(node, ast.Import):
            found = [alias.name for alias in node.names]
        else:
            above = package.split(".")[: len(package.split(".")) - node.level + 1]
            base = ".".join((above if node.level else []) + ([node.module] if node.module else []))
            inner = [f"{base}.{alias.name}" for alias in node.names]
            found = [module if module in known else base for module in inner]
        for module in found:
            if module in known and module != name:
                yield module, node.lineno


def cycles(graph: dict[str, list[str]]) -> list[list[str]]:
    """Returns a shortest cycle, such as [a, b, a], through each module that is part of one."""
    found: dict[frozenset[str], list[str]] = {}
    covered: set[str] = set()
    for start in sorted(graph):
        if start not in covered and (cycle := _shortest_cycle(graph, start)):
            found.setdefault(frozenset(cycle), cycle)
            covered |= set(cycle)
    return list(found.values())


def _shortest_cycle(graph: dict[str, list[str]], start: str) -> list[str] | None:
    paths: deque[list[str]] = deque([[start]])
    seen = {start}
    while paths:
        path = paths.popleft()
        for name in graph[path[-1]]:
            if name == start:
                return [*path, start]
            if name not in seen:
                seen.add(name)
                paths.append([*path, name])
    return None
