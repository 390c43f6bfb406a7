import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AdminClient;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/** The calls that differ between versions of kafka-clients, for 2.1 to 2.4. */
final class Api {
  static void alter(AdminClient admin, ConfigResource resource, String key, String value) throws Exception {
    ConfigEntry kept = admin.describeConfigs(List.of(resource)).all().get().get(resource).get("remote.storage.enable");
    admin.alterConfigs(Map.of(resource, new Config(List.of(new ConfigEntry(key, value), kept)))).all().get();
  }

  static void sendOffsets(KafkaProducer<?, ?> producer, Map<TopicPartition, OffsetAndMetadata> offsets, String group) {
    producer.sendOffsetsToTransaction(offsets, group);
  }
}
