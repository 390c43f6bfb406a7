// Settings Kafka does not have.
#include "settings_tables.h"

namespace tributary::config {
namespace {

// clang-format off: one row of the table takes few lines
constexpr Setting kRows[] = {
    {.name = "admin.anonymous.remote", .type = kBoolean, .default_value = "false", .reloadable = true, .own = true,
     .listed = false,
     .doc = "Lets other machines use the console and its API routes without authentication, with the role in "
            "`admin.anonymous.role`. This can expose all records to them."},
    {.name = "admin.anonymous.role", .type = kString, .allowed = "none|view|operate", .reloadable = true, .own = true,
     .listed = false,
     .doc = "Role of unauthenticated clients of the admin port. The default is `none` if `admin.users.view`, "
            "`admin.users.operate` or `admin.oidc.issuer` is set, even to an empty value, or if a listener "
            "authenticates its clients, or there is an authorizer. It is `operate` otherwise."},
    {.name = "admin.export.enable", .type = kBoolean, .default_value = "true", .reloadable = true, .own = true,
     .listed = false,
     .doc = "Lets the console and the HTTP API export and download records."},
    {.name = "admin.hosts", .type = kList, .default_value = "", .reloadable = true, .own = true, .listed = false,
     .doc = "Host names at which the admin port accepts commands, in addition to IP addresses, localhost and the "
            "node's own names. `*` allows all names."},
    {.name = "admin.listen", .type = kString, .default_value = "127.0.0.1:9644", .own = true, .listed = false,
     .doc = "Address of the HTTP server for the console, health, metrics and the HTTP API, as host:port. An empty "
            "value disables it."},
    {.name = "schema.registry.listen", .type = kString, .default_value = "", .own = true, .listed = false,
     .doc = "Address of the schema registry's REST API, as host:port; the usual port is 8081. It uses the TLS "
            "settings and the users of the admin port. Set it on all nodes. An empty value disables the registry."},
    {.name = "schema.registry.id.range", .type = kInt, .default_value = "-1", .allowed = "[-1,20]", .own = true,
     .listed = false,
     .doc = "New schemas get IDs above this number times 100 million. Use a different number in each of the clusters "
            "that are connected by links. With -1, they begin above 2.1 billion, at a point that follows from the cluster ID."},
    {.name = "schema.registry.incompatible.error.code", .type = kString, .default_value = "409", .allowed = "409|40901",
     .own = true, .listed = false,
     .doc = "The `error_code` for an incompatible schema. Confluent Schema Registry sends 40901 from version 8.2 on, "
            "but franz-go recognizes only 409. The HTTP status is 409 either way."},
    {.name = "schema.registry.users", .type = kPassword, .reloadable = true, .own = true, .listed = false,
     .doc = "Users who may access the schema registry but not the admin port, as NAME:PASSWORD, separated by spaces "
            "or newlines. Only ACLs restrict them."},
    {.name = "schema.registry.anonymous.role", .type = kString, .allowed = "none|view|operate", .reloadable = true,
     .own = true, .listed = false,
     .doc = "Role of unauthenticated clients of the schema registry, from any machine. The default is the same as on "
            "the admin port, or `none` if `schema.registry.users` is set."},
    {.name = "admin.oidc.ca.file", .type = kString, .default_value = "",
     .reloadable = true, .own = true, .listed = false,
     .doc = "PEM file with the CA certificates for the console's identity provider. By default, the system's CA "
            "certificates are used."},
    {.name = "admin.oidc.client.id", .type = kString, .default_value = "",
     .reloadable = true, .own = true, .listed = false,
     .doc = "The console's client ID at the identity provider."},
    {.name = "admin.oidc.client.secret", .type = kPassword,
     .reloadable = true, .own = true, .listed = false,
     .doc = "The console's client secret at the identity provider. Omit it for a public client."},
    {.name = "admin.oidc.console.url", .type = kString, .default_value = "",
     .reloadable = true, .own = true, .listed = false,
     .doc = "URL at which users open the console. The identity provider redirects them to `auth/callback` under this "
            "URL."},
    {.name = "admin.oidc.cookie.secret", .type = kPassword,
     .reloadable = true, .own = true, .listed = false,
     .doc = "Secret that signs the console's session cookies; by default, the client secret. It must have at least "
            "16 characters and be the same on all nodes. Changing it ends all sessions."},
    {.name = "admin.oidc.issuer", .type = kString,
     .reloadable = true, .own = true, .listed = false,
     .doc = "Issuer URL of an OpenID Connect provider. Setting it enables single sign-on for the console."},
    {.name = "admin.oidc.name.claim", .type = kString, .default_value = "sub",
     .reloadable = true, .own = true, .listed = false,
     .doc = "Claim that contains the user name for the audit log and for ACLs."},
    {.name = "admin.oidc.roles.claim", .type = kString, .default_value = "groups",
     .reloadable = true, .own = true, .listed = false,
     .doc = "Claim that contains the user's groups or roles. Use dots for nested claims."},
    {.name = "admin.oidc.roles.operate", .type = kList, .default_value = "",
     .reloadable = true, .own = true, .listed = false,
     .doc = "Values of `admin.oidc.roles.claim` that grant the role `operate`."},
    {.name = "admin.oidc.roles.view", .type = kList, .default_value = "",
     .reloadable = true, .own = true, .listed = false,
     .doc = "Values of `admin.oidc.roles.claim` that grant the role `view`. `*` grants it to every user whom the "
            "provider authenticates."},
    {.name = "admin.oidc.scopes", .type = kList, .default_value = "profile,email",
     .reloadable = true, .own = true, .listed = false,
     .doc = "Scopes that the console requests in addition to `openid`."},
    {.name = "admin.oidc.session.ms", .type = kLong, .unit = kMilliseconds, .default_value = "28800000",
     .allowed = "[1000,2592000000]",
     .reloadable = true, .own = true, .listed = false,
     .doc = "How long a single sign-on session lasts."},
    {.name = "admin.records.role", .type = kString, .allowed = "view|operate|nobody", .reloadable = true, .own = true,
     .listed = false,
     .doc = "Role that is required to read records on the admin port. ACLs also apply, and a user with the role "
            "`view` needs an ACL that names that user. The default is `view` if the node has an authorizer, and "
            "`operate` otherwise."},
    {.name = "admin.schema.registry.ca.file", .type = kString, .default_value = "", .own = true, .listed = false,
     .doc = "PEM file with the CA certificates for `admin.schema.registry.url`. If empty, the system's CA "
            "certificates are used."},
    {.name = "admin.schema.registry.login", .type = kPassword, .own = true, .listed = false,
     .doc = "Credentials for `admin.schema.registry.url`, as NAME:PASSWORD."},
    {.name = "admin.schema.registry.url", .type = kString, .default_value = "", .own = true, .listed = false,
     .doc = "URL of an external schema registry for the console. If empty, the console uses the cluster's built-in "
            "registry."},
    {.name = "admin.ssl.cipher.suites", .type = kList, .default_value = "", .own = true, .listed = false,
     .doc = "Cipher suites of the admin port; empty means the library's default."},
    {.name = "admin.ssl.enabled.protocols", .type = kList, .default_value = "TLSv1.2,TLSv1.3", .own = true,
     .listed = false,
     .doc = "TLS versions of the admin port."},
    {.name = "admin.ssl.key.password", .type = kPassword, .own = true, .listed = false,
     .doc = "Password of the admin port's private key."},
    {.name = "admin.ssl.keystore.certificate.chain", .type = kPassword, .own = true, .listed = false,
     .doc = "Certificate chain of the admin port in PEM form."},
    {.name = "admin.ssl.keystore.key", .type = kPassword, .own = true, .listed = false,
     .doc = "Private key of the admin port in PEM form."},
    {.name = "admin.ssl.keystore.location", .type = kString, .own = true, .listed = false,
     .doc = "File with the admin port's private key and its certificates. If it is set, the port accepts only HTTPS. "
            "An empty value chooses HTTP."},
    {.name = "admin.ssl.keystore.password", .type = kPassword, .own = true, .listed = false,
     .doc = "Password of the file with the admin port's private key."},
    {.name = "admin.ssl.keystore.type", .type = kString, .default_value = "JKS", .own = true, .listed = false,
     .doc = "Not needed: PEM, PKCS12 and JKS are recognized by their content."},
    {.name = "admin.users.operate", .type = kPassword, .reloadable = true, .own = true, .listed = false,
     .doc = "Users with full access to the admin port, as NAME:PASSWORD, separated by spaces or newlines."},
    {.name = "admin.users.view", .type = kPassword, .reloadable = true, .own = true, .listed = false,
     .doc = "Users who may read metrics and status on the admin port, in the same format as `admin.users.operate`."},
    {.name = "allow_unenforced_acls", .type = kBoolean, .default_value = "false", .own = true,
     .listed = false,
     .doc = "Start without `authorizer.class.name` even if the cluster has ACLs. This node then does not enforce "
            "them."},
    {.name = "balance.mode", .type = kString, .default_value = "spares", .allowed = "spares|heal",
     .scope = kClusterWide, .own = true, .listed = false,
     .doc = "Which brokers take over the replicas of a lost broker. `spares`: only an empty broker in the same rack. "
            "`heal`: an empty broker if there is one, otherwise the other brokers in that rack. A new cluster stores "
            "`heal` as its cluster-wide value, unless the controller's configuration file has this setting."},
    {.name = "broker.reachability.timeout.ms", .type = kLong, .unit = kMilliseconds, .default_value = "60000",
     .allowed = "[0,]", .own = true, .listed = false,
     .doc = "How long a starting broker stays fenced while other brokers cannot connect to its advertised host name. "
            "Set it longer than DNS caches an old address. 0 disables the check."},
    {.name = "broker.silence.timeout.ms", .type = kInt, .unit = kMilliseconds, .default_value = "900",
     .allowed = "[900,]", .own = true, .listed = false,
     .doc = "Tributary's controllers fence a Tributary broker that sends no heartbeat for this long. If the broker "
            "still answers requests, they wait at least 2 s."},
    {.name = "cluster.id", .type = kString, .own = true, .listed = false,
     .doc = "Cluster ID, as 22 base64 characters. By default, one is generated at the first start."},
    {.name = "controller.quorum.size", .type = kInt, .allowed = "[1,]", .own = true, .listed = false,
     .doc = "Number of controllers that the cluster starts with and should keep. The default is the number of "
            "addresses in `controller.quorum.bootstrap.servers`, or 3 if that setting contains a DNS service name."},
    {.name = "telemetry.max.series", .type = kInt, .default_value = "50000", .allowed = "[0,]", .own = true,
     .listed = false,
     .doc = "Maximum number of client metric series that this broker keeps, for all clients together. Additional "
            "series are dropped and counted."},
    {.name = "group.lag.interval.ms", .type = kInt, .unit = kMilliseconds, .default_value = "30000",
     .allowed = "[0,]", .own = true, .listed = false,
     .doc = "How often a group coordinator measures consumer lag for the metrics. 0 disables the measurement."},
    {.name = "group.lag.max.offsets.per.partition", .type = kInt, .default_value = "2000", .allowed = "[1,]",
     .reloadable = true, .own = true, .listed = false,
     .doc = "Maximum number of committed offsets per partition of __consumer_offsets for which lag is measured. "
            "Groups beyond the limit get no lag metrics. Groups with members come first, and each group counts as at "
            "least 10 offsets."},
    {.name = "io.threads", .type = kInt, .default_value = "0", .allowed = "[0,1024]", .own = true,
     .listed = false,
     .doc = "Threads for blocking disk operations. 0 means one per CPU, but at least 8 and at most 16."},
    {.name = "log.dir.reserve.bytes", .type = kLong, .unit = kBytes, .default_value = "33554432", .allowed = "[0,]",
     .own = true, .listed = false,
     .doc = "Disk space that a file in each log directory and in `metadata.log.dir` reserves for use when the disk "
            "is full; at most 1/16 of the disk. Writes are rejected when the free space outside the reserve falls "
            "below this amount."},
    {.name = "log.scrub.max.bytes.per.second", .type = kLong, .unit = kBytesPerSecond,
     .default_value = "4194304", .allowed = "[0,]", .reloadable = true, .own = true, .listed = false,
     .doc = "Rate at which the broker rereads segments to verify their checksums. 0 disables this scrubbing."},
    {.name = "log.truncated.retention.ms", .type = kLong, .unit = kMilliseconds, .default_value = "-1",
     .allowed = "[-1,]", .reloadable = true, .own = true, .listed = false,
     .doc = "How long a replica keeps committed records that it had to truncate, in a directory next to the log. -1 "
            "keeps them until you delete the directory; 0 does not keep them."},
    {.name = "logging.format", .type = kString, .default_value = "text", .allowed = "text|json", .own = true,
     .listed = false,
     .doc = "Format of the log on standard output."},
    {.name = "logging.level", .type = kString, .default_value = "info",
     .allowed = "trace|debug|info|warn|error", .reloadable = true, .own = true, .listed = false,
     .doc = "Minimum severity of log messages."},
    {.name = "lost.broker.replacement.delay.ms", .type = kLong, .unit = kMilliseconds,
     .default_value = "600000", .allowed = "[0,]", .own = true, .listed = false,
     .doc = "How long a broker must be down before other brokers in its rack take over its replicas (see "
            "`balance.mode`) and its place in the controller quorum. 0 disables automatic replacement."},
    {.name = "marathon.env_vars_prefix", .type = kString, .default_value = "", .own = true, .listed = false,
     .doc = "Value of Marathon's `--env_vars_prefix`, the prefix of the HOST and PORT environment variables."},
    {.name = "max.active.groups.per.partition", .type = kInt, .default_value = "20000", .allowed = "[1,]",
     .own = true, .listed = false,
     .doc = "Maximum number of consumer groups with members per partition of __consumer_offsets. Beyond this limit, "
            "consumers cannot join additional groups."},
    {.name = "max.broker.partitions", .type = kInt, .default_value = "0", .allowed = "[0,]", .reloadable = true,
     .own = true, .listed = false,
     .doc = "Maximum number of partitions, beyond which clients cannot create more. 0 derives the limit from the "
            "available memory."},
    {.name = "max.cached.offsets.per.partition", .type = kInt, .default_value = "20000", .allowed = "[1,]",
     .own = true, .listed = false,
     .doc = "Maximum number of offsets of empty groups that are kept in memory, per partition of __consumer_offsets."},
    {.name = "max.decompressed.batch.bytes", .type = kLong, .unit = kBytes, .default_value = "104857600",
     .allowed = "[1048576,]", .own = true, .listed = false,
     .doc = "Maximum size of a producer's batch after decompression. Batches that are already stored, or that a link "
            "copies, may have 512 MiB if that is more."},
    {.name = "max.decompressed.total.bytes", .type = kLong, .unit = kBytes, .default_value = "268435456",
     .allowed = "[1048576,]", .own = true, .listed = false,
     .doc = "Memory for all work on batches that have more than 4 MiB after decompression. Such work waits for this "
            "memory. A batch that needs more is processed alone."},
    {.name = "max.producers.per.partition", .type = kInt, .default_value = "100000", .allowed = "[1,]",
     .own = true, .listed = false,
     .doc = "Maximum number of producers whose state a partition keeps. Beyond this limit, the producer that has "
            "been idle longest is evicted."},
    {.name = "max.requests.in.progress.per.connection", .type = kInt, .default_value = "16",
     .allowed = "[1,10000]", .own = true, .listed = false,
     .doc = "Maximum number of requests of one connection that are processed at a time."},
    {.name = "network.threads", .type = kInt, .default_value = "0", .allowed = "[0,1024]", .own = true,
     .listed = false,
     .doc = "Number of shards. Each shard handles a subset of the connections and partitions on one thread, so this "
            "is also the maximum number of threads that serve them. 0 means one shard per CPU."},
    {.name = "network.threads.sharing", .type = kString, .default_value = "adaptive",
     .allowed = "adaptive|never|random", .own = true, .listed = false,
     .doc = "Whether shards share threads. `adaptive`: shards share a thread while it is not busy, which saves CPU "
            "time. `never`: each shard has its own thread. `random`: shards move between threads constantly; for "
            "tests only."},
    {.name = "rack.discovery", .type = kString, .default_value = "never", .allowed = "never|try|require",
     .own = true, .listed = false,
     .doc = "How to set `broker.rack` if it is not configured: `try` checks the environment, Mesos and the cloud's "
            "metadata service; `require` does the same, but the broker does not start if no rack is found."},
    {.name = "rack.spread.max.bytes.per.second", .type = kLong, .unit = kBytes, .default_value = "52428800",
     .allowed = "[1,]", .scope = kClusterWide, .reloadable = true, .own = true, .listed = false,
     .doc = "Rate limit at which a broker copies replicas that the controller moves to its rack because they had to "
            "share another rack. Records produced to these partitions during the move do not count toward the limit."},
    {.name = "readiness.catch.up.timeout.ms", .type = kLong, .unit = kMilliseconds, .default_value = "300000",
     .allowed = "[0,]", .own = true, .listed = false,
     .doc = "How long after startup `/readyz` waits for the broker's replicas to be in sync."},
    {.name = "reassignment.max.bytes.per.second", .type = kLong, .unit = kBytes, .default_value = "52428800",
     .allowed = "[1,]", .scope = kClusterWide, .reloadable = true, .own = true, .listed = false,
     .doc = "Rate limit at which a broker copies replicas that are reassigned to it. Records produced to these "
            "partitions during the reassignment do not count toward the limit."},
    {.name = "reassignment.max.concurrent.copies", .type = kInt, .default_value = "2", .allowed = "[1,1000]",
     .scope = kClusterWide, .reloadable = true, .own = true, .listed = false,
     .doc = "Maximum number of reassigned replicas that a broker copies at a time. Replicas with less than 64 MiB "
            "left to copy do not count."},
    {.name = "region", .type = kString, .own = true, .listed = false,
     .doc = "Name of the region of this cluster, for logs and metrics."},
    {.name = "safe.shutdown.timeout.ms", .type = kInt, .unit = kMilliseconds, .default_value = "0",
     .allowed = "[0,]", .own = true, .listed = false,
     .doc = "Maximum time that a broker keeps serving after SIGTERM if stopping would make partitions reject writes "
            "or cost the controllers their majority. The broker does not wait if all brokers are stopping."},
    {.name = "silent.leader.notice.enable", .type = kBoolean, .default_value = "true", .reloadable = true,
     .own = true, .listed = false,
     .doc = "When a partition leader's machine becomes unresponsive, make non-idempotent producers refresh their "
            "metadata immediately. See [availability.md](../operate/availability.md#unresponsive-machines)."},
    {.name = "state.dir", .type = kString, .default_value = "", .own = true, .listed = false,
     .doc = "Directory for data that the broker derives from its logs and can rebuild. By default the first of "
            "`log.dirs` with `.state` appended."},
    {.name = "tributary.archive.azure.account", .type = kString, .default_value = "",
     .own = true, .listed = false,
     .doc = "Name of the storage account. By default AZURE_STORAGE_ACCOUNT, or the one in the connection string."},
    {.name = "tributary.archive.azure.ca.file", .type = kString, .default_value = "",
     .own = true, .listed = false,
     .doc = "PEM file with the CA certificates for the object store. By default, the system's CA certificates are "
            "used."},
    {.name = "tributary.archive.azure.container", .type = kString, .default_value = "",
     .own = true, .listed = false,
     .doc = "Container of the archive, if it is in Azure Blob Storage."},
    {.name = "tributary.archive.azure.credentials", .type = kString, .default_value = "secret",
     .allowed = "secret|identity", .own = true, .listed = false,
     .doc = "How brokers authenticate. `secret`: with a connection string, an account key or a shared access "
            "signature from `credentials.file`, or else from AZURE_STORAGE_CONNECTION_STRING, AZURE_STORAGE_KEY or "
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
     .doc = "Path prefix of the archive in the container, such as `kafka/`."},
    {.name = "tributary.archive.cache.bytes", .type = kLong, .unit = kBytes, .default_value = "1073741824",
     .allowed = "[0,]", .own = true, .listed = false,
     .doc = "Disk space in `state.dir` for caching data that consumers read from the archive."},
    {.name = "tributary.archive.gcs.bucket", .type = kString, .default_value = "",
     .own = true, .listed = false,
     .doc = "Bucket of the archive, if it is in Google Cloud Storage."},
    {.name = "tributary.archive.gcs.ca.file", .type = kString, .default_value = "",
     .own = true, .listed = false,
     .doc = "PEM file with the CA certificates for the object store. By default, the system's CA certificates are "
            "used."},
    {.name = "tributary.archive.gcs.credentials", .type = kString, .default_value = "key",
     .allowed = "key|identity|hmac", .own = true, .listed = false,
     .doc = "How brokers authenticate. `key`: with the key of a service account from `credentials.file`, or else "
            "from the file GOOGLE_APPLICATION_CREDENTIALS. `identity`: as the service account of the machine or "
            "Kubernetes workload. `hmac`: with an HMAC key from `credentials.file`, or else from GS_ACCESS_KEY_ID "
            "and GS_SECRET_ACCESS_KEY."},
    {.name = "tributary.archive.gcs.credentials.file", .type = kString, .default_value = "",
     .own = true, .listed = false,
     .doc = "JSON file with the key of a service account, or with an HMAC key. It may be replaced at any time."},
    {.name = "tributary.archive.gcs.endpoint", .type = kString, .default_value = "https://storage.googleapis.com",
     .own = true, .listed = false,
     .doc = "Address of Google Cloud Storage."},
    {.name = "tributary.archive.gcs.kms.key", .type = kString, .default_value = "",
     .own = true, .listed = false,
     .doc = "Name of the key in Cloud KMS that encrypts the objects. By default, the bucket's default key is used."},
    {.name = "tributary.archive.gcs.prefix", .type = kString, .default_value = "",
     .own = true, .listed = false,
     .doc = "Path prefix of the archive in the bucket, such as `kafka/`."},
    {.name = "tributary.archive.hourly.codec", .type = kString, .default_value = "snappy",
     .allowed = "uncompressed|deflate|snappy|zstandard", .own = true, .listed = false,
     .doc = "Compression of the hourly files."},
    {.name = "tributary.archive.hourly.format", .type = kString, .default_value = "avro", .allowed = "avro|parquet",
     .own = true, .listed = false,
     .doc = "Format of the hourly files."},
    {.name = "tributary.archive.hourly.hdfs.ca.file", .type = kString, .default_value = "", .own = true, .listed = false,
     .doc = "PEM file with the CA certificates for HDFS. By default, the system's CA certificates are used."},
    {.name = "tributary.archive.hourly.hdfs.kerberos", .type = kBoolean, .default_value = "false", .own = true,
     .listed = false,
     .doc = "Authenticate to HDFS with Kerberos, using the ticket cache in KRB5CCNAME or the keytab in "
            "KRB5_CLIENT_KTNAME."},
    {.name = "tributary.archive.hourly.hdfs.token.file", .type = kString, .default_value = "", .own = true,
     .listed = false,
     .doc = "File with a delegation token for HDFS, the `urlString` that GETDELEGATIONTOKEN returns. It may be replaced "
            "at any time."},
    {.name = "tributary.archive.hourly.hdfs.urls", .type = kList, .default_value = "", .own = true, .listed = false,
     .doc = "HTTP addresses of the HDFS NameNodes, such as http://namenode1:9870. If set, hourly files are written "
            "to HDFS instead of the archive's bucket."},
    {.name = "tributary.archive.hourly.hdfs.user", .type = kString, .default_value = "", .own = true, .listed = false,
     .doc = "User who writes the files, if HDFS does not use Kerberos."},
    {.name = "tributary.archive.hourly.layout", .type = kString, .default_value = "camus", .allowed = "camus|hive",
     .own = true, .listed = false,
     .doc = "Directory layout of the hourly files: `camus` is TOPIC/hourly/YYYY/MM/dd/HH, `hive` is "
            "TOPIC/dt=YYYY-MM-dd/hr=HH."},
    {.name = "tributary.archive.hourly.prefix", .type = kString, .default_value = "", .own = true, .listed = false,
     .doc = "Path prefix of the hourly files. By default `hourly/CLUSTER-ID/`."},
    {.name = "tributary.archive.hourly.registered.schemas", .type = kBoolean, .default_value = "true", .own = true,
     .listed = false,
     .doc = "If the schema registry is enabled, write values that have a schema ID as typed fields in the hourly "
            "files."},
    {.name = "tributary.archive.hourly.schema.dir", .type = kString, .default_value = "", .own = true, .listed = false,
     .doc = "Directory with Avro schemas. If it contains TOPIC.avsc, the JSON values of that topic are written as "
            "typed fields."},
    {.name = "tributary.archive.hourly.stable.columns", .type = kList, .default_value = "", .allowed = "@patterns",
     .own = true, .listed = false,
     .doc = "Topics with older hourly files that should switch to stable columns, as regular expressions. Their "
            "column types change once. New topics always use stable columns."},
    {.name = "tributary.archive.hourly.threads", .type = kInt, .default_value = "4", .allowed = "[1,100]", .own = true,
     .listed = false,
     .doc = "Number of partitions whose hourly files are written at a time. Each uses up to 200 MB of memory under "
            "heavy load."},
    {.name = "tributary.archive.hourly.time.zone", .type = kString, .default_value = "UTC", .own = true,
     .listed = false,
     .doc = "Time zone that defines the hours of the hourly files, such as Europe/Berlin."},
    {.name = "tributary.archive.hourly.topics", .type = kList, .default_value = "", .allowed = "@patterns",
     .scope = kClusterWide, .reloadable = true, .own = true, .listed = false,
     .doc = "Topics to export as hourly files, which group the records by hour for batch processing. Each entry is a "
            "regular expression that must match the whole name. These topics are also archived."},
    {.name = "tributary.archive.interval.ms", .type = kLong, .unit = kMilliseconds, .default_value = "300000",
     .allowed = "[100,]", .reloadable = true, .own = true, .listed = false,
     .doc = "Maximum time that a record waits before it is uploaded to the archive."},
    {.name = "tributary.archive.max.waiting.bytes", .type = kLong, .unit = kBytes, .default_value = "-1",
     .allowed = "[-1,]", .reloadable = true, .own = true, .listed = false,
     .doc = "Maximum bytes per partition of a topic with `remote.storage.enable` that are kept for upload while the "
            "archive is unavailable. Beyond this limit, local retention deletes the oldest records, and they are "
            "lost. -1 means no limit: nothing is deleted before it is archived."},
    {.name = "tributary.archive.retention.ms", .type = kLong, .unit = kMilliseconds, .default_value = "-1",
     .allowed = "[-1,]", .own = true, .listed = false,
     .doc = "How long the archive keeps records, based on their timestamps; at least as long as the topic's "
            "`retention.ms`. Compacted topics are kept in full. -1 means forever."},
    {.name = "tributary.archive.s3.bucket", .type = kString, .default_value = "", .own = true, .listed = false,
     .doc = "Bucket of the archive, if it is in an S3-compatible object store."},
    {.name = "tributary.archive.s3.ca.file", .type = kString, .default_value = "", .own = true, .listed = false,
     .doc = "PEM file with the CA certificates for the object store. By default, the system's CA certificates are "
            "used."},
    {.name = "tributary.archive.s3.checksum", .type = kString, .default_value = "auto",
     .allowed = "auto|crc32c|md5|none", .own = true, .listed = false,
     .doc = "Checksum with which the store verifies uploads. `auto`: CRC32C, or MD5 if the store rejects CRC32C."},
    {.name = "tributary.archive.s3.credentials", .type = kString, .default_value = "environment",
     .allowed = "environment|role", .own = true, .listed = false,
     .doc = "Source of the credentials for the bucket. `environment`: AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, "
            "or the profile of the AWS tools. `role`: the role of the machine, of the container or of the Kubernetes "
            "service account."},
    {.name = "tributary.archive.s3.encryption", .type = kString, .default_value = "", .allowed = "|AES256|aws:kms",
     .own = true, .listed = false,
     .doc = "Server-side encryption to request. By default, the bucket's configuration applies."},
    {.name = "tributary.archive.s3.endpoint", .type = kString, .default_value = "", .own = true, .listed = false,
     .doc = "Address of the object store, such as https://s3.example:9000. The default is the AWS endpoint of the "
            "region."},
    {.name = "tributary.archive.s3.expected.owner", .type = kString, .default_value = "", .own = true, .listed = false,
     .doc = "ID of the AWS account that owns the bucket. AWS then rejects all requests if the bucket belongs to "
            "another account. Other stores may ignore it."},
    {.name = "tributary.archive.s3.kms.key", .type = kString, .default_value = "", .own = true, .listed = false,
     .doc = "ID of the key for `aws:kms`. By default, the bucket's default key is used."},
    {.name = "tributary.archive.s3.path.style", .type = kBoolean, .default_value = "false", .own = true, .listed = false,
     .doc = "Use path-style URLs, with the bucket name in the path instead of the host name. Most stores other than "
            "AWS require this."},
    {.name = "tributary.archive.s3.payload.signing.enabled", .type = kBoolean, .default_value = "true", .own = true,
     .listed = false,
     .doc = "With an http:// endpoint, sign the content of each upload. `false` saves a third of the CPU time of "
            "archiving, but then only a CRC protects the content in transit. It has no effect with https://."},
    {.name = "tributary.archive.s3.prefix", .type = kString, .default_value = "", .own = true, .listed = false,
     .doc = "Prefix of all object keys, such as `kafka/`. No slash is added."},
    {.name = "tributary.archive.s3.region", .type = kString, .default_value = "us-east-1", .own = true, .listed = false,
     .doc = "Region of the bucket. If it is not set, brokers try the region configured for the AWS tools, or else "
            "the default, and switch to the region that the store reports."},
    {.name = "tributary.archive.topics", .type = kList,      .default_value = "", .allowed = "@patterns", .scope = kClusterWide,
     .reloadable = true, .own = true, .listed = false,
     .doc = "Topics to copy to the archive in the object store, as regular expressions that match the whole name. "
            "Group offsets and schemas are then archived too."},
    {.name = "tributary.credentials.NAME.hosts", .type = kList, .reloadable = true,
     .own = true, .listed = false,
     .doc = "Brokers to which a link may send these credentials: host names, `*.DOMAIN`, IP addresses or networks."},
    {.name = "tributary.credentials.NAME.sasl.mechanism", .type = kString, .reloadable = true,
     .own = true, .listed = false,
     .doc = "SASL mechanism of these credentials. The other `sasl.*` and `ssl.*` client settings work too."},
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
    {.name = "tributary.table.catalog.ca.file", .type = kString, .default_value = "", .own = true, .listed = false,
     .doc = "PEM file with the authorities of the outside catalog and its token endpoint. By default, the system's."},
    {.name = "tributary.table.catalog.client.id", .type = kString, .default_value = "", .own = true, .listed = false,
     .doc = "OAuth 2.0 client with which the brokers get tokens for the outside catalog."},
    {.name = "tributary.table.catalog.client.secret", .type = kPassword, .default_value = "", .own = true, .listed = false,
     .doc = "Secret of that client."},
    {.name = "tributary.table.catalog.namespace", .type = kString, .default_value = "topics", .own = true, .listed = false,
     .doc = "Namespace of the tables in the outside catalog. Dots separate its levels."},
    {.name = "tributary.table.catalog.scope", .type = kString, .default_value = "catalog", .own = true, .listed = false,
     .doc = "OAuth 2.0 scope of the tokens for the outside catalog."},
    {.name = "tributary.table.catalog.token", .type = kPassword, .default_value = "", .own = true, .listed = false,
     .doc = "Bearer token for the outside catalog, instead of an OAuth 2.0 client."},
    {.name = "tributary.table.catalog.token.url", .type = kString, .default_value = "", .own = true, .listed = false,
     .doc = "OAuth 2.0 token endpoint. By default, `/v1/oauth/tokens` of the outside catalog."},
    {.name = "tributary.table.catalog.url", .type = kString, .default_value = "", .own = true, .listed = false,
     .doc = "URL of an outside Iceberg REST catalog, without `/v1`. All tables are published there too."},
    {.name = "tributary.table.catalog.warehouse", .type = kString, .default_value = "", .own = true, .listed = false,
     .doc = "Warehouse to ask the outside catalog for."},
    {.name = "tributary.table.snapshot.retention.ms", .type = kLong, .unit = kMilliseconds, .default_value = "3600000",
     .allowed = "[1000,31536000000]", .own = true, .listed = false,
     .doc = "How long the files of an Iceberg table's snapshot are kept after it has been replaced. It must exceed the "
            "longest query."},
    {.name = "tributary.table.threads", .type = kInt, .default_value = "2", .allowed = "[1,100]", .own = true,
     .listed = false,
     .doc = "Number of Iceberg tables that this broker writes at a time."},
    {.name = "tributary.link.NAME", .type = kString, .scope = kClusterWide, .reloadable = true, .own = true,
     .listed = false,
     .doc = "A link that copies topics from another cluster, as JSON. In YAML, use the map `links`."},
};
// clang-format on

}  // namespace

std::span<const Setting> own_settings() { return kRows; }

}  // namespace tributary::config
