"""Builds a chapter's story against a copy of a stage, and runs its tests.

The copy reports its values at each `Line` that the story declares (examples/story.hpp). It
also contains every attempt beside the real body, so one build serves all of them.
"""

import json
import re
import shutil
import signal
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from book.common import memory, process
from book.common.paths import ROOT
from book.common.refusal import Refusal
from book.cpp import cmake
from book.setup import gcc
from weave.cpp import holes
from weave.files import write_if_changed
from weave.pages.attempts import Attempt
from weave.pages.stories import FOLDER

SOURCES = ROOT / FOLDER
CRASH_CALLS = Path(__file__).with_name("crash_calls.cpp")
TEXT_HEADER = "code/base/text.hpp"  # story.hpp needs it, and the first stages lack it
LIBRARY_SOURCE = re.compile(r"code/(\w+)/(?!.*(_(test|main|fuzz|bench)\.cpp|oracle/)).*\.cpp")
# Parts of these modules need other libraries, so a header brings only the sources named after it.
PARTIAL_MODULES = (
    "backend",
    "etcdserver",
    "grpc",
    "kv",
    "raftdaemon",
    "rafthttp",
    "raftnet",
    "server",
    "sim",
)
# Many classes reach their headers without calling them, and they would bring all of TLS.
NETWORK_SOURCES = (
    "code/raftdaemon/flags.cpp",
    "code/rafthttp/http.cpp",
    "code/rafthttp/http_connections.cpp",
    "code/server/membership/identity.cpp",
)
# A story's comment that names further sources, each by the beginning of its path below code/.
LINKS = re.compile(r"^// Links: (.+)", re.MULTILINE)
LIBRARIES = {
    "<gmock/": "-lgmock",
    "<httplib.h>": "-lcpp-httplib",
    "<microhttpd.h>": "-lmicrohttpd -lgnutls",
    "<nghttp2/": "-lnghttp2",
    "<openssl/": "-lssl -lcrypto",
    "<zlib.h>": "-lz",
    "storyNow()": "-Wl,--wrap=_ZNSt6chrono3_V212steady_clock3nowEv",  # replaces the steady clock
}
INCLUDE = re.compile(r'^#include "(.+)"', re.MULTILINE)
LITERAL = r'"(?:[^"\\]|\\.)*"'
LINE = re.compile(rf"\bconst Line \w+\s*\{{((?:{LITERAL}|[^\"}}])*)\}}")
FIELD = re.compile(rf"\.(\w+) =\s*((?:{LITERAL}\s*)+|true)")
EXAMPLE = re.compile(r"^TEST(?:_F)?\(Example, (\w+)\)", re.MULTILINE)
RECORD = re.compile(r"^(PICTURE|VALUES|FAILURE|CALL) (.*)\n?", re.MULTILINE)
# RAFT_CHECK's message. Its line number is wrong in the copy, and its condition may be withheld.
BROKEN_INVARIANT = re.compile(r"^\S+:\d+: (broken invariant: .*?) \(.*", re.MULTILINE)
# The compiler's note on the generated files, which a reader does not have.
INCLUDED_FROM = re.compile(r"^(In file included| +) from (stage|test)\.cpp:.*\n", re.MULTILINE)
TIMEOUT_SECONDS = 30
PRELUDE = """#pragma once
#include <sstream>
namespace story {
void executed(const char*, const std::string&);
bool isAttempt(const char*);
}
"""


@dataclass(frozen=True)
class Played:
    passed: bool
    lines: list[str]  # what a reader sees
    records: list[tuple[str, str]]  # the kind and the JSON of each

    @property
    def failures(self) -> list[str]:
        return [json.loads(text) for kind, text in self.records if kind == "FAILURE"]


def runs(story: str) -> dict[str, str]:
    """Returns the tests of the example by the names of their runs, such as `late-report`."""
    tests = EXAMPLE.findall(story)
    return {re.sub(r"\B(?=[A-Z])", "-", test).lower(): f"Example.{test}" for test in tests}


def build(
    source: Path,
    code: Mapping[str, str],
    where: Path,
    story: str = "",
    apart: Sequence[str] = (),
    with_lines: bool = False,
) -> None:
    """Builds the story and `code` in `where`. Raises Refusal if they do not compile. `story`
    replaces the text of `source`, and each file in `apart` is compiled separately. A program
    `with_lines` records a CALL for each address on its stack when it crashes."""
    files = dict(code)
    if with_lines:
        files[CRASH_CALLS.name] = CRASH_CALLS.read_text(encoding="utf-8")
    if TEXT_HEADER not in files:
        files[TEXT_HEADER] = (ROOT / TEXT_HEADER).read_text(encoding="utf-8")
    together = sorted(name for name in files if name.endswith(".cpp") and name not in apart)
    # After another module has included <iomanip>, the core's `quoted` would mean `std::quoted`.
    together.sort(key=lambda name: not name.startswith(("code/base/", "code/raft/")))
    files["stage.cpp"] = "".join(f'#include "{name}"\n' for name in together)
    files["test.cpp"] = _with_path(source, story)
    files["code/executed.hpp"] = PRELUDE
    for shared in (SOURCES / "story.cpp", *SOURCES.glob("*.hpp")):
        files[shared.name] = _with_path(shared)
    for name, text in files.items():
        write_if_changed(where / name, text)

    def run(*command: str) -> None:
        done = process.run(command, cwd=where, env=cmake.cache_env(), timeout=cmake.PATIENCE)
        if not done.ok:
            errors = INCLUDED_FROM.sub("", done.output)
            raise Refusal(f"the code does not compile:\n{errors}", "correct the first error")

    compiler = cmake.quick_compiler() or "g++"
    launcher = ["ccache"] if shutil.which("ccache") else []
    flags = ["-std=c++23", "-DRAFT_CHECK_INVARIANTS=true", "-fno-access-control", "-Icode", "-MD"]
    flags += ["-ffunction-sections", *(["-g1", "-gdwarf-4"] if with_lines else [])]
    flags += gcc.compile_flags(compiler)
    units = [*apart, "stage.cpp", "test.cpp", "story.cpp"]
    for unit in units:
        run(*launcher, compiler, *flags, "-c", unit, "-o", f"{unit}.o")
    # A function that the story never calls may refer to sources or libraries that are absent.
    used = (LIBRARIES[name] for name in LIBRARIES if any(name in text for text in files.values()))
    link = ["-Wl,--gc-sections", *" ".join(used).split(), "-lgtest", "-pthread", "-no-pie"]
    run(compiler, *(f"{unit}.o" for unit in units), *link, *gcc.link_flags(compiler), "-o", "story")


