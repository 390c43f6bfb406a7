"""Random Protobuf messages with compatible changes, and records that Protobuf's own library encodes."""
import base64
import copy
import random
import struct
from typing import Any

from google.protobuf import descriptor_pb2, descriptor_pool, message_factory

Field = descriptor_pb2.FieldDescriptorProto
RANGES = {Field.TYPE_INT32: (-2**31, 2**31), Field.TYPE_SINT32: (-2**31, 2**31), Field.TYPE_SFIXED32: (-2**31, 2**31),
          Field.TYPE_UINT32: (0, 2**32), Field.TYPE_FIXED32: (0, 2**32), Field.TYPE_INT64: (-2**63, 2**63),
          Field.TYPE_SINT64: (-2**63, 2**63), Field.TYPE_SFIXED64: (-2**63, 2**63),
          Field.TYPE_UINT64: (0, 2**64), Field.TYPE_FIXED64: (0, 2**64)}
SCALARS = [*RANGES, Field.TYPE_BOOL, Field.TYPE_FLOAT, Field.TYPE_DOUBLE, Field.TYPE_STRING, Field.TYPE_BYTES, Field.TYPE_ENUM]
WIDER = {Field.TYPE_INT32: Field.TYPE_INT64, Field.TYPE_SINT32: Field.TYPE_SINT64, Field.TYPE_UINT32: Field.TYPE_UINT64,
         Field.TYPE_STRING: Field.TYPE_BYTES}


class ProtobufVersions:
    type = "PROTOBUF"

    def __init__(self, dice: random.Random) -> None:
        self.dice, self.numbers = dice, 0
        file = descriptor_pb2.FileDescriptorProto(name="a.proto", syntax=dice.choice(["proto2", "proto3"]))
        file.enum_type.add(name="E").value.add(name="A", number=0)
        self.add_message(file, 2)
        self.schemas = [file]

    def texts(self) -> list[str]:
        return [base64.b64encode(file.SerializeToString()).decode() for file in self.schemas]

    def add_message(self, file: Any, depth: int) -> str:
        message = file.message_type.add(name=f"M{len(file.message_type)}")
        for _ in range(self.dice.randint(1, 5)):
            self.add_field(file, message, depth)
        return f".{message.name}"

    def add_field(self, file: Any, message: Any, depth: int) -> None:
        self.numbers += self.dice.randint(1, 20)
        field = message.field.add(name=f"f{self.numbers}", number=self.numbers, label=Field.LABEL_OPTIONAL)
        shape = self.dice.choice(["single"] * 3 + ["repeated", "map"])
        if shape != "single":
            field.label = Field.LABEL_REPEATED
        if shape == "map":
            entry = message.nested_type.add(name=f"F{field.number}Entry")
            entry.options.map_entry = True
            field.type, field.type_name = Field.TYPE_MESSAGE, f".{message.name}.{entry.name}"
            entry.field.add(name="key", number=1, label=Field.LABEL_OPTIONAL, type=Field.TYPE_STRING)
            field = entry.field.add(name="value", number=2, label=Field.LABEL_OPTIONAL)
        field.type = self.dice.choice(SCALARS + [Field.TYPE_MESSAGE] * 4 * bool(depth))
        if field.type in (Field.TYPE_ENUM, Field.TYPE_MESSAGE):
            field.type_name = ".E" if field.type == Field.TYPE_ENUM else self.add_message(file, depth - 1)

    def evolve(self) -> None:
        file = copy.deepcopy(self.schemas[-1])
        for _ in range(self.dice.randint(1, 4)):
            message, choice = self.dice.choice(file.message_type), self.dice.randrange(4)
            field = self.dice.choice(message.field)
            if choice == 0:
                self.add_field(file, message, 1)
            elif choice == 1 and len(message.field) > 1 and not field.type_name.endswith("Entry"):
                message.field.remove(field)
            elif choice == 2:
                field.type = WIDER.get(field.type, field.type)
            else:
                values = file.enum_type[0].value
                values.add(name=f"S{len(values)}", number=len(values))
        self.schemas.append(file)

    def write(self, version: int) -> tuple[bytes, Any]:
        """Returns the encoding of a random message with its index, and what Protobuf's library reads of it."""
        pool = descriptor_pool.DescriptorPool()
        pool.Add(self.schemas[version])
        message = message_factory.GetMessageClass(pool.FindMessageTypeByName("M0"))()
        self.fill(message)
        return b"\0" + message.SerializeToString(), plain(message)

    def fill(self, message: Any) -> None:
        for field in message.DESCRIPTOR.fields:
            part = getattr(message, field.name)
            for index in range(self.dice.randrange(3)):
                if is_map(field) and (inner := field.message_type.fields_by_name["value"]).message_type is None:
                    part[f"key {index}"] = self.scalar(inner)
                elif is_map(field):
                    self.fill(part[f"key {index}"])
                elif field.is_repeated:
                    self.fill(part.add()) if field.message_type else part.append(self.scalar(field))
                else:
                    self.fill(part) if field.message_type else setattr(message, field.name, self.scalar(field))

    def scalar(self, field: Any) -> Any:
        dice = self.dice
        if field.type in RANGES:
            return dice.choice([0, RANGES[field.type][0], RANGES[field.type][1] - 1, dice.randrange(*RANGES[field.type])])
        return {
            Field.TYPE_BOOL: lambda: dice.random() < 0.5,
            Field.TYPE_FLOAT: lambda: struct.unpack("f", struct.pack("f", dice.uniform(-1e9, 1e9)))[0],
            Field.TYPE_DOUBLE: lambda: dice.uniform(-1e9, 1e9),
            Field.TYPE_STRING: lambda: "".join(dice.choices('aä€"\n😀', k=dice.randrange(5))),
            Field.TYPE_BYTES: lambda: dice.randbytes(dice.randrange(5)),
            Field.TYPE_ENUM: lambda: dice.choice(field.enum_type.values).number,
        }[field.type]()


def is_map(field: Any) -> bool:
    return field.message_type is not None and field.message_type.GetOptions().map_entry


def plain(message: Any) -> dict:
    def single(field: Any, value: Any) -> Any:
        return plain(value) if field.message_type else field.enum_type.values_by_number[value].name if field.enum_type else value

    def whole(field: Any, value: Any) -> Any:
        if is_map(field):
            return {key: single(field.message_type.fields_by_name["value"], value[key]) for key in value}
        if field.is_repeated:
            return [single(field, item) for item in value]
        return None if field.has_presence and not message.HasField(field.name) else single(field, value)

    return {field.name: whole(field, getattr(message, field.name)) for field in message.DESCRIPTOR.fields}
