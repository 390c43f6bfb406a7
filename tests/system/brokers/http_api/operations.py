"""Each operation does what it says, and its dry run does nothing."""
import struct
import subprocess
import urllib.parse

from harness.archived import fill, hour, start_alone
from harness.bucket import Bucket
from harness.logins import Client, blob, text, tool_login, use_sasl
from harness.logins import start_alone as start_with_logins
from harness.nodes import Cluster, eventually
from harness.rdkafka import Producer
from harness.record_batches import batch_of
from harness.secured import AUTHORIZER, PLAIN, SCRAM, password, plain_users
from http_api.api import Api, values_of

LARGEST = str(2 ** 63 - 1)


def alone(cluster: Cluster, node: int = 1, **settings: object) -> Api:
    cluster[node].settings |= {"group.initial.rebalance.delay.ms": 0, "rack.discovery": "never"} | settings
    start_alone(cluster, node)
    return Api(cluster, node)


def topics_and_settings(cluster: Cluster) -> None:
    api = alone(cluster)
    names = api.watch("topics", "name")
    api.change("POST topics", names, name="orders", partitions=2, replicas=1, configs=["cleanup.policy=compact,delete"])
    api.ask("POST topics", name="Clicks", partitions=5)
    assert values_of(api.read("topics", sort="partitions", descending=True), ("name",)) == ["Clicks", "orders"]
    assert api.watch("topics", "total", "name", q="cLi")() == [1, "Clicks"]
    assert api.watch("topics", "total", "name", offset=1, limit=1)() == [2, "orders"]
    api.change("POST topics/orders/partitions", api.watch("topics/orders", "partition"), total=3)
    assert values_of(api.read("topics/orders/partitions", offset=1), ("partition",)) == [1, 2]
    assert api.read("topics/-", name="orders") == cluster.json("topic", "describe", "orders")[0]

    api.change("PATCH topics/orders/settings", api.watch("topics/orders/settings"), set=[f"retention.ms={LARGEST}"],
               unset=["cleanup.policy"])
    settings = {one["name"]: one["value"] for one in api.read("topics/orders/settings")}
    assert (settings["retention.ms"], settings["cleanup.policy"]) == (LARGEST, "delete")
    for path in ("brokers/1", "brokers/defaults"):
        look = api.watch(f"{path}/settings")
        api.change(f"PATCH {path}/settings", look, set=["log.retention.bytes=123456789"])
        assert "123456789" in values_of(api.read(f"{path}/settings"), ("value",))
        api.change(f"PATCH {path}/settings", look, unset=["log.retention.bytes"])

    cluster.produce("orders", range(100))
    eventually("the topic's records are counted", lambda: api.watch("topics", "records", q="orders", activity=True)() == [100])
    eventually("there are samples", lambda: api.ask("GET activity", minutes=1)["samples"])
    api.change("DELETE topics/Clicks", names)
    api.refuses(404, "Clicks", "GET topics/Clicks")
    api.refuses(404, "Clicks", "DELETE topics/Clicks")
    api.refuses(400, "TOPIC_ALREADY_EXISTS", "POST topics", name="orders")
    api.refuses(400, "did you mean 'dry_run'", "DELETE topics/orders", dryrun=True)
    api.refuses(400, "dry_run", "DELETE topics/orders", dry_run=None)
    api.refuses(400, "from 1 to 1000", "GET topics", limit=1001)
    api.refuses(409, "No authorizer", "GET acls")
    assert [api.send("PUT", path).status for path in ("/v1/topics", "/v1/nothing")] == [405, 404]
    assert names() == ["orders"]


