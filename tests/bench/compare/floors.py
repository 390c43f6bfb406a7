"""What OpenSSL and the kernel cost alone: no broker that uses them can pay less for TLS."""
import itertools
import pathlib
import re
import socket
import subprocess
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

from compare import machine

PIECE = 256 << 10
RESPONSE = 16 << 20  # the receiver fills as much memory as a consumer of 16 partitions does


def receive(connection: socket.socket) -> None:
    buffer = bytearray(RESPONSE)
    with connection:
        while connection.recv_into(buffer, RESPONSE, socket.MSG_WAITALL):
            pass


def _openssl(*words: str) -> str:
    return subprocess.run(["openssl", *words], check=True, capture_output=True, text=True).stdout


def cipher_cpu_s_per_gb() -> float:
    """By `openssl speed`, which counts CPU time."""
    return 1e9 / float(_openssl("speed", "-mr", "-seconds", "1", "-bytes", "16384", "-evp", "aes-128-gcm").rpartition(":")[2])


def handshake_cpu_ms(store: pathlib.Path, port: int) -> float:
    """Of OpenSSL's own server. It agrees on the same curve as a broker does, which the machine's openssl.cnf may choose."""
    address = f"127.0.0.1:{port}"
    command = ["openssl", "s_server", "-accept", address, "-cert", str(store), "-www", "-no_dhe", "-no_cache", "-num_tickets", "1"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as server:
        try:
            server.stdout.readline()  # it listens
            before = machine.cpu_seconds(server.pid)
            output = _openssl("s_time", "-connect", address, "-new", "-time", "2")
            return (machine.cpu_seconds(server.pid) - before) * 1000 / int(re.findall(r"(\d+) connections in", output)[0])
        finally:
            server.kill()


def _cpu_s_per_gb(measured: Callable[[socket.socket], int], other_end: Callable[[socket.socket], None]) -> float:
    with (socket.create_server(("127.0.0.1", 0)) as server, ThreadPoolExecutor(1) as pool,
          socket.create_connection(server.getsockname()) as connection):
        pool.submit(other_end, server.accept()[0])
        before = time.thread_time()
        size = measured(connection)
        return (time.thread_time() - before) / (size / 1e9)


def read_and_send_cpu_s_per_gb(files: list[pathlib.Path], size: int) -> float:
    """Plaintext without sendfile."""
    def send(connection: socket.socket) -> int:
        buffer, sent, paths = memoryview(bytearray(PIECE)), 0, itertools.cycle(files)
        while sent < size:
            with next(paths).open("rb", buffering=0) as file:
                while count := file.readinto(buffer):
                    connection.sendall(buffer[:count])
                    sent += count
        return sent
    return _cpu_s_per_gb(send, receive)


def receive_and_write_cpu_s_per_gb(path: pathlib.Path, size: int) -> float:
    def feed(connection: socket.socket) -> None:
        piece = bytes(PIECE)
        with connection:
            for _ in range(size // PIECE + 1):
                connection.sendall(piece)

    def store(connection: socket.socket) -> int:
        buffer = memoryview(bytearray(PIECE))
        with path.open("wb", buffering=0) as file:
            while count := connection.recv_into(buffer, PIECE, socket.MSG_WAITALL):
                file.write(buffer[:count])
            return file.tell()
    return _cpu_s_per_gb(store, feed)
