import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.LongSerializer;

/**
 * The coordinator of transactions moves between broker 1 (Apache Kafka) and 2 while a transaction is open or prepared; so do the leaders of its
 * partitions and the group's coordinator. Each transaction writes its number to all partitions, and commits it as an offset. Broker 3 has
 * one of the two replicas that a partition needs: while it is stopped, a transaction stays prepared. A partition without a leader would not
 * do, because Apache Kafka's coordinator takes it for deleted and leaves its marker out.
 *
 *   Transactions BOOTSTRAP LEVEL CLUSTER DIRECTORY      LEVEL is transaction.version; `CLUSTER kill DIRECTORY 3` stops broker 3
 */
public class Transactions {
    static final String NAME = "transactions", FRAGILE = "fragile";
    static final List<TopicPartition> ALL = List.of(new TopicPartition(NAME, 0), new TopicPartition(NAME, 1), new TopicPartition(FRAGILE, 0));
    static final Map<String, Integer> DATA = Map.of(NAME, 2, "__consumer_offsets", 1), COORDINATOR = Map.of("__transaction_state", 1);
    static final List<Integer> BOTH = List.of(1, 2);
    static final List<Long> committed = new ArrayList<>();
    static String bootstrap, cluster, directory;
    static int level;
    static long number;
    static Admin admin;
    static KafkaProducer<Long, Long> producer;

    static Properties properties(String... settings) {
        Properties properties = new Properties();
        properties.put("bootstrap.servers", bootstrap);
        for (int i = 0; i < settings.length; i += 2) properties.put(settings[i], settings[i + 1]);
        return properties;
    }

    static NewTopic topic(String name, int partitions, List<Integer> on, Map<String, String> configs) {
        Map<Integer, List<Integer>> assignment = new HashMap<>();
        for (int i = 0; i < partitions; ++i) assignment.put(i, on);
        return new NewTopic(name, assignment).configs(configs);
    }

    static boolean allLedBy(int leader, Set<String> topics) throws Exception {
        for (TopicDescription topic : admin.describeTopics(topics).allTopicNames().get().values())
            for (TopicPartitionInfo partition : topic.partitions())
                if (partition.leader() == null || partition.leader().id() != leader || partition.isr().size() < BOTH.size()) return false;
        return true;
    }

    static void lead(int leader, Map<String, Integer> topics) throws Exception {
        List<Integer> order = List.of(leader, other(leader));
        Map<TopicPartition, Optional<NewPartitionReassignment>> wanted = new HashMap<>();
        topics.forEach((topic, partitions) -> {
            for (int i = 0; i < partitions; ++i) wanted.put(new TopicPartition(topic, i), Optional.of(new NewPartitionReassignment(order)));
        });
        admin.alterPartitionReassignments(wanted).all().get();
        long deadline = System.nanoTime() + 60_000_000_000L;
        do {
            admin.electLeaders(ElectionType.PREFERRED, wanted.keySet()).partitions().get();
            if (System.nanoTime() > deadline) throw new Exception("broker " + leader + " does not lead within 60 s");
            Thread.sleep(100);
        } while (!allLedBy(leader, topics.keySet()));
    }

    static int other(int broker) { return 3 - broker; }

    static void await(String what, Object expected, Callable<Object> look) throws Exception {
        long deadline = System.nanoTime() + 60_000_000_000L;
        for (Object found; !expected.equals(found = look.call()); Thread.sleep(100))
            if (System.nanoTime() > deadline) throw new Exception(what + " is " + found + ", not " + expected);
    }

    static TransactionDescription describe() throws Exception { return admin.describeTransactions(List.of(NAME)).description(NAME).get(); }

    static List<Object> essence(TransactionDescription one) {
        return List.of(one.state(), one.producerId(), one.producerEpoch(), one.transactionTimeoutMs(), one.transactionStartTimeMs());
    }

    static void moveCoordinator(int to, TransactionState state) throws Exception {
        await("the state", state, () -> describe().state());
        List<Object> before = essence(describe());
        lead(to, COORDINATOR);
        await("the coordinator", to, () -> describe().coordinatorId());
        await("what broker " + to + " has loaded", before, () -> essence(describe()));
    }

    static void thirdBroker(String verb) throws Exception {
        List<String> command = new ArrayList<>(List.of(cluster, verb, directory, "3"));
        if (verb.equals("kill")) command.add("TERM");
        if (new ProcessBuilder(command).inheritIO().start().waitFor() != 0) throw new Exception("cannot " + verb + " broker 3");
        await("the size of the ISR", verb.equals("kill") ? 1 : 2,
            () -> admin.describeTopics(List.of(FRAGILE)).allTopicNames().get().get(FRAGILE).partitions().get(0).isr().size());
    }

    static void newProducer() {
        producer = new KafkaProducer<>(properties("transactional.id", NAME, "transaction.timeout.ms", "300000"), new LongSerializer(), new LongSerializer());
        producer.initTransactions();
    }

    static void send(TopicPartition to) throws Exception { producer.send(new ProducerRecord<>(to.topic(), to.partition(), number, number)).get(); }

