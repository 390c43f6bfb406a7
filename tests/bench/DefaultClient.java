import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * A client with default settings that prints a line for each record: it writes the lines of its input, or reads from the start.
 *
 *   DefaultClient produce|consume BOOTSTRAP TOPIC PARTITION
 */
public class DefaultClient {
    public static void main(String[] arguments) {
        Map<String, Object> settings = Map.of("bootstrap.servers", arguments[1]);
        TopicPartition partition = new TopicPartition(arguments[2], Integer.parseInt(arguments[3]));
        if (arguments[0].equals("produce")) produce(settings, partition);
        else consume(settings, partition);
    }

    static void produce(Map<String, Object> settings, TopicPartition to) {
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            new BufferedReader(new InputStreamReader(System.in)).lines().forEach(line -> producer.send(
                new ProducerRecord<>(to.topic(), to.partition(), null, line),
                (written, error) -> System.out.println(error == null ? "offset=" + written.offset() : error)));
        }
    }

    static void consume(Map<String, Object> settings, TopicPartition from) {
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(from));
            consumer.seekToBeginning(List.of(from));
            while (true) consumer.poll(Duration.ofSeconds(1)).forEach(record -> System.out.println("offset=" + record.offset()));
        }
    }
}
