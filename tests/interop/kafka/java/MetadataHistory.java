import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.DelegationTokenNotFoundException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * A history with every kind of metadata record that an admin can cause: what is made, changed, and removed again.
 *
 *   MetadataHistory BOOTSTRAP SASL_BOOTSTRAP N BROKER BROKER      the two brokers get the replicas; N tells apart what several runs make
 *
 * Access control and tokens go over SASL_BOOTSTRAP, which only Apache Kafka's brokers listen on (user admin, password secret): ours do
 * not take them, and an admin client asks any broker that it knows. "-" stands for our controllers, which refuse these two, and also
 * configs of groups.
 */
public class MetadataHistory {
    static Admin admin;
    static Admin kafka;
    static String n;
    static List<Integer> brokers;

    static NewTopic topic(String name, int partitions, Map<String, String> configs) {
        Map<Integer, List<Integer>> replicas = new HashMap<>();
        for (int i = 0; i < partitions; ++i) replicas.put(i, i % 2 == 0 ? brokers : List.of(brokers.get(1), brokers.get(0)));
        return new NewTopic(name + n, replicas).configs(configs);
    }

    static void topics() throws Exception {
        admin.createTopics(List.of(topic("kept-", 5, Map.of("retention.ms", "1000000", "cleanup.policy", "compact,delete")), topic("grown-", 1, Map.of()),
            topic("removed-", 3, Map.of("segment.ms", "70000")), topic("made-again-", 2, Map.of("retention.bytes", "1")))).all().get();
        admin.createPartitions(Map.of("grown-" + n, NewPartitions.increaseTo(3, List.of(brokers, brokers)))).all().get();
        admin.deleteTopics(List.of("removed-" + n, "made-again-" + n)).all().get();
        admin.createTopics(List.of(topic("made-again-", 1, Map.of("min.insync.replicas", "2")))).all().get();
    }

    static void replicas() throws Exception {
        TopicPartition first = new TopicPartition("kept-" + n, 0), second = new TopicPartition("kept-" + n, 1);
        admin.alterPartitionReassignments(Map.of(first, Optional.of(new NewPartitionReassignment(List.of(brokers.get(1)))), second,
            Optional.of(new NewPartitionReassignment(List.of(brokers.get(0), brokers.get(1)))))).all().get();
        while (!admin.listPartitionReassignments().reassignments().get().isEmpty()) Thread.sleep(100);
        admin.electLeaders(ElectionType.PREFERRED, java.util.Set.of(second)).partitions().get();
    }

