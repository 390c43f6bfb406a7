// Settings Kafka does not have.
#include "settings_tables.h"

namespace tributary::config {
namespace {

using enum ValueType;
using enum Unit;
using enum Scope;

// clang-format off: one row of the table takes few lines
constexpr Setting kRows[] = {
    {.name = "admin.listen", .type = kString, .default_value = "127.0.0.1:9644", .own = true, .listed = false,
     .doc = "Address of the HTTP server for health, metrics and the commands for operators, as host:port. It has no "
            "authentication. An empty value disables it."},
    {.name = "allow_unenforced_acls", .type = kBoolean, .default_value = "false", .own = true,
     .listed = false,
     .doc = "Start even if the cluster has ACLs, which this broker does not enforce."},
    {.name = "allow_unserved_transactions", .type = kBoolean, .default_value = "false", .own = true,
     .listed = false,
     .doc = "Join a cluster with transactional ids, although this broker does not support transactions."},
    {.name = "broker.silence.timeout.ms", .type = kInt, .unit = kMilliseconds, .default_value = "900",
     .allowed = "[900,]", .own = true, .listed = false,
     .doc = "Tributary's controllers fence a Tributary broker that sends no heartbeat for this long. A broker that still "
            "answers requests has at least 2 s."},
    {.name = "cluster.id", .type = kString, .own = true, .listed = false,
     .doc = "Id of the cluster, 22 characters of base64. By default the first start creates one."},
    {.name = "controller.quorum.size", .type = kInt, .allowed = "[1,]", .own = true, .listed = false,
     .doc = "Number of controllers that the cluster begins with and should have. By default the number of addresses in "
            "`controller.quorum.bootstrap.servers`, or 3 if it has the name of a DNS service."},
    {.name = "io.threads", .type = kInt, .default_value = "0", .allowed = "[0,1024]", .own = true,
     .listed = false,
     .doc = "Threads for blocking disk operations; 0 derives the number from the CPUs."},
    {.name = "log.dir.reserve.bytes", .type = kLong, .unit = kBytes, .default_value = "33554432", .allowed = "[0,]",
     .own = true, .listed = false,
     .doc = "Space that a file in each log directory and in `metadata.log.dir` holds for the day when the disk is full; "
            "at most a sixteenth of the disk. Records are refused when less than this is free beside it."},
    {.name = "log.scrub.max.bytes.per.second", .type = kLong, .unit = kBytesPerSecond,
     .default_value = "4194304", .allowed = "[0,]", .reloadable = true, .own = true, .listed = false,
     .doc = "Rate at which segments are read again to check their checksums. 0: never."},
    {.name = "log.truncated.retention.ms", .type = kLong, .unit = kMilliseconds, .default_value = "604800000",
     .allowed = "[-1,]", .reloadable = true, .own = true, .listed = false,
     .doc = "How long a replica keeps committed records that it had to truncate, in a folder beside the log. "
            "-1: until you delete the folder; 0: it keeps none."},
    {.name = "logging.format", .type = kString, .default_value = "text", .allowed = "text|json", .own = true,
     .listed = false,
     .doc = "Format of the log on standard output."},
    {.name = "logging.level", .type = kString, .default_value = "info",
     .allowed = "trace|debug|info|warn|error", .reloadable = true, .own = true, .listed = false,
     .doc = "Minimum severity of log messages."},
    {.name = "lost.broker.replacement.delay.ms", .type = kLong, .unit = kMilliseconds,
     .default_value = "600000", .allowed = "[0,]", .own = true, .listed = false,
     .doc = "When a broker has been gone for this long, a new broker without replicas in the same rack takes over "
            "its replicas, and its place among the controllers. 0: never."},
    {.name = "marathon.env_vars_prefix", .type = kString, .default_value = "", .own = true, .listed = false,
     .doc = "Value of Marathon's `--env_vars_prefix`, with which HOST and PORT begin in the environment."},
    {.name = "max.active.groups.per.partition", .type = kInt, .default_value = "20000", .allowed = "[1,]",
     .own = true, .listed = false,
     .doc = "Maximum number of consumer groups with members per partition of __consumer_offsets. Further groups "
            "cannot get members."},
    {.name = "max.broker.partitions", .type = kInt, .default_value = "0", .allowed = "[0,]", .reloadable = true,
     .own = true, .listed = false,
     .doc = "Maximum number of partitions, beyond which clients cannot create more; 0 derives it from the memory."},
    {.name = "max.cached.offsets.per.partition", .type = kInt, .default_value = "20000", .allowed = "[1,]",
     .own = true, .listed = false,
     .doc = "Offsets of groups without members that are kept in memory per partition of __consumer_offsets."},
    {.name = "max.decompressed.batch.bytes", .type = kLong, .unit = kBytes, .default_value = "536870912",
     .allowed = "[1048576,]", .own = true, .listed = false,
     .doc = "Maximum size of a batch after decompression."},
    {.name = "max.producers.per.partition", .type = kInt, .default_value = "100000", .allowed = "[1,]",
     .own = true, .listed = false,
     .doc = "Maximum number of producers that a partition remembers. Beyond it, the one that was idle longest is "
            "forgotten."},
    {.name = "max.requests.in.progress.per.connection", .type = kInt, .default_value = "16",
     .allowed = "[1,10000]", .own = true, .listed = false,
     .doc = "Maximum number of requests of one connection that are processed at a time."},
    {.name = "network.threads", .type = kInt, .default_value = "0", .allowed = "[0,1024]", .own = true,
     .listed = false,
     .doc = "Threads that serve connections and partitions; 0 uses all CPUs but one."},
    {.name = "rack.discovery", .type = kString, .default_value = "never", .allowed = "never|try|require",
     .own = true, .listed = false,
     .doc = "How to set `broker.rack` if it is not configured: `try` asks the environment, Mesos and the cloud; "
            "`require` does the same and refuses to start without a result."},
    {.name = "rack.spread.max.bytes.per.second", .type = kLong, .unit = kBytes, .default_value = "52428800",
     .allowed = "[1,]", .scope = kClusterWide, .reloadable = true, .own = true, .listed = false,
     .doc = "How fast a broker copies the replicas that the controller moves to its rack, because they had to share "
            "another one. It must be higher than the rate at which these partitions are written."},
    {.name = "region", .type = kString, .own = true, .listed = false,
     .doc = "Name of the region of this cluster, for logs and metrics."},
    {.name = "state.dir", .type = kString, .default_value = "", .own = true, .listed = false,
     .doc = "Directory for data that the broker derives from its logs and can rebuild. By default the first of "
            "`log.dirs` with `.state` appended."},
    {.name = "tributary.archive.azure.account", .type = kString, .default_value = "",
     .own = true, .listed = false,
     .doc = "Name of the storage account. By default AZURE_STORAGE_ACCOUNT, or the one in the connection string."},
    {.name = "tributary.archive.azure.ca.file", .type = kString, .default_value = "",
     .own = true, .listed = false,
     .doc = "PEM file with the authorities that may sign the certificate of the object store. By default the "
            "system's."},
    {.name = "tributary.archive.azure.container", .type = kString, .default_value = "",
     .own = true, .listed = false,
     .doc = "Container of the archive, if it is in Azure Blob Storage."},
    {.name = "tributary.archive.azure.credentials", .type = kString, .default_value = "secret",
     .allowed = "secret|identity", .own = true, .listed = false,
     .doc = "How brokers log in. `secret`: with a connection string, an account key or a shared access signature from "
            "`credentials.file`, or else from AZURE_STORAGE_CONNECTION_STRING, AZURE_STORAGE_KEY or "
            "AZURE_STORAGE_SAS_TOKEN. `identity`: as a workload identity, a service principal or a managed identity."},
    {.name = "tributary.archive.azure.credentials.file", .type = kString, .default_value = "",
     .own = true, .listed = false,
     .doc = "File with a connection string, an account key or a shared access signature. It may be replaced at any "
            "time."},
    {.name = "tributary.archive.azure.endpoint", .type = kString, .default_value = "",
     .own = true, .listed = false,
     .doc = "Address of the storage account. By default the one in the connection string, or "
            "https://ACCOUNT.blob.core.windows.net."},
    {.name = "tributary.archive.azure.prefix", .type = kString, .default_value = "",
     .own = true, .listed = false,
     .doc = "Folder of the archive in the container, such as `kafka/`."},
    {.name = "tributary.archive.cache.bytes", .type = kLong, .unit = kBytes, .default_value = "1073741824",
     .allowed = "[0,]", .own = true, .listed = false,
     .doc = "Disk space in `state.dir` for what consumers read from the archive."},
    {.name = "tributary.archive.gcs.bucket", .type = kString, .default_value = "",
     .own = true, .listed = false,
     .doc = "Bucket of the archive, if it is in Google Cloud Storage."},
    {.name = "tributary.archive.gcs.ca.file", .type = kString, .default_value = "",
     .own = true, .listed = false,
     .doc = "PEM file with the authorities that may sign the certificate of the object store. By default the "
            "system's."},
    {.name = "tributary.archive.gcs.credentials", .type = kString, .default_value = "key",
     .allowed = "key|identity|hmac", .own = true, .listed = false,
     .doc = "How brokers log in. `key`: with the key of a service account from `credentials.file`, or else from the "
            "file GOOGLE_APPLICATION_CREDENTIALS. `identity`: as the service account of the machine or Kubernetes "
            "workload. `hmac`: with an HMAC key from `credentials.file`, or else from GS_ACCESS_KEY_ID and "
            "GS_SECRET_ACCESS_KEY."},
    {.name = "tributary.archive.gcs.credentials.file", .type = kString, .default_value = "",
     .own = true, .listed = false,
     .doc = "JSON file with the key of a service account, or with an HMAC key. It may be replaced at any time."},
    {.name = "tributary.archive.gcs.endpoint", .type = kString, .default_value = "https://storage.googleapis.com",
     .own = true, .listed = false,
     .doc = "Address of Google Cloud Storage."},
    {.name = "tributary.archive.gcs.kms.key", .type = kString, .default_value = "",
     .own = true, .listed = false,
     .doc = "Name of the key in Cloud KMS that encrypts the objects. By default the bucket's."},
    {.name = "tributary.archive.gcs.prefix", .type = kString, .default_value = "",
     .own = true, .listed = false,
     .doc = "Folder of the archive in the bucket, such as `kafka/`."},
    {.name = "tributary.archive.hourly.codec", .type = kString, .default_value = "snappy",
     .allowed = "uncompressed|deflate|snappy|zstandard", .own = true, .listed = false,
     .doc = "Compression of the hourly files."},
    {.name = "tributary.archive.hourly.format", .type = kString, .default_value = "avro", .allowed = "avro|parquet",
     .own = true, .listed = false,
     .doc = "Format of the hourly files."},
    {.name = "tributary.archive.hourly.hdfs.ca.file", .type = kString, .default_value = "", .own = true, .listed = false,
     .doc = "PEM file with the authorities that may sign the certificates of HDFS. By default the system's."},
    {.name = "tributary.archive.hourly.hdfs.kerberos", .type = kBoolean, .default_value = "false", .own = true,
     .listed = false,
     .doc = "Log in to HDFS with Kerberos, by the ticket that KRB5CCNAME names or the keytab that KRB5_CLIENT_KTNAME "
            "names."},
    {.name = "tributary.archive.hourly.hdfs.token.file", .type = kString, .default_value = "", .own = true,
     .listed = false,
     .doc = "File with a delegation token for HDFS, the `urlString` that GETDELEGATIONTOKEN returns. It may be replaced "
            "at any time."},
    {.name = "tributary.archive.hourly.hdfs.urls", .type = kList, .default_value = "", .own = true, .listed = false,
     .doc = "Web addresses of HDFS name nodes, such as http://namenode1:9870. Hourly files then go there instead of the "
            "archive's bucket."},
    {.name = "tributary.archive.hourly.hdfs.user", .type = kString, .default_value = "", .own = true, .listed = false,
     .doc = "User who writes the files, if HDFS does not use Kerberos."},
    {.name = "tributary.archive.hourly.layout", .type = kString, .default_value = "camus", .allowed = "camus|hive",
     .own = true, .listed = false,
     .doc = "Folders of the hourly files: `camus` is TOPIC/hourly/YYYY/MM/dd/HH, `hive` is TOPIC/dt=YYYY-MM-dd/hr=HH."},
    {.name = "tributary.archive.hourly.prefix", .type = kString, .default_value = "", .own = true, .listed = false,
     .doc = "What the names of hourly files begin with. By default `hourly/CLUSTER-ID/`."},
    {.name = "tributary.archive.hourly.schema.dir", .type = kString, .default_value = "", .own = true, .listed = false,
     .doc = "Directory with Avro schemas. The JSON values of a topic with a file TOPIC.avsc become typed fields."},
    {.name = "tributary.archive.hourly.threads", .type = kInt, .default_value = "4", .allowed = "[1,100]", .own = true,
     .listed = false,
     .doc = "Number of partitions whose hourly files are written at a time. Each takes up to 200 MB of memory while much "
            "is written."},
    {.name = "tributary.archive.hourly.time.zone", .type = kString, .default_value = "UTC", .own = true,
     .listed = false,
     .doc = "Time zone whose hours count, such as Europe/Berlin."},
    {.name = "tributary.archive.hourly.topics", .type = kList, .default_value = "", .allowed = "@patterns",
     .scope = kClusterWide, .reloadable = true, .own = true, .listed = false,
     .doc = "Topics of which hourly files are made, as regular expressions that match the whole name. They are "
            "archived, too."},
    {.name = "tributary.archive.interval.ms", .type = kLong, .unit = kMilliseconds, .default_value = "300000",
     .allowed = "[100,]", .reloadable = true, .own = true, .listed = false,
     .doc = "A record waits at most this long until it is sent to the archive."},
    {.name = "tributary.archive.max.waiting.bytes", .type = kLong, .unit = kBytes, .default_value = "-1",
     .allowed = "[-1,]", .reloadable = true, .own = true, .listed = false,
     .doc = "How many bytes of a partition with `remote.storage.enable` may wait for an archive that does not answer. "
            "Beyond that, local retention deletes the oldest and they are lost. -1: no limit; nothing is deleted before it is "
            "archived."},
    {.name = "tributary.archive.retention.ms", .type = kLong, .unit = kMilliseconds, .default_value = "-1",
     .allowed = "[-1,]", .own = true, .listed = false,
     .doc = "How long the archive keeps records, by their timestamps, but never shorter than the topic's `retention.ms`. "
            "Compacted topics are kept whole. -1: for ever."},
    {.name = "tributary.archive.s3.bucket", .type = kString, .default_value = "", .own = true, .listed = false,
     .doc = "Bucket of the archive, if it is in a store with the S3 API."},
    {.name = "tributary.archive.s3.ca.file", .type = kString, .default_value = "", .own = true, .listed = false,
     .doc = "PEM file with the authorities that may sign the certificate of the object store. By default the system's."},
    {.name = "tributary.archive.s3.checksum", .type = kString, .default_value = "auto",
     .allowed = "auto|crc32c|md5|none", .own = true, .listed = false,
     .doc = "Checksum with which the store verifies uploads. `auto`: CRC32C, and MD5 if the store refuses that."},
    {.name = "tributary.archive.s3.credentials", .type = kString, .default_value = "environment",
     .allowed = "environment|role", .own = true, .listed = false,
     .doc = "Where the keys for the bucket come from. `environment`: AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or the "
            "profile of the AWS tools. `role`: the role of the machine, of the container or of the "
            "Kubernetes service account."},
    {.name = "tributary.archive.s3.encryption", .type = kString, .default_value = "", .allowed = "|AES256|aws:kms",
     .own = true, .listed = false,
     .doc = "Encryption that the store is asked for. By default what the bucket is configured for."},
    {.name = "tributary.archive.s3.endpoint", .type = kString, .default_value = "", .own = true, .listed = false,
     .doc = "Address of the object store, such as https://s3.example:9000. By default the one of AWS in the region."},
    {.name = "tributary.archive.s3.expected.owner", .type = kString, .default_value = "", .own = true, .listed = false,
     .doc = "Id of the AWS account that owns the bucket. AWS then refuses all requests if the bucket belongs to another "
            "account. Other stores may ignore it."},
    {.name = "tributary.archive.s3.kms.key", .type = kString, .default_value = "", .own = true, .listed = false,
     .doc = "Id of the key for `aws:kms`. By default the bucket's."},
    {.name = "tributary.archive.s3.path.style", .type = kBoolean, .default_value = "false", .own = true, .listed = false,
     .doc = "Put the bucket's name into the path instead of the host name, as most stores other than AWS need it."},
    {.name = "tributary.archive.s3.payload.signing.enabled", .type = kBoolean, .default_value = "true", .own = true,
     .listed = false,
     .doc = "With an http:// endpoint, sign the content of each upload. `false` saves a third of the CPU time of "
            "archiving, but then only a CRC protects the content in transit. It has no effect with https://."},
    {.name = "tributary.archive.s3.prefix", .type = kString, .default_value = "", .own = true, .listed = false,
     .doc = "What the names of all objects begin with, such as `kafka/`. No slash is added."},
    {.name = "tributary.archive.s3.region", .type = kString, .default_value = "us-east-1", .own = true, .listed = false,
     .doc = "Region of the bucket. If it is not set, brokers try that of the AWS tools or else the default, and "
            "change to the region that the store names."},
    {.name = "tributary.archive.topics", .type = kList,      .default_value = "", .allowed = "@patterns", .scope = kClusterWide,
     .reloadable = true, .own = true, .listed = false,
     .doc = "Topics that are archived, as regular expressions that match the whole name."},
    {.name = "tributary.credentials.NAME.hosts", .type = kList, .reloadable = true,
     .own = true, .listed = false,
     .doc = "The brokers that a link may show these credentials to: names, `*.DOMAIN`, addresses or networks."},
    {.name = "tributary.credentials.NAME.sasl.mechanism", .type = kString, .reloadable = true,
     .own = true, .listed = false,
     .doc = "SASL mechanism of these credentials. The other `sasl.*` and `ssl.*` keys of clients work too."},
    {.name = "tributary.credentials.NAME.sasl.password", .type = kPassword, .reloadable = true,
     .own = true, .listed = false,
     .doc = "Password for PLAIN or SCRAM, instead of `sasl.jaas.config`."},
    {.name = "tributary.credentials.NAME.sasl.username", .type = kString, .reloadable = true,
     .own = true, .listed = false,
     .doc = "User for PLAIN or SCRAM, instead of `sasl.jaas.config`."},
    {.name = "tributary.credentials.NAME.security.protocol", .type = kString, .reloadable = true,
     .own = true, .listed = false,
     .doc = "SSL, SASL_SSL or SASL_PLAINTEXT."},
    {.name = "tributary.source.hosts", .type = kList, .default_value = "", .reloadable = true, .own = true,
     .listed = false,
     .doc = "The brokers that links without credentials may connect to; empty means all."},
    {.name = "tributary.link.NAME", .type = kString, .scope = kClusterWide, .reloadable = true, .own = true,
     .listed = false,
     .doc = "A link that copies topics from another cluster, as JSON. In YAML, use the map `links`."},
};
// clang-format on

}  // namespace

std::span<const Setting> own_settings() { return kRows; }

}  // namespace tributary::config
