"""Packs and unpacks data directories, and compares what a node has now with what a release had."""
import json
import pathlib
import tarfile
from collections.abc import Iterator
from typing import Any

from harness.results import Result

Json = dict[str, Any]

# In the first four folders, the digest of the compacted topic has its records in an order that depends on the progress of the log cleaner.
# These are the digests of the same records in the order of their offsets.
SORTED_DIGESTS = {
    "6f51be1817e073a8889c500b88d8a536e8d7f682cc95615412221b0536a033ef": "f7c5ab6aaa5e6440f5978c24f84a716c2f2796b4b4904246b49b3e6ef053eb84",
    "fe9fa1d135e622405ac5264e550b714d42d2e0750f83e97c66039b21ee500721": "82ee09f7a92ae58bc8ca9c7ceba454b1062526c2d23119589b59bcb4bdeac50f",
    "0911267493f4425f3eab430e227b827a736de38ab80680a3f2d29c8997c73073": "f8db4a110b5ae5a77a24a8503923820ab54ec2fadf806a602dcbcf95dedc1b84",
    "4ce0c767c892ebe8b6f0910404a840c2050992f3eb88f70f65ad1eeef799cc97": "a5434b90429991c72e0c1b717163b3f8a81b324e23baaf8b525d746f3db28df8",
    "7ebcf8a11c5fa429ddb64234e62fbe48aaf25ea1c9250204316a4fbbfa76ad21": "41d71efb39fb00bb57901fae15ca7d906823e9541839d5b7f62fe45b5139a5ef",
    "d0f308378ef7f26e092805b617f0fd4b1d08ffedd351bdda06ea44133bb3b431": "92c01b9d6cbcf91699ef35bfeeac94514085be006f8b15ff7f35fb5edaf2760e",
    "b55ca21c1dc833164ef094b37476b1853e0fc700d1dbcffb77cd7f8ec90f6e80": "545cb45f480535253e845c1c8954d0a09e18881a6271410cdb87eb298dcda4d1",
}


def read_expected(folder: pathlib.Path) -> Json:
    text = (folder / "expected.json").read_text(encoding="utf-8")
    for stored, in_order in SORTED_DIGESTS.items():
        text = text.replace(stored, in_order)
    return json.loads(text)


def pack(directory: pathlib.Path, file: pathlib.Path) -> None:
    with tarfile.open(file, "w:xz") as archive:
        archive.add(directory, arcname="data")


def unpack(file: pathlib.Path, directory: pathlib.Path) -> None:
    with tarfile.open(file) as archive:
        archive.extraction_filter = getattr(tarfile, "data_filter", None)  # Debian 12's Python has none
        archive.extractall(directory.parent)
    (directory.parent / "data").rename(directory)


def by_name(section: Json | list[Json]) -> Json:
    return section if isinstance(section, dict) else {item["name"]: item for item in section}


def difference(was: Any, now: Any) -> str:
    """Of two objects, it shows only the fields that differ."""
    if isinstance(was, dict) and isinstance(now, dict):
        fields = sorted(field for field in was.keys() | now.keys() if was.get(field) != now.get(field))
        was = {field: was.get(field) for field in fields}
        now = {field: now.get(field) for field in fields}
    return f"was {json.dumps(was)[:190]}, is {json.dumps(now)[:190]}"


def compare(label: str, expected: Json, found: Json) -> Iterator[Result]:
    """One result for each item of each section, such as a topic in `topics`. Additional items are allowed."""
    for section, items in expected.items():
        present = by_name(found[section])
        for key, was in by_name(items).items():
            name = f"{label} {section} {key}"
            now = present.get(key)
            yield Result("PASS", name) if now == was else Result("FAIL", name, difference(was, now))
