import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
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

    private static String routeOf(String flight) {
        try {
            JsonNode fields = JSON.readTree(flight);
            return fields.get("origin").asText() + "-" + fields.get("dest").asText();
        } catch (IOException error) {
            throw new UncheckedIOException(error);
        }
    }

    public static void main(String[] arguments) throws InterruptedException {
        Properties settings = new Properties();
        settings.put("application.id", "route-counts");
        settings.put("bootstrap.servers", arguments[0]);
        settings.put("state.dir", arguments[1]);
        settings.put("group.protocol", arguments[2]);
        settings.put("processing.guarantee", "exactly_once_v2");
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        if (arguments[2].equals("classic")) settings.put("session.timeout.ms", 10_000);

        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream("flights").groupBy((number, flight) -> routeOf(flight)).count()
            .toStream().mapValues(count -> count.toString()).to("routes");
        KafkaStreams streams = new KafkaStreams(builder.build(), settings);
        streams.setUncaughtExceptionHandler(error -> StreamThreadExceptionResponse.SHUTDOWN_CLIENT);
        Runtime.getRuntime().addShutdownHook(new Thread(streams::close));
        streams.start();
        for (int shown = 0; streams.state().isRunningOrRebalancing(); Thread.sleep(100)) {
            int tasks = streams.metadataForLocalThreads().stream().mapToInt(thread -> thread.activeTasks().size()).sum();
            if (tasks != shown) System.out.println("tasks: " + tasks);
            shown = tasks;
        }
        System.exit(1);
    }
}
