import java.io.FileReader;
import java.util.Properties;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** The same as writer.py, with Java's producer. On Linux, System.nanoTime() is the clock of Python's time.monotonic(). */
public class Writer {
    public static void main(String[] arguments) throws Exception {
        Properties properties = new Properties();
        properties.load(new FileReader(arguments[0]));
        int partitions = Integer.parseInt(arguments[2]);
        try (var producer = new KafkaProducer<>(properties, new StringSerializer(), new StringSerializer())) {
            for (long next = 0; ; next++) {
                long number = next, sent = System.nanoTime();
                producer.send(new ProducerRecord<>(arguments[1], (int) (number % partitions), null, Long.toString(number)),
                        (stored, error) -> System.out.println(number + " " + sent + " " + System.nanoTime() + " "
                                + (error == null ? "ok" : error.getClass().getSimpleName())));
                if (number % partitions == partitions - 1) {
                    Thread.sleep(Long.parseLong(arguments[3]));
                }
            }
        }
    }
}
