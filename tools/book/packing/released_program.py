"""Writes a C++ program that uses every public declaration of an earlier release's headers.

Doxygen lists the declarations. The program names each type, constant, field, enumerator and macro,
and calls each function that is not a template, with and without its default arguments. It therefore
fails to compile or to link if a declaration is removed or renamed, or rejects its old arguments.
It also implements each interface. The calls are in functions that never run.
"""

import re
import subprocess
import xml.etree.ElementTree as ET
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from book.common.refusal import Refusal
from weave.cpp import lexer
from weave.files import ascii_temp_dir

DOXYFILE = """
INPUT = code
RECURSIVE = YES
FULL_PATH_NAMES = YES
STRIP_FROM_PATH = code
EXTRACT_ALL = YES
EXTRACT_STATIC = YES
GENERATE_HTML = NO
GENERATE_LATEX = NO
GENERATE_XML = YES
XML_PROGRAMLISTING = NO
QUIET = YES
"""
CLASSES = ("class", "struct", "union")
# Users' programs often declare these names, so the installed headers must not declare them.
PROLOGUE = """namespace users_library {}
namespace net = users_library;
namespace http = users_library;
namespace shell = users_library;

#include <unistd.h>

#include <type_traits>
#include <utility>

// A type that is valid as the argument of most class templates.
using Any = int;
"""


@dataclass(frozen=True)
class Use:
    """C++ that compiles only if one declaration exists."""

    header: str
    name: str  # qualified
    code: str


def headers(code: Path) -> list[str]:
    return sorted(path.relative_to(code).as_posix() for path in code.rglob("*.hpp"))


def program(code: Path, uses: list[Use]) -> str:
    includes = "".join(f'#include "{header}"\n' for header in headers(code))
    parts = []
    for number, use in enumerate(uses):
        # Inside the declaration's own namespace, the types of its parameters need no qualification.
        outer = "::".join(_namespaces(use.name) + [f"use{number}"])
        parts.append(f"// {use.header}: {use.name}\nnamespace {outer} {{\n{use.code}\n}}\n")
    return includes + PROLOGUE + "".join(parts) + "int main() {}\n"


def uses_of(code: Path) -> list[Use]:
    compounds = _compounds(code)
    classes = {_name(c): c for c in compounds if c.get("kind") in CLASSES}
    uses: list[Use] = []
    for compound in compounds:
        name = _name(compound)
        if "detail" in name.split("::") or name.startswith("std") or "<" in name:
            continue
        if compound.get("kind") == "namespace":
            uses += _namespace_uses(compound)
        elif compound.get("kind") == "file":
            uses += _macro_uses(compound)
        elif name in classes:
            outer_first = [
                c for n, c in sorted(classes.items()) if f"{name}::".startswith(f"{n}::")
            ]
            if all(c.get("prot") == "public" for c in outer_first):
                uses += _class_uses(outer_first)
    return uses


def _compounds(code: Path) -> list[ET.Element]:
    with ascii_temp_dir() as work:
        for header in headers(code):
            (work / "code" / header).parent.mkdir(parents=True, exist_ok=True)
            text = lexer.without_annotations((code / header).read_text(encoding="utf-8"))
            (work / "code" / header).write_text(text, encoding="utf-8")
        done = subprocess.run(
            ["doxygen", "-"], input=DOXYFILE, text=True, cwd=work, capture_output=True, check=False
        )
        if done.returncode:
            raise Refusal(f"doxygen cannot read the released headers:\n{done.stderr[-2000:]}")
        files = sorted((work / "xml").glob("*.xml"))
        return [found for file in files for found in ET.parse(file).iter("compounddef")]


def _macro_uses(file: ET.Element) -> Iterator[Use]:
    for member in file.iterfind(".//memberdef[@kind='define']"):
        name = _name(member)
        yield Use(_header(member), name, f"#ifndef {name}\n#error {name} is missing\n#endif")


def _namespace_uses(namespace: ET.Element) -> Iterator[Use]:
    for member in namespace.iter("memberdef"):
        name = f"{_name(namespace)}::{_name(member)}"
        if "<" in name or (_name(member)[0].isupper() and member.get("kind") == "function"):
            continue  # a specialization, a comparison or a deduction guide
        lines = [f"using ::{name};", *_enumerators(member, f"::{name}")]
        if _is_callable(member):
            lines += _calls(member, f"::{name}")
        yield Use(_header(member), name, "\n".join(lines))


