"""Converts one sheet of an xlsx workbook to CSV. florinctl embeds and runs this script.

    python3 workbook.py [SHEET] <BOOK.xlsx >SHEET.csv 3>FORMATTED

Line N of the CSV is row N of the sheet, hidden or not. Amounts are the stored values, whatever the
cell displays. Ids are as displayed, and FORMATTED gets "LINE COLUMN STORED" for each one that its
format changes. Messages for the user go to standard error; the exit code is 0 or 1.
"""

import csv
import datetime
import functools
import io
import itertools
import re
import sys
import warnings
import zipfile
from decimal import Decimal
from typing import IO, Any, Iterator, Optional, Sequence

try:
    import openpyxl
    from openpyxl.utils.datetime import from_excel
except ImportError:
    sys.exit("reading a workbook needs the package python3-openpyxl; or save the sheet as CSV")

BYTES_MAX = 1 << 30  # of the unpacked workbook, and of the CSV
ROWS_MAX = 1 << 20  # as in Excel
TABLE_SEARCH_ROWS = 60
EXACT_DIGITS = 15  # that a spreadsheet keeps of a number
UNCALCULATED = "#UNCALCULATED!"

# A number format's token: quoted text, [colour or locale], an escape, padding, or one character.
TOKEN = re.compile(r'"[^"]*"|\[[^\]]*\]|[\\_*].|.', re.DOTALL)


class Refusal(Exception):
    """A message for the user."""


def tokens_of(number_format: str) -> list[str]:
    """The tokens that display positive numbers, without colours and padding."""
    tokens = itertools.takewhile(lambda token: token != ";", TOKEN.findall(number_format))
    return [token for token in tokens if token[0] not in "[_*"]


@functools.lru_cache(maxsize=None)
def is_date(number_format: str) -> bool:
    """Writers leave currency codes unquoted, so a digit placeholder outweighs D, H, M, S or Y."""
    codes = "".join(token for token in tokens_of(number_format) if len(token) == 1).lower()
    codes = re.sub(r"s[.,]0+", "s", codes.replace("general", "#"))
    return re.search("[dhmsy]", codes) is not None and re.search("[0#?]", codes) is None


@functools.lru_cache(maxsize=None)
def id_pattern(number_format: str) -> Optional[tuple[Optional[str], ...]]:
    """For a format such as 000000 or "P"0000: its literals, with None for each digit."""
    tokens = tokens_of(number_format)
    if any(token in "#?.,%@" for token in tokens) or "0" not in tokens:
        return None
    pattern = tuple(
        None if token == "0" else token.strip('"') if token[0] == '"' else token[-1]
        for token in tokens
    )
    prefix = "".join(text or "" for text in pattern[: pattern.index(None)])
    return pattern if pattern.count(None) > 1 or re.search(r"[\w-]$", prefix) else None


def id_text(value: int, pattern: Sequence[Optional[str]]) -> str:
    digits = str(value).zfill(pattern.count(None))
    surplus = len(digits) - pattern.count(None)
    parts = iter([digits[: surplus + 1], *digits[surplus + 1:]])
    return "".join(next(parts) if text is None else text for text in pattern).strip()


def number_text(value: float) -> str:
    """Removes the error of binary arithmetic, such as that of 1000.1 - 1000."""
    if abs(value) >= 10**EXACT_DIGITS:
        number = Decimal(str(value)).normalize()
        # The exponent marks an id whose last digits the spreadsheet has discarded.
        exact = isinstance(value, int) and len(number.as_tuple().digits) > EXACT_DIGITS
        return str(value) if exact else f"{number:E}"
    number = Decimal(f"{value:.{EXACT_DIGITS}g}")
    rounded = round(number, 8)
    return f"{(rounded if abs(number - rounded) < Decimal('5e-10') else number).normalize() + 0:f}"


def cell_text(cell: Any, epoch: datetime.datetime) -> tuple[str, Optional[int]]:
    """The cell's text and, if it is an id that its format changes, the stored number."""
    value = cell.value
    if isinstance(value, (int, float)) and not isinstance(value, bool):
        pattern = id_pattern(cell.number_format)
        if pattern is not None and 0 <= value < 10**EXACT_DIGITS and value == int(value):
            text = id_text(int(value), pattern)
            return text, None if text == str(int(value)) else int(value)
        if not is_date(cell.number_format) or not 0 <= value < 2_957_000:  # the year 9995
            return number_text(value), None
        value = from_excel(value, epoch)
    if isinstance(value, datetime.datetime):
        return value.isoformat(" ", "milliseconds"), None
    return "" if value is None else re.sub(r"[\r\n]+", " ", str(value)), None


