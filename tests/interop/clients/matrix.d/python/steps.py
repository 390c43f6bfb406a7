"""What all Python programs of the matrix share: their arguments, and steps that print a result."""
import sys
import traceback
from collections.abc import Callable

BOOTSTRAP = sys.argv[1]
TOPIC = f"{sys.argv[2]}-main"
TRANSACTION_TOPIC = f"{sys.argv[2]}-txn"
GROUP = f"{sys.argv[2]}-group"
REPLICATION_FACTOR = int(sys.argv[3])

PARTITIONS = 4
CODECS = ["none", "gzip", "snappy", "lz4", "zstd"]
RECORDS_PER_CODEC = 10_000
EXTRA = "extra"  # the label of the records that later steps produce; that of the others is their codec


def equal(expected: object, actual: object, what: str) -> None:
    assert expected == actual, f"{what}: expected {expected}, got {actual}"


def step(name: str, body: Callable[..., None], *arguments: object) -> None:
    """The steps after a failed one may still pass."""
    try:
        body(*arguments)
    except Exception as error:
        print(f"FAIL {name} {type(error).__name__}: {error}".replace("\n", " "), flush=True)
        traceback.print_exception(error)
    else:
        print(f"PASS {name}", flush=True)