    static void config(ConfigResource.Type type, String name, OpType op, String... entries) throws Exception {
        List<AlterConfigOp> operations = new ArrayList<>();
        for (int i = 0; i < entries.length; i += 2) operations.add(new AlterConfigOp(new ConfigEntry(entries[i], entries[i + 1]), op));
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(type, name), operations)).all().get();
    }

    static void configs() throws Exception {
        config(ConfigResource.Type.TOPIC, "kept-" + n, OpType.SET, "segment.bytes", "2000000", "min.insync.replicas", "2");
        config(ConfigResource.Type.TOPIC, "kept-" + n, OpType.APPEND, "leader.replication.throttled.replicas", "0:1");
        config(ConfigResource.Type.TOPIC, "kept-" + n, OpType.DELETE, "retention.ms", "");
        config(ConfigResource.Type.BROKER, "", OpType.SET, "log.cleaner.threads", "2", "log.retention.ms", "9" + n + "0000000");
        config(ConfigResource.Type.BROKER, "1", OpType.SET, "log.segment.bytes", "3000000", "tributary.note", "ours " + n);
        config(ConfigResource.Type.BROKER, "1", OpType.DELETE, "log.segment.bytes", "");
        config(ConfigResource.Type.CLIENT_METRICS, "metrics-" + n, OpType.SET, "interval.ms", "60000", "metrics", "org.apache.kafka.consumer.");
    }

    static ClientQuotaAlteration quota(Double value, String... entity) {
        Map<String, String> entries = new HashMap<>();
        for (int i = 0; i < entity.length; i += 2) entries.put(entity[i], entity[i + 1]);
        String key = entries.containsKey("ip") ? "connection_creation_rate" : "producer_byte_rate";
        return new ClientQuotaAlteration(new ClientQuotaEntity(entries), List.of(new ClientQuotaAlteration.Op(key, value)));
    }

    static void quotas() throws Exception {
        admin.alterClientQuotas(List.of(quota(1000.0, "user", "u" + n), quota(2e9, "user", "u" + n, "client-id", "c"), quota(3.0, "client-id", null),
            quota(4.0, "user", null, "client-id", "d" + n), quota(50.0, "ip", "10.0.0." + n), quota(60.0, "ip", null))).all().get();
        admin.alterClientQuotas(List.of(quota(7.0, "user", "u" + n), quota(null, "ip", "10.0.0." + n), quota(null, "user", null, "client-id", "d" + n))).all().get();
    }

    static void users() throws Exception {
        ScramCredentialInfo sha256 = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096), sha512 = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 8192);
        admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion("alice" + n, sha256, "a"), new UserScramCredentialUpsertion("bob" + n, sha512, "b"),
            new UserScramCredentialUpsertion("carol" + n, sha512, "c"))).all().get();
        admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion("alice" + n, sha256, "changed"),
            new UserScramCredentialDeletion("carol" + n, ScramMechanism.SCRAM_SHA_512))).all().get();
    }

    static AclBinding acl(ResourceType type, String name, PatternType pattern, String user, AclOperation operation, AclPermissionType permission) {
        return new AclBinding(new ResourcePattern(type, name, pattern), new AccessControlEntry("User:" + user, "*", operation, permission));
    }

    static void acls() throws Exception {
        AclBinding gone = acl(ResourceType.GROUP, "g" + n, PatternType.LITERAL, "dave", AclOperation.READ, AclPermissionType.ALLOW);
        kafka.createAcls(List.of(gone, acl(ResourceType.TOPIC, "kept", PatternType.PREFIXED, "alice" + n, AclOperation.WRITE, AclPermissionType.ALLOW),
            acl(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL, "bob" + n, AclOperation.ALTER, AclPermissionType.DENY),
            acl(ResourceType.TRANSACTIONAL_ID, "*", PatternType.LITERAL, "*", AclOperation.ALL, AclPermissionType.ALLOW))).all().get();
        kafka.deleteAcls(List.of(new AclBindingFilter(gone.pattern().toFilter(), gone.entry().toFilter()))).all().get();
    }

    static Admin loggedIn(String bootstrap) {
        return Admin.create(Map.of("bootstrap.servers", bootstrap, "security.protocol", "SASL_PLAINTEXT", "sasl.mechanism", "PLAIN", "sasl.jaas.config",
            "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"admin\" password=\"secret\";"));
    }

    /** The controller finds a new token a moment after it has made it. */
    static void changeToken(Supplier<KafkaFuture<Long>> change) throws Exception {
        while (true) {
            try {
                change.get().get();
                return;
            } catch (ExecutionException failed) {
                if (!(failed.getCause() instanceof DelegationTokenNotFoundException)) throw failed;
                Thread.sleep(50);
            }
        }
    }

    static void tokens() throws Exception {
        DelegationToken kept = kafka.createDelegationToken().delegationToken().get(), expired = kafka.createDelegationToken().delegationToken().get();
        changeToken(() -> kafka.renewDelegationToken(kept.hmac()).expiryTimestamp());
        changeToken(() -> kafka.expireDelegationToken(expired.hmac()).expiryTimestamp());
    }

    static void producers(String bootstrap) throws Exception {
        for (int i = 0; i < 3; ++i) {
            try (KafkaProducer<String, String> producer = new KafkaProducer<>(Map.of("bootstrap.servers", bootstrap), new StringSerializer(), new StringSerializer())) {
                producer.send(new ProducerRecord<>("grown-" + n, "key", "value")).get();
            }
        }
    }

    static void level(FeatureUpdate.UpgradeType how, int level) throws Exception {
        admin.updateFeatures(Map.of("eligible.leader.replicas.version", new FeatureUpdate((short) level, how)), new UpdateFeaturesOptions()).all().get();
    }

    static void onlyWithKafka(String bootstrap) throws Exception {
        config(ConfigResource.Type.GROUP, "group-" + n, OpType.SET, "consumer.session.timeout.ms", "46000");
        try (Admin one = loggedIn(bootstrap)) {
            kafka = one;
            acls();
            tokens();
        }
    }

    public static void main(String[] args) throws Exception {
        n = args[2];
        brokers = Arrays.asList(Integer.parseInt(args[3]), Integer.parseInt(args[4]));
        try (Admin any = Admin.create(Map.of("bootstrap.servers", args[0]))) {
            admin = any;
            topics();
            replicas();
            configs();
            quotas();
            users();
            if (!args[1].equals("-")) onlyWithKafka(args[1]);
            producers(args[0]);
            level(FeatureUpdate.UpgradeType.SAFE_DOWNGRADE, 0);
            level(FeatureUpdate.UpgradeType.UPGRADE, 1);
        }
    }
}
