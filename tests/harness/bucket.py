"""A bucket in memory with the S3 API, for clusters of nodes.py. Tests read and change its objects, and let requests fail.

    def outage(cluster: Cluster) -> None:
        with Bucket(cluster, "orders") as bucket:       # sets the cluster's archive, and the topics that it backs up
            cluster.form()
            bucket.interfere = lambda request: refusal(503, "SlowDown") if request.method == "PUT" else None

It listens on the last of the cluster's 40 ports. `python3 -m harness.bucket TOPICS` serves one until its input ends, and prints a
broker's settings for it as one line of JSON.
"""
import dataclasses
import json
import os
import pathlib
import sys
import threading
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qsl, unquote, urlsplit
from xml.sax.saxutils import escape

from harness.nodes import PORT, Cluster, eventually

NAME = "backup"
PAGE = 1000


@dataclasses.dataclass
class Request:
    method: str
    key: str  # empty in a listing
    query: dict[str, str]
    headers: dict[str, str]  # the names are in lower case
    content: bytes


@dataclasses.dataclass
class Response:
    status: int
    content: bytes = b""
    headers: dict[str, str] = dataclasses.field(default_factory=dict)


def refusal(status: int, code: str) -> Response:
    return Response(status, f"<Error><Code>{code}</Code></Error>".encode())


def offsets_of(key: str) -> range:
    """The offsets that the name of a .log object covers."""
    first, last = key.rsplit("/", 1)[1].split("-")[:2]
    return range(int(first), int(last) + 1)


class Bucket:
    def __init__(self, cluster: Cluster, topics: str | None = None, host: str = "127.0.0.1") -> None:
        self.objects: dict[str, bytes] = {}
        self.requests: list[tuple[str, str]] = []  # method and key; LIST and the prefix for a listing
        self.interfere: Callable[[Request], Response | None] = lambda _: None  # None: the bucket answers
        self.keep: Callable[[bytes], bytes] = lambda content: content  # returns what is stored of an upload
        self.lock = threading.Lock()
        self.server = ThreadingHTTPServer((host, PORT + 39), self.handler())
        os.environ.update(AWS_ACCESS_KEY_ID="tributary", AWS_SECRET_ACCESS_KEY="tributary-secret")
        cluster.settings |= {"tributary.archive.s3.bucket": NAME, "tributary.archive.s3.endpoint": f"http://{host}:{PORT + 39}",
                             "tributary.archive.interval.ms": 500, "tributary.archive.topics": topics,
                             "log.retention.check.interval.ms": 300, "rack.discovery": "never"}

    def __enter__(self) -> "Bucket":
        threading.Thread(target=self.server.serve_forever, daemon=True).start()
        return self

    def __exit__(self, *_: object) -> None:
        self.interfere = lambda _: refusal(503, "ServiceUnavailable")  # for connections that stay open
        self.server.shutdown()
        self.server.server_close()

    def keys(self, *parts: str) -> list[str]:
        """Those that contain all parts, in order."""
        return sorted(key for key in list(self.objects) if all(part in key for part in parts))

    def segments(self, topic: str, partition: int = 0) -> list[str]:
        return [key for key in self.keys(f"/{topic}/") if key.endswith(".log") and key.split("/")[-2] == str(partition)]

    def wait_for(self, topic: str, end: int, partition: int = 0) -> None:
        eventually(f"{topic}-{partition} is archived up to offset {end}",
                   lambda: any(offsets_of(key).stop == end for key in self.segments(topic, partition)))

    def answer(self, request: Request) -> Response:
        self.requests.append((request.method, request.key) if request.key else ("LIST", request.query.get("prefix", "")))
        if response := self.interfere(request):
            return response
        with self.lock:
            if request.method == "PUT":
                return self.put(request)
            if request.method == "DELETE":
                self.objects.pop(request.key, None)
                return Response(204)
            return self.get(request) if request.key else self.page(request.query)

    def put(self, request: Request) -> Response:
        if "if-none-match" in request.headers and request.key in self.objects:
            return refusal(412, "PreconditionFailed")
        self.objects[request.key] = self.keep(request.content)
        return Response(200)

    def get(self, request: Request) -> Response:
        content = self.objects.get(request.key)
        if content is None:
            return refusal(404, "NoSuchKey")
        if "range" not in request.headers:
            return Response(200, content)
        first, last = request.headers["range"].removeprefix("bytes=").split("-")
        part = content[int(first):int(last) + 1 if last else None]
        if not part:
            return refusal(416, "InvalidRange")
        return Response(206, part, {"Content-Range": f"bytes {first}-{int(first) + len(part) - 1}/{len(content)}"})

    def page(self, query: dict[str, str]) -> Response:
        prefix, delimiter = query.get("prefix", ""), query.get("delimiter", "")
        after = query.get("continuation-token", query.get("start-after", ""))
        items: dict[str, str] = {}
        for key, content in sorted([item for item in list(self.objects.items()) if item[0].startswith(prefix)]):
            folder, found, _ = key[len(prefix):].partition(delimiter) if delimiter else ("", "", "")
            name = prefix + folder + found if found else key
            if name > after:
                items[name] = (f"<CommonPrefixes><Prefix>{escape(name)}</Prefix></CommonPrefixes>" if found
                               else f"<Contents><Key>{escape(name)}</Key><Size>{len(content)}</Size></Contents>")
        names = list(items)[:PAGE]
        rest = f"<NextContinuationToken>{escape(names[-1])}</NextContinuationToken>" if len(items) > PAGE else ""
        head = f"<IsTruncated>{'true' if rest else 'false'}</IsTruncated>{rest}"
        return Response(200, f"<ListBucketResult>{head}{''.join(map(items.__getitem__, names))}</ListBucketResult>".encode())

    def handler(self) -> type[BaseHTTPRequestHandler]:
        bucket = self

        class Handler(BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"
            disable_nagle_algorithm = True

            def serve(self) -> None:
                address = urlsplit(self.path)
                headers = {name.lower(): value for name, value in self.headers.items()}
                key = unquote(address.path).removeprefix(f"/{NAME}").removeprefix("/")
                content = self.rfile.read(int(headers.get("content-length", "0")))
                response = bucket.answer(Request(self.command, key, dict(parse_qsl(address.query)), headers, content))
                self.send_response(response.status)
                for name, value in {"ETag": '"1"', "Content-Length": str(len(response.content)), **response.headers}.items():
                    self.send_header(name, value)
                self.end_headers()
                if self.command != "HEAD":
                    self.wfile.write(response.content)

            do_GET = do_HEAD = do_PUT = do_DELETE = serve

            def handle(self) -> None:
                try:
                    super().handle()
                except ConnectionError:
                    pass  # the broker was killed

            def log_message(self, *_: object) -> None:
                pass

        return Handler


if __name__ == "__main__":
    _cluster = Cluster(pathlib.Path())
    _cluster.settings.clear()
    with Bucket(_cluster, sys.argv[1]):
        print(json.dumps(_cluster.settings), flush=True)
        sys.stdin.read()