def groups(cluster: Cluster) -> None:
    api, name = alone(cluster), "../it's a/group?"
    by_query = "?name=" + urllib.parse.quote(name, safe="")
    cluster.tool("topic", "create", "orders", "-p", 1)
    cluster.produce("orders", range(100))
    with subprocess.Popen(cluster.command("consume", "orders", "-g", name, "-o", "start"), stdout=subprocess.PIPE,
                          stderr=subprocess.DEVNULL) as member:
        try:
            eventually("the member has its partition", lambda: api.watch("groups/-", "partitions", name=name)() == [[0]])
            assert member.stdout and all(member.stdout.readline() for _ in range(100))
            api.refuses(409, "member", f"POST groups/-/seek{by_query}", to="start")
        finally:
            member.terminate()
    assert values_of(api.read("groups", state="Empty"), ("group",)) == [name]
    offsets = api.watch("groups/-", "committed_offset", name=name)
    for options, expected in ({"to": "start"}, 0), ({"to_offset": "40", "topics": ["orders:0"]}, 40), ({"shift_by": "-10"}, 30):
        api.change(f"POST groups/-/seek{by_query}", offsets, **options)
        assert offsets() == [expected]
    assert api.read("groups/-", name=name)["total_lag"] == 70
    eventually("the lag is measured", lambda: (api.ask("GET groups/-/lag", name=name) or {}).get("lag") == 70)
    assert api.ask("GET groups", activity=True)["items"][0]["activity"]["lag"] == 70
    clients = api.ask("GET topics/orders/clients")
    assert [(one["group"], one["lag"]) for one in clients["groups"]] == [(name, 70)] and clients["producers"], clients
    api.change("POST topics/orders/trim", api.watch("topics/orders", "start_offset"), offset="20")
    cluster.tool("topic", "create", "old", "-p", 1)
    eventually("the group has another offset", lambda: api.ask(f"POST groups/-/seek{by_query}", to="end", topics=["old"]))
    api.change(f"DELETE groups/-/offsets{by_query}", offsets, topics=["old"])
    api.change(f"DELETE groups/-{by_query}", api.watch("groups", "group"))
    api.refuses(404, "", "GET groups/-", name=name)
    api.change("POST groups/workers/seek", api.watch("groups", "type"), to="start", topics=["orders"], share=True)
    assert [api.read("groups/workers")[field] for field in ("type", "total_lag")] == ["share", 80]
    assert api.ask("GET groups/workers/in-flight") == []
    settings = api.watch("groups/workers/settings", "value")
    api.change("PATCH groups/workers/settings", settings, set=["share.auto.offset.reset=earliest"])
    assert "earliest" in settings()


def schemas(cluster: Cluster) -> None:
    api = alone(cluster, **{"schema.registry.listen": "127.0.0.1:8081"})
    eventually("the registry answers", lambda: api.ask("GET subjects")["has_registry"])
    cluster.tool("topic", "create", "orders", "-p", 1)
    first = api.change("POST subjects/orders-value/versions", api.watch("subjects", "subject"), schema='"int"')
    versions = api.watch("subjects/orders-value", "version")
    api.refuses(400, "", "POST subjects/orders-value/versions", schema='"string"', dry_run=True)
    api.change("POST subjects/orders-value/versions", versions, schema='"long"', type="AVRO")
    assert values_of(api.read("subjects"), ("version",)) == [2] and len(api.read("subjects/orders-value")["versions"]) == 2
    assert values_of(api.read("subjects/orders-value/diff"), ("change",)) == ["removed", "added"]
    assert api.ask(f"GET schemas/{first['id']}")["version"] == 1
    api.ask("POST topics/orders/records", value="7", value_subject="orders-value")
    assert api.ask("GET topics/orders/records")["records"][0]["value"]["decoded"]["json"] == "7"
    assert api.ask("GET topics/orders/record", partition=0, offset=0)["value"]["decoded"]["json"] == "7"
    api.change("DELETE subjects/orders-value", versions, version=1)
    for setting, value in ("compatibility", "FULL"), ("mode", "READONLY"):
        api.change(f"PUT subjects/orders-value/{setting}", api.watch("subjects/orders-value", "value"), value=value)


def transactions(cluster: Cluster) -> None:
    api = alone(cluster, **{"transaction.partition.verification.enable": "false"})
    cluster.tool("topic", "create", "orders", "-p", 1)
    producers = api.watch("transactions", "producer_id")
    with Producer(cluster, "billing") as producer:
        producer.send("orders", [1])
        assert values_of(api.read("transactions"), ("transactional_id",)) == ["billing"]
        api.change("POST transactions/abort", producers, id="billing")
    eventually("no transaction is left", lambda: not producers())
    # No coordinator hears of this one, so it hangs.
    batch = blob(batch_of(int(LARGEST), 0, transactional=True))
    Client(cluster[1]).ask(0, 3, text("lost") + struct.pack(">hii", -1, 30_000, 1) + text("orders") + struct.pack(">ii", 1, 0) + batch)
    eventually("it hangs", lambda: producers() == [int(LARGEST)])
    api.change("POST transactions/abort", producers, topic="orders", partition=0, producer_id=LARGEST)


