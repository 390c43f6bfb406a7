"""Random Avro schemas with compatible changes, and records that Apache Avro's own library encodes."""
import copy
import datetime
import decimal
import io
import json
import random
import struct
from typing import Any

import avro.io
import avro.schema
from avro.compatibility import ReaderWriterCompatibilityChecker, SchemaCompatibilityType

PROMOTIONS = {"int": ["long", "double"], "long": ["double"], "float": ["double"], "string": ["bytes"]}
EPOCH = datetime.datetime(1970, 1, 1, tzinfo=datetime.UTC)


class AvroVersions:
    type = "AVRO"

    def __init__(self, dice: random.Random) -> None:
        self.dice, self.names = dice, 0
        self.schemas = [self.record(2)]

    def texts(self) -> list[str]:
        return [json.dumps(schema) for schema in self.schemas]

    def name(self, prefix: str) -> str:
        self.names += 1
        return f"{prefix}{self.names}"

    def record(self, depth: int) -> dict:
        fields = [{"name": self.name("f"), "type": self.any_type(depth)} for _ in range(self.dice.randint(1, 5))]
        return {"type": "record", "name": self.name("R"), "fields": fields}

    def any_type(self, depth: int) -> Any:
        kind = self.dice.choice(["plain"] * 4 + ["named", "logical"] + (["record", "array", "map", "nullable", "union"] if depth else []))
        if kind == "plain":
            return self.dice.choice(["boolean", "int", "long", "float", "double", "bytes", "string"])
        if kind == "named":
            return {"name": self.name("N")} | self.dice.choice([{"type": "enum", "symbols": ["A", "B"]}, {"type": "fixed", "size": 3}])
        if kind == "logical":
            return self.dice.choice([{"type": "bytes", "logicalType": "decimal", "precision": 24, "scale": 2},
                                     {"type": "int", "logicalType": "date"}, {"type": "long", "logicalType": "timestamp-millis"}])
        if kind == "record":
            return self.record(depth - 1)
        if kind == "union":
            return ["null", self.record(depth - 1), self.record(0), self.dice.choice(["long", "string"])]
        if kind == "nullable":
            return ["null", self.any_type(0)]
        return {"type": kind, "items" if kind == "array" else "values": self.any_type(depth - 1)}

    def evolve(self) -> None:
        schema = copy.deepcopy(self.schemas[-1])
        for _ in range(self.dice.randint(1, 4)):
            self.change(self.dice.choice(list(records_in(schema)))["fields"])
        old, new = (avro.schema.parse(json.dumps(one)) for one in (self.schemas[-1], schema))
        assert ReaderWriterCompatibilityChecker().get_compatibility(new, old).compatibility == SchemaCompatibilityType.compatible
        self.schemas.append(schema)

    def change(self, fields: list) -> None:
        field, choice = self.dice.choice(fields), self.dice.randrange(4)
        old = field["type"]
        if choice == 0:
            fields.insert(self.dice.randint(0, len(fields)), {"name": self.name("f"), "type": ["null", self.record(1)], "default": None})
        elif choice == 1 and len(fields) > 1:
            fields.remove(field)
            self.dice.shuffle(fields)
        elif isinstance(old, list):
            # Avro's library for Python cannot tell a map from a record in one union.
            has_map = any(isinstance(branch, dict) and branch["type"] == "map" for branch in old)
            old[1:1] = [] if has_map else [self.record(0)]
        elif isinstance(old, str) and old in PROMOTIONS and choice == 2:
            field["type"] = self.dice.choice(PROMOTIONS[old])
        elif isinstance(old, dict) and old["type"] == "enum":
            old["symbols"].insert(0, self.name("S"))
        else:
            field["type"] = ["null", old]

    def write(self, version: int) -> tuple[bytes, Any]:
        """Returns the encoding of a random record, and the record."""
        value, out = self.value(self.schemas[version]), io.BytesIO()
        avro.io.DatumWriter(avro.schema.parse(json.dumps(self.schemas[version]))).write(value, avro.io.BinaryEncoder(out))
        return out.getvalue(), value

    def value(self, schema: Any) -> Any:
        dice = self.dice
        if isinstance(schema, list):
            return self.value(dice.choice(schema))
        kind = schema if isinstance(schema, str) else schema.get("logicalType", schema["type"])
        return {
            "null": lambda: None,
            "boolean": lambda: dice.random() < 0.5,
            "int": lambda: dice.randint(-2**31, 2**31 - 1),
            "long": lambda: dice.randint(-2**63, 2**63 - 1),
            "float": lambda: struct.unpack("f", struct.pack("f", dice.uniform(-1e9, 1e9)))[0],
            "double": lambda: dice.uniform(-1e9, 1e9),
            "bytes": lambda: dice.randbytes(dice.randrange(5)),
            "fixed": lambda: dice.randbytes(3),
            "string": lambda: "".join(dice.choices('aä€"\n😀', k=dice.randrange(5))),
            "enum": lambda: dice.choice(schema["symbols"]),
            "decimal": lambda: decimal.Decimal(dice.randint(-10**23, 10**23)).scaleb(-2),
            "date": lambda: EPOCH.date() + datetime.timedelta(days=dice.randint(-9999, 99999)),
            "timestamp-millis": lambda: EPOCH + datetime.timedelta(milliseconds=dice.randrange(2**42)),
            "array": lambda: [self.value(schema["items"]) for _ in range(dice.randrange(3))],
            "map": lambda: {f"key {index}": self.value(schema["values"]) for index in range(dice.randrange(3))},
            "record": lambda: {field["name"]: self.value(field["type"]) for field in schema["fields"]},
        }[kind]()


def records_in(schema: Any) -> Any:
    if isinstance(schema, list):
        for branch in schema:
            yield from records_in(branch)
    elif isinstance(schema, dict):
        if "fields" in schema:
            yield schema
        for inner in [field["type"] for field in schema.get("fields", [])] + [schema.get("items"), schema.get("values")]:
            yield from records_in(inner)
