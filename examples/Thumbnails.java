import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * A member of the share group "workers". Each record of the topic "jobs" is the name of an image, for which the worker pretends to make
 * a thumbnail. The arguments are the image formats that it supports, and it rejects all other images. It exits when it runs out of jobs.
 *
 * <pre>examples/run Thumbnails.java png jpg</pre>
 */
public final class Thumbnails {
    private static final Duration FIRST_JOB = Duration.ofSeconds(30); // includes the time to join the group
    private static final Duration NEXT_JOB = Duration.ofSeconds(2);

    public static void main(String[] arguments) {
        List<String> formats = List.of(arguments);
        Map<String, Object> settings = Map.of(
            "bootstrap.servers", System.getenv().getOrDefault("TRIBUTARY_BROKERS", "localhost:9092"),
            "group.id", "workers",
            "share.acknowledgement.mode", "explicit");
        try (var consumer = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("jobs"));
            for (var jobs = consumer.poll(FIRST_JOB); !jobs.isEmpty(); jobs = consumer.poll(NEXT_JOB)) {
                for (var job : jobs) {
                    boolean done = makeThumbnail(job.value(), formats);
                    // After a transient error, use RELEASE instead of REJECT: the broker then delivers the record again.
                    consumer.acknowledge(job, done ? AcknowledgeType.ACCEPT : AcknowledgeType.REJECT);
                    System.out.println((done ? "accepted " : "rejected ") + job.value());
                }
                consumer.commitSync().forEach((partition, error) -> error.ifPresent(cause -> {
                    System.err.println("The jobs from " + partition + " may be delivered again: " + cause);
                }));
            }
        }
    }

    private static boolean makeThumbnail(String image, List<String> formats) {
        return image != null && formats.stream().anyMatch(format -> image.endsWith("." + format));
    }
}
