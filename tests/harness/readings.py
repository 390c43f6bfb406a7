"""The records that write_hourly_files writes, as a reader of any format must return them."""
import collections
import datetime
import decimal
import pathlib
import subprocess
import tempfile
import zoneinfo
from collections.abc import Callable
from typing import Any

Row = dict[str, Any]
Reader = Callable[[pathlib.Path], list[Row]]

ZONES = {"null": "UTC", "deflate": "Europe/Berlin", "snappy": "Australia/Lord_Howe", "zstandard": "America/New_York"}
RECORDS = 8 * 4 * 48
LAST = RECORDS + 1  # an aborted record and its marker follow
DEFAULTS: Row = {"day": None, "exact": datetime.datetime.fromtimestamp(0.000001, datetime.UTC), "is_new": True, "raw": b"\xff",
                 "ratio": None, "none": None, "grid": [], "checks": None, "price": decimal.Decimal("0.01"), "tax": 0,
                 "code": b"ab", "other_code": None, "iban": None}
MORE: list[Row] = [
    {},
    {"day": datetime.date(2024, 2, 29), "is_new": False, "ratio": 0.25, "grid": [[], [1, None], [2]], "checks": {},
     "price": decimal.Decimal("-1234567890123456789012.34"), "tax": decimal.Decimal("-0.5"), "other_code": b"cd", "iban": "DE02"},
    {"exact": datetime.datetime(2023, 11, 14, 22, 13, 20, 123456, datetime.UTC), "raw": b"", "grid": [[]],
     "checks": {"x": None, "y": {"by": None, "notes": []}, "z": {"by": "me", "notes": ["", "b"]}}},
]


def expected_reading(row: Row) -> Row:
    number = row["offset"]
    reading = {"id": number, "at": row["timestamp"], "sensor": f"s{number % 7}", "level": "low", "values": [number, 0.5],
               "labels": {"a": "ä"}}
    return {**reading, **DEFAULTS, **MORE[number % 3]}


def check_value(row: Row) -> None:
    number = row["offset"]
    other = b"reading %d" % number if number % 10 == 0 else None  # every tenth value is no reading
    if "unparsed" in row:
        assert row["unparsed"] == other, row
        assert row["value"] == (None if other else expected_reading(row)), row
    else:
        assert row["value"].startswith(other or b'{"id": %d, ' % number), row


def check_row(row: Row, folder: str, zone: zoneinfo.ZoneInfo) -> None:
    key = f"key-{row['offset']}".encode()
    assert (row["topic"], row["partition"]) == ("readings", 5), row
    assert row["key"] == (key if row["offset"] % 3 else None), row
    assert row["headers"] == [{"key": "trace", "value": key}], row
    hour = row["timestamp"].replace(tzinfo=datetime.UTC).astimezone(zone)
    assert folder in (f"{hour:readings/hourly/%Y/%m/%d/%H}", f"{hour:readings/dt=%Y-%m-%d/hr=%H}"), (folder, row)
    check_value(row)


def check_codec(root: pathlib.Path, codec: str, read: Reader) -> collections.Counter[int]:
    """Returns how many files have how many rows."""
    offsets = []
    sizes: collections.Counter[Any] = collections.Counter()
    for path in root.rglob("readings.*"):
        assert path.stem == f"readings.5.0.{LAST}.00000000", path
        rows = read(path)
        for row in rows:
            check_row(row, str(path.parent.relative_to(root)), zoneinfo.ZoneInfo(ZONES[codec]))
        offsets += [row["offset"] for row in rows]
        sizes[len(rows)] += 1
    assert sorted(offsets) == list(range(RECORDS)), codec
    return sizes


def check_all(root: pathlib.Path, read: Reader) -> None:
    for codec, zone in ZONES.items():
        sizes = check_codec(root / codec, codec, read)
        assert (8 in sizes or 6 in sizes) == (zone != "UTC"), "an hour that occurs twice has the records of both"
        print(f"{codec}, {zone}: {sum(sizes.values())} files")


def check_program(program: str, form: str, check: Callable[[pathlib.Path], None]) -> None:
    """Lets `program` write its files in the format `form`, and gives their folder to `check`."""
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run([program, folder, form], check=True)
        check(pathlib.Path(folder))
