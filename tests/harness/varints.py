"""The integers of variable length in Kafka's messages (unsigned) and records (zigzag)."""
from io import BytesIO


def varint(number: int) -> bytes:
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def read_varint(source: BytesIO) -> int:
    byte = source.read(1)[0]
    return byte if byte < 128 else byte & 127 | read_varint(source) << 7


def zigzag(number: int) -> bytes:
    return varint(number << 1 ^ number >> 63)


def read_zigzag(source: BytesIO) -> int:
    number = read_varint(source)
    return number >> 1 ^ -(number & 1)
