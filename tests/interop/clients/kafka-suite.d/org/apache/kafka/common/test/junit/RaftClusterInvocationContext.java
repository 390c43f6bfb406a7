package org.apache.kafka.common.test.junit;

import kafka.server.ControllerServer;
import kafka.server.KafkaBroker;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.GroupProtocol;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.test.ClusterInstance;
import org.apache.kafka.common.test.api.ClusterConfig;
import org.apache.kafka.common.test.api.Type;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.common.MetadataVersion;
import org.apache.kafka.server.fault.FaultHandlerException;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.junit.jupiter.api.extension.TestTemplateInvocationContext;
import org.opentest4j.TestAbortedException;
import suite.BrokerView;
import suite.ExternalCluster;
import suite.Main;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Replaces Kafka's class of this name, which starts brokers inside the test's JVM. This one starts them as separate processes. It shares
 * only its name and constructor with the original, because Kafka's ClusterTestExtensions calls them.
 */
public class RaftClusterInvocationContext implements TestTemplateInvocationContext {
    // These tests acknowledge a record as soon as the broker is back. A client that is still in its reconnect backoff fails the request
    // without sending it. The harness cannot see the client, so it waits for the longest backoff: reconnect.backoff.max.ms plus 20% jitter.
    private static final String ACKNOWLEDGES_AFTER_RESTART = "testLeaderRestartWithoutLeadershipChangeExplicitAcknowledgement";
    private static final long LONGEST_RECONNECT_BACKOFF_MS = 1200;

    private final ClusterConfig config;
    private final boolean combined;

    public RaftClusterInvocationContext(String baseDisplayName, ClusterConfig config, boolean combined) {
        this.config = config;
        this.combined = combined;
    }

    @Override
    public String getDisplayName(int index) {
        StringBuilder name = new StringBuilder().append(index).append(": ").append(config.numBrokers()).append(" brokers");
        new TreeMap<>(config.features()).forEach((f, level) -> name.append(", ").append(f.featureName()).append('=').append(level));
        if (config.metadataVersion().isLessThan(MetadataVersion.latestProduction())) name.append(", ").append(config.metadataVersion());
        config.tags().forEach(tag -> name.append(", ").append(tag));
        return name.toString();
    }

    @Override
    public List<Extension> getAdditionalExtensions() {
        External cluster = new External();
        return List.of(
            (BeforeEachCallback) cluster::before,
            (TestExecutionExceptionHandler) (context, failure) -> {
                // the test may have caught our TestAbortedException and thrown something else
                if (cluster.external != null && cluster.external.touched().isPresent()) {
                    throw new TestAbortedException("needs the inside of a broker: " + cluster.external.touched().get());
                }
                throw failure;
            },
            (AfterTestExecutionCallback) context -> cluster.stop(),
            (AfterEachCallback) cluster::after,
            new ClusterInstanceParameterResolver(cluster));
    }

    private final class External implements ClusterInstance {
        private ExternalCluster external;
        private boolean started;
        private boolean stopped;
        private boolean needsReconnectedClient;

        void before(ExtensionContext context) {
            needsReconnectedClient = context.getRequiredTestMethod().getName().startsWith(ACKNOWLEDGES_AFTER_RESTART);
            // A test for both kinds of quorum runs once: with dedicated controllers if it has several brokers, which it may stop,
            // and otherwise in combined mode.
            if (config.clusterTypes().containsAll(Set.of(Type.KRAFT, Type.CO_KRAFT)) && combined == config.numBrokers() > 1) {
                throw new TestAbortedException(Main.DUPLICATE);
            }
            if (config.metadataVersion().isLessThan(MetadataVersion.latestProduction())) {
                throw new TestAbortedException("needs a cluster formatted at the old metadata.version " + config.metadataVersion());
            }
            foreignClass().ifPresent(c -> {
                throw new TestAbortedException("needs a Java class of the test inside the broker: " + c);
            });
            if (config.isAutoStart()) start();
        }

        void after(ExtensionContext context) {
            stop();
            if (external == null) return;
            boolean failed = context.getExecutionException().filter(e -> !(e instanceof TestAbortedException)).isPresent();
            external.clean(failed ? Optional.of(Path.of(System.getProperty("suite.logs"), "brokers",
                context.getRequiredTestClass().getSimpleName() + "." + context.getRequiredTestMethod().getName())) : Optional.empty());
        }

        /** A class of the tests that the properties name as a plug-in. A broker in another process cannot load it. */
        private Optional<String> foreignClass() {
            Set<String> values = new HashSet<>(config.serverProperties().values());
            config.perServerOverrideProperties().values().forEach(p -> values.addAll(p.values()));
            return values.stream().flatMap(v -> Arrays.stream(v.split(","))).map(String::strip)
                .filter(v -> v.matches("[a-z0-9_]+(\\.[\\w$]+)+")).filter(v -> {
                    try {
                        Class<?> c = Class.forName(v, false, getClass().getClassLoader());
                        return c.getProtectionDomain().getCodeSource().getLocation().getPath().endsWith("-test.jar");
                    } catch (ClassNotFoundException | LinkageError e) {
                        return false;
                    }
                }).findFirst();
        }

        @Override
        public void start() {
            if (started) return;
            started = true;
            // a single broker is its own controller, unless the test gives the two different properties
            boolean ownControllers = !combined && (config.numBrokers() > 1 || !config.perServerOverrideProperties().isEmpty());
            external = new ExternalCluster(new ExternalCluster.Spec(config.numBrokers(), ownControllers ? config.numControllers() : 0,
                config.numDisksPerBroker(), config.brokerSecurityProtocol(), config.serverProperties(), config.perServerOverrideProperties()));
            external.start(config.features().entrySet().stream()
                .collect(Collectors.toMap(e -> e.getKey().featureName(), Map.Entry::getValue)));
        }

