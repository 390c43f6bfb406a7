import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.serialization.SimpleStringSchema;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.KafkaRecordSerializationSchema;
import org.apache.flink.connector.kafka.sink.KafkaSink;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/** Copies the topic "numbers" to "copied" with the exactly-once sink, and fails once. Arguments: BOOTSTRAP RECORDS-BEFORE-THE-FAILURE. */
public final class FlinkCopy {
    private static final AtomicInteger BEFORE_FAILURE = new AtomicInteger();

    private static String passOrFail(String value) {
        if (BEFORE_FAILURE.decrementAndGet() != 0) return value;
        System.out.println("the job fails now");
        throw new IllegalStateException("on purpose");
    }

    public static void main(String[] arguments) throws Exception {
        BEFORE_FAILURE.set(Integer.parseInt(arguments[1]));
        Configuration local = Configuration.fromMap(Map.of("rest.bind-address", "127.0.0.1", "jobmanager.bind-host", "127.0.0.1"));
        StreamExecutionEnvironment flink = StreamExecutionEnvironment.createLocalEnvironment(2, local).enableCheckpointing(500);
        KafkaSource<String> source = KafkaSource.<String>builder().setBootstrapServers(arguments[0]).setTopics("numbers")
            .setGroupId("flink").setValueOnlyDeserializer(new SimpleStringSchema()).build();
        KafkaSink<String> sink = KafkaSink.<String>builder().setBootstrapServers(arguments[0])
            .setRecordSerializer(KafkaRecordSerializationSchema.<String>builder().setTopic("copied")
                .setValueSerializationSchema(new SimpleStringSchema()).build())
            .setDeliveryGuarantee(DeliveryGuarantee.EXACTLY_ONCE).setTransactionalIdPrefix("flink")
            .setProperty("transaction.timeout.ms", "900000")  // Flink's default is above transaction.max.timeout.ms
            .build();
        flink.fromSource(source, WatermarkStrategy.noWatermarks(), "numbers").map(FlinkCopy::passOrFail).sinkTo(sink);
        flink.execute();
    }
}
