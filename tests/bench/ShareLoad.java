import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * A producer writes batches of 1 KB records to the three partitions of "bench", and three members of the share group "bench" accept them.
 * Arguments: BOOTSTRAP RECORDS_IN_A_BATCH BATCHES_A_SECOND. For each batch it prints its partition, and when it was sent and delivered, in
 * nanoseconds of the monotonic clock.
 */
public final class ShareLoad {
    private static void acceptForever(String bootstrap, int records) {
        var bytes = new ByteArrayDeserializer();
        var consumer = new KafkaShareConsumer<>(Map.of("bootstrap.servers", bootstrap, "group.id", "bench", "max.poll.records", records),
                                                bytes, bytes);
        consumer.subscribe(List.of("bench"));
        while (true) {
            for (var record : consumer.poll(Duration.ofSeconds(1))) {
                long sent = ByteBuffer.wrap(record.value()).getLong();
                if (sent != 0) System.out.println("batch " + record.partition() + " " + sent + " " + System.nanoTime());
            }
        }
    }

    public static void main(String[] arguments) {
        Thread.setDefaultUncaughtExceptionHandler((thread, error) -> {
            error.printStackTrace();
            System.exit(1);
        });
        int records = Integer.parseInt(arguments[1]);
        long interval = 1_000_000_000L / Integer.parseInt(arguments[2]);
        for (int i = 0; i < 3; i++) new Thread(() -> acceptForever(arguments[0], records)).start();
        var bytes = new ByteArraySerializer();
        var producer = new KafkaProducer<>(Map.of("bootstrap.servers", arguments[0], "batch.size", 1100 * records, "linger.ms",
                                                  records == 1 ? 0 : 1), bytes, bytes);
        for (long batch = 0, due = System.nanoTime(); ; batch++, due = Math.max(due + interval, System.nanoTime() - interval)) {
            LockSupport.parkNanos(due - System.nanoTime());
            for (int i = 1; i <= records; i++) {
                byte[] value = ByteBuffer.allocate(1024).putLong(i == records ? System.nanoTime() : 0).array();
                producer.send(new ProducerRecord<>("bench", (int) (batch % 3), null, value));
            }
        }
    }
}
