import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.LongDeserializer;

/**
 * A classic group reads a topic and commits while its members come and go and, if wanted, the leadership of __consumer_offsets goes
 * round; somebody reads the group's lag all the time.
 *
 *   Readers BOOTSTRAP TOPIC MEMBERS SECONDS MOVE_MS      MOVE_MS: from one move of the coordinators to the next; 0: none
 *
 * Held: no partition is given out below what was committed of it, or to two members in one generation; a member's generations rise;
 * committed offsets never fall, for the reader of lag either, who is answered at least every 30 s. In the end everything was read and
 * is committed, and the lag is nothing. Prints "readers: ..." with what was counted and ends with 0 if all that is so.
 */
public class Readers {
    static final long LONGEST_GAP_MS = 30_000, TO_THE_END_MS = 120_000;
    static String topic;
    static String group;
    static volatile boolean stop = false;
    static final Map<TopicPartition, Long> committed = new ConcurrentHashMap<>();  // what the coordinator said it has
    static final Map<TopicPartition, BitSet> read = new ConcurrentHashMap<>();
    static final Map<String, String> owners = new ConcurrentHashMap<>();           // generation and partition: member
    static final AtomicLong commits = new AtomicLong(), refused = new AtomicLong(), answers = new AtomicLong(), unanswered = new AtomicLong();
    static final AtomicLong generation = new AtomicLong(), faults = new AtomicLong(), longestGap = new AtomicLong(), mostLag = new AtomicLong();

    static void fault(String what) {
        if (faults.incrementAndGet() <= 10) System.out.println("\nfault: " + java.time.Instant.now() + " " + what);
    }

    static void notBelow(String who, TopicPartition partition, long offset, long before) {
        if (offset < before) fault(who + ": " + partition + " at " + offset + ", committed was " + before);
    }

    static long offsetOf(Map<TopicPartition, OffsetAndMetadata> offsets, TopicPartition partition) {
        OffsetAndMetadata offset = offsets.get(partition);
        return offset == null ? 0 : offset.offset();
    }

    /** One consumer, from joining to leaving. */
    static class Member implements ConsumerRebalanceListener {
        final String name;
        final KafkaConsumer<Long, Long> consumer;
        long lastGeneration = -1;

        Member(String name) {
            this.name = name;
            Properties settings = Ledger.properties();
            Map.of("group.id", group, "client.id", name, "group.protocol", "classic", "auto.offset.reset", "earliest",
                "enable.auto.commit", "false", "session.timeout.ms", "6000", "heartbeat.interval.ms", "500", "default.api.timeout.ms", "30000",
                "request.timeout.ms", "10000").forEach(settings::put);
            consumer = new KafkaConsumer<>(settings, new LongDeserializer(), new LongDeserializer());
        }

        public void onPartitionsRevoked(Collection<TopicPartition> partitions) { }

        public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
            long now = consumer.groupMetadata().generationId();
            if (now <= lastGeneration) fault(name + ": generation " + now + " after " + lastGeneration);
            lastGeneration = now;
            generation.accumulateAndGet(now, Math::max);
            Map<TopicPartition, Long> before = new HashMap<>(committed);
            Map<TopicPartition, OffsetAndMetadata> found = consumer.committed(new HashSet<>(partitions));
            for (TopicPartition partition : partitions) {
                notBelow(name + " is given", partition, offsetOf(found, partition), before.getOrDefault(partition, 0L));
                String other = owners.put(now + " " + partition, name);
                if (other != null && !other.equals(name)) fault(partition + " is " + other + "'s and " + name + "'s in generation " + now);
            }
        }

        void step() {
            Map<TopicPartition, OffsetAndMetadata> reached = new HashMap<>();
            for (ConsumerRecord<Long, Long> record : consumer.poll(Duration.ofMillis(200))) {
                TopicPartition partition = new TopicPartition(record.topic(), record.partition());
                BitSet set = read.computeIfAbsent(partition, key -> new BitSet());
                synchronized (set) { set.set((int) record.offset()); }
                reached.put(partition, new OffsetAndMetadata(record.offset() + 1));
            }
            if (reached.isEmpty()) return;
            try {
                consumer.commitSync(reached);
            } catch (KafkaException failure) {  // a rebalance, or nobody to take it: then it counts for nothing
                refused.incrementAndGet();
                return;
            }
            commits.incrementAndGet();
            reached.forEach((partition, offset) -> committed.merge(partition, offset.offset(), Math::max));
        }