def _class_uses(outer_first: list[ET.Element]) -> Iterator[Use]:
    """`outer_first` ends with the class, after the classes in which it is nested."""
    compound = outer_first[-1]
    spelled = "::" + "::".join(_namespaces(_name(compound)))
    scope: dict[str, str] = {}  # the nested names that the class's signatures may use
    for each in outer_first:
        spelled += f"::{_name(each).rpartition('::')[2]}{_template_arguments(each)}"
        scope |= {name: f"using {name} = {spelled}::{name};" for name in _nested_types(each)}
    is_template = "<" in spelled
    lines = [f"using Self = {spelled};", *([] if is_template else scope.values())]
    for member in compound.iterfind(".//memberdef[@prot='public']"):
        lines += _member_uses(compound, member, is_template)
    if not is_template and compound.get("final") != "yes":
        lines += _subclass(compound)
    yield Use(_header(compound), _name(compound), "\n".join(lines))


def _member_uses(compound: ET.Element, member: ET.Element, is_template: bool) -> Iterator[str]:
    name, kind = _name(member), member.get("kind")
    is_constructor = name == _name(compound).rpartition("::")[2]
    if kind == "friend" or name.startswith("~"):
        return
    if kind == "variable":
        yield f"static_assert(!std::is_void_v<decltype(Self::{name})>);"
    elif is_template or not _is_callable(member):
        if not is_constructor and compound.get("final") != "yes":
            yield f"struct {_unique(member)} : Self {{ using Self::{name}; }};"
        yield from _enumerators(member, f"Self::{name}")
    elif not is_constructor:
        receiver = "const Self&" if member.get("const") == "yes" else "Self&"
        receiver += "&" if member.get("refqual") == "rvalue" else ""
        yield from _calls(member, f"static_cast<{receiver}>(self).{name}", receiver)
    elif compound.get("abstract") != "yes":
        yield from _calls(member, "new Self")


def _subclass(compound: ET.Element) -> Iterator[str]:
    """Yields a user's implementation of an interface, which a new pure virtual function breaks."""
    overrides = [
        f"{_text(member.find('type'))} {_name(member)}"
        + re.sub(r"(\s*override|\s*=\s*0)*$", "", member.findtext("argsstring", ""))
        + " override;"
        for member in compound.iter("memberdef")
        if member.get("virt") in ("virtual", "pure-virtual") and not _name(member).startswith("~")
    ]
    if overrides and compound.find("basecompoundref") is None:
        yield f"struct Subclass : Self {{ {' '.join(overrides)} }};"
        yield "static_assert(!std::is_abstract_v<Subclass>);"


def _calls(member: ET.Element, callee: str, receiver: str = "") -> Iterator[str]:
    """Yields a function that makes the call with all arguments, and one without the defaults."""
    parameters = member.findall("param")
    required = sum(parameter.find("defval") is None for parameter in parameters)
    for count in sorted({required, len(parameters)}):
        types = [_text(parameter.find("type")) for parameter in parameters[:count]]
        declared = [f"{receiver} self"] if receiver else []
        declared += [
            f"{type_}{'' if '&' in type_[-1] else '&&'} a{i}" for i, type_ in enumerate(types)
        ]
        arguments = ", ".join(f"std::forward<decltype(a{i})>(a{i})" for i in range(count))
        call = f"(void){callee}({arguments});"
        yield f"void {_unique(member)}_{count}({', '.join(declared)}) {{ {call} }}"


def _is_callable(member: ET.Element) -> bool:
    """Returns whether `member` is a function whose parameter types are all known."""
    signature = member.findtext("argsstring", "")
    return (
        member.get("kind") == "function"
        and member.find("templateparamlist") is None
        and not re.search(r"\bauto\b.*\)|=\s*delete$|\.\.\.", signature)
    )


def _enumerators(member: ET.Element, enum: str) -> list[str]:
    values = member.findall("enumvalue")
    return [f"static_assert(sizeof({enum}::{_name(value)}) > 0);" for value in values]


def _nested_types(compound: ET.Element) -> list[str]:
    classes = compound.findall("innerclass[@prot='public']")
    members = compound.findall(".//memberdef[@prot='public']")
    return [(inner.text or "").rpartition("::")[2] for inner in classes] + [
        _name(member)
        for member in members
        if member.get("kind") in ("typedef", "enum") and member.find("templateparamlist") is None
    ]


def _template_arguments(compound: ET.Element) -> str:
    parameters = compound.findall("templateparamlist/param")
    return f"<{', '.join('Any' for _ in parameters)}>" if parameters else ""


def _namespaces(qualified: str) -> list[str]:
    """Namespaces start with a small letter, and classes with a capital."""
    return [part for part in qualified.split("::")[:-1] if part[0].islower()]


def _unique(member: ET.Element) -> str:
    return "use_" + member.get("id", "")[-10:]


def _name(element: ET.Element) -> str:
    return element.findtext("compoundname") or element.findtext("name") or ""


def _header(element: ET.Element) -> str:
    location = element.find("location")
    return "" if location is None else location.get("file", "")


def _text(element: ET.Element | None) -> str:
    return "" if element is None else "".join(element.itertext())
