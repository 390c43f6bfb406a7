"""The steps, in the order in which they run. Later ones use the topics, records and groups of earlier ones."""
import json
from collections.abc import Iterator

from harness.clusters import Cluster

from kafka_tools.outputs import column_reaches, consumed_records, has_distinct, has_lines, is_empty, lacks, offsets_add_up_to
from kafka_tools.runner import Step

UPDATED = "Completed updating"
VERIFIABLE_VALUE = r"^7\..*"  # VerifiableProducer writes PREFIX.NUMBER


def json_file(name: str, **content: object) -> dict[str, str]:
    return {name: json.dumps({"version": 1, **content})}


class Steps:
    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.server = f"--bootstrap-server {cluster.address}"
        self.topics = f"TopicCommand {self.server}"
        self.configs = f"ConfigCommand {self.server}"
        self.groups = f"consumer.group.ConsumerGroupCommand {self.server}"
        self.offsets = f"GetOffsetShell {self.server}"
        self.consume = f"consumer.ConsoleConsumer {self.server} --from-beginning"

    def all(self) -> Iterator[Step]:
        yield from self.cluster_information()
        yield from self.topic_administration()
        yield from self.topic_configs()
        yield from self.broker_configs()
        yield from self.client_configs()
        yield from self.console_clients()
        yield from self.performance_tools()
        yield from self.verifiable_clients()
        yield from self.group_administration()
        yield from self.transactions()
        yield from self.record_deletion()
        if self.cluster.brokers == 3:
            yield from self.reassignment()
        yield from self.verification()
        yield from self.segments()
        yield from self.acls()
        yield from self.topic_deletion()

    def create(self, topic: str, partitions: int) -> str:
        return f"{self.topics} --create --topic {topic} --partitions {partitions} --replication-factor {self.cluster.brokers}"

    def cluster_information(self) -> Iterator[Step]:
        yield Step("cluster-id", f"ClusterTool cluster-id {self.server}", "^Cluster ID: .+")
        yield Step("cluster-endpoints", f"ClusterTool list-endpoints {self.server}", "127.0.0.1 +[0-9]+")
        yield Step("api-versions", f"BrokerApiVersionsCommand {self.server}", r"Produce\(0\): .*usable")
        yield Step("quorum-status", f"MetadataQuorumCommand {self.server} describe --status", "^LeaderId: +[1-9]")
        yield Step("quorum-replication", f"MetadataQuorumCommand {self.server} describe --replication", "Leader")
        yield Step("features", f"FeatureCommand {self.server} describe", "metadata.version")

    def topic_administration(self) -> Iterator[Step]:
        create = f"{self.topics} --create --topic"
        describe = f"{self.topics} --describe"
        alter = f"{self.topics} --alter --topic tools-a"
        yield Step("topic-create", self.create("tools-a", 3), "Created topic tools-a")
        yield Step("topic-create-config", f"{self.create('tools-ver', 1)} --config min.insync.replicas=1 --config segment.bytes=1048576",
                   "Created topic tools-ver")
        yield Step("topic-create-existing", f"{create} tools-a", "already exists", fails=True)
        yield Step("topic-create-if-not-exists", f"{create} tools-a --if-not-exists")
        yield Step("topic-create-too-many-replicas", f"{create} tools-x --replication-factor 9", "[Rr]eplication", fails=True)
        yield Step("topic-create-bad-name", f"{create} tools/x", "illegal|invalid|Invalid", fails=True)
        yield Step("topic-list", f"{self.topics} --list", "^tools-a$", waits=True)
        yield Step("topic-describe", f"{describe} --topic tools-a", f"PartitionCount: 3.*ReplicationFactor: {self.cluster.brokers}")
        yield Step("topic-describe-config", f"{describe} --topic tools-ver", "Configs:.*segment.bytes=1048576")
        yield Step("topic-add-partitions", f"{alter} --partitions 5")
        yield Step("topic-partitions-added", f"{describe} --topic tools-a", "PartitionCount: 5", waits=True)
        yield Step("topic-fewer-partitions", f"{alter} --partitions 2", "higher|fewer|InvalidPartitions|would not be an increase",
                   fails=True)
        yield Step("topic-no-under-replicated", f"{describe} --under-replicated-partitions", is_empty, waits=True)
        yield Step("topic-no-unavailable", f"{describe} --unavailable-partitions", is_empty, waits=True)
        yield Step("topic-describe-unknown", f"{describe} --topic no-such-topic", "does not exist", fails=True)

    def topic_configs(self) -> Iterator[Step]:
        topic = f"{self.configs} --entity-type topics --entity-name tools-a"
        add = f"{topic} --alter --add-config"
        yield Step("config-topic-alter", f"{add} retention.ms=1234567,cleanup.policy=[compact,delete]", UPDATED)
        yield Step("config-topic-describe", f"{topic} --describe", "retention.ms=1234567", waits=True)
        yield Step("config-topic-list-value", f"{topic} --describe", "cleanup.policy=compact,delete")
        yield Step("config-topic-delete", f"{topic} --alter --delete-config retention.ms", UPDATED)
        yield Step("config-topic-deleted", f"{topic} --describe", lacks("retention.ms"), waits=True)
        yield Step("config-topic-all", f"{topic} --describe --all", "max.message.bytes=1048588")
        yield Step("config-topic-bad-value", f"{add} retention.ms=often", "Invalid value|InvalidConfiguration", fails=True)
        yield Step("config-topic-unknown-name", f"{add} no.such.config=1", "Unknown|InvalidConfiguration", fails=True)

    def broker_configs(self) -> Iterator[Step]:
        broker = f"{self.configs} --entity-type brokers --entity-name 1"
        default = f"{self.configs} --entity-type brokers --entity-default"
        yield Step("config-broker-alter", f"{broker} --alter --add-config log.cleaner.threads=2", UPDATED)
        yield Step("config-broker-describe", f"{broker} --describe", "log.cleaner.threads=2.*DYNAMIC_BROKER_CONFIG", waits=True)
        yield Step("config-broker-default", f"{default} --alter --add-config log.retention.ms=987654321", UPDATED)
        yield Step("config-broker-default-describe", f"{default} --describe", "log.retention.ms=987654321", waits=True)
        yield Step("config-broker-static", f"{broker} --describe --all", "log.dirs?=.*STATIC_BROKER_CONFIG")
        yield Step("config-broker-read-only", f"{broker} --alter --add-config process.roles=broker",
                   "Cannot update|read-only|InvalidRequest|InvalidConfiguration", fails=True)

    def client_configs(self) -> Iterator[Step]:
        user = f"{self.configs} --entity-type users --entity-name alice"
        client = f"{user} --entity-type clients --entity-name app"
        default = f"{self.configs} --entity-type clients --entity-default"
        metrics = f"ClientMetricsCommand {self.server} --name m1"
        yield Step("quota-alter", f"{client} --alter --add-config producer_byte_rate=1024", UPDATED)
        yield Step("quota-describe", f"{client} --describe", "producer_byte_rate=1024", waits=True)
        yield Step("quota-default", f"{default} --alter --add-config request_percentage=200", UPDATED)
        yield Step("scram-create", f"{user} --alter --add-config SCRAM-SHA-256=[iterations=4096,password=secret]", UPDATED)
        yield Step("scram-describe", f"{user} --describe", "SCRAM-SHA-256=iterations=4096", waits=True)
        yield Step("client-metrics-alter", f"{metrics} --alter --metrics org.apache.kafka.producer. --interval 10000")
        yield Step("client-metrics-describe", f"{metrics} --describe", "interval.ms=10000", waits=True)

    def console_clients(self) -> Iterator[Step]:
        produce = f"ConsoleProducer {self.server} --topic tools-a --property parse.key=true --property key.separator=:"
        consume = f"{self.consume} --topic tools-a --max-messages 100 --timeout-ms 20000"
        consume += " --property print.key=true --property key.separator=:"
        all_records = has_lines(100, "^k[0-9]+:v[0-9]+$")
        yield Step("console-producer", produce, stdin="".join(f"k{number}:v{number}\n" for number in range(100)))
        yield Step("console-consumer", consume, all_records)
        yield Step("console-consumer-848", f"{consume} --consumer-property group.protocol=consumer", all_records)

    def performance_tools(self) -> Iterator[Step]:
        produce = f"ProducerPerformance {self.server} --topic tools-perf --record-size 200 --throughput -1"
        offsets = f"{self.offsets} --topic tools-perf --time"
        consume = f"{self.server} --topic tools-perf --timeout 20000"
        share_group = f"{self.configs} --entity-type groups --entity-name share-g"
        yield Step("topic-create-perf", self.create("tools-perf", 3), "Created topic")
        for codec in ("none", "gzip", "snappy", "lz4", "zstd"):
            yield Step(f"perf-producer-{codec}", f"{produce} --num-records 10000 --command-property acks=all compression.type={codec}",
                       "^10000 records sent")
        yield Step("perf-producer-transactions", f"{produce} --num-records 2000 --transaction-duration-ms 200", "^2000 records sent")
        yield Step("offsets-latest-sum", f"{offsets} latest", offsets_add_up_to(range(52_000, 53_000)))  # with transaction markers
        yield Step("offsets-earliest", f"{offsets} earliest", "^tools-perf:0:0$")
        yield Step("offsets-max-timestamp", f"{offsets} max-timestamp", "^tools-perf:0:[1-9]")
        yield Step("offsets-by-time", f"{offsets} 1000", "^tools-perf:0:0$")
        yield Step("perf-consumer", f"ConsumerPerformance {consume} --num-records 50000 --group perf-g", column_reaches(4, 50_000))
        yield Step("perf-share-consumer", f"ShareConsumerPerformance {consume} --num-records 10000 --group share-g",
                   column_reaches(5, 10_000), setup=f"{share_group} --alter --add-config share.auto.offset.reset=earliest")
        yield Step("end-to-end-latency",
                   f"EndToEndLatency {self.server} --topic tools-a --num-records 300 --producer-acks all --record-size 100", "Avg latency")

    def verifiable_clients(self) -> Iterator[Step]:
        records = f"{self.server} --topic tools-ver --max-messages 1000"
        consume = {protocol: f"VerifiableConsumer {records} --reset-policy earliest --group-id ver-{protocol} --group-protocol {protocol}"
                   for protocol in ("classic", "consumer")}
        yield Step("verifiable-producer", f"VerifiableProducer {records} --throughput -1 --acks -1 --value-prefix 7", '"acked":1000')
        yield Step("verifiable-consumer", consume["classic"], consumed_records(1000))
        yield Step("verifiable-consumer-848", consume["consumer"], consumed_records(1000))
        for protocol, command in consume.items():
            yield Step(f"verifiable-consumer-committed-{protocol}", command, '"offsets_committed".*"success":true', runs=False)

    def group_administration(self) -> Iterator[Step]:
        classic = f"{self.groups} --group ver-classic"
        share_groups = f"consumer.group.ShareGroupCommand {self.server}"
        yield Step("group-list", f"{self.groups} --list", "^ver-classic$", waits=True)
        yield Step("groups-types", f"GroupsCommand {self.server} --list", "ver-consumer +Consumer +consumer")
        yield Step("group-describe", f"{classic} --describe", "tools-ver +0 +1000 +1000 +0 ")
        yield Step("group-state", f"{classic} --describe --state", "ver-classic .*Empty")
        yield Step("group-offsets-all", f"{self.groups} --describe --all-groups", "ver-consumer +tools-ver")
        yield Step("group-reset", f"{classic} --reset-offsets --topic tools-ver:0 --to-offset 250 --execute", "tools-ver +0 +250")
        yield Step("group-lag", f"{classic} --describe", "tools-ver +0 +250 +1000 +750 ")
        yield Step("group-reset-by-time", f"{classic} --reset-offsets --topic tools-ver --to-latest --dry-run", "tools-ver +0 +1000")
        yield Step("group-delete-offsets", f"{classic} --delete-offsets --topic tools-ver", "[Ss]uccessful")
        yield Step("group-delete", f"{self.groups} --delete --group ver-consumer", "was successful")
        yield Step("group-describe-deleted", f"{self.groups} --describe --group ver-consumer", "does not exist|not found")
        yield Step("share-group-list", f"{share_groups} --list", "share-g")
        yield Step("share-group-describe", f"{share_groups} --describe --group share-g --offsets", "tools-perf")

    def transactions(self) -> Iterator[Step]:
        copy = (f"TransactionalMessageCopier --broker-list {self.cluster.address} --transactional-id copier --consumer-group copier-g "
                "--input-topic tools-ver --input-partition 0 --output-topic tools-copy --max-messages 1000 --transaction-size 100 "
                "--enable-random-aborts --group-mode")
        transactions = f"TransactionsCommand {self.server}"
        yield Step("topic-create-copy", self.create("tools-copy", 1), "Created topic")
        yield Step("transactional-copier", copy, '"remaining":0|"consumed":1000')
        yield Step("transactional-copier-output", f"{self.consume} --topic tools-copy --timeout-ms 15000 --isolation-level read_committed",
                   has_lines(1000, VERIFIABLE_VALUE))
        yield Step("transactional-copier-offsets", f"{self.groups} --describe --group copier-g", "tools-ver +0 +1000 ")
        yield Step("transactions-list", f"{transactions} list", "copier")
        yield Step("transactions-describe", f"{transactions} describe --transactional-id copier", "copier.*CompleteCommit|CompleteAbort")
        yield Step("transactions-producers", f"{transactions} describe-producers --topic tools-copy --partition 0", "[0-9]+")
        yield Step("transactions-hanging", f"{transactions} find-hanging --broker-id 1")

    def record_deletion(self) -> Iterator[Step]:
        def up_to(offset: int) -> dict[str, str]:
            return json_file("delete.json", partitions=[{"topic": "tools-ver", "partition": 0, "offset": offset}])

        delete = f"DeleteRecordsCommand {self.server} --offset-json-file delete.json"
        yield Step("delete-records", delete, "low_watermark: 400", files=up_to(400))
        yield Step("delete-records-earliest", f"{self.offsets} --topic tools-ver --time earliest", "^tools-ver:0:400$")
        yield Step("delete-records-out-of-range", delete, "OffsetOutOfRange|out of range|Cannot delete", files=up_to(99_999))

    def reassignment(self) -> Iterator[Step]:
        reassign = f"reassign.ReassignPartitionsCommand {self.server}"
        elect = f"LeaderElectionCommand {self.server} --election-type preferred"
        describe = f"{self.topics} --describe --topic tools-ver"
        plan = json_file("plan.json", partitions=[{"topic": "tools-ver", "partition": 0, "replicas": [3, 1]}])
        yield Step("reassign-generate", f"{reassign} --topics-to-move-json-file topics.json --broker-list 1,2,3 --generate",
                   "Proposed partition reassignment", files=json_file("topics.json", topics=[{"topic": "tools-a"}]))
        yield Step("reassign-execute", f"{reassign} --reassignment-json-file plan.json --execute", "Successfully started", files=plan)
        yield Step("reassign-verify", f"{reassign} --reassignment-json-file plan.json --verify", "is completed", files=plan, waits=True)
        yield Step("reassign-replicas", describe, "Replicas: 3,1", waits=True)
        yield Step("reassign-list", f"{reassign} --list", "No partition reassignments")
        yield Step("elect-preferred", f"{elect} --topic tools-ver --partition 0", "Successfully completed|Valid replica already elected")
        yield Step("elect-preferred-leader", describe, "Leader: 3", waits=True)
        yield Step("elect-all", f"{elect} --all-topic-partitions")
        yield Step("reassigned-content", f"{self.consume} --topic tools-ver --timeout-ms 15000", has_lines(600, VERIFIABLE_VALUE))

    def verification(self) -> Iterator[Step]:
        replicas = f"ReplicaVerificationTool --broker-list {self.cluster.address} --topics-include tools-perf --report-interval-ms 2000"
        compatibility = (f"ClientCompatibilityTest {self.server} --topic tools-compat --num-cluster-nodes {self.cluster.brokers} "
                         "--offsets-for-times-supported true --cluster-id-supported true --expect-record-too-large-exception false "
                         "--create-topics-supported true --describe-acls-supported true --describe-configs-supported true "
                         "--idempotent-producer-supported true")
        yield Step("log-dirs", f"LogDirsCommand {self.server} --describe --topic-list tools-perf",
                   '"partition":"tools-perf-[0-9]".*"size":[1-9]')
        yield Step("replica-verification", replicas, "max lag is 0", stop_when=lambda output: output.count("max lag is") >= 2)
        yield Step("client-compatibility", compatibility, "SUCCESS", setup=self.create("tools-compat", 1))

    def segments(self) -> Iterator[Step]:
        def first_segment(topic: str) -> str:
            return f"{self.cluster.directory}/1/{topic}-0/{0:020}"

        yield Step("dump-log", f"DumpLogSegments --deep-iteration --files {first_segment('tools-perf')}.log", "compresscodec: (zstd|ZSTD)")
        yield Step("dump-log-payload", f"DumpLogSegments --print-data-log --files {first_segment('tools-copy')}.log",
                   has_distinct(1000, r"payload: 7\.[0-9]+"))
        yield Step("dump-index", f"DumpLogSegments --index-sanity-check --files {first_segment('tools-perf')}.index")

    def acls(self) -> Iterator[Step]:
        acls = f"AclCommand {self.server}"
        of_alice = "--allow-principal User:alice --operation Read --operation Write --topic tools-a"
        of_bob = "--deny-principal User:bob --operation All --topic tools- --resource-pattern-type prefixed"
        of_carol = "--allow-principal User:carol --producer --topic tools-a --idempotent"
        yield Step("acl-add", f"{acls} --add {of_alice}", "ALLOW")
        yield Step("acl-list", f"{acls} --list --topic tools-a", "principal=User:alice.*operation=READ", waits=True)
        yield Step("acl-add-prefixed", f"{acls} --add {of_bob}", "PREFIXED")
        yield Step("acl-list-match", f"{acls} --list --topic tools-a --resource-pattern-type match", "User:bob", waits=True)
        yield Step("acl-add-producer", f"{acls} --add {of_carol}", "WRITE")
        yield Step("acl-remove", f"{acls} --remove --force {of_alice}")
        yield Step("acl-removed", f"{acls} --list --topic tools-a", lacks("User:alice"), waits=True)

    def topic_deletion(self) -> Iterator[Step]:
        yield Step("topic-delete", f"{self.topics} --delete --topic tools-a")
        yield Step("topic-deleted", f"{self.topics} --list", lacks("^tools-a$"), waits=True)
        yield Step("topic-delete-unknown", f"{self.topics} --delete --topic no-such-topic", "does not exist", fails=True)