    /** Both coordinators add partitions to the transaction, and both leaders have its offset pending. Returns its coordinator. */
    static int writeWhileAllMoves(int leader) throws Exception {
        ++number;
        lead(leader, DATA);
        producer.beginTransaction();
        send(ALL.get(0));
        int coordinator = other(describe().coordinatorId());
        moveCoordinator(coordinator, TransactionState.ONGOING);
        for (TopicPartition one : ALL.subList(1, ALL.size())) send(one);
        producer.sendOffsetsToTransaction(Map.of(ALL.get(0), new OffsetAndMetadata(number)), new ConsumerGroupMetadata(NAME, -1, "", Optional.empty()));
        lead(other(leader), DATA);
        return coordinator;
    }

    static void end(boolean commit) throws Exception {
        int epoch = describe().producerEpoch();
        if (commit) producer.commitTransaction(); else producer.abortTransaction();
        if (commit) committed.add(number);
        await("the epoch", level >= 2 ? epoch + 1 : epoch, () -> describe().producerEpoch());
    }

    /** Both kinds of leaders show exactly what is committed. */
    static void expectEnded(TransactionState state) throws Exception {
        await("the state", state, () -> describe().state());
        for (int leader : BOTH) {
            lead(leader, DATA);
            // Apache Kafka's group coordinator can miss a high watermark that rises while it loads. It notices with its next write.
            if (leader == 1) admin.alterConsumerGroupOffsets("other", Map.of(ALL.get(0), new OffsetAndMetadata(0))).all().get();
            Properties settings = properties("isolation.level", "read_committed", "group.id", NAME, "enable.auto.commit", "false", "fetch.max.wait.ms", "20");
            try (KafkaConsumer<Long, Long> consumer = new KafkaConsumer<>(settings, new LongDeserializer(), new LongDeserializer())) {
                for (TopicPartition one : ALL) await("what is read of " + one, committed, () -> read(consumer, one));
                await("the offset", committed.get(committed.size() - 1), () -> consumer.committed(Set.of(ALL.get(0))).get(ALL.get(0)).offset());
            }
        }
    }

    static List<Long> read(KafkaConsumer<Long, Long> consumer, TopicPartition one) throws Exception {
        List<Long> numbers = new ArrayList<>();
        consumer.assign(List.of(one));
        consumer.seek(one, 0);
        for (long end = consumer.endOffsets(List.of(one)).get(one); consumer.position(one) < end; )
            consumer.poll(Duration.ofMillis(50)).forEach(record -> numbers.add(record.value()));
        if (!committed.containsAll(numbers)) throw new Exception(one + " shows " + numbers + ", but only " + committed + " are committed");
        return numbers;
    }

    static void open(int leader, boolean commit) throws Exception {
        writeWhileAllMoves(leader);
        end(commit);
        expectEnded(commit ? TransactionState.COMPLETE_COMMIT : TransactionState.COMPLETE_ABORT);
    }

    static void prepared(int leader, boolean commit) throws Exception {
        int coordinator = writeWhileAllMoves(leader);
        thirdBroker("kill");
        end(commit);
        moveCoordinator(other(coordinator), commit ? TransactionState.PREPARE_COMMIT : TransactionState.PREPARE_ABORT);
        thirdBroker("resume");
        TransactionState complete = commit ? TransactionState.COMPLETE_COMMIT : TransactionState.COMPLETE_ABORT;
        expectEnded(complete);
        moveCoordinator(coordinator, complete);
    }

    static void zombie(int leader) throws Exception {
        int coordinator = writeWhileAllMoves(leader);
        try (KafkaProducer<Long, Long> zombie = producer) {
            newProducer();
            moveCoordinator(other(coordinator), TransactionState.EMPTY);
            try {
                zombie.commitTransaction();
                throw new Exception("a zombie has committed");
            } catch (ProducerFencedException fenced) {
                expectEnded(TransactionState.EMPTY);
            }
        }
        moveCoordinator(coordinator, TransactionState.EMPTY);
    }

    /** Each case leaves the coordinator on the other broker, so two in a row cover both directions. */
    static void run() throws Exception {
        Map<String, String> compacted = Map.of("cleanup.policy", "compact");
        admin.createTopics(List.of(topic("__transaction_state", 1, BOTH, compacted), topic("__consumer_offsets", 1, BOTH, compacted),
            topic(NAME, 2, BOTH, Map.of()), topic(FRAGILE, 1, List.of(2, 3), Map.of("min.insync.replicas", "2")))).all().get();
        newProducer();
        for (boolean commit : List.of(true, false)) {
            for (int leader : List.of(1, 1, 2, 2)) open(leader, commit);
            for (int leader : BOTH) prepared(leader, commit);
        }
        for (int leader : BOTH) zombie(leader);
        open(1, true);  // it is not read if an earlier one hangs
    }

    public static void main(String[] args) {
        bootstrap = args[0];
        level = Integer.parseInt(args[1]);
        cluster = args[2];
        directory = args[3];
        admin = Admin.create(properties());
        try {
            run();
        } catch (Exception failure) {
            failure.printStackTrace();
            System.out.println("FAILED: transaction " + number + " at level " + level + ": " + failure);
            System.exit(1);
        }
        System.out.println("transactions: level " + level + ": " + number + " changed their coordinator, " + committed.size() + " are committed");
        System.exit(0);
    }
}
