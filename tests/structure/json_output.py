#!/usr/bin/python3
"""Checks that docs/reference/json-output.md is up to date; with --write, generates it.

In ROWS, {Name} expands to the fields of that schema in docs/openapi.yaml, and {Name a b} to all of its fields except a and b. Fields are
written out only if the HTTP API has no schema for them.
"""
import pathlib
import re
import sys
from typing import Any

import yaml

ROOT = pathlib.Path(__file__).resolve().parents[2]
PAGE = ROOT / "docs/reference/json-output.md"
SCHEMAS = yaml.safe_load((ROOT / "docs/openapi.yaml").read_text())["components"]["schemas"]

HEAD = """# JSON output

This page is generated from `docs/openapi.yaml` by `tests/structure/json_output.py --write`. To change the page, edit those two files.

With `--output json`, a command of the [CLI](cli.md) prints one JSON document. `consume` and `produce` print one object per line instead.
Later versions may add fields, but will not remove any. An unknown value is `null`.

The table lists the field names, separated by spaces. The fields of a nested object or array follow its name in parentheses.
[openapi.yaml](../openapi.yaml) has the types of most fields.

| Command | JSON fields |
|---|---|
"""

ROWS = """\
`topic list` | array of {TopicRow under_replicated leaderless activity}, and `size_bytes`
`topic clients` | {TopicClients}
`topic describe` | array of {Topic}
`topic create` | array of {CreatedTopic}
`topic delete` | array of {DeletedTopic}
`topic add-partitions` | array of {NamedOutcome}
`topic trim-prefix` | array of {TrimmedPartition}
`config list`, `get` | array of `resource_type resource_name`, `configs` ({Setting})
`config set`, `unset`, `topic alter-config` | array of {SettingsOutcome}
`group list` | array of {GroupRow reason activity}; with `--lag` also `total_lag total_deleted_unread reason`
`group describe` | array of {Group}
`group seek` | array of {MovedOffset}
`group delete` | array of {DeletedGroup}
`group offset-delete` | array of {DeletedOffset}
`txn describe` | {Transaction}
`txn list` | {Transactions}
`txn abort` | {FencedProducer}; with `--topic`: array of {AbortedTransaction}
`feature list` | array of `name level supported_min supported_max`; `upgrade`, `downgrade`: `name previous_level level`
`apply` | array of `type name field actual declared deleted status reason where`. `status` is `CREATED`, `CHANGED`, `WOULD-CREATE`, \
`WOULD-CHANGE`, `LEFT`, `FAILED`, or `UNKNOWN` after an interruption
`quota list`, `show` | array of {Quota}. A `null` field is not part of the quota entity, and an empty name stands for the default entity
`quota set`, `unset` | array of {QuotaOutcome}
`acl list`, `add`, `remove` | array of {Rule}
`acl check`, `show` | array of {Verdict}
`link list` | array of {LinkRow}
`link describe` | {Link}
`link create`, `alter`, `pause`, `resume`, `waive`, `delete` | array of {NamedOutcome}
`link promote`, `failover`, `failback --handover`; `pause` and `resume` with `--topic` | array of {MirrorState}
`link failback` | array of {Cut}; `trimmed_offsets` is `null` if it is unknown, and `first_aborted` is `null` unless \
`aborted_records` is above 0
`link rewind` | array of {Rewind}
`replay` | {Replay}; in a dry run with a filter, each partition also has `matching_records`
`archive status` | {Archive}. `broker` is -1 if a problem affects the whole cluster
`archive check` | array of `broker store fault`, `abilities` (`ability fault`)
`archive verify` | `cluster_id deep settings_fault`, `topics` (`topic topic_id objects bytes waiting status`, `findings` (`kind partition \
start_offset end_offset message`))
`archive rewrite-hourly` | array of `topic partition key`
`archive list` | array of topic names
`archive resume` | `was_held`
`archive settings` | array of objects whose fields depend on `type`: `config` (`name value`), `user` (`name mechanism iterations`), \
`quota` (`entity name value`), `acl` ({Rule})
`topic erase`, `platform erase`, `erasure status`, `erasure cancel`, `platform erasure` | {Erasure}
`topic erase` and `platform erase` with `--dry-run` | array of `cluster topic place state reason searched found`
`erasure list` | array of objects as for `erasure status`
`table list` | array of {TableRow}
`table describe` | {TableDetail}
`table verify` | `table rows matched missing duplicated unexpected unchecked examples`
`table drop` | `table rows`
`restore` | array of {RestoredTopic}; with `--wait` also `records records_exact transactions_in_doubt`
`group restore` | array of `group topic partition offset error`
`platform failover`, `failback` | array of `old_topic new_topic state saved_records saved_topic saved_cluster`
`platform leftovers` | one object per line, as for `consume`
`platform recover` | `cluster_id`, `topics` (as for `restore`), `partitions` (`topic partition end_offset archived_until`, `later_copies` \
(`cluster topic end_offset`)), `deleted_topics unarchived_topics`
`cluster info` | {Cluster}
`cluster health` | {Health}
`cluster set-feature` | array of `name level error message`
`broker can-stop` | {StopVerdict}
`broker logs` | array of `topic partition log_dir bytes state lag`; `move-log`: `topic partition error`
`broker list` | array of {Broker}. A broker is `silent` if the cluster considers it running but it does not respond
`broker drain`, `undrain`, `decommission`, `replace`, `topic reassign`, `cancel-moves` | array of {Move}
`topic moves` | array of {RunningMove}
`topic elect` | array of {Election}
`topic elect --unclean --dry-run` | array of {UncleanPreview}
`topic resend` | `topic partition records sent_before uncommitted`
`quorum describe` | {Quorum}
`quorum add`, `remove` | array of {VoterChange}
`user create`, `passwd` | {ChangedUser}; `password` is `null` without `--generate`
`user list` | array of `name mechanism iterations used_by_nodes`
`user delete` | array of {DeletedUser}
`profile list` | array of `name current brokers protocol user`
`produce` | one object per record: `topic partition offset timestamp`
`consume` | one object per record: `topic partition offset timestamp key value headers`. A key or value that is not valid UTF-8 is in \
`key_base64` or `value_base64`. If it has a schema, the schema ID is in `key_schema` or `value_schema`, and the decoded content is in \
`key_json` or `value_json`
`schema list` | array of {SubjectRow}; for one subject, an array of the objects that `schema get` prints
`schema get` | {SchemaVersion}
`schema register` | {RegisteredSchema}
`schema check` | `subject compatible reasons`
`schema diff` | {SchemaDiff}
`schema delete` | {DeletedSchemas}
`schema config`, `mode` | {SubjectSetting}
"""


