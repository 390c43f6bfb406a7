"""ACLs and their filters, as the protocol has them."""
from typing import NamedTuple

from harness.messages import Message

ANY = 1  # in all four enumerations
DENY, ALLOW = 2, 3
OPERATIONS = {"ALL": 2, "READ": 3, "WRITE": 4, "CREATE": 5, "DELETE": 6, "ALTER": 7, "DESCRIBE": 8, "CLUSTER_ACTION": 9,
              "DESCRIBE_CONFIGS": 10, "ALTER_CONFIGS": 11, "IDEMPOTENT_WRITE": 12, "CREATE_TOKENS": 13, "DESCRIBE_TOKENS": 14}
RESOURCES = {"topic": 2, "group": 3, "cluster": 4, "transaction": 5}
PATTERNS = {"literal": 3, "prefixed": 4}
CLUSTER_NAME = "kafka-cluster"
MATCH_ALL = {"ResourceTypeFilter": ANY, "ResourceNameFilter": None, "PatternTypeFilter": ANY, "PrincipalFilter": None, "HostFilter": None,
             "Operation": ANY, "PermissionType": ANY}


class Acl(NamedTuple):
    """With the field names of CreateAcls, in the order of MATCH_ALL."""

    ResourceType: int
    ResourceName: str
    ResourcePatternType: int
    Principal: str
    Host: str
    Operation: int
    PermissionType: int

    def as_filter(self) -> Message:
        return dict(zip(MATCH_ALL, self, strict=True))


def allow(user: str, operation: str, resource: str, name: str = CLUSTER_NAME, pattern: str = "literal", host: str = "*") -> Acl:
    return Acl(RESOURCES[resource], name, PATTERNS[pattern], f"User:{user}", host, OPERATIONS[operation], ALLOW)


def deny(user: str, operation: str, resource: str, name: str, pattern: str = "literal", host: str = "*") -> Acl:
    return allow(user, operation, resource, name, pattern, host)._replace(PermissionType=DENY)


def operation_names(bits: int) -> set[str]:
    """From a field of authorized operations."""
    return {name for name, code in ({"ANY": ANY} | OPERATIONS).items() if bits >> code & 1}
