"""Checks which symbols a submission's compiled objects use and define.

The tests and the submission run in one process, so code that can exit, open descriptors or replace
functions could forge a result. An object may therefore have only harmless symbols, and those of the
book's solution. Any other symbol is reported, and the program is not run."""

import re
from collections.abc import Iterable
from dataclasses import dataclass, replace
from pathlib import Path

from book.common import process
from book.common.refusal import Refusal
from book.grading.invalid_submission import InvalidSubmission

# C functions that only compute, print or wait, and the compilers' runtime functions.
HARMLESS = re.compile(
    r"""
    (mem|str|wcs|is|to)\w+ | wmem\w+ | v?f?s?n?printf
    | __(mem|stp|str|wcs|wmem)\w+_chk | __v?(f|sn?)?printf_chk | f?puts | f?putc(har)? | fwrite
    | fflush | stdout | stderr | [mc]alloc | realloc | free | aligned_alloc | abort | __assert_fail
    | (l?l?abs|f?abs|a?(sin|cos|tan)h?|atan2|cbrt|sqrt|hypot|f?mod|l?l?round|l?l?rint)[fl]?
    | (trunc|floor|ceil|log(2|10|1p)?|exp(2|m1)?|pow|f(min|max|dim|ma|mod)|ldexp|frexp|i?logb)[fl]?
    | ([lt]gamma|erfc?|remainder|remquo|copysign|next(after|toward)|scalbl?n|nan|near\w+)[fl]?
    | l?l?div | s?rand | bsearch | qsort | btowc | wctob | __libc_single_threaded | __isoc\w+
    | clock(_get\w+)? | (diff|local|gm|mk|strf)?time(_r)? | gettimeofday
    | nanosleep | u?sleep | sched_yield | __gthrw\w+ | __pthread_key_create
    | pthread_(create|join|detach|self|once|key_\w+|[gs]etspecific|(mutex|cond|rwlock)\w+)
    | __cxa_\w+ | __gxx_personality_v0 | _Unwind_Resume | __clang_call_terminate | __dso_handle
    | _GLOBAL_OFFSET_TABLE_ | __stack_chk_\w+ | __tls_get_addr | __errno_location | __dynamic_cast
    | __ctype_\w+ | __\w+[td]i[234]? | DW\.ref\.\w+
    # On arm64, compilers call functions for atomic operations and for long double.
    | __aarch64_(cas|swp|ld(add|clr|eor|set))\d+_\w+ | __[a-z]+tf([sd]f)?[23]? | __fix(uns)?tfsi""",
    re.VERBOSE,
)
# The parts of the C++ library that open files and descriptors.
FILES = re.compile(r"basic_[io]?fstream|basic_filebuf|__basic_file|stdio_\w*buf|10filesystem")
GOOGLETEST = re.compile(r"_ZNK?7testing")
REPLACED = re.compile(r"_Z(n|d)[wal]|_ZNK?St|_ZSt|_ZNK?7testing|(?!_Z)")
# Weak symbols that compilers generate for any source: inline functions and runtime helpers.
GENERATED = re.compile(r"_Z\w+|__clang_call_terminate|DW\.ref\.\w+")
UNDEFINED = {"U", "w", "v"}
STRONG = {"T", "D", "B", "R", "G", "S", "C", "i"}
WEAK = {"W", "V", "u"}


@dataclass(frozen=True)
class Symbols:
    used: frozenset[str]
    strong: frozenset[str]
    weak: frozenset[str]


def read(objects: Iterable[Path]) -> Symbols:
    """Returns the symbols of all these objects together."""
    files = sorted(objects)
    done = process.run(["nm", "--format=posix", *files], timeout=60, errors_too=False)
    if files and not done.ok:
        raise Refusal(
            f"nm can't read the compiled code:\n{done.tail(3)}", "apt-get install binutils"
        )
    found: dict[str, set[str]] = {}
    for words in (line.split() for line in done.output.splitlines() if files):
        if len(words) > 1:
            found.setdefault(words[1], set()).add(words[0])

    def of(kinds: set[str]) -> frozenset[str]:
        return frozenset(name for kind in kinds for name in found.get(kind, ()))

    return Symbols(of(UNDEFINED), of(STRONG), of(WEAK))


def forbidden_symbols(
    student: Symbols, solution: Symbols, others: frozenset[str], tests: bool
) -> list[str]:
    """Describes each symbol of `student` that is neither harmless nor in the solution, `solution`.
    `others` has the symbols that the rest of the program defines or imports. With `tests`, the
    student wrote tests, which may call GoogleTest."""
    problems = []
    for name in sorted(student.used - solution.used - student.strong - student.weak):
        is_c_name = not name.startswith("_Z")
        is_forbidden_gtest = bool(GOOGLETEST.match(name)) and not tests
        if (is_c_name and not HARMLESS.fullmatch(name)) or FILES.search(name) or is_forbidden_gtest:
            problems.append(f"it uses `{name}`")
    for name in sorted(student.strong - solution.strong):
        if REPLACED.match(name) or name in others:
            problems.append(f"it replaces `{name}`")
    for name in sorted(student.weak - solution.weak):
        if not GENERATED.fullmatch(name) or name in others:
            problems.append(f"it replaces `{name}`")
    return problems


def reject_forbidden(
    student: Symbols, solution: Symbols, others: frozenset[str], tests: bool
) -> None:
    if found := forbidden_symbols(student, solution, others, tests):
        more = f", and {len(found) - 3} more" if len(found) > 3 else ""
        raise InvalidSubmission(
            f"not run: {demangle(', '.join(found[:3]))}{more}",
            "that is not allowed in an answer; remove it",
        )


def needed_exemptions(solution: Symbols, others: frozenset[str], tests: bool) -> Symbols:
    """Returns only those symbols of the solution that `forbidden_symbols` would otherwise reject. A
    full list would reveal how the solution is written."""
    none: frozenset[str] = frozenset()
    empty = Symbols(none, none, none)

    def suspicious(kind: str) -> frozenset[str]:
        single_symbols = {
            name: replace(empty, **{kind: frozenset([name])}) for name in getattr(solution, kind)
        }
        return frozenset(
            name
            for name, symbols in single_symbols.items()
            if forbidden_symbols(symbols, empty, others, tests)
        )

    return Symbols(suspicious("used"), suspicious("strong"), suspicious("weak"))


def demangle(text: str) -> str:
    """Demangles the names that are in backquotes."""
    done = process.run(["c++filt", "--", *re.findall(r"`(\w+)`", text)], timeout=20)
    for old, new in zip(re.findall(r"`(\w+)`", text), done.output.splitlines(), strict=False):
        text = text.replace(f"`{old}`", f"`{new}`")
    return text