def fields_of(schema: dict[str, Any]) -> dict[str, Any]:
    """The fields of an object, or of the items of an array."""
    if "$ref" in schema:
        return fields_of(SCHEMAS[schema["$ref"].split("/")[-1]])
    fields = dict(schema.get("properties", {}))
    for part in [*schema.get("allOf", []), *schema.get("anyOf", []), *([schema["items"]] if "items" in schema else [])]:
        fields |= fields_of(part)
    return fields


def in_words(fields: dict[str, Any]) -> str:
    plain = " ".join(name for name, schema in fields.items() if not fields_of(schema))
    nested = [f"`{name}` ({in_words(fields_of(schema))})" for name, schema in fields.items() if fields_of(schema)]
    return ", ".join([f"`{plain}`"] * bool(plain) + nested)


def expand(mention: re.Match[str]) -> str:
    name, *left_out = mention[1].split()
    fields = fields_of(SCHEMAS[name])
    for field in left_out:
        del fields[field]
    return in_words(fields)


def main() -> int:
    text = HEAD + "".join(f"| {re.sub(r'{(.*?)}', expand, row)} |\n" for row in ROWS.splitlines())
    if sys.argv[1:] == ["--write"]:
        PAGE.write_text(text)
    if PAGE.read_text() == text:
        return 0
    print(f"{PAGE.relative_to(ROOT)} is out of date: run tests/structure/json_output.py --write")
    return 1


if __name__ == "__main__":
    sys.exit(main())
