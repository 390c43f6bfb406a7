import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.producer.ProducerRecord;

/** The content of the records. It follows from a label, which is a codec or EXTRA, and a number. */
final class Records {
  static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");
  static final String EXTRA = "extra";
  private static final long FIRST_TIMESTAMP = System.currentTimeMillis() - 3 * 3_600_000L;

  static String key(int number) {
    return "key-" + number % 997;
  }

  static String value(String label, int number) {
    return label + ":" + number + ":" + "x".repeat(80);
  }

  static long timestamp(String label, int number) {
    int position = label.equals(EXTRA) ? CODECS.size() : CODECS.indexOf(label);
    return FIRST_TIMESTAMP + position * 20_000L + number;
  }

  static ProducerRecord<String, String> make(String topic, String label, int number) {
    var record = new ProducerRecord<>(topic, null, timestamp(label, number), key(number), value(label, number));
    record.headers().add("label", label.getBytes(UTF_8));
    record.headers().add("i", String.valueOf(number).getBytes(UTF_8));
    return record;
  }

  /** The distinct records that have been read. */
  static final class Seen {
    private final Set<String> values = new HashSet<>();

    int size() {
      return values.size();
    }

    boolean has(String label, int number) {
      return values.contains(value(label, number));
    }

    /** Checks the content of the records, and returns how many of them are new. */
    int add(ConsumerRecords<String, String> records) {
      int before = size();
      for (ConsumerRecord<String, String> record : records) {
        check(record);
        values.add(record.value());
      }
      return size() - before;
    }
  }

  private static void check(ConsumerRecord<String, String> record) {
    String[] parts = record.value().split(":");
    String label = parts[0];
    int number = Integer.parseInt(parts[1]);
    Checks.equal(value(label, number), record.value(), "value");
    Checks.equal(key(number), record.key(), "key");
    Checks.equal(timestamp(label, number), record.timestamp(), "timestamp");
    Checks.equal(label, header(record, "label"), "header label");
    Checks.equal(String.valueOf(number), header(record, "i"), "header i");
  }

  private static String header(ConsumerRecord<String, String> record, String name) {
    return new String(record.headers().lastHeader(name).value(), UTF_8);
  }
}
