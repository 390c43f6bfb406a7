package suite;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.common.security.auth.SecurityProtocol;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A cluster whose brokers are separate processes. It is controlled through a program such as tests/interop/cluster, and through the
 * Kafka protocol. Broker ids start at 0, as Kafka's tests expect.
 */
public final class ExternalCluster implements AutoCloseable {
    /** What a test asks for. With 0 controllers, every broker is a voter of the metadata quorum. */
    public record Spec(int brokers, int controllers, int disks, SecurityProtocol protocol,
                       Map<String, String> properties, Map<Integer, Map<String, String>> perBroker) { }

    static final String USER = "plain-admin";
    static final String PASSWORD = "plain-admin-secret";

    /** Kafka's own defaults, on which the tests rely. The cluster program has different ones. */
    private static final Map<String, String> DEFAULTS = Map.of(
        "num.partitions", "1",
        "default.replication.factor", "1",
        "min.insync.replicas", "1",
        "offsets.topic.replication.factor", "3",
        "transaction.state.log.replication.factor", "3",
        "transaction.state.log.min.isr", "2",
        "share.coordinator.state.topic.replication.factor", "3",
        "share.coordinator.state.topic.min.isr", "2",
        "group.initial.rebalance.delay.ms", "3000",
        "log.cleaner.dedupe.buffer.size", "2097152");

    /** SASL/PLAIN for clients and between brokers. Only the controller listener is anonymous. */
    private static final Map<String, String> SASL = Map.of(
        "listener.security.protocol.map", "CONTROLLER:PLAINTEXT,PLAINTEXT:SASL_PLAINTEXT",
        "inter.broker.listener.name", "PLAINTEXT",
        "sasl.enabled.mechanisms", "PLAIN",
        "sasl.mechanism.inter.broker.protocol", "PLAIN",
        "listener.name.plaintext.plain.sasl.jaas.config", "org.apache.kafka.common.security.plain.PlainLoginModule required"
            + " username=\"" + USER + "\" password=\"" + PASSWORD + "\" user_" + USER + "=\"" + PASSWORD + "\""
            + " user_plain-user1=\"plain-user1-secret\";",
        "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        "allow.everyone.if.no.acl.found", "false",
        "super.users", "User:" + USER + ";User:ANONYMOUS");

    private static final int VERB_SECONDS = 300;
    private static final int PORTS = 1000;

