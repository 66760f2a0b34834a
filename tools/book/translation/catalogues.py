"""Reads, merges and writes translation catalogues, which are gettext PO files.

Files are written with one sentence per line and without source line numbers, so that changing a
sentence changes one line."""

import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field, replace
from difflib import SequenceMatcher
from io import StringIO
from pathlib import Path

from book.common.refusal import Refusal
from weave.pages import markup

HEAD = r"""msgid ""
msgstr ""
"Language: {language}\n"
"MIME-Version: 1.0\n"
"Content-Type: text/plain; charset=UTF-8\n"
"Content-Transfer-Encoding: 8bit\n"
"Plural-Forms: nplurals=1; plural=0;\n"
"""
PREVIOUS_PREFIX = "was: "
PAIRS = "each msgid needs its msgstr below it"
LINE = re.compile(r'|#.*|(?:msg(?:ctxt|id|id_plural|str|str\[0\]) )?"(?:[^"\\]|\\.)*"')
SENTENCE = re.compile(
    r"""(?:(?<=[.?!] )|(?<=[.?!][*")] )|(?<=[.?!]\*\* ))(?=[A-Z*:`"(])"""
    r"|(?:(?<=[。？！])|(?<=[。？！][”）])|(?<=[。？！]\*\*))(?=[^。？！”）*`])"
)
PLACEHOLDER = re.compile(r"\{\w+\}|%\(\w+\)s")
# Excludes identifiers such as Name_of and aName.
WORD = re.compile(r"(?<![\w./-])[A-Za-z][a-z]+(?![\w/(]|\.\w)")
LONG = 8  # words; shorter texts, such as "Step 1" and "Step 2", are never matched by similarity
MIN_SIMILARITY = 0.5


@dataclass(frozen=True)
class Entry:
    english: str
    context_note: str = ""  # where the text appears, as a note for the translator
    plain: bool = False  # the text is shown literally, without markup
    context: str = ""
    plural: str = ""
    translation: str = ""
    is_outdated: bool = False  # the translation was made for an earlier English text
    previous: str = ""  # that earlier English text
    same: bool = False  # deliberately left in English: a name, a title, a line of output
    comments: tuple[str, ...] = ()  # translators' comments
    line: int = field(default=0, compare=False)

    @property
    def key(self) -> str:
        return f"{self.context}\x04{self.english}" if self.context else self.english

    @property
    def done(self) -> bool:
        copied = self.translation == self.english and not self.same
        return bool(self.translation) and not self.is_outdated and not copied


def one_line(text: str) -> str:
    return re.sub(r"[ \n]+", " ", text).strip(" ")


def has_words(text: str) -> bool:
    """Returns whether a text has anything to translate, besides numbers, code and identifiers."""
    # In a link to source code, a title of one word is an identifier, such as Advance.
    phrases = [title for title in markup.role_titles(text) if " " in title]
    return any(WORD.search(PLACEHOLDER.sub("", part)) for part in [markup.prose(text), *phrases])


def share(entries: Iterable[Entry]) -> int:
    """Returns the percentage of English words that are translated, rounded down."""
    sizes = [(len(entry.english.split()), entry.done) for entry in entries]
    whole = sum(size for size, _ in sizes)
    return 100 * sum(size for size, done in sizes if done) // whole if whole else 100


def read(path: Path) -> list[Entry]:
    """Returns a catalogue's entries, or an empty list if the file does not exist."""
    try:
        return parse(path.read_text(encoding="utf-8"), str(path)) if path.exists() else []
    except UnicodeDecodeError:
        raise Refusal(f"{path}: is not UTF-8", "save it as UTF-8") from None


def parse(text: str, name: str) -> list[Entry]:
    from babel.messages.pofile import PoFileError, read_po

    count = _well_formed(text, name)
    try:
        found = read_po(StringIO(text), ignore_obsolete=True, abort_invalid=True)
    except (PoFileError, ValueError) as error:
        raise Refusal(f"{name}: {error}", PAIRS) from None
    if len(found) < count:
        raise Refusal(f"{name}: a msgid occurs twice", "keep one of them")
    entries = []
    for message in found:
        if not message.id:
            continue
        english, plural = message.id if message.pluralizable else (message.id, "")
        comments = [
            comment for comment in message.user_comments if not comment.startswith(PREVIOUS_PREFIX)
        ]
        previous = [
            comment for comment in message.user_comments if comment.startswith(PREVIOUS_PREFIX)
        ]
        entries.append(
            Entry(
                english,
                " ".join(message.auto_comments),
                "plain" in message.flags,
                message.context or "",
                plural,
                (message.string[0] if plural else message.string) or "",
                message.fuzzy,
                " ".join(line.removeprefix(PREVIOUS_PREFIX) for line in previous)
                if message.fuzzy
                else "",
                "same" in message.flags,
                tuple(comments),
                message.lineno or 0,
            )
        )
    return entries