def open_book(file: IO[bytes], values: bool) -> Any:
    book = openpyxl.load_workbook(file, read_only=True, data_only=values, keep_links=False)
    book._date_formats.clear()  # is_date decides instead
    return book


def rows_of(sheet: Any) -> Iterator[Any]:
    sheet.reset_dimensions()  # some writers declare fewer rows than they write
    for number, row in enumerate(sheet.iter_rows(), 1):
        if number > ROWS_MAX:
            raise Refusal(f"sheet '{sheet.title}' has more than {ROWS_MAX} rows")
        yield row


def shape_of(sheet: Any) -> int:
    """0 for an empty sheet, 2 for one with several rows and columns, and 1 for any other."""
    counts = (sum(cell.value is not None for cell in row) for row in rows_of(sheet))
    widths = list(itertools.islice(filter(None, counts), TABLE_SEARCH_ROWS))
    return 2 if sum(width > 1 for width in widths) > 1 else min(len(widths), 1)


def names(sheets: Sequence[Any]) -> str:
    return ", ".join(f"'{sheet.title}'" for sheet in sheets) or "none"


def choose_sheet(book: Any, wanted: Optional[str]) -> Any:
    if wanted is not None:
        for sheet in book.worksheets:
            if sheet.title.strip().casefold() == wanted.strip().casefold():
                return sheet
        raise Refusal(f"there is no such sheet as '{wanted}'; it has {names(book.worksheets)}")
    shapes = {sheet: shape_of(sheet) for sheet in book.worksheets}
    filled = [sheet for sheet in shapes if shapes[sheet] > 0]
    visible = [sheet for sheet in filled if sheet.sheet_state == "visible"]
    tables = [sheet for sheet in visible if shapes[sheet] == 2] or visible
    if not filled:
        raise Refusal("the workbook is empty")
    if len(tables) != 1:
        raise Refusal(f"choose a sheet with --sheet NAME; these have content: {names(filled)}")
    if len(filled) > 1:
        others = [sheet for sheet in filled if sheet is not tables[0]]
        print(f"sheet {names(tables)} is read, and not {names(others)}", file=sys.stderr)
    return tables[0]


def contains(archive: zipfile.ZipFile, pattern: bytes) -> bool:
    """Whether any part matches; a match must be shorter than 64 bytes."""
    for name in archive.namelist():
        with archive.open(name) as part:
            text = b""
            while block := part.read(1 << 20):
                text = text[-64:] + block
                if re.search(pattern, text):
                    return True
    return False


def convert(file: IO[bytes], wanted: Optional[str], out: IO[str], formatted: IO[str]) -> None:
    archive = zipfile.ZipFile(file)
    if sum(part.file_size for part in archive.infolist()) > BYTES_MAX:
        raise Refusal("the workbook exceeds 1 GiB when unpacked; save the sheet as CSV")
    book = open_book(file, values=True)
    sheet = choose_sheet(book, wanted)

    # Libraries save a formula without its result, or with 0 and a request to calculate it.
    formulas: Iterator[Any] = itertools.repeat(())
    placeholders: tuple[Optional[int], ...] = (None,)
    if contains(archive, rb"[<:]f[ >/]"):
        formulas = rows_of(open_book(file, values=False)[sheet.title])
        placeholders += (0,) if contains(archive, rb'fullCalcOnLoad="(1|true)"') else ()

    writer = csv.writer(out, lineterminator="\n")
    written = 0
    for line, (row, formula_row) in enumerate(zip(rows_of(sheet), formulas), 1):
        cells = [cell_text(cell, book.epoch) for cell in row]
        texts = [text for text, _ in cells]
        for column, (cell, formula) in enumerate(zip(row, formula_row)):
            if formula.data_type == "f" and cell.data_type != "str" and cell.value in placeholders:
                texts[column] = UNCALCULATED
        for column, (_, stored) in enumerate(cells):
            if stored is not None:
                print(line, column, stored, file=formatted)
        while texts and not texts[-1]:
            texts.pop()
        written += writer.writerow(texts)
        if written > BYTES_MAX:
            raise Refusal("the sheet exceeds 1 GiB as CSV; split it")


def main() -> None:
    warnings.simplefilter("ignore")  # openpyxl warns of each feature that it leaves out
    try:
        with io.open(1, "w", encoding="utf-8", newline="") as out, io.open(3, "w") as formatted:
            convert(sys.stdin.buffer, sys.argv[1] if len(sys.argv) > 1 else None, out, formatted)
    except Refusal as refusal:
        sys.exit(str(refusal))
    except Exception as error:  # a damaged file can fail anywhere in openpyxl
        sys.exit(f"not a readable xlsx workbook ({str(error):.100}); save the sheet as CSV")


if __name__ == "__main__":
    main()
