import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;

/** Read BOOTSTRAP TOPIC COUNT: prints the values of all records, until there are COUNT and no more within two seconds. */
public class Read {
  public static void main(String[] arguments) {
    Map<String, Object> settings = Map.of("bootstrap.servers", arguments[0],
        "group.id", UUID.randomUUID().toString(), "auto.offset.reset", "earliest",
        "key.deserializer", "org.apache.kafka.common.serialization.StringDeserializer",
        "value.deserializer", "org.apache.kafka.common.serialization.StringDeserializer");
    int left = Integer.parseInt(arguments[2]);
    try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(settings)) {
      consumer.subscribe(List.of(arguments[1]));
      for (boolean more = true; left > 0 || more;) {
        more = false;
        for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofSeconds(2))) {
          System.out.println(record.value());
          --left;
          more = true;
        }
      }
    }
  }
}