def _well_formed(text: str, name: str) -> int:
    """Checks the syntax and counts the messages. Babel silently drops text after many errors."""
    order = ""
    for number, line in enumerate(text.split("\n"), 1):
        if not LINE.fullmatch(line.strip()):
            raise Refusal(
                f"{name}:{number}: is not a valid catalogue line",
                'enclose each text in double quotes, and escape a quote inside it as \\"',
            )
        if line.startswith(("msgid ", "msgstr")):
            order += line[3]
            if not order.endswith("is" if len(order) % 2 == 0 else "i"):
                raise Refusal(f"{name}:{number}: is out of order", PAIRS)
    if len(order) % 2:
        raise Refusal(f"{name}: ends too early", PAIRS)
    return len(order) // 2 - bool(re.search(r'(?m)^msgid ""\nmsgstr', text))


def table(path: Path) -> dict[str, str]:
    return by_english(read(path))


def by_english(entries: Iterable[Entry]) -> dict[str, str]:
    """Maps each English text to the translation that was made from it."""
    return {
        entry.previous or entry.key: entry.translation
        for entry in entries
        if entry.done or (entry.previous and entry.translation)
    }


def write(path: Path, language: str, entries: Iterable[Entry]) -> None:
    text = "\n".join([HEAD.format(language=language), *map(_written, entries)])
    if not path.exists() or path.read_text(encoding="utf-8") != text:
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text, encoding="utf-8")


def _written(entry: Entry) -> str:
    flags = {"fuzzy": entry.is_outdated, "plain": entry.plain, "same": entry.same}
    lines = [f"# {comment}".rstrip() for comment in entry.comments]
    lines += [
        f"# {PREVIOUS_PREFIX}{part.strip()}" for part in SENTENCE.split(entry.previous) if part
    ]
    lines += [f"#. {entry.context_note}"] if entry.context_note else []
    if any(flags.values()):
        lines.append("#, " + ", ".join(name for name, on in flags.items() if on))
    lines += _quoted("msgctxt", entry.context) if entry.context else []
    lines += _quoted("msgid", entry.english)
    lines += _quoted("msgid_plural", entry.plural) if entry.plural else []
    lines += _quoted("msgstr[0]" if entry.plural else "msgstr", entry.translation)
    return "\n".join(lines) + "\n"


def _quoted(keyword: str, text: str) -> list[str]:
    from babel.messages.pofile import escape

    parts = [escape(part) for part in SENTENCE.split(text)]
    return [f"{keyword} {parts[0]}"] if len(parts) == 1 else [f'{keyword} ""', *parts]


def merge(known: Sequence[Entry], wanted: Iterable[Entry]) -> list[Entry]:
    """Returns the `wanted` entries without duplicates, with their translations from `known`. A
    slightly changed text keeps its translation, which is marked as fuzzy."""
    unique: dict[str, Entry] = {}
    for entry in wanted:
        unique.setdefault(entry.key, entry)
    exact = {entry.key: entry for entry in known}
    unused = [entry for entry in known if entry.key not in unique and entry.translation]
    merged = []
    for key, entry in unique.items():
        if old := exact.get(key):
            entry = _with(entry, old, old.is_outdated, old.previous)
        elif old := _closest(entry.english, unused):
            previous = old.previous if old.is_outdated else old.english
            changed = previous != entry.english  # false if the change was reverted
            entry = _with(entry, old, changed, previous if changed else "")
        merged.append(entry)
    return merged


def _with(entry: Entry, old: Entry, is_outdated: bool, previous: str) -> Entry:
    return replace(
        entry,
        translation=old.translation,
        is_outdated=is_outdated,
        previous=previous,
        same=old.same,
        comments=old.comments,
    )


def _closest(english: str, unused: Sequence[Entry]) -> Entry | None:
    words = english.split()
    if len(words) < LONG or not unused:
        return None
    ratios = [SequenceMatcher(None, words, e.english.split(), False).ratio() for e in unused]
    return unused[ratios.index(max(ratios))] if max(ratios) >= MIN_SIMILARITY else None
