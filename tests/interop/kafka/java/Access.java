import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.BootstrapConfiguration;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.ManualMetadataUpdater;
import org.apache.kafka.clients.MetadataRecoveryStrategy;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.NetworkClientUtils;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AlterClientQuotasRequest;
import org.apache.kafka.common.requests.AlterUserScramCredentialsRequest;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.DeleteAclsRequest;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.common.utils.Time;

/**
 * Makes a SCRAM user, rules and a quota through one broker, and takes them away again. Each of some brokers must enforce every step.
 *
 *   Access BOOTSTRAP MAKER BROKER...      the ids of brokers; COMMAND_CONFIG has the login of a super user, as for Ledger
 *
 * Ends with 0 if all is well. Kafka's admin client chooses the broker by itself, so this sends its own requests.
 */
public class Access {
    static final String PASSWORD = "access-s3cr3t";
    static final ScramMechanism MECHANISM = ScramMechanism.SCRAM_SHA_512;
    static final int ITERATIONS = 4096;
    static final double BYTE_RATE = 1000;
    static final int RECORD_BYTES = 11_000;  // more than the rate allows in the ten seconds that brokers measure
    static String user;
    static Node maker;
    static List<Node> brokers;

    interface Attempt {
        String at(Node broker) throws Exception;
    }

    static Properties login(String password) {
        return Ledger.properties("sasl.mechanism", MECHANISM.mechanismName(), "sasl.jaas.config",
            "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"" + user + "\" password=\"" + password + "\";");
    }

    /** Returns the error of the response, or NONE. */
    static String ask(Node broker, Properties login, AbstractRequest.Builder<?> request) throws Exception {
        LogContext log = new LogContext();
        Time time = Time.SYSTEM;
        try (Metrics metrics = new Metrics();
             NetworkClient client = new NetworkClient(
                 new Selector(60_000, metrics, time, "access", ClientUtils.createChannelBuilder(new AdminClientConfig(login), time, log), log),
                 new ManualMetadataUpdater(), "access", 1, 50, 50, -1, -1, 30_000, 30_000, 30_000, time, true, new ApiVersions(), log,
                 MetadataRecoveryStrategy.NONE, BootstrapConfiguration.DISABLED, false)) {
            if (!NetworkClientUtils.awaitReady(client, broker, time, 30_000)) throw new IllegalStateException("no connection to " + broker);
            var sent = client.newClientRequest(broker.idString(), request, time.milliseconds(), true);
            var errors = NetworkClientUtils.sendAndReceive(client, sent, time).responseBody().errorCounts().keySet();
            return errors.stream().filter(error -> error != Errors.NONE).findAny().orElse(Errors.NONE).name();
        }
    }

    static void make(AbstractRequest.Builder<?> request) throws Exception {
        String error = ask(maker, Ledger.properties(), request);
        if (!error.equals("NONE")) throw new IllegalStateException("broker " + maker.id() + " answers " + request.apiKey() + " with " + error);
    }

    static void createUser() throws Exception {
        byte[] salt = user.getBytes(StandardCharsets.UTF_8);
        var credential = new AlterUserScramCredentialsRequestData.ScramCredentialUpsertion().setName(user).setMechanism(MECHANISM.type())
            .setIterations(ITERATIONS).setSalt(salt).setSaltedPassword(new ScramFormatter(MECHANISM).saltedPassword(PASSWORD, salt, ITERATIONS));
        make(new AlterUserScramCredentialsRequest.Builder(new AlterUserScramCredentialsRequestData().setUpsertions(List.of(credential))));
    }

    static void deleteUser() throws Exception {
        var credential = new AlterUserScramCredentialsRequestData.ScramCredentialDeletion().setName(user).setMechanism(MECHANISM.type());
        make(new AlterUserScramCredentialsRequest.Builder(new AlterUserScramCredentialsRequestData().setDeletions(List.of(credential))));
    }

    /** For the topics whose names begin with the user's. */
    static AclBinding rule(AclOperation operation, AclPermissionType permission) {
        return new AclBinding(new ResourcePattern(ResourceType.TOPIC, user, PatternType.PREFIXED),
            new AccessControlEntry("User:" + user, "127.0.0.1", operation, permission));
    }

    static void add(AclBinding rule) throws Exception {
        make(new CreateAclsRequest.Builder(new CreateAclsRequestData().setCreations(List.of(CreateAclsRequest.aclCreation(rule)))));
    }

