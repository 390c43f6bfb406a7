import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;

/**
 * Counts the flights of each route, exactly once, from the topic "flights" into "routes".
 * Arguments: BOOTSTRAP STATE-DIRECTORY GROUP-PROTOCOL. It prints its number of tasks after each rebalance.
 */
public final class RouteCounts {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Returns null for a record that is no flight. Kafka Streams drops it. */
    private static String routeOf(String flight) {
        try {
            JsonNode fields = JSON.readTree(flight);
            return fields.required("origin").asText() + "-" + fields.required("dest").asText();
        } catch (IOException | IllegalArgumentException error) {
            System.err.println("skipping a record that is not JSON with origin and dest");
            return null;
        }
    }

    static KafkaStreams create(Properties settings) {
        settings.putIfAbsent("application.id", "route-counts");
        settings.putIfAbsent("processing.guarantee", "exactly_once_v2");
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream("flights").groupBy((number, flight) -> routeOf(flight)).count()
            .toStream().mapValues(count -> count.toString()).to("routes");
        return new KafkaStreams(builder.build(), settings);
    }

    static int tasksOf(KafkaStreams streams) {
        return streams.metadataForLocalThreads().stream().mapToInt(thread -> thread.activeTasks().size()).sum();
    }

    static void run(KafkaStreams streams) throws InterruptedException {
        streams.setUncaughtExceptionHandler(error -> StreamThreadExceptionResponse.SHUTDOWN_CLIENT);
        Runtime.getRuntime().addShutdownHook(new Thread(streams::close));
        streams.start();
        for (int shown = 0; streams.state().isRunningOrRebalancing(); Thread.sleep(100)) {
            int tasks = tasksOf(streams);
            if (tasks != shown) System.out.println("tasks: " + tasks);
            shown = tasks;
        }
        System.exit(1);
    }

    public static void main(String[] arguments) throws InterruptedException {
        Properties settings = new Properties();
        settings.put("bootstrap.servers", arguments[0]);
        settings.put("state.dir", arguments[1]);
        settings.put("group.protocol", arguments[2]);
        if (arguments[2].equals("classic")) settings.put("session.timeout.ms", 10_000);
        run(create(settings));
    }
}