def users_rules_and_quotas(cluster: Cluster) -> None:
    use_sasl(cluster, "PLAIN", plain_users([]))
    cluster.settings |= {"listener.name.clients.sasl.enabled.mechanisms": "PLAIN,SCRAM-SHA-512", "authorizer.class.name": AUTHORIZER,
                         "listener.name.clients.scram-sha-512.sasl.jaas.config": f"{SCRAM};", "super.users": "User:node;User:admin",
                         "admin.anonymous.role": "operate"}
    tool_login(cluster, "PLAIN", f'{PLAIN} username="admin" password="{password("admin")}";')
    node, api = start_with_logins(cluster), Api(cluster)
    api.change("POST users", api.watch("users"), name="anna", password="first")
    api.change("PUT users/anna/password", lambda: Client(node).scram("anna", "second").error, password="second")
    generated = api.ask("POST users", name="app", generate=True)["password"]
    assert Client(node).scram("app", generated).error == 0
    api.change("DELETE users/app", api.watch("users"))
    assert api.read("users")["items"] == [{"name": "anna", "mechanisms": ["SCRAM-SHA-256", "SCRAM-SHA-512"], "used_by_nodes": False}]

    rule = {"principals": ["anna"], "topics": ["orders"], "operations": ["read"]}
    api.change("POST acls", api.watch("acls"), **rule)
    assert api.read("acls", q="ANNA")["items"] == cluster.json("acl", "list")
    assert values_of(api.read("acls/check", **rule), ("allowed",)) == [True]
    api.change("POST acls/remove", api.watch("acls"), **rule, allow=True)
    assert api.watch("acls/check", "allowed", **rule)() == [False]

    api.change("POST quotas/set", api.watch("quotas"), user="anna", each_client_id=True, quotas=["producer_byte_rate=1048576"])
    assert api.read("quotas")["items"] == [{"user": "anna", "client_id": "", "ip": None, "quota": "producer_byte_rate", "value": 1048576}]
    api.change("POST quotas/unset", api.watch("quotas"), user="anna", each_client_id=True, quotas=["producer_byte_rate"])


def brokers_and_quorum(cluster: Cluster) -> None:
    cluster.settings |= {"rack.discovery": "never"}
    cluster.form(1, 2, 3, 4)
    api = Api(cluster)
    assert api.read("health")["healthy"] and len(api.read("cluster")["brokers"]) == 4
    api.ask("POST topics", name="orders", partitions=1, replicas=1)
    replicas, leaders, states = api.watch("topics/orders", "replicas"), api.watch("topics/orders", "leader"), api.watch("brokers", "state")

    def settle() -> None:
        eventually("the moves have ended", lambda: api.read("topics/moves") == [])

    def place(brokers: str) -> None:
        cluster.tool("topic", "reassign", "orders", "-p", 0, "--to", brokers, "--wait")

    place("2")
    refused = api.attempt("GET brokers/2/can-stop")
    assert refused.status == 409 and not refused.json["can_stop"]
    api.change("POST brokers/2/replace", replicas, successor=3)
    settle()
    assert api.read("brokers/4/can-stop")["can_stop"]
    api.change("POST topics/reassign", replicas, topics=["orders"], partitions="0", to="3,1,2")
    settle()
    api.change("POST brokers/3/drain", states)
    eventually("another broker leads", lambda: leaders() != [3])
    api.change("POST brokers/3/undrain", states)
    assert values_of(api.read("brokers"), ("state",)) == ["RUNNING"] * 4
    place("3")
    place("1,2,3")
    api.change("POST topics/elect", leaders, topics=["orders"])

    voters = api.watch("quorum", "role")
    api.change("POST quorum/voters", voters, node=4, address=cluster[4].controller_address)
    api.change("DELETE quorum/voters/4", voters)
    assert api.read("quorum")["leader"] in (1, 2, 3)

    cluster.stop(4)
    api.ask("POST topics/reassign", topics=["orders"], partitions="0", to="1,2,4")
    eventually("the move is listed", lambda: api.watch("topics/moves", "to")() == [[1, 2, 4]])
    api.change("POST topics/cancel-moves", api.watch("topics/moves", "to"), all=True)
    api.change("POST brokers/4/decommission", states)