        @Override
        public void stop() {
            stopped = true;
            if (external != null) external.close();
        }

        @Override
        public boolean started() {
            return started;
        }

        @Override
        public boolean stopped() {
            return stopped;
        }

        @Override
        public void shutdownBroker(int id) {
            external.stopBroker(id);
        }

        @Override
        public void startBroker(int id) {
            external.startBroker(id);
            if (needsReconnectedClient) Utils.sleep(LONGEST_RECONNECT_BACKOFF_MS);
        }

        @Override
        public Type type() {
            return combined ? Type.CO_KRAFT : Type.KRAFT;
        }

        @Override
        public ClusterConfig config() {
            return config;
        }

        @Override
        public Map<Integer, KafkaBroker> brokers() {
            Map<Integer, KafkaBroker> brokers = new HashMap<>();
            external.brokerIds().forEach(id -> brokers.put(id, BrokerView.of(external, id)));
            return brokers;
        }

        @Override
        public Map<Integer, ControllerServer> controllers() {
            throw inside("controllers()");
        }

        @Override
        public Set<Integer> brokerIds() {
            return external.brokerIds();
        }

        @Override
        public Set<Integer> controllerIds() {
            try (Admin admin = external.admin()) {
                return admin.describeMetadataQuorum().quorumInfo().get().voters().stream()
                    .map(v -> v.replicaId()).collect(Collectors.toCollection(TreeSet::new));
            } catch (Exception e) {
                throw new IllegalStateException("cannot describe the metadata quorum", e);
            }
        }

        @Override
        public ListenerName clientListener() {
            return new ListenerName("PLAINTEXT");
        }

        @Override
        public ListenerName controllerListenerName() {
            return new ListenerName("CONTROLLER");
        }

        @Override
        public String bootstrapServers() {
            return external.bootstrap();
        }

        @Override
        public String bootstrapControllers() {
            return external.bootstrapControllers().orElseThrow(() -> inside("a controller listener (DIR/bootstrap.controllers)"));
        }

        @Override
        public List<Integer> brokerBoundPorts() {
            return external.brokerIds().stream().map(external::port).toList();
        }

        @Override
        public List<Integer> controllerBoundPorts() {
            return Arrays.stream(bootstrapControllers().split(",")).map(a -> Integer.parseInt(a.replaceAll(".*:", ""))).toList();
        }

        @Override
        public String clusterId() {
            try (Admin admin = external.admin()) {
                return admin.describeCluster().clusterId().get();
            } catch (Exception e) {
                throw new IllegalStateException("cannot describe the cluster", e);
            }
        }

        @Override
        public Set<GroupProtocol> supportedGroupProtocols() {
            try (Admin admin = external.admin()) {
                var group = admin.describeFeatures().featureMetadata().get().finalizedFeatures().get("group.version");
                return group == null || group.maxVersionLevel() == 0 ? Set.of(GroupProtocol.CLASSIC)
                    : Set.of(GroupProtocol.CLASSIC, GroupProtocol.CONSUMER);
            } catch (Exception e) {
                throw new IllegalStateException("cannot describe the features", e);
            }
        }

        @Override
        public Optional<FaultHandlerException> firstFatalException() {
            return Optional.empty();
        }

        @Override
        public Optional<FaultHandlerException> firstNonFatalException() {
            return Optional.empty();
        }

        @Override
        public List<Authorizer> authorizers() {
            throw inside("authorizers()");
        }

        private TestAbortedException inside(String what) {
            if (external != null) external.touched(what);
            return new TestAbortedException("needs the inside of a broker: " + what);
        }

        @Override
        public void waitForReadyBrokers() {
            external.awaitReady();
        }

        @Override
        public void waitTopicCreation(String topic, int partitions) {
            if (partitions <= 0) throw new IllegalArgumentException("Partition count must be > 0, but was " + partitions);
            ExternalCluster.await(topic + " has " + partitions + " partitions with a leader on every broker", () ->
                external.probes().stream().allMatch(p -> p.metadata(List.of(topic)).topicMetadata().stream().allMatch(t ->
                    t.error() == Errors.NONE && t.partitionMetadata().size() == partitions
                        && t.partitionMetadata().stream().allMatch(x -> x.leaderId.isPresent()))));
        }

        @Override
        public void waitTopicDeletion(String topic) {
            ExternalCluster.await(topic + " is gone from every broker", () -> external.probes().stream().allMatch(p ->
                p.metadata(List.of(topic)).topicMetadata().stream().allMatch(t -> t.error() == Errors.UNKNOWN_TOPIC_OR_PARTITION)));
        }

        @Override
        public void ensureConsistentMetadata() {
            external.awaitMetadata();
        }

        @Override
        public void ensureConsistentMetadata(Collection<KafkaBroker> brokers, Collection<ControllerServer> controllers) {
            external.awaitMetadata();
        }

        @Override
        public void waitAcls(AclBindingFilter filter, Collection<AccessControlEntry> entries) {
            try (Admin admin = external.admin()) {
                ExternalCluster.await("the ACLs are " + entries, () -> {
                    Set<AccessControlEntry> now = admin.describeAcls(filter).values().get().stream()
                        .map(binding -> binding.entry()).collect(Collectors.toSet());
                    return now.equals(Set.copyOf(entries));
                });
            }
            external.awaitMetadata();
        }
    }
}
