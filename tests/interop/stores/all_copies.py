"""Decodes every file on the disks and every object in a bucket, with no code of Tributary."""
import importlib
import pathlib
import re
import struct
import zlib
from collections.abc import Iterable, Iterator

from harness.object_store import KEYS

XERIAL = b"\x82SNAPPY\0"


def varint(data: bytes, at: int) -> tuple[int, int]:
    number = shift = 0
    while data[at] & 0x80:
        number |= (data[at] & 0x7F) << shift
        at, shift = at + 1, shift + 7
    return number | data[at] << shift, at + 1


def unsnappy(data: bytes) -> bytes:
    if not data.startswith(XERIAL):
        return bytes(importlib.import_module("pyarrow").decompress(data, varint(data, 0)[0], "snappy"))
    plain, at = b"", 16
    while at < len(data):
        size = int.from_bytes(data[at:at + 4])
        plain, at = plain + unsnappy(data[at + 4:at + 4 + size]), at + 4 + size
    return plain


def inflate(data: bytes, codec: str) -> bytes:
    arrow = importlib.import_module("pyarrow")
    if codec in ("null", "snappy", "deflate"):
        return data if codec == "null" else unsnappy(data) if codec == "snappy" else zlib.decompress(data, -15)
    return bytes(arrow.CompressedInputStream(arrow.BufferReader(data), codec.replace("zstandard", "zstd")).read())


def of_log(data: bytes) -> Iterator[bytes]:
    """The last batch may be in the middle of being written."""
    at = 0
    while at + 61 <= len(data) and (end := at + 12 + struct.unpack_from(">i", data, at + 8)[0]) <= len(data):
        yield inflate(data[at + 61:end], ("null", "gzip", "snappy", "lz4", "zstd")[data[at + 22] & 7])
        at = end


def of_avro(data: bytes) -> Iterator[bytes]:
    found = re.search(rb"avro\.codec.(null|deflate|snappy|zstandard)", data, re.DOTALL)
    assert found
    codec = found[1].decode()
    for block in data.split(data[-16:])[1:-1]:
        packed = block[varint(block, varint(block, 0)[1])[1]:]
        yield inflate(packed[:-4] if codec == "snappy" else packed, codec)


def of_parquet(data: bytes) -> Iterator[bytes]:
    table = importlib.import_module("pyarrow.parquet").read_table(importlib.import_module("pyarrow").BufferReader(data))
    yield from (repr(row).encode() for row in table.to_pylist())


def decoded(name: str, data: bytes) -> bytes:
    if re.search(r"\d\.log(\.\w+)?$|-[0-9a-f]{16}\.log$", name):
        return b"\n".join(of_log(data))
    return b"\n".join(of_parquet(data) if name.endswith(".parquet") else of_avro(data) if name.endswith(".avro") else [data])


def on_disks(folders: Iterable[pathlib.Path]) -> dict[str, bytes]:
    found = {}
    for path in (path for folder in folders for path in folder.rglob("*") if path.is_file()):
        try:
            found[str(path)] = decoded(path.name, path.read_bytes())
        except FileNotFoundError:
            continue  # a running broker has deleted it
    return found


def in_bucket(address: str, bucket: str) -> dict[str, bytes]:
    files = importlib.import_module("pyarrow.fs")
    store = files.S3FileSystem(access_key=KEYS["AWS_ACCESS_KEY_ID"], secret_key=KEYS["AWS_SECRET_ACCESS_KEY"], region="us-east-1",
                               endpoint_override=f"http://{address}")
    found = {}
    for one in store.get_file_info(files.FileSelector(bucket, recursive=True)):
        try:
            if one.is_file and one.size:
                found[one.path] = decoded(one.path, store.open_input_stream(one.path, compression=None).read())
        except FileNotFoundError:
            continue  # a running broker has deleted it
    return found


def numbers_in(copies: dict[str, bytes], names: str) -> list[int]:
    """The N of each <order-N> in the files whose names match a regular expression."""
    return sorted(int(n) for name, text in copies.items() if re.search(names, name) for n in re.findall(rb"<order-(\d+)>", text))
