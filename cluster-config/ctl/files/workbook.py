"""Converts one sheet of an xlsx workbook to CSV. florinctl embeds and runs this script.

    python3 workbook.py literal|checked [SHEET] <BOOK.xlsx >SHEET.csv 3>FORMATTED

Line N of the CSV is row N of the sheet, hidden or not. Amounts are the stored values, whatever the
cell displays. Ids are as displayed, and FORMATTED gets "LINE COLUMN STORED" for each one that its
format changes. "literal" accepts ids that a spreadsheet may have rounded. The marks MERGED,
TEXT and UNCALCULATED are read by statemachine/files/csv/.

Messages for the user go to standard error; the exit code is 0 or 1.
"""

import collections
import csv
import datetime
import functools
import io
import itertools
import re
import sys
import tempfile
import warnings
import zipfile
from decimal import Decimal
from typing import IO, Any, Iterator, Optional, Sequence
from xml.etree import ElementTree

try:
    from openpyxl.cell.text import Text
    from openpyxl.reader.excel import ExcelReader
    from openpyxl.styles.numbers import BUILTIN_FORMATS
    from openpyxl.utils.cell import range_boundaries
    from openpyxl.utils.datetime import from_excel
    from openpyxl.xml.constants import SHARED_STRINGS
except ImportError:
    sys.exit("reading a workbook needs the package python3-openpyxl; or save the sheet as CSV")

BYTES_MAX = 1 << 30  # of the unpacked workbook, and of the CSV
ROWS_MAX = 1 << 20  # as in Excel
TABLE_SEARCH_ROWS = 60
EXACT_DIGITS = 15  # that a spreadsheet keeps of a number
UNCALCULATED = "#UNCALCULATED!"
MERGED = "#MERGED!"  # precedes a value that a merged cell repeats from a row above
TEXT = "#TEXT!"  # precedes text such as 25.000, whose point may group thousands
LINE_BREAK = "\v"  # stands for a line break, so that each row stays on one line
GROUPED = re.compile(r"\D*\d{1,3}[.\uff0e]\d{3}\D*")
# How a workbook writes an underscore, and the characters that XML cannot hold.
ESCAPE = re.compile(r"_x((?i:005F|00(?!00)[01][0-9A-F]|FFF[EF]))_")

# Built-in formats that depend on the locale, and are dates or times in all.
LOCAL_DATE_FORMATS = [*range(27, 37), *range(50, 59)]
STRICT_NAMESPACE = rb"purl\.oclc\.org/ooxml/(spreadsheetml|officeDocument)/"
USUAL_NAMESPACE = rb"schemas.openxmlformats.org/\1/2006/"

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
    tokens = tokens_of(re.sub("^#+0", "0", number_format))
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


def number_text(value: float, literal: bool) -> str:
    """Removes the error of binary arithmetic, such as that of 1000.1 - 1000."""
    if abs(value) >= 10**EXACT_DIGITS:
        number = Decimal(str(value)).normalize()
        # The exponent marks an id whose last digits the spreadsheet has discarded.
        exact = isinstance(value, int) and len(number.as_tuple().digits) > EXACT_DIGITS
        return f"{number:f}" if exact or literal else f"{number:E}"
    number = Decimal(f"{value:.{EXACT_DIGITS}g}")
    rounded = round(number, 8)
    return f"{(rounded if abs(number - rounded) < Decimal('5e-10') else number).normalize() + 0:f}"


def cell_text(
    value: Any, number_format: str, epoch: datetime.datetime, literal: bool
) -> tuple[str, Optional[int]]:
    """A cell's text and, if it is an id that its format changes, the stored number."""
    if isinstance(value, bool):
        return str(value).upper(), None
    if isinstance(value, (int, float)):
        pattern = id_pattern(number_format)
        if pattern is not None and 0 <= value < 10**EXACT_DIGITS and value == int(value):
            text = id_text(int(value), pattern)
            return text, None if text == str(int(value)) else int(value)
        if not is_date(number_format) or not 0 <= value < 2_957_000:  # the year 9995
            return number_text(value, literal), None
        value = from_excel(value, epoch)
    if isinstance(value, datetime.datetime):
        return value.isoformat(" ", "milliseconds"), None
    text = "" if value is None else ESCAPE.sub(lambda match: chr(int(match[1], 16)), str(value))
    text = re.sub(r"[\r\n]+", LINE_BREAK, text).strip()
    return TEXT + text if GROUPED.fullmatch(text) else text, None


def shared_strings(part: IO[bytes]) -> Iterator[str]:
    """As stored. openpyxl's own reader drops "x005F_", which turns text into an escape."""
    for _, element in ElementTree.iterparse(part):
        if element.tag.endswith("}si"):
            yield Text.from_tree(element).content
            element.clear()


def open_book(file: IO[bytes], values: bool) -> Any:
    """Leaves out styles and properties, where openpyxl refuses much that Excel accepts."""
    reader = ExcelReader(file, read_only=True, data_only=values, keep_links=False)
    reader.read_manifest()
    # Some writers declare the table of strings but leave it out, or spell its name differently.
    declared = reader.package.find(SHARED_STRINGS)
    wanted = declared.PartName[1:] if declared is not None else "xl/sharedStrings.xml"
    for name in reader.archive.namelist():
        if name.lower() == wanted.lower():
            reader.shared_strings = list(shared_strings(reader.archive.open(name)))
    reader.read_workbook()
    reader.read_chartsheet = lambda *_: None
    reader.read_worksheets()
    return reader.wb


