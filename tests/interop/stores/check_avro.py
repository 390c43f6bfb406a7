#!/usr/bin/env python3
"""The archive's hourly Avro files are what an independent Avro library and Python's own time zones say.

    check.py WRITE_HOURLY_FILES

The program writes the files; which records it makes is stated there, and in harness/readings.py.
"""
import pathlib
import sys

import avro.datafile
import avro.io
from harness import readings


def read(path: pathlib.Path) -> list[readings.Row]:
    with avro.datafile.DataFileReader(path.open("rb"), avro.io.DatumReader()) as reader:
        assert reader.codec in path.parts, reader.codec
        return list(reader)


if __name__ == "__main__":
    readings.check_program(sys.argv[1], "avro", lambda root: readings.check_all(root, read))
