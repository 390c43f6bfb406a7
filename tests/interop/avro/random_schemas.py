"""Random Avro schemas, and changes of them. Some are invalid."""
import json
import random
from typing import Any

PRIMITIVES = ["null", "boolean", "int", "long", "float", "double", "bytes", "string"]
FIELDS = ["a", "b", "c", "d", "größe", "_f"]
SPACES = ["", "x", "x.y"]
VALUES = [None, True, 0, -7, 2**31, 2**63, 1.5, 1e-5, 12345678.9, -0.0, "A", "2.5", "NaN", "ä\"\n\x1f/", [], [1], {}, {"a": 1, "b": [None]}]
FITTING = {"null": None, "boolean": False, "int": 3, "long": 2**40, "float": 0.25, "double": 7, "bytes": "ÿ", "string": "s", "fixed": "ab",
           "enum": "A", "array": [], "map": {}}


class Schemas:
    def __init__(self, seed: int) -> None:
        self.random = random.Random(seed)
        self.names: list[str] = []  # that a type may refer to
        self.count = 0

    def pair(self) -> tuple[str, str]:
        self.names, self.count = [], 0
        old = json.dumps(self.named("record", 3, "") if self.chance(0.8) else self.type(3, ""))
        new = [json.loads(old)]
        for _ in range(self.random.randint(1, 3)):
            self.change(new)
        return (old, json.dumps(new[0])) if self.chance(0.5) else (json.dumps(new[0]), old)

    def chance(self, share: float) -> bool:
        return self.random.random() < share

    def type(self, depth: int, space: str) -> Any:
        nested = ["record", "union", "union", "array", "map"] if depth > 0 else []
        kind = self.random.choice(["primitive"] * 4 + ["logical", "enum", "fixed", "name", *nested])
        if kind == "name" and self.names:
            name = self.random.choice(self.names)
            return name.removeprefix(f"{space}.") if self.chance(0.5) and name.rpartition(".")[0] == space else name
        if kind in ("record", "enum", "fixed"):
            return self.named(kind, depth, space)
        if kind == "union":
            return self.union(depth, space)
        if kind in ("array", "map"):
            return self.decorated({"type": kind, "items" if kind == "array" else "values": self.type(depth - 1, space)})
        if kind == "logical":
            return self.random.choice([{"type": "long", "logicalType": "timestamp-millis"}, {"logicalType": "date", "type": "int"},
                                       {"type": "bytes", "logicalType": "decimal", "precision": self.random.choice([0, 4, 38]),
                                        "scale": self.random.choice([0, 2, 18])}])
        name = self.random.choice(PRIMITIVES)
        return name if self.chance(0.9) else self.decorated({"type": name})

    def union(self, depth: int, space: str) -> list:
        branches = {"null": "null"} if self.chance(0.6) else {}
        for _ in range(self.random.randint(1, 3)):
            known = len(self.names)
            branch = self.type(depth - 1, space)
            label = branch.get("name", branch["type"]) if isinstance(branch, dict) else str(branch)
            if isinstance(branch, list) or label in branches:
                del self.names[known:]
            else:
                branches[label] = branch
        return list(branches.values())

    def named(self, kind: str, depth: int, space: str) -> dict:
        self.count += 1
        schema: dict = {"type": kind, "name": f"T{self.count}"}
        if self.chance(0.3):
            space = schema["namespace"] = self.random.choice(SPACES)
        full = f"{space}.{schema['name']}".lstrip(".")
        self.names.append(full)
        if self.chance(0.1):
            schema["name"] = full
        if kind == "record":
            schema["fields"] = [self.field(name, depth, space) for name in self.random.sample(FIELDS, self.random.randint(0, 4))]
        elif kind == "enum":
            schema["symbols"] = ["A", *self.random.sample("BCD", self.random.randint(0, 3))]
            schema |= {"default": "A"} if self.chance(0.3) else {}
        else:
            schema["size"] = self.random.choice([2, 8])
            schema |= {"logicalType": "decimal", "precision": 9, "scale": 3} if self.chance(0.3) else {}
        return self.decorated(schema)

    def field(self, name: str, depth: int, space: str) -> dict:
        field = {"name": name, "type": self.type(depth - 1, space)}
        meant = self.random.choice(field["type"]) if isinstance(field["type"], list) and field["type"] else field["type"]
        kind = meant["type"] if isinstance(meant, dict) else str(meant)
        if kind in FITTING and self.chance(0.4):
            field["default"] = FITTING[kind]
        if self.chance(0.05):
            field["order"] = self.random.choice(["ascending", "Descending", "ignore"])
        return self.decorated(field)

    def decorated(self, schema: dict) -> dict:
        for key in ("doc", "z", "p"):
            if self.chance(0.05):
                schema[key] = self.random.choice(VALUES)
        return dict(self.random.sample(list(schema.items()), len(schema))) if self.chance(0.2) else schema

    def change(self, holder: list) -> None:
        parent, key = self.random.choice(list(places(holder, 0)))
        old = parent[key]
        if isinstance(old, dict) and "name" in old and self.chance(0.8):
            self.change_named(old)
        elif isinstance(old, list) and old and self.chance(0.7):
            old.pop(self.random.randrange(len(old))) if self.chance(0.5) else old.insert(0, self.type(1, ""))
        elif self.chance(0.3):
            parent[key] = ["null", old]
        else:
            parent[key] = self.random.choice(PRIMITIVES[2:]) if self.chance(0.8) else self.type(1, "")

    def change_named(self, schema: dict) -> None:
        choice = self.random.random()
        if choice < 0.15:
            schema["aliases"] = [self.random.choice(["", "", "x.", "."]) + str(schema["name"]).rpartition(".")[2], "Other"]
            schema["name"] = f"New{self.random.randrange(99)}"
        elif choice < 0.2:
            schema["namespace"] = self.random.choice([*SPACES, "1x", "x..y"])
        elif choice < 0.25:
            schema[self.random.choice(["name", "size", "default", "aliases", "namespace", "symbols"])] = self.random.choice(VALUES)
        elif "fields" in schema:
            self.change_fields(schema["fields"])
        elif schema["type"] == "enum":
            schema["symbols"] = ["A", *self.random.sample("BCD", self.random.randint(0, 3))]
        else:
            schema["size"] = self.random.choice([0, 2, 8])

    def change_fields(self, fields: list) -> None:
        choice, unused = self.random.random(), [name for name in FIELDS if all(field["name"] != name for field in fields)] or FIELDS
        if choice < 0.35 or not fields:
            fields.append(self.field(self.random.choice(unused), 2, ""))
        elif choice < 0.6:
            fields.pop(self.random.randrange(len(fields)))
        elif choice < 0.8:
            field = self.random.choice(fields)
            field |= {"aliases": [field["name"], self.random.choice(FIELDS)], "name": self.random.choice(unused)}
        elif choice < 0.9:
            self.random.choice(fields)["default"] = self.random.choice(VALUES)
        else:
            self.random.shuffle(fields)


def places(parent: Any, key: Any) -> Any:
    """Yields where the types are, as a container and a key."""
    yield parent, key
    schema = parent[key]
    if isinstance(schema, list):
        for index in range(len(schema)):
            yield from places(schema, index)
    elif isinstance(schema, dict):
        for field in schema.get("fields", []):
            yield from places(field, "type")
        for inner in ("items", "values"):
            if inner in schema:
                yield from places(schema, inner)