        void run(long until) {
            try (consumer) {
                consumer.subscribe(List.of(topic), this);
                while (!stop && System.nanoTime() < until) step();
            }
        }
    }

    /** The first member stays; the others leave every few seconds and come again as somebody else, until the time is up. */
    static void member(int number, long until) {
        for (int life = 0; !stop; ++life) {
            long stays = number == 0 || System.nanoTime() > until ? Long.MAX_VALUE / 2 : (2 + (number * 7 + life * 3) % 5) * 1_000_000_000L;
            try {
                new Member("member-" + number + "." + life).run(System.nanoTime() + stays);
            } catch (KafkaException failure) {
                System.err.println("member " + number + "." + life + ": " + failure);
            }
        }
    }

    /** The lag of all partitions; committed first, so that the end cannot be before it. */
    static long lag(Admin admin) throws Exception {
        Map<TopicPartition, Long> before = new HashMap<>(committed);
        Map<TopicPartition, OffsetAndMetadata> found = admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get();
        Map<TopicPartition, OffsetSpec> latest = new HashMap<>();
        for (var info : admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions())
            latest.put(new TopicPartition(topic, info.partition()), OffsetSpec.latest());
        long lag = 0;
        for (var end : admin.listOffsets(latest).all().get().entrySet()) {
            long offset = offsetOf(found, end.getKey());
            notBelow("lag", end.getKey(), offset, before.getOrDefault(end.getKey(), 0L));
            if (offset > end.getValue().offset()) fault("lag: " + end.getKey() + " ends at " + end.getValue().offset() + ", committed is " + offset);
            lag += end.getValue().offset() - offset;
        }
        return lag;
    }

    /** Reads the lag until it is nothing, from `from` on. */
    static boolean watch(long from, long until) throws Exception {
        long last = System.nanoTime();
        try (Admin admin = Admin.create(Ledger.properties("request.timeout.ms", "5000", "default.api.timeout.ms", "20000"))) {
            while (System.nanoTime() < until) {
                Thread.sleep(100);
                try {
                    long lag = lag(admin);
                    answers.incrementAndGet();
                    mostLag.accumulateAndGet(lag, Math::max);
                    longestGap.accumulateAndGet((System.nanoTime() - last) / 1_000_000, Math::max);
                    last = System.nanoTime();
                    if (lag == 0 && last > from) return true;
                } catch (java.util.concurrent.ExecutionException failure) {
                    if (unanswered.incrementAndGet() <= 5) System.err.println("lag: " + failure.getCause());
                }
            }
        }
        return false;
    }

    static void awaitTopic() throws Exception {
        try (Admin admin = Admin.create(Ledger.properties())) {
            long until = System.nanoTime() + 60_000_000_000L;
            while (!admin.listTopics().names().get().contains(topic) && System.nanoTime() < until) Thread.sleep(100);
        }
    }

    static void everythingWasRead() {
        if (committed.isEmpty()) fault("nothing was committed");
        committed.forEach((partition, end) -> {
            long missing = read.get(partition).nextClearBit(0);
            if (missing < end) fault(partition + ": " + missing + " was never read, committed is " + end);
        });
    }

    static void moveCoordinators(long until, long every) {
        Ledger.topic = "__consumer_offsets";
        try {
            if (every > 0) Ledger.moveUntil(until, every);
        } catch (Exception failure) {
            fault("moves ended: " + failure);
        }
    }

    public static void main(String[] args) throws Exception {
        Ledger.bootstrap = args[0];
        topic = args[1];
        group = "readers-of-" + topic;
        awaitTopic();
        long until = System.nanoTime() + Long.parseLong(args[3]) * 1_000_000_000L;
        List<Thread> members = new ArrayList<>();
        for (int i = 0; i < Integer.parseInt(args[2]); ++i) {
            final int number = i;
            members.add(new Thread(() -> member(number, until)));
            members.get(i).start();
        }
        Thread mover = new Thread(() -> moveCoordinators(until, Long.parseLong(args[4])));
        mover.start();
        boolean done = watch(until, until + TO_THE_END_MS * 1_000_000);
        mover.join();
        stop = true;
        for (Thread member : members) member.join();
        if (!done) fault("the lag did not become 0");
        if (longestGap.get() > LONGEST_GAP_MS) fault("no lag could be read for " + longestGap + " ms");
        everythingWasRead();
        System.out.println("readers: " + commits + " commits, " + refused + " refused, " + generation + " generations, " + Ledger.moves + " moves of coordinators, "
            + answers + " lags read (" + unanswered + " not), at most " + mostLag + ", longest gap " + longestGap + " ms, " + faults + " faults");
        System.exit(faults.get() == 0 ? 0 : 1);
    }
}