def number_formats(archive: zipfile.ZipFile) -> dict[int, str]:
    """The number format of each cell style."""
    if "xl/styles.xml" not in archive.namelist():
        return {}
    styles = ElementTree.fromstring(archive.read("xl/styles.xml"))
    codes = {**BUILTIN_FORMATS, **dict.fromkeys(LOCAL_DATE_FORMATS, "yyyy-mm-dd")}
    for custom in styles.iterfind("{*}numFmts/{*}numFmt"):
        codes[int(custom.attrib["numFmtId"])] = custom.get("formatCode", "")
    return {
        style: codes.get(int(element.get("numFmtId", "0")), "")
        for style, element in enumerate(styles.iterfind("{*}cellXfs/{*}xf"))
    }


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


def matches(part: IO[bytes], pattern: bytes) -> Iterator[bytes]:
    """A match must be shorter than 64 bytes, and may be found twice."""
    text = b""
    while block := part.read(1 << 20):
        text = text[-64:] + block
        yield from re.findall(pattern, text)


def contains(archive: zipfile.ZipFile, pattern: bytes, names: str) -> bool:
    """Whether the pattern occurs in a part whose name matches `names`."""
    parts = (archive.open(name) for name in archive.namelist() if re.search(names, name))
    return any(any(matches(part, pattern)) for part in parts)


def without_strict_names(archive: zipfile.ZipFile) -> IO[bytes]:
    """Copies a Strict Open XML workbook with the namespaces that openpyxl knows."""
    file = tempfile.TemporaryFile()
    with zipfile.ZipFile(file, "w", zipfile.ZIP_DEFLATED, compresslevel=1) as copy:
        for name in set(archive.namelist()):
            with archive.open(name) as part, copy.open(name, "w") as to:
                while block := part.read(1 << 20):
                    to.write(re.sub(STRICT_NAMESPACE, USUAL_NAMESPACE, block))
    return file


class Merges:
    """Repeats a cell that is merged over several rows in each of them."""

    def __init__(self, sheet: Any) -> None:
        self.starts: dict[int, list[tuple[int, int]]] = collections.defaultdict(list)
        self.open: dict[int, tuple[int, str]] = {}  # by column: the last line and the text
        for ref in matches(sheet._get_source(), rb"[<:]mergeCell\s+ref=.(\w+:\w+)[\"']"):
            left, top, _, bottom = range_boundaries(ref.decode())
            if bottom > top:
                self.starts[top].append((left - 1, bottom))

    def fill(self, line: int, texts: list[str]) -> None:
        """Takes each row in turn. A row with no value of its own stays empty."""
        self.open = {column: merge for column, merge in self.open.items() if merge[0] >= line}
        for column, (_, text) in self.open.items() if any(texts) else ():
            texts += [""] * (column + 1 - len(texts))
            texts[column] = texts[column] or MERGED + text
        for column, bottom in self.starts.pop(line, ()):
            if column < len(texts) and texts[column]:
                self.open[column] = bottom, texts[column]


def convert(
    file: IO[bytes], wanted: Optional[str], literal: bool, out: IO[str], formatted: IO[str]
) -> None:
    archive = zipfile.ZipFile(file)
    if sum(part.file_size for part in archive.infolist()) > BYTES_MAX:
        raise Refusal("the workbook exceeds 1 GiB when unpacked; save the sheet as CSV")
    if contains(archive, STRICT_NAMESPACE, "workbook"):
        file = without_strict_names(archive)
    book = open_book(file, values=True)
    sheet = choose_sheet(book, wanted)
    formats, merges = number_formats(archive), Merges(sheet)

    # Libraries save a formula without its result, or with 0 and a request to calculate it.
    formulas: Iterator[Any] = itertools.repeat(())
    placeholders: tuple[Optional[int], ...] = (None,)
    if any(matches(sheet._get_source(), rb"[<:]f[ >/]")):
        formulas = rows_of(open_book(file, values=False)[sheet.title])
        placeholders += (0,) if contains(archive, rb'fullCalcOnLoad="(1|true)"', "workbook") else ()

    writer = csv.writer(out, lineterminator="\n")
    written = 0
    for line, (row, formula_row) in enumerate(zip(rows_of(sheet), formulas), 1):
        texts = []
        for column, cell in enumerate(row):
            number_format = formats.get(getattr(cell, "_style_id", 0), "")
            text, stored = cell_text(cell.value, number_format, book.epoch, literal)
            texts.append(text)
            if stored is not None:
                print(line, column, stored, file=formatted)
        for column, (cell, formula) in enumerate(zip(row, formula_row)):
            if formula.data_type == "f" and cell.data_type != "str" and cell.value in placeholders:
                texts[column] = UNCALCULATED
        merges.fill(line, texts)
        while texts and not texts[-1]:
            texts.pop()
        written += writer.writerow(texts)
        if written > BYTES_MAX:
            raise Refusal("the sheet exceeds 1 GiB as CSV; split it")


def main() -> None:
    warnings.simplefilter("ignore")  # openpyxl warns of each feature that it leaves out
    try:
        with io.open(1, "w", encoding="utf-8", newline="") as out, io.open(3, "w") as formatted:
            sheet = sys.argv[2] if len(sys.argv) > 2 else None
            convert(sys.stdin.buffer, sheet, sys.argv[1] == "literal", out, formatted)
    except Refusal as refusal:
        sys.exit(str(refusal))
    except Exception as error:  # a damaged file can fail anywhere in openpyxl
        sys.exit(f"not a readable xlsx workbook ({str(error):.100}); save the sheet as CSV")


if __name__ == "__main__":
    main()
