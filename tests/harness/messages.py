"""Encodes and decodes Kafka's messages by the schemas in Apache Kafka's client jar, so nothing here comes from the broker's code.

A message is a dictionary with Kafka's field names. Fields that a version does not have are left out, and fields that are not given
get their defaults. Error codes are decoded to their names, such as NONE.
"""
import functools
import json
import re
import struct
import zipfile
from io import BytesIO
from typing import Any

from harness import kafka
from harness.varints import read_varint, varint

Message = dict[str, Any]
Field = dict[str, Any]  # as the schema describes it
NO_ID = bytes(16)
FIXED_SIZE = {"bool": ">?", "int8": ">b", "int16": ">h", "uint16": ">H", "int32": ">i", "int64": ">q", "float64": ">d", "uuid": "16s"}
NULL_STRUCT, PRESENT_STRUCT = b"\xff", b"\x01"


@functools.cache
def _jar() -> zipfile.ZipFile:
    return zipfile.ZipFile(kafka.jars() / f"kafka-clients-{kafka.VERSION}.jar")


@functools.cache
def schema(name: str) -> Message:
    text = _jar().read(f"common/message/{name}.json").decode()
    return dict(json.loads(re.sub(r"(?m)^\s*//.*$", "", text)))


@functools.cache
def _error_names() -> dict[int, str]:
    """The constant pool of Kafka's enum has the names in the order of their codes, from -1 on."""
    compiled = _jar().read("org/apache/kafka/common/protocol/Errors.class")
    constants = re.findall(rb"\x01\x00(.)([A-Z_0-9]{4,})", compiled, re.DOTALL)
    names = [text[:size[0]].decode() for size, text in constants if len(text) >= size[0]]
    by_code = dict(enumerate(names[names.index("UNKNOWN_SERVER_ERROR"):], -1))
    assert (by_code[46], by_code[120]) == ("DUPLICATE_SEQUENCE_NUMBER", "TRANSACTION_ABORTABLE"), "Errors.class has another layout"
    return by_code


@functools.cache
def _version_range(text: str) -> range:
    """From `none`, `3`, `3-5` or `3+`."""
    if text == "none":
        return range(0)
    first, _, last = text.replace("+", "-32767").partition("-")
    return range(int(first), int(last or first) + 1)


def stable_versions(api: str) -> range:
    request = schema(api + "Request")
    versions = _version_range(request["validVersions"])
    return versions[:-1] if request.get("latestVersionUnstable") else versions


def _default(field: Field) -> Any:
    kind, given = field["type"], field.get("default")
    if given == "null" or kind == "records":
        return None
    if kind == "bool":
        return given in (True, "true")
    if kind == "uuid":
        return NO_ID
    if kind in FIXED_SIZE:
        return int(str(given or 0), 0)
    if kind.startswith("[]"):
        return []
    return {"string": given or "", "bytes": b""}.get(kind, {})


def _has_length(kind: str) -> bool:
    return kind in ("string", "bytes", "records") or kind.startswith("[]")


def _read_fixed(kind: str, source: BytesIO) -> Any:
    layout = FIXED_SIZE[kind]
    return struct.unpack(layout, source.read(struct.calcsize(layout)))[0]


class Codec:
    """For one version of one message. If it is `strict`, it refuses fields that no version has."""

    def __init__(self, name: str, version: int, strict: bool = True) -> None:
        self._schema = schema(name)
        self._version = version
        self._strict = strict
        self._structs = {one["name"]: one["fields"] for one in self._schema.get("commonStructs", [])}
        self.is_flexible = self._applies(self._schema, "flexibleVersions")

    def encode(self, message: Message) -> bytes:
        return self._write_struct(self._schema["fields"], message)

    def decode(self, source: BytesIO) -> Message:
        return self._read_struct(self._schema["fields"], source)

    def read_tags(self, source: BytesIO) -> dict[int, bytes]:
        tags = {}
        for _ in range(read_varint(source) if self.is_flexible else 0):
            tag = read_varint(source)
            tags[tag] = source.read(read_varint(source))
        return tags

    def _applies(self, field: Field, versions: str) -> bool:
        return self._version in _version_range(field.get(versions, "none"))

    def _is_nullable(self, field: Field, kind: str) -> bool:
        """`kind` is the type of the field, or that of its elements, which are never null."""
        return kind == field["type"] and self._applies(field, "nullableVersions")

    def _members(self, field: Field, kind: str) -> list[Field]:
        return list(field.get("fields") or self._structs[kind])

    def _write_length(self, kind: str, length: int) -> bytes:
        return varint(length + 1) if self.is_flexible else struct.pack(">h" if kind == "string" else ">i", length)

    def _write(self, field: Field, kind: str, value: Any) -> bytes:
        if kind in FIXED_SIZE:
            return struct.pack(FIXED_SIZE[kind], value)
        nullable = self._is_nullable(field, kind)
        if not _has_length(kind):
            if nullable and value is None:
                return NULL_STRUCT
            return (PRESENT_STRUCT if nullable else b"") + self._write_struct(self._members(field, kind), value)
        if value is None:
            return self._write_length(kind, -1 if nullable else 0)
        if kind.startswith("[]"):
            return self._write_length(kind, len(value)) + b"".join(self._write(field, kind[2:], one) for one in value)
        content = value.encode() if isinstance(value, str) else bytes(value)
        return self._write_length(kind, len(content)) + content

    def _write_struct(self, fields: list[Field], values: Message) -> bytes:
        if self._strict and (unknown := values.keys() - {field["name"] for field in fields}):
            raise ValueError(f"{self._schema['name']} has no fields {sorted(unknown)}")
        body = b""
        tags = {}
        for field in fields:
            name = field["name"]
            if self._applies(field, "taggedVersions"):
                if name in values:
                    tags[int(field["tag"])] = self._write(field, field["type"], values[name])
            elif self._applies(field, "versions"):
                body += self._write(field, field["type"], values[name] if name in values else _default(field))
        if self.is_flexible:
            body += varint(len(tags)) + b"".join(varint(tag) + varint(len(data)) + data for tag, data in sorted(tags.items()))
        return body

    def _read(self, field: Field, kind: str, source: BytesIO) -> Any:
        if kind in FIXED_SIZE:
            value = _read_fixed(kind, source)
            return _error_names().get(value, str(value)) if field["name"].endswith("ErrorCode") else value
        if not _has_length(kind):
            if self._is_nullable(field, kind) and source.read(1) == NULL_STRUCT:
                return None
            return self._read_struct(self._members(field, kind), source)
        length = read_varint(source) - 1 if self.is_flexible else _read_fixed("int16" if kind == "string" else "int32", source)
        if length < 0:
            return None
        if kind.startswith("[]"):
            return [self._read(field, kind[2:], source) for _ in range(length)]
        content = source.read(length)
        return content.decode() if kind == "string" else content

    def _read_struct(self, fields: list[Field], source: BytesIO) -> Message:
        values = {}
        tagged = {}
        for field in fields:
            if self._applies(field, "taggedVersions"):
                tagged[int(field["tag"])] = field
            elif self._applies(field, "versions"):
                values[field["name"]] = self._read(field, field["type"], source)
        for tag, data in self.read_tags(source).items():
            if known := tagged.get(tag):
                values[known["name"]] = self._read(known, known["type"], BytesIO(data))
        return values
