"""Who is measured: `kafka`, a floor, or a build of this broker. `tributary-3` is the build `tributary` with three shards."""
OURS, KAFKA = "tributary", "kafka"
FLOORS = ("floor", "floor-uring")


def split(name: str) -> tuple[str, int]:
    """The build and its shards; 0 stands for the broker's default."""
    build, _, shards = name.rpartition("-")
    return (build, int(shards)) if build and shards.isdigit() else (name, 0)


def join(build: str, shards: int) -> str:
    return f"{build}-{shards}" if shards else build


def is_build(name: str) -> bool:
    return name != KAFKA and name not in FLOORS


def order(name: str) -> tuple[bool, bool, str, int]:
    return name in FLOORS, name == KAFKA, *split(name)
