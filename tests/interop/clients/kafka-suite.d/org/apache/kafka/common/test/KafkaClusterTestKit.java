package org.apache.kafka.common.test;

import kafka.server.BrokerServer;

import org.apache.kafka.common.config.types.Password;
import org.opentest4j.TestAbortedException;
import suite.ExternalCluster;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Replaces Kafka's class of this name for the tests of Kafka Streams, which only start the brokers, count them, and ask for their
 * addresses.
 */
public class KafkaClusterTestKit implements AutoCloseable {
    private final ExternalCluster cluster;
    private final MockFaultHandler faults = new MockFaultHandler("none");

    private KafkaClusterTestKit(ExternalCluster.Spec spec) {
        cluster = new ExternalCluster(spec);
    }

    public static class Builder {
        private final TestKitNodes nodes;
        private final Map<String, String> properties = new TreeMap<>();

        public Builder(TestKitNodes nodes) {
            this.nodes = nodes;
        }

        public Builder setConfigProp(String key, Object value) {
            properties.put(key, value instanceof Password p ? p.value() : String.valueOf(value));
            return this;
        }

        public KafkaClusterTestKit build() {
            if (properties.containsKey("listeners")) {
                throw new TestAbortedException("chooses listeners and ports itself");
            }
            Map<Integer, Map<String, String>> own = new HashMap<>();
            nodes.brokerNodes().forEach((id, node) -> own.put(id, node.propertyOverrides()));
            return new KafkaClusterTestKit(new ExternalCluster.Spec(nodes.brokerNodes().size(), 0, 1,
                nodes.brokerListenerProtocol(), properties, own));
        }
    }

    public void format() { }

    public void startup() {
        cluster.start(Map.of());
    }

    public void waitForReadyBrokers() {
        cluster.awaitReady();
    }

    /** The values are null, because no broker runs in this JVM. */
    public Map<Integer, BrokerServer> brokers() {
        Map<Integer, BrokerServer> brokers = new HashMap<>();
        cluster.brokerIds().forEach(id -> brokers.put(id, null));
        return brokers;
    }

    public String bootstrapServers() {
        return cluster.bootstrap();
    }

    public MockFaultHandler nonFatalFaultHandler() {
        return faults;
    }

    public MockFaultHandler fatalFaultHandler() {
        return faults;
    }

    @Override
    public void close() {
        cluster.close();
        cluster.clean(Optional.empty());
    }
}
