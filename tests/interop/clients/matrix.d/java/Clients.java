import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.admin.AdminClient;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Creates the clients of one cluster. */
record Clients(String bootstrap, String groupProtocol) {
  AdminClient admin() {
    return AdminClient.create(properties(Map.of()));
  }

  KafkaProducer<String, String> producer(Map<String, String> settings) {
    return new KafkaProducer<>(properties(settings), new StringSerializer(), new StringSerializer());
  }

  KafkaConsumer<String, String> consumer(Map<String, String> settings) {
    Properties properties = properties(settings);
    properties.put("auto.offset.reset", "earliest");
    properties.put("enable.auto.commit", "false");
    if (groupProtocol.equals("consumer") && settings.containsKey("group.id")) {
      properties.put("group.protocol", "consumer");
    } else {
      properties.put("heartbeat.interval.ms", "500");
    }
    return new KafkaConsumer<>(properties, new StringDeserializer(), new StringDeserializer());
  }

  private Properties properties(Map<String, String> settings) {
    Properties properties = new Properties();
    properties.put("bootstrap.servers", bootstrap);
    properties.putAll(settings);
    return properties;
  }
}
