"""Reads Kafka's segments as they lie on the disk, independently of any broker: record batches of format 2, plain or gzip."""
import collections
import struct
import zlib

Record = collections.namedtuple("Record", "offset producer key value")
Batch = collections.namedtuple("Batch", "base epoch producer_id producer_epoch sequence records")
# base offset, length, leader epoch, magic, CRC, attributes, last offset delta, two time stamps, producer id and epoch, sequence, count
HEADER = struct.Struct(">qiibIhiqqqhii")
LENGTH_ENDS = 12  # the length counts from here
GZIP, CONTROL = 1, 0x20


class Damaged(Exception):
    """The bytes are no whole batches."""


class Reader:
    def __init__(self, data):
        self.data, self.position = data, 0

    def varint(self):
        value = shift = 0
        while True:
            byte = self.data[self.position]
            self.position += 1
            value |= (byte & 0x7F) << shift
            if byte < 0x80:
                return (value >> 1) ^ -(value & 1)
            shift += 7

    def text(self):
        length = self.varint()
        self.position += max(length, 0)
        return self.data[self.position - max(length, 0):self.position].decode()


def records_of(base, count, data):
    reader = Reader(data)
    for _ in range(count):
        end = reader.varint()
        end += reader.position
        reader.position += 1  # attributes
        reader.varint()       # time stamp
        offset = base + reader.varint()
        key, value = reader.text(), reader.text()
        reader.position = end  # past the headers
        producer, number, _ = value.split(":", 2)
        yield Record(offset, producer, key, f"{producer}:{number}")


def batches_of(data):
    position = 0
    while position < len(data):
        if position + HEADER.size > len(data):
            raise Damaged(f"{len(data) - position} bytes at the end")
        base, length, epoch, magic, _, attributes, last, _, _, pid, pepoch, sequence, count = HEADER.unpack_from(data, position)
        end = position + LENGTH_ENDS + length
        if magic != 2 or end > len(data) or last + 1 != count:
            raise Damaged(f"no batch at byte {position}")
        body = data[position + HEADER.size:end]
        if attributes & CONTROL:
            raise Damaged(f"a control batch at offset {base}")
        if attributes & 7 == GZIP:
            body = zlib.decompress(body, zlib.MAX_WBITS | 16)
        yield Batch(base, epoch, pid, pepoch, sequence, list(records_of(base, count, body)))
        position = end


def segments(log):
    return sorted(log.glob("*.log"))


def read_log(log):
    """All batches of a partition's directory."""
    return [batch for segment in segments(log) for batch in batches_of(segment.read_bytes())]