def _with_path(source: Path, text: str = "") -> str:
    """Makes messages cite a story's file by its path, because a reader's file may have its name."""
    return f'#line 1 "{FOLDER}/{source.name}"\n{text or source.read_text(encoding="utf-8")}'


def play(where: Path, tests: str, attempt: str = "") -> Played:
    """Runs the tests that a GoogleTest filter selects, with some attempts or the real code."""
    command = ["./story", f"--gtest_filter={tests}"]
    done = process.run(
        command,
        cwd=where,
        env={"STORY_ATTEMPT": attempt},
        timeout=TIMEOUT_SECONDS,
        must_kill=memory.exceeds_limit,
    )
    text, aborts = BROKEN_INVARIANT.subn(r"aborted: \1", RECORD.sub("", done.output))
    lines = text.splitlines()
    if done.timed_out:
        lines.append(f"stopped: still running after {TIMEOUT_SECONDS} s")
    elif done.code == -signal.SIGKILL:
        lines.append(f"stopped: out of memory; the limit is {memory.MAX_TEST_BYTES // 10**6} MB")
    elif done.code < 0 and not aborts:
        lines.append(f"crashed: {signal.strsignal(-done.code)}")
    return Played(done.ok, lines, RECORD.findall(done.output))


def needed_files(tree: Mapping[str, str], story: str) -> dict[str, str]:
    """Returns the sources that the story links, the headers that it reaches, and the sources of
    those headers' modules."""
    library = [name for name in tree if LIBRARY_SOURCE.fullmatch(name)]
    linked = tuple(f"code/{prefix}" for prefix in " ".join(LINKS.findall(story)).split())
    needed = {name: tree[name] for name in library if name.startswith(linked)}
    library = [name for name in library if name not in NETWORK_SOURCES]
    unread = [story, *needed.values()]
    while unread:
        for header in INCLUDE.findall(unread.pop()):
            if (SOURCES / header).exists():
                unread.append((SOURCES / header).read_text(encoding="utf-8"))
            module = header.partition("/")[0]
            prefix = header.removesuffix(".hpp") if module in PARTIAL_MODULES else f"{module}/"
            sources = (name for name in library if name.startswith(f"code/{prefix}"))
            for name in (f"code/{header}", *sources):
                if name in tree and name not in needed:
                    needed[name] = tree[name]
                    unread.append(tree[name])
    return needed


def instrumented(
    tree: Mapping[str, str], story: str, attempts: Sequence[Attempt] = ()
) -> dict[str, str]:
    """Returns the tree with the attempts, and a call of `story::executed` at each `Line`."""
    lines = {name: text.split("\n") for name, text in tree.items()}
    for declaration in LINE.findall(story):
        fields = {
            key: "".join(map(json.loads, re.findall(LITERAL, value)))
            for key, value in FIELD.findall(declaration)
        }
        name, file, piece = fields["name"], fields["file"], fields["text"]
        found = [n for n, line in enumerate(tree.get(file, "").split("\n")) if piece in line]
        if len(found) != 1:
            problem = f"{len(found)} lines of {file} contain `{piece}`"
            raise Refusal(problem, f"give the Line {name} a text that selects one line")
        parts = enumerate(re.split(r"\{(.*?)\}", fields["show"]))
        shown = " << ".join(f"({part})" if n % 2 else json.dumps(part) for n, part in parts)
        stream = f"std::ostringstream() << std::boolalpha << {shown}"
        call, line = f'::story::executed("{name}", ({stream}).str());', lines[file][found[0]]
        lines[file][found[0]] = f"{call}\n{line}" if "before" in fields else f"{line}\n{call}"
    for attempt in attempts:
        if attempt.symbol.file not in lines:
            raise Refusal(f"the example does not use {attempt.symbol.file}", "include its header")
        _add_attempt(lines[attempt.symbol.file], attempt)
    texts = {name: "\n".join(text) for name, text in lines.items()}
    return {n: t if t == tree[n] else f'#include "executed.hpp"\n{t}' for n, t in texts.items()}


def _add_attempt(lines: list[str], attempt: Attempt) -> None:
    """Makes a function choose its body at run time. The other items keep their positions."""
    span = slice(attempt.symbol.first_line - 1, attempt.symbol.last_line)
    text = "\n".join(lines[span])
    begin, end = holes.body(text)
    choice = f'if (::story::isAttempt("{attempt.name}")) {{\n{attempt.body}\n}} else'
    both = f"{text[:begin]} {choice} {{{text[begin:end]}}}{text[end:]}"
    lines[span] = [both] + [""] * (len(attempt.real) - 1)
