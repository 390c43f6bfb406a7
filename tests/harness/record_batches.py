"""Record batches for tests that send their own requests."""
import gzip
import struct
from collections.abc import Iterator, Sequence
from io import BytesIO
from typing import NamedTuple

from harness.varints import read_zigzag, zigzag

GZIP, APPEND_TIME, TRANSACTIONAL, CONTROL = 0x01, 0x08, 0x10, 0x20  # in the attributes
HEADER = struct.Struct(">qiibIhiqqqhii")
CHECKED_FROM = 21  # the checksum covers a batch from this byte on


class Record(NamedTuple):
    """The last four fields are those of its batch."""

    offset: int
    timestamp: int
    key: bytes | None
    value: bytes | None
    producer_id: int = -1
    epoch: int = -1
    sequence: int = -1
    attributes: int = 0


def crc32c(content: bytes) -> int:
    crc = 0xFFFFFFFF
    for byte in content:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ (0x82F63B78 if crc & 1 else 0)
    return crc ^ 0xFFFFFFFF


def batch_of(producer_id: int, sequence: int, epoch: int = 0, transactional: bool = False, value: int | None = None, at: int = -1) -> bytes:
    """It has one record, whose value is one digit: by default its sequence number."""
    record = b"\x0e\0\0\0\x01\x02%d\0" % (sequence if value is None else value)
    checked = struct.pack(">hiqqqhii", 0x10 * transactional, 0, at, at, producer_id, epoch, sequence, 1) + record
    return struct.pack(">qiibI", 0, len(checked) + 9, -1, 2, crc32c(checked)) + checked


def _write_bytes(content: bytes | None) -> bytes:
    return zigzag(-1) if content is None else zigzag(len(content)) + content


def _read_bytes(source: BytesIO) -> bytes | None:
    size = read_zigzag(source)
    return None if size < 0 else source.read(size)


def write_batch(records: Sequence[Record]) -> bytes:
    """Their offsets begin at 0."""
    first = records[0]
    body = bytearray()
    for record in records:
        deltas = zigzag(record.timestamp - first.timestamp) + zigzag(record.offset)
        body += _write_bytes(b"\0" + deltas + _write_bytes(record.key) + _write_bytes(record.value) + b"\0")
    checked = struct.pack(">hiqqqhii", first.attributes, records[-1].offset, first.timestamp, max(one.timestamp for one in records),
                          first.producer_id, first.epoch, first.sequence, len(records))
    checked += gzip.compress(body, mtime=0) if first.attributes & GZIP else body
    return struct.pack(">qiibI", 0, len(checked) + 9, -1, 2, crc32c(checked)) + checked


def _read_batch(batch: bytes) -> Iterator[Record]:
    base_offset, _, _, _, crc, attributes, _, first_time, max_time, producer_id, epoch, sequence, count = HEADER.unpack_from(batch)
    if crc != crc32c(batch[CHECKED_FROM:]):
        raise ValueError("a batch has a wrong checksum")
    body = batch[HEADER.size:]
    source = BytesIO(gzip.decompress(body) if attributes & GZIP else body)
    for _ in range(count):
        record = BytesIO(source.read(read_zigzag(source))[1:])
        timestamp = first_time + read_zigzag(record)
        offset = base_offset + read_zigzag(record)
        key = _read_bytes(record)
        value = _read_bytes(record)
        yield Record(offset, max_time if attributes & APPEND_TIME else timestamp, key, value, producer_id, epoch, sequence, attributes)


def read_batches(content: bytes) -> Iterator[Record]:
    """The records of all complete batches; a fetch may end with a part of one."""
    while len(content) >= HEADER.size and len(content) >= (end := 12 + int.from_bytes(content[8:12], "big")):
        yield from _read_batch(content[:end])
        content = content[end:]