    static void remove(AclBinding rule) throws Exception {
        var filter = DeleteAclsRequest.deleteAclsFilter(rule.toFilter());
        make(new DeleteAclsRequest.Builder(new DeleteAclsRequestData().setFilters(List.of(filter))));
    }

    static void setByteRate(Double rate) throws Exception {
        var change = new ClientQuotaAlteration(new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, user)),
            List.of(new ClientQuotaAlteration.Op("producer_byte_rate", rate)));
        make(new AlterClientQuotasRequest.Builder(List.of(change), false));
    }

    /** Its only replica is on that broker. */
    static String topicAt(Node broker) {
        return user + "-at-" + broker.id();
    }

    /** Returns "written", "throttled", or the name of the exception. Only this broker is asked. */
    static String write(Node broker, String password, int bytes) throws Exception {
        Properties settings = login(password);
        settings.putAll(Map.of("bootstrap.servers", broker.host() + ":" + broker.port(), "enable.idempotence", "false"));
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            producer.send(new ProducerRecord<>(topicAt(broker), new byte[bytes])).get();
            boolean throttled = producer.metrics().entrySet().stream()
                .anyMatch(one -> one.getKey().name().equals("produce-throttle-time-max") && (double) one.getValue().metricValue() > 0);
            return throttled ? "throttled" : "written";
        } catch (ExecutionException failure) {
            return failure.getCause().getClass().getSimpleName();
        }
    }

    /** The broker forwards this, and the controller judges it. */
    static String tryToCreateTopic(Node broker) throws Exception {
        var request = new CreateTopicsRequestData().setValidateOnly(true).setTimeoutMs(20_000);
        request.topics().add(new CreateTopicsRequestData.CreatableTopic().setName(user + "-new").setNumPartitions(1).setReplicationFactor((short) 1));
        return ask(broker, login(PASSWORD), new CreateTopicsRequest.Builder(request));
    }

    /** A broker hears of a change a moment after it was made. */
    static void expect(String when, String wanted, Attempt attempt) throws Exception {
        for (Node broker : brokers) {
            long until = System.nanoTime() + 30_000_000_000L;
            for (String got; !(got = attempt.at(broker)).equals(wanted); Thread.sleep(200))
                if (System.nanoTime() > until) throw new IllegalStateException(when + ", broker " + broker.id() + ": " + got + ", not " + wanted);
        }
    }

    static void steps() throws Exception {
        Attempt small = broker -> write(broker, PASSWORD, 1), large = broker -> write(broker, PASSWORD, RECORD_BYTES);
        expect("without a user", "SaslAuthenticationException", small);
        createUser();
        expect("without a rule", "TopicAuthorizationException", small);
        expect("with a wrong password", "SaslAuthenticationException", broker -> write(broker, "wrong", 1));
        add(rule(AclOperation.WRITE, AclPermissionType.ALLOW));
        expect("with WRITE", "written", large);
        expect("without CREATE", "TOPIC_AUTHORIZATION_FAILED", Access::tryToCreateTopic);
        add(rule(AclOperation.CREATE, AclPermissionType.ALLOW));
        expect("with CREATE", "NONE", Access::tryToCreateTopic);
        setByteRate(BYTE_RATE);
        expect("with a quota", "throttled", large);
        setByteRate(null);
        expect("without the quota", "written", large);
        add(rule(AclOperation.WRITE, AclPermissionType.DENY));
        expect("with a denial", "TopicAuthorizationException", small);
        remove(rule(AclOperation.WRITE, AclPermissionType.DENY));
        expect("without the denial", "written", small);
        deleteUser();
        expect("after the user's deletion", "SaslAuthenticationException", small);
    }

    public static void main(String[] args) throws Exception {
        Ledger.bootstrap = args[0];
        user = "made-through-" + args[1];
        List<String> ids = List.of(args).subList(2, args.length);
        try (Admin admin = Admin.create(Ledger.properties())) {
            var nodes = admin.describeCluster().nodes().get();
            maker = nodes.stream().filter(node -> node.idString().equals(args[1])).findAny().orElseThrow();
            brokers = ids.stream().map(id -> nodes.stream().filter(node -> node.idString().equals(id)).findAny().orElseThrow()).toList();
            admin.createTopics(brokers.stream().map(broker -> new NewTopic(topicAt(broker), Map.of(0, List.of(broker.id())))
                .configs(Map.of("min.insync.replicas", "1"))).toList()).all().get();
        }
        steps();
    }
}
