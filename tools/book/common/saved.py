"""Reads text files in the encodings that editors and spreadsheets use."""

import codecs
import re
from pathlib import Path

from book.common.refusal import Refusal

UTF16_BOMS = (codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)
OTHER_FORMATS = {
    b"{\\rtf": "is rich text",
    b"PK\x03\x04": "is a spreadsheet, a document or a zip file",
    b"%PDF-": "is a PDF",
}


def text(data: bytes, name: str, wanted: str = "plain text") -> str:
    """Decodes a file and normalizes its line endings. Data that is neither UTF-8 nor UTF-16 with a
    byte order mark is decoded as Windows-1252."""
    for magic, description in OTHER_FORMATS.items():
        if data.startswith(magic):
            raise Refusal(f"{name} {description}", f"save it as {wanted}")
    try:
        found = data.decode("utf-16" if data.startswith(UTF16_BOMS) else "utf-8-sig")
    except UnicodeDecodeError:
        found = data.decode("cp1252", errors="replace")
    if "\0" in found:
        raise Refusal(f"{name} is not UTF-8 text", "save it as UTF-8")
    return re.sub(r"\r\n?", "\n", found)


def printable(text: str) -> str:
    """Escapes the bytes of file names that are not UTF-8, so that the text can be written."""
    return text.encode(errors="surrogateescape").decode(errors="backslashreplace")


def in_any_case(file: Path) -> Path:
    """`file` if it exists, or else the only file beside it whose name differs in letter case."""
    if file.exists() or file.is_symlink() or not file.parent.is_dir():
        return file
    found = [each for each in file.parent.iterdir() if each.name.lower() == file.name.lower()]
    return found[0] if len(found) == 1 else file
