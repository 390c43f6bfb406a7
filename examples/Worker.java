import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * A member of the share group "workers", which takes flights from the topic "jobs". Arguments: BOOTSTRAP FIX. Until the file FIX exists,
 * it fails on flights to Honolulu: it releases them, so the broker delivers them again, and finally writes them to the
 * dead-letter topic.
 */
public final class Worker {
    public static void main(String[] arguments) {
        var text = new StringDeserializer();
        Map<String, Object> settings =
            Map.of("bootstrap.servers", arguments[0], "group.id", "workers", "share.acknowledgement.mode", "explicit");
        try (var consumer = new KafkaShareConsumer<>(settings, text, text)) {
            consumer.subscribe(List.of("jobs"));
            while (true) {
                boolean isFixed = Files.exists(Path.of(arguments[1]));
                for (var job : consumer.poll(Duration.ofSeconds(1))) {
                    boolean fails = !isFixed && job.value().contains("\"HNL\"");
                    System.out.println((fails ? "failed " : "done ") + job.key());
                    consumer.acknowledge(job, fails ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT);
                }
            }
        }
    }
}
