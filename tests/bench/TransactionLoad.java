import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Producers with default settings commit one transaction after the other: ten records over three partitions of "bench", and a group's
 * offset. Arguments: BOOTSTRAP PRODUCERS. For each commit it prints when it began and ended, in nanoseconds of the monotonic clock.
 * Each number on standard input sets the milliseconds from the begin of a producer's transaction to that of its next.
 */
public final class TransactionLoad {
    private static volatile long intervalMs = 0;

    @SuppressWarnings("removal")
    private static void commitForever(String bootstrap, String id) {
        var bytes = new ByteArraySerializer();
        var producer = new KafkaProducer<>(Map.of("bootstrap.servers", bootstrap, "transactional.id", id), bytes, bytes);
        producer.initTransactions();
        for (long offset = 0; ; offset++) {
            long began = System.nanoTime();
            producer.beginTransaction();
            for (int i = 0; i < 10; i++) producer.send(new ProducerRecord<>("bench", i % 3, null, new byte[380]));
            producer.sendOffsetsToTransaction(Map.of(new TopicPartition("bench", 0), new OffsetAndMetadata(offset)), new ConsumerGroupMetadata(id));
            producer.commitTransaction();
            System.out.println(id + " " + began + " " + System.nanoTime());
            LockSupport.parkNanos(began + intervalMs * 1_000_000 - System.nanoTime());
        }
    }

    public static void main(String[] arguments) {
        Thread.setDefaultUncaughtExceptionHandler((thread, error) -> {
            error.printStackTrace();
            System.exit(1);
        });
        for (int i = 0; i < Integer.parseInt(arguments[1]); i++) {
            String id = "bench-" + i;
            new Thread(() -> commitForever(arguments[0], id)).start();
        }
        for (var input = new Scanner(System.in); input.hasNextLong(); ) intervalMs = input.nextLong();
    }
}
