"""The least that a broker can pay for sending cached records: a loop that does nothing but call sendfile."""
import itertools
import pathlib
import socket
import time
from concurrent.futures import ThreadPoolExecutor

RESPONSE = 16 << 20  # the receiver fills as much memory as a consumer of 16 partitions does


def receive(connection: socket.socket) -> None:
    buffer = bytearray(RESPONSE)
    with connection:
        while connection.recv_into(buffer, RESPONSE, socket.MSG_WAITALL):
            pass


def send(connection: socket.socket, files: list[pathlib.Path], size: int) -> int:
    paths, sent = itertools.cycle(files), 0
    while sent < size:
        with next(paths).open("rb") as file:
            sent += connection.sendfile(file)
    return sent


def cpu_s_per_gb(files: list[pathlib.Path], size: int) -> float:
    """Sends the files again and again until `size` bytes have left. Only the sender's CPU time counts."""
    with (socket.create_server(("127.0.0.1", 0)) as server, ThreadPoolExecutor(1) as pool,
          socket.create_connection(server.getsockname()) as connection):
        pool.submit(receive, server.accept()[0])
        before = time.thread_time()
        sent = send(connection, files, size)
        return (time.thread_time() - before) / (sent / 1e9)
