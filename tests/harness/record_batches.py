"""Record batches for tests that send their own requests."""
import struct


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
