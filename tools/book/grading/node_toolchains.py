"""Finds the compilers and interpreters that a student's project can use in the sandbox."""

import re
import shutil
from dataclasses import dataclass
from functools import cache
from pathlib import Path

from book.common import process
from book.grading.sandbox import Mount
from book.setup import prefixes

# For each language, the command that prints its version, and the suffixes of its files.
LANGUAGES = {
    "Python": (("python3", "--version"), (".py",)),
    "GCC": (("g++", "-dumpfullversion"), (".c", ".cc", ".cpp", ".cxx")),
    "CMake": (("cmake", "--version"), ("CMakeLists.txt",)),
    "Go": (("go", "version"), (".go",)),
    "Java": (("javac", "-version"), (".java",)),
    "Rust": (("rustc", "--version"), (".rs",)),
    "Node.js": (("node", "--version"), (".js", ".mjs", ".ts")),
}


@dataclass(frozen=True)
class Toolchains:
    """The mounts and environment variables with which the toolchains find their files."""

    mounts: tuple[Mount, ...]
    settings: tuple[str, ...]


@cache
def find() -> Toolchains:
    homes, needed = [], sorted(Path("/etc").glob("java-*"))  # Debian's JDK links to these folders
    settings = ["PYTHONHASHSEED=0", "PYTHONDONTWRITEBYTECODE=1", "MALLOC_ARENA_MAX=2"]
    if go := _printed_folder("go", "env", "GOROOT"):
        homes.append(go)
        settings += [f"GOROOT={go}", "GOPROXY=off", "GOTOOLCHAIN=local", "GOMAXPROCS=2"]
        settings += ["GOFLAGS=-buildvcs=false", "CGO_ENABLED=0"]
        # Go's telemetry cannot start without /proc, and its error would hide the student's.
        settings += ["GO_TELEMETRY_CHILD=2"]
    if javac := shutil.which("javac"):
        homes.append(Path(javac).resolve().parents[1])
        settings += [f"JAVA_HOME={homes[-1]}", f"LD_LIBRARY_PATH={homes[-1]}/lib"]
    needed += homes
    if rust := _printed_folder("env", "RUSTUP_AUTO_INSTALL=0", "rustc", "--print", "sysroot"):
        homes.append(rust)
        needed += [rust / "bin", rust / "lib"]  # a prefix such as ~/.local also has private files
        settings += ["CARGO_NET_OFFLINE=true", "CARGO_BUILD_JOBS=2"]
    homes.append(prefixes.PYTHON)
    needed += [*prefixes.of_python(), *prefixes.of_cmake(), *prefixes.of_node()]
    path = ":".join([*(f"{home}/bin" for home in homes), "/usr/local/bin", "/usr/bin", "/bin"])
    mounts = (Mount(it, it) for it in needed if it.is_dir() and not it.is_relative_to("/usr"))
    return Toolchains(tuple(mounts), (*settings, f"PATH={path}"))


def _printed_folder(*command: str) -> Path | None:
    done = process.run(command, cwd="/", errors_too=False, timeout=60)
    return Path(done.output.strip()).resolve() if done.ok and done.output.strip() else None


def versions(files: list[str] | None = None) -> str:
    """Returns a text such as "Python 3.15.1, no Rust", for the languages of `files` or for all."""
    return ", ".join(
        _version(language)
        for language, (_, suffixes) in LANGUAGES.items()
        if files is None or any(name.endswith(suffixes) for name in files)
    )


@cache
def _version(language: str) -> str:
    done = process.run(["env", "-i", *find().settings, *LANGUAGES[language][0]], cwd="/")
    number = re.search(r"\d+(\.\d+)*", done.output)
    return f"{language} {number[0]}" if done.ok and number else f"no {language}"
