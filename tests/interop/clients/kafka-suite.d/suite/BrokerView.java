package suite;

import kafka.server.KafkaBroker;
import kafka.server.KafkaConfig;

import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.MetadataResponse.PartitionMetadata;
import org.apache.kafka.common.requests.MetadataResponse.TopicMetadata;
import org.apache.kafka.metadata.BrokerState;
import org.apache.kafka.metadata.LeaderAndIsr;
import org.apache.kafka.metadata.MetadataCache;
import org.opentest4j.TestAbortedException;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Implements Kafka's KafkaBroker interface for a broker in another process. A test can stop and start the broker, and read its metadata.
 * Any other call, such as for its logs or metrics, aborts the test, which then counts as skipped.
 */
public final class BrokerView {
    private BrokerView() { }

    public static KafkaBroker of(ExternalCluster cluster, int id) {
        return proxy(KafkaBroker.class, "broker " + id, cluster, (method, args) -> switch (method) {
            case "config" -> new KafkaConfig(config(cluster, id), false);
            case "clusterId" -> {
                try (var admin = cluster.admin()) {
                    yield admin.describeCluster().clusterId().get();
                }
            }
            case "boundPort" -> cluster.port(id);
            case "isShutdown" -> !cluster.alive(id);
            case "brokerState" -> cluster.alive(id) ? BrokerState.RUNNING : BrokerState.NOT_RUNNING;
            case "metadataCache" -> metadataCache(cluster, id);
            case "startup" -> run(() -> cluster.startBroker(id));
            case "shutdown" -> run(() -> cluster.stopBroker(id));
            case "awaitShutdown" -> run(() -> ExternalCluster.await("broker " + id + " ends", () -> !cluster.alive(id)));
            default -> UNKNOWN;
        });
    }

    private static MetadataCache metadataCache(ExternalCluster cluster, int id) {
        Probe probe = new Probe(cluster.port(id), cluster.spec().protocol().name.startsWith("SASL"));
        return proxy(MetadataCache.class, "metadata cache of broker " + id, cluster, (method, args) -> switch (method) {
            case "numPartitions" -> topic(probe, (String) args[0]).map(t -> t.partitionMetadata().size());
            case "contains" -> args[0] instanceof TopicPartition p
                ? partition(probe, p.topic(), p.partition()).isPresent() : topic(probe, (String) args[0]).isPresent();
            case "getLeaderAndIsr" -> partition(probe, (String) args[0], (int) args[1]).map(p ->
                new LeaderAndIsr(p.leaderId.orElse(-1), p.leaderEpoch.orElse(-1), p.inSyncReplicaIds,
                    org.apache.kafka.metadata.LeaderRecoveryState.RECOVERED, -1));
            case "getAliveBrokerNodes" -> new ArrayList<Node>(probe.metadata(List.of()).brokers());
            case "hasAliveBroker" -> probe.metadata(List.of()).brokers().stream().anyMatch(n -> n.id() == (int) args[0]);
            default -> UNKNOWN;
        });
    }

    private static Optional<TopicMetadata> topic(Probe probe, String name) {
        MetadataResponse response = probe.metadata(List.of(name));
        return response.topicMetadata().stream().filter(t -> t.error() == Errors.NONE).findFirst();
    }

    private static Optional<PartitionMetadata> partition(Probe probe, String topic, int partition) {
        return topic(probe, topic).flatMap(t ->
            t.partitionMetadata().stream().filter(p -> p.partition() == partition).findFirst());
    }

    private static Map<String, String> config(ExternalCluster cluster, int id) {
        Map<String, String> config = new HashMap<>(Map.of(
            "process.roles", "broker",
            "node.id", "" + id,
            "controller.quorum.bootstrap.servers", "127.0.0.1:1",
            "controller.listener.names", "CONTROLLER",
            "listeners", "PLAINTEXT://127.0.0.1:" + cluster.port(id),
            "log.dirs", cluster.directory(id)));
        config.putAll(cluster.properties(id));
        return config;
    }

    private static final Object UNKNOWN = new Object();

    private interface Methods {
        Object call(String method, Object[] args) throws Exception;
    }

    private static Object run(Runnable action) {
        action.run();
        return null;
    }

    private static <T> T proxy(Class<T> type, String name, ExternalCluster cluster, Methods methods) {
        InvocationHandler handler = (self, method, args) -> {
            switch (method.getName()) {
                case "toString": return name;
                case "hashCode": return System.identityHashCode(self);
                case "equals": return self == args[0];
                default:
            }
            Object result = methods.call(method.getName(), args);
            if (result != UNKNOWN) return result;
            String what = type.getSimpleName() + "." + method.getName() + "()";
            cluster.touched(what);
            throw new TestAbortedException("needs the inside of a broker: " + what);
        };
        return type.cast(Proxy.newProxyInstance(BrokerView.class.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
