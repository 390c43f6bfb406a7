import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.connect.cli.ConnectDistributed;
import org.apache.kafka.streams.KafkaStreams;

/** The entry point of the image: starts a service with settings from the environment. docs/deploy/services.md lists the variables. */
public final class Service {
    private static final int EXIT_CONFIG_ERROR = 78;

    private static void refuse(String why) {
        System.err.println(why);
        System.exit(EXIT_CONFIG_ERROR);
    }

    private static String variable(String name, String otherwise) {
        String value = System.getenv(name);
        return value == null || value.isEmpty() ? otherwise : value;
    }

    private static String required(String name) {
        if (variable(name, null) == null) refuse("the environment variable " + name + " is not set");
        return System.getenv(name);
    }

    private static int port() {
        String text = variable("PORT_HTTP", "8080");
        if (!text.matches("[0-9]{1,5}")) refuse("PORT_HTTP is not a port: " + text);
        return Integer.parseInt(text);
    }

    private static String quoted(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    private static Properties client() {
        Properties settings = new Properties();
        settings.put("bootstrap.servers", required("BOOTSTRAP_SERVERS"));
        if (variable("KAFKA_USER", null) == null) return settings;
        settings.put("security.protocol", "SASL_SSL");
        settings.put("sasl.mechanism", "SCRAM-SHA-512");
        settings.put("sasl.jaas.config", "org.apache.kafka.common.security.scram.ScramLoginModule required username="
            + quoted(required("KAFKA_USER")) + " password=" + quoted(required("KAFKA_PASSWORD").replaceFirst("\\R\\z", "")) + ";");
        settings.put("ssl.truststore.type", "PEM");
        settings.put("ssl.truststore.location", required("TLS_TRUSTSTORE"));
        return settings;
    }

    private static void override(Properties settings, String prefix) {
        System.getenv().forEach((name, value) -> {
            if (name.startsWith(prefix)) settings.put(name.substring(prefix.length()).toLowerCase(Locale.ROOT).replace('_', '.'), value);
        });
    }

    /** An instance is healthy once it has joined its group. Later rebalances are no reason to restart it. */
    private static void serveHealth(KafkaStreams streams) throws IOException {
        AtomicBoolean hasJoined = new AtomicBoolean();
        streams.setStateListener((state, before) -> hasJoined.compareAndSet(false, state == KafkaStreams.State.RUNNING));
        HttpServer server = HttpServer.create(new InetSocketAddress(port()), 0);
        server.createContext("/health", exchange -> {
            KafkaStreams.State state = streams.state();
            byte[] body = "{\"state\": \"%s\", \"tasks\": %d}\n".formatted(state, RouteCounts.tasksOf(streams)).getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(hasJoined.get() && state.isRunningOrRebalancing() ? 200 : 503, body.length);
            try (OutputStream output = exchange.getResponseBody()) {
                output.write(body);
            }
        });
        server.start();
    }

    private static void routeCounts() throws IOException, InterruptedException {
        Properties settings = client();
        settings.put("state.dir", variable("MESOS_SANDBOX", "/tmp") + "/state");
        override(settings, "STREAMS_");
        KafkaStreams streams = RouteCounts.create(settings);
        serveHealth(streams);
        RouteCounts.run(streams);
    }

    private static void connect() throws IOException {
        Properties settings = new Properties();
        for (String prefix : List.of("", "producer.", "consumer.", "admin.")) client().forEach((name, value) -> settings.put(prefix + name, value));
        for (String kind : List.of("config", "offset", "status")) settings.put(kind + ".storage.topic", "connect-" + kind);
        for (String part : List.of("key", "value")) settings.put(part + ".converter", "org.apache.kafka.connect.converters.ByteArrayConverter");
        settings.put("group.id", "connect");
        settings.put("listeners", "http://0.0.0.0:" + port());
        settings.put("rest.advertised.host.name", required("HOST").contains(":") ? "[" + required("HOST") + "]" : required("HOST"));
        settings.put("exactly.once.source.support", "enabled");
        settings.put("plugin.discovery", "service_load");
        settings.put("plugin.path", "/opt/plugins");
        // By default the tasks of a lost worker rest for five minutes, in case it returns.
        settings.put("scheduled.rebalance.max.delay.ms", "0");
        override(settings, "CONNECT_");
        Path file = Files.createTempFile("worker", ".properties");
        try (OutputStream output = Files.newOutputStream(file)) {
            settings.store(output, null);
        }
        ConnectDistributed.main(new String[] {file.toString()});
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        switch (String.join(" ", arguments)) {
            case "route-counts" -> routeCounts();
            case "connect" -> connect();
            default -> refuse("expected one argument: route-counts or connect");
        }
    }
}
