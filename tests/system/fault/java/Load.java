import java.io.BufferedReader;
import java.io.FileOutputStream;
import java.io.FileReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * The load of the fault runs and its history: idempotent acks=all producers, the members of one consumer group that commit, and
 * two observers that ask for leaders, ends and committed offsets. Each writes what it does to a file of its own in DIRECTORY, one
 * line an event, the milliseconds of CLOCK_MONOTONIC first; trial/history.py says which events there are. Beside them run the
 * transactional producers and read_committed consumers of trial/ledger.py.
 *
 *   Load BOOTSTRAP TOPIC PARTITIONS RATE DIRECTORY      RATE: records a second of each producer
 *
 * The environment's COMMAND_CONFIG may name a file with more properties for the clients.
 *
 * Reads from stdin: "elect" has the preferred leaders elected; "stop" ends the producers, lets the group read to the end, and
 * reads the topic once more from its beginning. Ends with 0 if the group came to the end.
 */
public class Load {
    static final int PRODUCERS = 2, MEMBERS = 2, KEYS = 240, PADDING = 400, IN_FLIGHT = 5000;
    static final long DRAIN_MS = 180_000, MEMBER_LIFE_MS = 20_000;
    static final String GROUP = "fault", LEDGER = "ledger";
    static final List<TopicPartition> ACCOUNTS = List.of(0, 1, 2).stream().map(one -> new TopicPartition(LEDGER, one)).toList();
    static String bootstrap, topic, directory;
    static int partitions;
    static volatile boolean producing = true, consuming = true;

    static long now() { return System.nanoTime() / 1_000_000; }

