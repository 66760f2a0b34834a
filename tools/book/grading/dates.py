"""Parses dates and times as people type them, with python-dateutil, and rejects ambiguous ones."""

import re
import unicodedata
from contextlib import suppress
from dataclasses import dataclass
from datetime import UTC, date, datetime, time, timedelta, timezone, tzinfo

from dateutil import parser

# Offsets in hours. CST, IST and BST are missing because each names several zones.
ABBREVIATIONS = {"UTC": 0, "GMT": 0, "Z": 0, "CET": 1, "CEST": 2, "EET": 2, "EEST": 3, "JST": 9}
ABBREVIATIONS |= {"EST": -5, "EDT": -4, "MST": -7, "MDT": -6, "PST": -8, "PDT": -7}
SPREADSHEET_EPOCHS = (datetime(1899, 12, 30), datetime(1904, 1, 1))
# A field that differs between the results for these two defaults is missing from the text.
DEFAULTS = (datetime(2000, 1, 1, 0), datetime(2004, 3, 3, 1))
YEAR = timedelta(days=366)


@dataclass(frozen=True)
class Moment:
    """`time` is naive if the text names no zone, and is midnight if the text is only a date."""

    time: datetime
    date_only: bool = False


def parse(text: str, zone: tzinfo | None = None, near: datetime | None = None) -> Moment:
    """Parses a date. Raises a ValueError whose message completes the sentence "The text ...".

    The abbreviations of `zone` are accepted. `near` is a nearby date, which decides which number is
    a two-digit year and which epoch a spreadsheet's serial number counts from. `near` never decides
    between day and month.
    """
    text = " ".join(unicodedata.normalize("NFKC", text).split()).lstrip("'")
    found = _readings(text, zone)
    if near and len(found) > 1:
        found = {each for each in found if abs(each.time.date() - near.date()) < YEAR} or found
    if not found:
        raise ValueError("is not a complete date")
    if len(found) > 1:
        days = sorted({each.time.date() for each in found})
        raise ValueError("can mean " + " or ".join(f"{day.day} {day:%B %Y}" for day in days))
    return found.pop()


def _readings(text: str, zone: tzinfo | None) -> set[Moment]:
    if re.fullmatch(r"\d{5}([.,]\d+)?", text):
        since = timedelta(seconds=round(float(text.replace(",", ".")) * 86400))
        return {Moment(epoch + since, text.isdigit()) for epoch in SPREADSHEET_EPOCHS}
    if re.fullmatch(r"1\d{9}(\d{3})?", text):  # Unix time, in seconds or milliseconds
        return {Moment(datetime.fromtimestamp(int(text[:10]), UTC))}
    with suppress(ValueError):
        return {Moment(datetime.combine(date.fromisoformat(text), time()), date_only=True)}
    text = re.sub(r"(?<=\s)(\d\d?)\.(\d\d)(?=$| ?[A-Za-z])", r"\1:\2", text)  # 21.30
    text = re.sub(r" Uhr$| \([A-Za-z ]{6,}\)$", "", text)
    # dateutil reads GMT+1 as POSIX does, one hour behind UTC. People mean one hour ahead.
    text = re.sub(r"\b(?:GMT|UTC) ?(?=[+-]\d)", "", text)
    with suppress(ValueError):
        return {Moment(datetime.fromisoformat(text))}
    if re.match(r"\d{4}\D", text):
        orders = [(False, True)]
    elif dotted := re.search(r"(?<![\d.])\d\d?\. ?(\d\d?)\. ?\d\d", text):
        # With dots, the day comes first. dateutil would swap the fields for a month above 12.
        orders = [(True, False)] if int(dotted[1]) <= 12 else []
        text = re.sub(r"(?<=\d\.) (?=\d\d?\.|\d{4}\b)", "", text)
    else:
        orders = [(False, False), (True, False), (False, True)]
    return {found for order in orders if (found := _parse_in_order(text, zone, *order))}


def _parse_in_order(
    text: str, zone: tzinfo | None, day_first: bool, year_first: bool
) -> Moment | None:
    def named(name: str | None, offset: int | None) -> tzinfo | None:
        if offset is not None:
            return timezone(timedelta(seconds=offset))
        if name is None:
            return None
        for month in (1, 7) if zone else ():
            local = datetime.now(zone).replace(month=month, day=1)
            if local.tzname() == name:
                return timezone(local.utcoffset() or timedelta())
        return timezone(timedelta(hours=ABBREVIATIONS[name]))

    try:
        one, other = (
            parser.parse(
                text, default=default, dayfirst=day_first, yearfirst=year_first, tzinfos=named
            )
            for default in DEFAULTS
        )
        one.utcoffset()
    except KeyError as error:
        raise ValueError(f"has the unknown or ambiguous time zone {error.args[0]}") from None
    except ValueError, ArithmeticError:
        return None
    return Moment(one, one.hour != other.hour) if one.date() == other.date() else None