def links(cluster: Cluster) -> None:
    region, centre = alone(cluster, 1), alone(cluster, 2)
    for topic in ("orders", "bills", "clicks"):
        region.ask("POST topics", name=topic, partitions=1)
        cluster.produce(topic, range(10), via=1)
    flows = [{"name": "copy", "topics": ["orders", "bills"]}, {"name": "all", "topics": ["clicks"], "mode": "gather", "into": "gathered"}]
    centre.change("PUT links/eu", centre.watch("links", "name"), bootstrap=[cluster[1].address], flows=flows, metadata_refresh_ms=200)
    eventually("all is copied", lambda: centre.watch("links", "position", "state")() == ["running", 30])
    assert centre.read("links")[0]["source"] == centre.read("links/eu")["definition"]["bootstrap"] == [cluster[1].address]

    def state_of(api: Api, link: str, topic: str) -> str | None:
        return next((one["state"] for one in api.ask(f"GET links/{link}")["partitions"] if one["topic"] == topic), None)

    centre.change("POST links/eu/pause", lambda: centre.ask("GET links/eu")["state"] == "paused")
    centre.change("POST links/eu/waive", lambda: centre.ask("GET links/eu")["is_waived"])
    centre.change("POST links/eu/resume", lambda: centre.ask("GET links/eu")["state"] == "paused")
    eventually("the waiver ends when the source is back", lambda: not centre.ask("GET links/eu")["is_waived"])
    centre.change("POST links/eu/pause", lambda: state_of(centre, "eu", "bills") == "paused", topics=["bills"])
    centre.change("POST links/eu/resume", lambda: state_of(centre, "eu", "bills") == "paused", topics=["bills"])
    centre.change("POST links/eu/rewind", lambda: len(cluster.read("gathered", via=2)), flow="all", to_offset="earliest")
    centre.change("POST links/eu/failover", lambda: state_of(centre, "eu", "bills") == "promoted", topics=["bills"])
    centre.change("POST links/eu/promote", lambda: state_of(centre, "eu", "orders") == "promoted", topics=["orders"])
    centre.change("DELETE links/eu", centre.watch("links", "name"))
    centre.refuses(404, "eu", "GET links/eu")

    cluster.produce("orders", [10, 11], via=1)
    region.ask("PUT links/back", bootstrap=[cluster[2].address], flows=[{"topics": ["orders"]}], metadata_refresh_ms=200)
    eventually("the link has seen the topic", lambda: region.ask("GET links/back")["refused_topics"])
    cuts = region.change("POST links/back/failback", region.watch("topics/orders", "end_offset"))
    assert values_of(cuts, ("common_end", "cut_offsets", "saved_topic")) == [10, 2, "orders.saved-1"]
    centre.ask("PUT links/eu", bootstrap=[cluster[1].address], failback=["orders"], metadata_refresh_ms=200)
    eventually("the link has seen the mirror", lambda: centre.ask("GET links/eu")["can_hand_over"] == ["orders"])
    region.ask("POST links/back/promote", handover=True)
    centre.change("POST links/eu/handover", lambda: state_of(region, "back", "orders") == "promoted")


def archive(cluster: Cluster) -> None:
    with Bucket(cluster, "orders") as bucket:
        api = alone(cluster)
        for topic in ("orders", "again"):
            api.ask("POST topics", name=topic, partitions=1)
        fill(cluster, bucket, "orders", hours=2)
        eventually("the archive is complete", lambda: api.watch("archive", "topic", "lag")() == ["orders", 0])
        assert api.read("archive")["faults"] == [] and api.read("archive/topics") == ["orders"]
        timeline = api.ask("GET topics/orders/timeline")
        assert set(values_of(timeline, ("kind",))) == {"archived", "disk"} and sum(values_of(timeline, ("records",))) == 200
        api.change("POST replay", api.watch("links", "name"), topic="orders", into="again", **{"from": str(hour(1))})
        cluster.expect_records("again", range(100, 200))
        api.ask("DELETE topics/orders")
        eventually("only the archive has it", lambda: not api.ask("GET topics/orders/timeline")["exists"])
        eventually("the archive knows of the deletion",
                   lambda: api.ask("POST restore", topics=["orders"], into="old", dry_run=True)[0]["deleted"])
        api.change("POST restore", api.watch("topics", "name"), topics=["orders"], into="old", to=str(hour(1)))
        cluster.expect_records("old", range(100))
        api.refuses(404, "no table old", "GET topics/old/table")
        cluster.tool("topic", "alter-config", "old", "--set", "tributary.table=records")
        eventually("the table is written", lambda: api.watch("tables", "table", "rows")() == ["old", 100])
        assert "value_text" in values_of(api.ask("GET topics/old/table")["columns"], ("name",))
        assert api.read("erasures") == []
        cluster.tool("topic", "erase", "again", "--filter", 'contains("150")', "--no-confirm", "--force")
        assert [one["state"] for one in api.read("erasures")] == ["done"]


SCENARIOS = (topics_and_settings, groups, schemas, transactions, users_rules_and_quotas, brokers_and_quorum, links, archive)