    /** A file of events; a line is complete once it is written. */
    static class History {
        private final PrintStream out;
        History(String name) throws IOException { out = new PrintStream(new FileOutputStream(directory + "/" + name + ".txt"), true); }
        synchronized void line(Object... words) {
            StringBuilder text = new StringBuilder().append(now());
            for (Object word : words) text.append(' ').append(word);
            out.print(text.append('\n'));
        }
        void error(String what, Throwable failure) {
            if (failure instanceof java.util.concurrent.ExecutionException && failure.getCause() != null) failure = failure.getCause();
            line("error", what, failure instanceof RetriableException ? "retriable" : "final", failure.getClass().getSimpleName());
        }
    }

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
        properties.put("request.timeout.ms", "5000");
        properties.put("reconnect.backoff.max.ms", "500");
        for (int i = 0; i < settings.length; i += 2) properties.put(settings[i], settings[i + 1]);
        return properties;
    }

    static Set<TopicPartition> all() {
        Set<TopicPartition> all = new HashSet<>();
        for (int i = 0; i < partitions; ++i) all.add(new TopicPartition(topic, i));
        return all;
    }

    // ---- producers
    static void produce(int id, long rate) throws Exception {
        History history = new History("producer-" + id);
        AtomicLong pending = new AtomicLong();
        Properties settings = properties("acks", "all", "enable.idempotence", "true", "linger.ms", "5", "batch.size", "8192",
            "delivery.timeout.ms", "180000", "max.block.ms", "180000", "compression.type", id % 2 == 0 ? "gzip" : "none");
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            long begin = System.nanoTime();
            for (long number = 0; producing; ++number) {
                while (producing && (pending.get() > IN_FLIGHT || System.nanoTime() < begin + number * 1_000_000_000L / rate)) Thread.sleep(1);
                String key = "k" + number % KEYS;
                final long sent = number;
                history.line("sent", sent, key);
                pending.incrementAndGet();
                producer.send(new ProducerRecord<>(topic, key, id + ":" + sent + ":" + "x".repeat(PADDING)), (metadata, failure) -> {
                    pending.decrementAndGet();
                    if (failure == null) history.line("ok", sent, metadata.partition(), metadata.offset());
                    else history.line("fail", sent, failure.getClass().getSimpleName());
                });
            }
        }
        history.line("closed");
    }

    // ---- the group
    static String name(String value) { return value.substring(0, value.lastIndexOf(':')); }

    static void log(History history, String event, ConsumerRecord<String, String> record) {
        history.line(event, record.partition(), record.offset(), name(record.value()), record.key());
    }

    static void commit(History history, KafkaConsumer<String, String> consumer, ConsumerRecords<String, String> records) {
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        for (TopicPartition one : records.partitions()) {
            List<ConsumerRecord<String, String>> read = records.records(one);
            offsets.put(one, new OffsetAndMetadata(read.get(read.size() - 1).offset() + 1));
        }
        try {
            consumer.commitSync(offsets, Duration.ofSeconds(20));
            offsets.forEach((one, offset) -> history.line("commit", one.partition(), offset.offset()));
        } catch (KafkaException failure) {
            history.error("commit", failure);
        }
    }

    static class Assignment implements ConsumerRebalanceListener {
        private final History history;
        Assignment(History history) { this.history = history; }
        private void each(String event, Collection<TopicPartition> which) { which.forEach(one -> history.line(event, one.partition())); }
        @Override public void onPartitionsAssigned(Collection<TopicPartition> which) { each("assigned", which); }
        @Override public void onPartitionsRevoked(Collection<TopicPartition> which) { each("revoked", which); }
        @Override public void onPartitionsLost(Collection<TopicPartition> which) { each("lost", which); }
    }

    static KafkaConsumer<String, String> consumer(String... settings) {
        Properties all = properties("auto.offset.reset", "earliest", "enable.auto.commit", "false", "default.api.timeout.ms", "20000");
        for (int i = 0; i < settings.length; i += 2) all.put(settings[i], settings[i + 1]);
        return new KafkaConsumer<>(all, new StringDeserializer(), new StringDeserializer());
    }

    /** Members come and go, or the group would be formed once and never again. */
    static void member(int id) throws Exception {
        History history = new History("member-" + id);
        while (consuming) consume(history, id == 1 ? Long.MAX_VALUE : now() + MEMBER_LIFE_MS);
    }

    static void consume(History history, long until) {
        KafkaConsumer<String, String> consumer = consumer("group.id", GROUP, "session.timeout.ms", "10000", "max.poll.records", "200");
        try {
            consumer.subscribe(List.of(topic), new Assignment(history));
            while (consuming && now() < until) {
                try {
                    ConsumerRecords<String, String> records = consumer.poll(Duration.ofMillis(200));
                    for (ConsumerRecord<String, String> record : records) log(history, "read", record);
                    if (!records.isEmpty()) commit(history, consumer, records);
                } catch (KafkaException failure) {
                    history.error("poll", failure);
                }
            }
        } finally {
            try {
                consumer.close(CloseOptions.timeout(Duration.ofSeconds(5)));
            } catch (KafkaException failure) {
                history.error("close", failure);
            }
        }
    }

    // ---- transactions
    static void transaction(History history, KafkaProducer<String, String> producer, KafkaConsumer<String, String> group, int id, long number)
            throws InterruptedException {
        TopicPartition own = ACCOUNTS.get(id);
        OffsetAndMetadata position = group.committed(Set.of(own)).get(own);
        history.line("position", id, number - 1, position == null ? -1 : position.offset());
        producer.beginTransaction();
        for (TopicPartition one : ACCOUNTS) producer.send(new ProducerRecord<>(LEDGER, one.partition(), null, id + " " + number));
        producer.sendOffsetsToTransaction(Map.of(own, new OffsetAndMetadata(number)), group.groupMetadata());
        Thread.sleep(50);
        if (number % 4 == 3) {
            producer.abortTransaction();
            return;
        }
        history.line("commit", id, number);
        producer.commitTransaction();
        history.line("committed", id, number);
    }

    /** After an error a new producer takes over, in whatever state the transaction is. */
    static void transact(History history, int id) throws Exception {
        Properties settings = properties("transactional.id", LEDGER + "-" + id, "max.block.ms", "20000");
        try (KafkaConsumer<String, String> group = consumer("group.id", LEDGER)) {
            for (long number = 0; producing; ) {
                KafkaProducer<String, String> producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
                try {
                    producer.initTransactions();
                    while (producing) transaction(history, producer, group, id, number++);
                } catch (KafkaException failure) {
                    history.error("transact", failure);
                } finally {
                    producer.close(Duration.ZERO);
                }
            }
        }
    }

    /** Reads while the others do, and at least what was stable when it began. */
    static void audit(History history, String reader) {
        try (KafkaConsumer<String, String> consumer = consumer("isolation.level", "read_committed")) {
            consumer.assign(ACCOUNTS);
            Map<TopicPartition, Long> ends = consumer.endOffsets(ACCOUNTS);
            while (consuming || ACCOUNTS.stream().anyMatch(one -> consumer.position(one) < ends.get(one))) {
                try {
                    consumer.poll(Duration.ofMillis(200)).forEach(record -> history.line("read", reader, record.partition(), record.value()));
                } catch (KafkaException failure) {
                    history.error("audit", failure);
                }
            }
        }
    }

    // ---- the observers: two, as a group that gives no answer says nothing about its topic
    static String ids(Collection<Node> nodes) {
        return nodes.isEmpty() ? "-" : nodes.stream().map(Node::idString).collect(Collectors.joining(","));
    }

    interface Question { void ask(Admin admin, History history) throws Exception; }

    static void leaders(Admin admin, History history) throws Exception {
        for (TopicPartitionInfo info : admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions())
            history.line("state", info.partition(), info.leader() == null ? -1 : info.leader().id(), ids(info.replicas()), ids(info.isr()));
    }
    static void group(Admin admin, History history) throws Exception {
        ConsumerGroupDescription group = admin.describeConsumerGroups(List.of(GROUP)).all().get().get(GROUP);
        history.line("group", group.groupState(), group.coordinator().id(), group.members().size());
    }
    static void controller(Admin admin, History history) throws Exception {
        history.line("controller", admin.describeMetadataQuorum().quorumInfo().get().leaderId());
    }
    /** First what is committed, then the ends: what was committed before must not be above an end that is asked for later. */
    static Map<Integer, Long> committed(Admin admin, History history) throws Exception {
        Map<Integer, Long> committed = new TreeMap<>();
        admin.listConsumerGroupOffsets(GROUP).partitionsToOffsetAndMetadata().get().forEach((one, offset) -> {
            if (offset != null) committed.put(one.partition(), offset.offset());
        });
        committed.forEach((partition, offset) -> history.line("committed", partition, offset));
        return committed;
    }
    static Map<Integer, Long> ends(Admin admin, History history) throws Exception {
        Map<TopicPartition, OffsetSpec> latest = new HashMap<>();
        all().forEach(one -> latest.put(one, OffsetSpec.latest()));
        Map<Integer, Long> ends = new TreeMap<>();
        admin.listOffsets(latest).all().get().forEach((one, offset) -> ends.put(one.partition(), offset.offset()));
        ends.forEach((partition, offset) -> history.line("end", partition, offset));
        return ends;
    }

    static void observe(String name, List<Question> questions) throws Exception {
        History history = new History("observer-" + name);
        try (Admin admin = Admin.create(properties("default.api.timeout.ms", "10000"))) {
            while (consuming) {
                for (Question question : questions) {
                    try {
                        question.ask(admin, history);
                    } catch (java.util.concurrent.ExecutionException failure) {
                        history.error("observe", failure);
                    }
                }
                Thread.sleep(200);
            }
        }
    }

    // ---- the whole
    interface Body { void run() throws Exception; }

    static Thread start(String name, Body body) {
        Thread thread = new Thread(() -> {
            try {
                body.run();
            } catch (Throwable failure) {
                failure.printStackTrace();
                System.exit(3);
            }
        }, name);
        thread.start();
        return thread;
    }

    static void listen(Admin admin, History history) throws Exception {
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in));
        for (String command = commands.readLine(); command != null && !command.equals("stop"); command = commands.readLine()) {
            try {
                admin.electLeaders(ElectionType.PREFERRED, all()).partitions().get();
            } catch (java.util.concurrent.ExecutionException failure) {
                history.error("elect", failure);
            }
        }
    }

    static boolean drain(Admin admin, History history) throws Exception {
        for (long until = now() + DRAIN_MS; now() < until; Thread.sleep(200)) {
            try {
                if (committed(admin, history).equals(ends(admin, history))) return true;
            } catch (java.util.concurrent.ExecutionException failure) {
                history.error("drain", failure);
            }
        }
        return false;
    }

    static void readAgain() throws Exception {
        History history = new History("reader");
        try (KafkaConsumer<String, String> consumer = consumer("max.poll.records", "5000")) {
            consumer.assign(all());
            consumer.seekToBeginning(all());
            Map<TopicPartition, Long> ends = consumer.endOffsets(all());
            for (long until = now() + DRAIN_MS; now() < until; ) {
                for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(500))) log(history, "read", record);
                if (ends.entrySet().stream().allMatch(end -> consumer.position(end.getKey()) >= end.getValue())) return;
            }
        }
        throw new IllegalStateException("the topic could not be read to its end");
    }

    public static void main(String[] args) throws Exception {
        bootstrap = args[0];
        topic = args[1];
        partitions = Integer.parseInt(args[2]);
        long rate = Long.parseLong(args[3]);
        directory = args[4];
        History history = new History("main"), ledger = new History(LEDGER);
        try (Admin admin = Admin.create(properties())) {
            Map<String, String> config = Map.of("min.insync.replicas", "2", "segment.bytes", "1048576");
            admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 3).configs(config),
                new NewTopic(LEDGER, ACCOUNTS.size(), (short) 3).configs(config))).all().get();
            List<Thread> producers = new ArrayList<>(), others = new ArrayList<>();
            for (int id = 1; id <= PRODUCERS; ++id) { final int me = id; producers.add(start("producer " + id, () -> produce(me, rate))); }
            for (int id = 1; id <= MEMBERS; ++id) { final int me = id; others.add(start("member " + id, () -> member(me))); }
            for (int id = 1; id <= PRODUCERS; ++id) { final int me = id; producers.add(start("transactions " + id, () -> transact(ledger, me))); }
            others.add(start("reader of transactions", () -> audit(ledger, "live")));
            List<Question> ofGroup = List.of(Load::group, Load::committed, Load::ends), ofTopic = List.of(Load::leaders, Load::controller, Load::ends);
            others.add(start("observer of the group", () -> observe("group", ofGroup)));
            others.add(start("observer of the topic", () -> observe("topic", ofTopic)));
            listen(admin, history);
            producing = false;
            for (Thread producer : producers) producer.join();
            boolean drained = drain(admin, history);
            consuming = false;
            for (Thread other : others) other.join();
            readAgain();
            audit(ledger, "again");
            history.line(drained ? "drained" : "stuck");
            System.exit(drained ? 0 : 1);
        }
    }
}
