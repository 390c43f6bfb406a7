"""Serves the bucket of tests/recovery on port PORT + 39 until its input ends. Prints a broker's settings for it as one line of JSON."""
import json
import pathlib
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "recovery"))
from bucket import Bucket  # noqa: E402
from nodes import Cluster  # noqa: E402

cluster = Cluster(pathlib.Path())
cluster.settings.clear()
with Bucket(cluster, sys.argv[1]):
    print(json.dumps(cluster.settings), flush=True)
    sys.stdin.read()