    private static final Set<ExternalCluster> RUNNING = ConcurrentHashMap.newKeySet();
    private static int portOffset;

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> RUNNING.forEach(ExternalCluster::close)));
    }

    private final Spec spec;
    private final Path dir;
    private final Set<Integer> stopped = ConcurrentHashMap.newKeySet();
    private final Map<String, String> common = new TreeMap<>(DEFAULTS);
    private String bootstrap;
    private volatile String internals;

    public ExternalCluster(Spec spec) {
        this.spec = spec;
        if (spec.protocol() == SecurityProtocol.SASL_PLAINTEXT) common.putAll(SASL);
        common.putAll(spec.properties());
        try {
            this.dir = Files.createTempDirectory(Files.createDirectories(Path.of(System.getProperty("suite.work"))), "c");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public void start(Map<String, Short> features) {
        RUNNING.add(this);
        int firstPort = freePorts(3 * (spec.brokers() + spec.controllers()));
        List<String> args = new ArrayList<>(List.of("--brokers", "" + spec.brokers(), "--first-id", "0",
            "--port", "" + firstPort, "--properties", writeProperties()));
        if (spec.controllers() > 0) args.addAll(List.of("--controllers", "" + spec.controllers()));
        runVerb("start", args.toArray(String[]::new));
        bootstrap = read("bootstrap").orElseThrow(() -> new IllegalStateException("the cluster program wrote no file named bootstrap"));
        awaitReady();
        setFeatures(features);
    }

    /** Shuts a broker down cleanly, and waits until its process has exited. */
    public void stopBroker(int id) {
        if (!stopped.add(id)) return;
        Optional<ProcessHandle> process = process(id);
        runVerb("kill", "" + id, "TERM");
        try {
            if (process.isPresent()) process.get().onExit().get(60, TimeUnit.SECONDS);
        } catch (Exception e) {
            throw new IllegalStateException("broker " + id + " does not end", e);
        }
    }

    public void startBroker(int id) {
        runVerb("resume", "" + id);
        stopped.remove(id);
    }

    /** Kills all nodes. Their data is not needed, and a clean shutdown would add seconds to every test. */
    @Override
    public void close() {
        if (!RUNNING.remove(this)) return;
        boolean interrupted = Thread.interrupted(); // a test that ran out of time must not leave its cluster behind
        try (Stream<Path> files = Files.list(dir)) {
            List<String> ids = files.map(f -> f.getFileName().toString()).filter(f -> f.endsWith(".pid"))
                .map(f -> f.substring(0, f.length() - 4)).toList();
            for (String id : ids) {
                if (process(Integer.parseInt(id)).isPresent()) runVerb("kill", id, "KILL");
            }
            runVerb("stop");
        } catch (IOException | IllegalStateException e) { // a process may have exited in the meantime
            System.err.println("while stopping " + dir + ": " + e);
        } finally {
            if (interrupted) Thread.currentThread().interrupt();
        }
    }

    /** Removes the cluster's directory. The brokers' logs and properties are first copied to {@code keep}. */
    public void clean(Optional<Path> keep) {
        try (Stream<Path> files = Files.walk(dir)) {
            List<Path> all = files.sorted(Comparator.reverseOrder()).toList();
            if (keep.isPresent()) {
                Files.createDirectories(keep.get());
                for (Path f : all) {
                    if (f.getParent().equals(dir) && f.toString().matches(".*\\.(out|properties(\\.\\d+)?)")) {
                        Files.copy(f, keep.get().resolve(f.getFileName()), StandardCopyOption.REPLACE_EXISTING);
                    }
                }
            }
            all.forEach(f -> f.toFile().delete());
        } catch (IOException | UncheckedIOException e) {
            System.err.println("cannot clean " + dir + ": " + e);
        }
    }

    public Spec spec() {
        return spec;
    }

    public String bootstrap() {
        return bootstrap;
    }

    public Optional<String> bootstrapControllers() {
        return read("bootstrap.controllers");
    }

    public Set<Integer> brokerIds() {
        return IntStream.range(0, spec.brokers()).boxed().collect(Collectors.toCollection(TreeSet::new));
    }

    public boolean alive(int id) {
        return !stopped.contains(id) && process(id).isPresent();
    }

    public int port(int id) {
        return Integer.parseInt(bootstrap.split(",")[id].replaceAll(".*:", ""));
    }

    /** The log directory of a broker with one disk. */
    public String directory(int id) {
        return dir.resolve("" + id).toString();
    }

    /** The properties with which the broker was started. */
    public Map<String, String> properties(int id) {
        Map<String, String> all = new HashMap<>(common);
        all.putAll(perBroker(id));
        return all;
    }

    /** Notes that a test reached for something that only exists inside a broker in the same JVM. */
    public void touched(String what) {
        internals = what;
    }

    public Optional<String> touched() {
        return Optional.ofNullable(internals);
    }

    public Admin admin() {
        Map<String, Object> config = new HashMap<>(Map.of("bootstrap.servers", bootstrap));
        if (spec.protocol() == SecurityProtocol.SASL_PLAINTEXT) {
            config.put("security.protocol", "SASL_PLAINTEXT");
            config.put("sasl.mechanism", "PLAIN");
            config.put("sasl.jaas.config", "org.apache.kafka.common.security.plain.PlainLoginModule required username=\""
                + USER + "\" password=\"" + PASSWORD + "\";");
        }
        return Admin.create(config);
    }

    /** One probe for each running broker. An Admin client asks only one broker, which may be ahead of the others. */
    public List<Probe> probes() {
        return brokerIds().stream().filter(this::alive)
            .map(id -> new Probe(port(id), spec.protocol() == SecurityProtocol.SASL_PLAINTEXT)).toList();
    }

    public void awaitReady() {
        long expected = brokerIds().stream().filter(this::alive).count();
        await("every broker knows all " + expected + " brokers",
            () -> probes().stream().allMatch(p -> p.metadata(null).brokers().size() >= expected));
    }

    /** Waits until every running node has fetched the current metadata log. */
    public void awaitMetadata() {
        awaitFetched();
        try {
            Thread.sleep(200); // Kafka's protocol cannot tell whether a broker has applied what it has fetched
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void awaitFetched() {
        if (spec.brokers() == 1) return;
        try (Admin admin = admin()) {
            long target = admin.describeMetadataQuorum().quorumInfo().get().highWatermark();
            await("the metadata log reaches every node", () -> {
                QuorumInfo info = admin.describeMetadataQuorum().quorumInfo().get();
                return Stream.concat(info.voters().stream(), info.observers().stream())
                    .filter(r -> !stopped.contains(r.replicaId())).allMatch(r -> r.logEndOffset() >= target);
            });
        } catch (Exception e) {
            System.err.println("no metadata quorum to wait for: " + e);
        }
    }

    public static void await(String what, Callable<Boolean> condition) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        Exception last = null;
        do {
            try {
                if (condition.call()) return;
                Thread.sleep(20);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new AssertionError("interrupted while waiting until " + what);
            } catch (Exception e) {
                last = e;
            }
        } while (System.nanoTime() < end);
        throw new AssertionError("not within 60 s: " + what, last);
    }

    private void runVerb(String verb, String... args) {
        List<String> command = new ArrayList<>(List.of(System.getProperty("suite.cluster"), verb, dir.toString()));
        command.addAll(List.of(args));
        File log = dir.resolve("verbs.out").toFile();
        try {
            Process process = new ProcessBuilder(command).redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log)).start();
            if (!process.waitFor(VERB_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                throw new IllegalStateException("cluster " + verb + " takes more than " + VERB_SECONDS + " s");
            }
            if (process.exitValue() != 0) {
                throw new IllegalStateException("cluster " + verb + " " + String.join(" ", args) + " failed: "
                    + Files.readString(log.toPath()).strip());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted during cluster " + verb, e);
        }
    }

    private String writeProperties() {
        Path file = dir.resolve("suite.properties");
        write(file, common);
        Set<Integer> ids = new TreeSet<>(spec.perBroker().keySet());
        if (spec.disks() > 1) ids.addAll(brokerIds());
        ids.forEach(id -> write(Path.of(file + "." + id), perBroker(id)));
        return file.toString();
    }

    private Map<String, String> perBroker(int id) {
        Map<String, String> own = new TreeMap<>(spec.perBroker().getOrDefault(id, Map.of()));
        if (spec.disks() > 1 && id < spec.brokers()) {
            own.put("log.dirs", IntStream.range(0, spec.disks()).mapToObj(d -> dir.resolve(id + "/disk" + d).toString())
                .collect(Collectors.joining(",")));
        }
        return own;
    }

    private static void write(Path file, Map<String, String> properties) {
        try {
            Files.writeString(file, properties.entrySet().stream()
                .filter(e -> !e.getKey().contains(" ")) // one test has a whole sentence as a key, by mistake
                .map(e -> e.getKey() + "=" + e.getValue().replace("\\", "\\\\").replace("\n", "\\n") + "\n")
                .collect(Collectors.joining()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Optional<String> read(String name) {
        try {
            Path file = dir.resolve(name);
            return Files.exists(file) ? Optional.of(Files.readString(file).strip()) : Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Optional<ProcessHandle> process(int id) {
        return read(id + ".pid").map(Long::parseLong).flatMap(ProcessHandle::of).filter(ProcessHandle::isAlive);
    }

    /** A test may need other feature levels than those of a new cluster. */
    private void setFeatures(Map<String, Short> wanted) {
        if (wanted.isEmpty()) return;
        try (Admin admin = admin()) {
            var finalized = admin.describeFeatures().featureMetadata().get().finalizedFeatures();
            Map<String, FeatureUpdate> updates = new HashMap<>();
            wanted.forEach((name, level) -> {
                short now = finalized.containsKey(name) ? finalized.get(name).maxVersionLevel() : 0;
                if (now != level) {
                    updates.put(name, new FeatureUpdate(level,
                        level > now ? FeatureUpdate.UpgradeType.UPGRADE : FeatureUpdate.UpgradeType.SAFE_DOWNGRADE));
                }
            });
            if (updates.isEmpty()) return;
            admin.updateFeatures(updates, new UpdateFeaturesOptions()).all().get();
            awaitMetadata();
        } catch (Exception e) {
            throw new IllegalStateException("cannot set features " + wanted, e);
        }
    }

    /** The first of {@code count} free ports. Each call moves on, so that a cluster does not get the ports of the one before. */
    private static synchronized int freePorts(int count) {
        int low = Integer.getInteger("suite.port");
        int size = PORTS - count;
        for (int tries = 0; tries < size; tries++) {
            int first = low + portOffset % size;
            portOffset = (portOffset + count) % size;
            if (IntStream.range(first, first + count).allMatch(ExternalCluster::isFree)) return first;
        }
        throw new IllegalStateException("no " + count + " consecutive ports are free from " + low + " on");
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress("127.0.0.1", port));
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
