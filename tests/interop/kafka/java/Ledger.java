import java.io.FileReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.LongSerializer;

/**
 * An idempotent acks=all producer writes numbers to every partition of a topic with three replicas, while leadership goes round
 * among them; then the logs are held against what was acknowledged: every number once, in order, at the offset it was
 * acknowledged with.
 *
 *   Ledger BOOTSTRAP TOPIC PARTITIONS SECONDS MOVE_MS      MOVE_MS: from one move of the leaders to the next; 0: none
 *
 * Prints "ledger: N acknowledged, M moves, R refused" and ends with 0 if all is well. The environment's COMMAND_CONFIG may name a
 * file with more properties for the clients.
 */
public class Ledger {
    static final int IN_FLIGHT = 2000;
    static String bootstrap;
    static String topic;
    static int partitions;
    static final Map<Integer, Map<Long, Long>> acknowledged = new ConcurrentHashMap<>();  // partition: number: offset
    static final AtomicLong refused = new AtomicLong();
    static final AtomicLong pending = new AtomicLong();
    static int moves = 0;

    static Properties properties(String... settings) {
        Properties properties = new Properties();
        String login = System.getenv().getOrDefault("COMMAND_CONFIG", "");
        if (!login.isEmpty()) {
            try (FileReader file = new FileReader(login)) {
                properties.load(file);
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }
        properties.put("bootstrap.servers", bootstrap);
        for (int i = 0; i < settings.length; i += 2) properties.put(settings[i], settings[i + 1]);
        return properties;
    }

    static void produce(long until) throws Exception {
        Properties settings = properties("acks", "all", "enable.idempotence", "true", "linger.ms", "2", "delivery.timeout.ms", "180000",
            "request.timeout.ms", "10000", "batch.size", "4096", "max.block.ms", "120000");
        try (KafkaProducer<Long, Long> producer = new KafkaProducer<>(settings, new LongSerializer(), new LongSerializer())) {
            for (long number = 0; System.nanoTime() < until; ++number) {
                for (int partition = 0; partition < partitions; ++partition) {
                    final long written = number;
                    final int to = partition;
                    pending.incrementAndGet();
                    producer.send(new ProducerRecord<>(topic, to, written, written), (metadata, failure) -> {
                        pending.decrementAndGet();
                        if (failure == null) acknowledged.get(to).put(written, metadata.offset());
                        else if (refused.incrementAndGet() < 5) System.err.println("refused: " + failure);
                    });
                }
                // A leader takes any sequence from a producer that it does not know: a second batch could pass the first one for good.
                if (number == 0) producer.flush();
                while (pending.get() > IN_FLIGHT) Thread.sleep(1);
                Thread.sleep(1);
            }
        }
    }

    /** The replicas of each partition in turn, so that another is the preferred one, then its election. */
    static void move(Admin admin) throws Exception {
        Map<TopicPartition, Optional<NewPartitionReassignment>> turned = new HashMap<>();
        for (TopicPartitionInfo info : admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions()) {
            List<Integer> replicas = new ArrayList<>();
            info.replicas().forEach(node -> replicas.add(node.id()));
            Collections.rotate(replicas, -1);
            turned.put(new TopicPartition(topic, info.partition()), Optional.of(new NewPartitionReassignment(replicas)));
        }
        admin.alterPartitionReassignments(turned).all().get();
        for (Optional<Throwable> failure : admin.electLeaders(ElectionType.PREFERRED, turned.keySet()).partitions().get().values())
            if (failure.isEmpty()) ++moves;
    }

    static void moveUntil(long until, long every) throws Exception {
        try (Admin admin = Admin.create(properties())) {
            while (System.nanoTime() < until - 3_000_000_000L) {
                Thread.sleep(every);
                try {
                    move(admin);
                } catch (java.util.concurrent.ExecutionException failure) {
                    System.err.println("move: " + failure.getCause());
                }
            }
        }
    }

    static boolean check() {
        boolean good = refused.get() == 0;
        try (KafkaConsumer<Long, Long> consumer = new KafkaConsumer<>(properties("auto.offset.reset", "earliest", "max.poll.records", "5000"),
                 new LongDeserializer(), new LongDeserializer())) {
            for (int partition = 0; partition < partitions; ++partition) {
                TopicPartition one = new TopicPartition(topic, partition);
                consumer.assign(Set.of(one));
                consumer.seekToBeginning(Set.of(one));
                long end = consumer.endOffsets(Set.of(one)).get(one), next = 0;
                Map<Long, Long> expected = acknowledged.get(partition);
                long deadline = System.nanoTime() + 60_000_000_000L;
                while (consumer.position(one) < end && System.nanoTime() < deadline) {
                    for (ConsumerRecord<Long, Long> record : consumer.poll(Duration.ofMillis(500))) {
                        if (record.value() != next || (expected.containsKey(next) && expected.get(next) != record.offset())) {
                            System.out.println(one + ": " + record.value() + " at " + record.offset() + ", wanted " + next + " acknowledged at " + expected.get(next));
                            return false;
                        }
                        ++next;
                    }
                }
                for (long number : expected.keySet()) {
                    if (number < next) continue;
                    System.out.println(one + ": " + number + " was acknowledged and is not there; the log ends with " + (next - 1));
                    good = false;
                    break;
                }
            }
        }
        return good;
    }

    public static void main(String[] args) throws Exception {
        bootstrap = args[0];
        topic = args[1];
        partitions = Integer.parseInt(args[2]);
        long until = System.nanoTime() + Long.parseLong(args[3]) * 1_000_000_000L;
        long every = Long.parseLong(args[4]);
        for (int partition = 0; partition < partitions; ++partition) acknowledged.put(partition, new ConcurrentHashMap<>());
        try (Admin admin = Admin.create(properties())) {
            admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 3).configs(Map.of("min.insync.replicas", "2")))).all().get();
        }
        Thread mover = new Thread(() -> {
            try {
                if (every > 0) moveUntil(until, every);
            } catch (Exception failure) {
                System.err.println("moves ended: " + failure);
            }
        });
        mover.start();
        produce(until);
        mover.join();
        long all = acknowledged.values().stream().mapToLong(Map::size).sum();
        boolean good = check() && all > 0;
        System.out.println("ledger: " + all + " acknowledged, " + moves + " moves, " + refused + " refused");
        System.exit(good ? 0 : 1);
    }
}
