import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.metadata.MetadataRecordType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.apache.kafka.metadata.MetadataRecordSerde;
import org.apache.kafka.metadata.SupportedConfigChecker;
import org.apache.kafka.raft.Batch;
import org.apache.kafka.raft.ControlRecord;
import org.apache.kafka.raft.internals.RecordsIterator;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.apache.kafka.server.config.DefaultSupportedConfigChecker;
import org.apache.kafka.snapshot.FileRawSnapshotReader;
import org.apache.kafka.snapshot.RecordsSnapshotReader;
import org.apache.kafka.snapshot.SnapshotPath;
import org.apache.kafka.snapshot.Snapshots;

/**
 * Kafka's own classes load a recorded metadata log from its first record on, and every snapshot in the directories named; at the place
 * of each snapshot both images must be equal, and so must voters, epoch and time.
 *
 *   Images METADATA_DIRECTORY SNAPSHOT_DIRECTORY...
 *
 * The first is a controller's __cluster_metadata-0 whose log begins at 0. Prints what differs, what the last image held, and how many
 * snapshots were compared; ends with 0 if there were some in each directory and all are equal.
 */
public class Images {
    static final int MAX_BATCH = 8 << 20;
    static final SupportedConfigChecker SUPPORTED = new DefaultSupportedConfigChecker();  // names that a broker of Kafka keeps
    static final LogContext CONTEXT = new LogContext();
    static int differences = 0;

    static MetadataDelta deltaOf(MetadataImage image) {
        return new MetadataDelta.Builder().setImage(image).setSupportedConfigChecker(SUPPORTED).build();
    }

    /** What records make, as a broker of Kafka would have it. */
    static class Replay {
        MetadataImage image = MetadataImage.EMPTY;
        MetadataDelta delta = deltaOf(image);
        final Map<ControlRecordType, ApiMessage> quorum = new TreeMap<>();  // the latest of each that a snapshot holds, too
        Batch<ApiMessageAndVersion> last;

        void take(Batch<ApiMessageAndVersion> batch) {
            last = batch;
            for (ControlRecord control : batch.controlRecords()) {
                if (control.type() == ControlRecordType.KRAFT_VERSION || control.type() == ControlRecordType.KRAFT_VOTERS)
                    quorum.put(control.type(), control.message());
            }
            for (ApiMessageAndVersion record : batch) {
                switch (MetadataRecordType.fromId(record.message().apiKey())) {
                    case BEGIN_TRANSACTION_RECORD, END_TRANSACTION_RECORD -> { }  // an aborted one is not taken: replay throws
                    default -> delta.replay(record.message());
                }
            }
        }

        MetadataImage imageAt(long offset, int epoch, long timestamp) {
            image = delta.apply(new MetadataProvenance(offset, epoch, timestamp, true));
            delta = deltaOf(image);
            return image;
        }
    }

    static Map<String, Object> parts(MetadataImage image, Map<ControlRecordType, ApiMessage> quorum) {
        Map<String, Object> parts = new LinkedHashMap<>();
        parts.put("provenance", image.provenance());
        parts.put("features", image.features());
        parts.put("brokers", image.cluster().brokers());
        parts.put("controllers", image.cluster().controllers());
        parts.put("topics", image.topics());
        parts.put("configs", image.configs());
        parts.put("quotas", image.clientQuotas());
        parts.put("producer ids", image.producerIds());
        parts.put("acls", image.acls());
        parts.put("scram", image.scram());
        parts.put("tokens", image.delegationTokens());
        parts.put("quorum", quorum);
        return parts;
    }

    static String held(MetadataImage image) {
        int partitions = image.topics().topicsById().values().stream().mapToInt(topic -> topic.partitions().size()).sum();
        return image.cluster().brokers().size() + " brokers, " + image.cluster().controllers().size() + " controllers, " + image.topics().topicsById().size()
            + " topics, " + partitions + " partitions, " + image.configs().resourceData().size() + " resources with configs, " + image.clientQuotas().entities().size()
            + " quotas, " + image.acls().acls().size() + " acls, " + image.scram().mechanisms().values().stream().mapToInt(Map::size).sum() + " scram, "
            + image.delegationTokens().tokens().size() + " tokens, producer ids to " + image.producerIds().nextProducerId();
    }

    static Replay load(SnapshotPath snapshot) throws Exception {
        Replay replay = new Replay();
        try (RecordsSnapshotReader<ApiMessageAndVersion> reader = RecordsSnapshotReader.of(FileRawSnapshotReader.open(snapshot.path().getParent(), snapshot.snapshotId()),
                 MetadataRecordSerde.INSTANCE, BufferSupplier.NO_CACHING, MAX_BATCH, true, CONTEXT)) {
            while (reader.hasNext()) replay.take(reader.next());
            replay.delta.finishSnapshot();
            replay.imageAt(reader.lastContainedLogOffset(), reader.lastContainedLogEpoch(), reader.lastContainedLogTimestamp());
        }
        return replay;
    }

    static void compare(SnapshotPath snapshot, Replay log) throws Exception {
        Replay loaded = load(snapshot);
        Map<String, Object> found = parts(loaded.image, loaded.quorum);
        parts(log.image, log.quorum).forEach((name, wanted) -> {
            if (wanted.equals(found.get(name))) return;
            ++differences;
            System.out.println(snapshot.path() + ": " + name + " differ\n  the log:      " + wanted + "\n  the snapshot: " + found.get(name));
        });
    }

    static List<SnapshotPath> snapshots(String directory) {
        List<SnapshotPath> found = new ArrayList<>();
        for (File file : new File(directory).listFiles())
            Snapshots.parse(file.toPath()).filter(path -> !path.partial() && !path.deleted() && path.snapshotId().offset() > 0).ifPresent(found::add);
        if (found.isEmpty()) throw new IllegalStateException("no snapshots in " + directory);
        return found;
    }

    static void takeBootstrap(Path directory, Replay log) throws Exception {
        OffsetAndEpoch first = Snapshots.BOOTSTRAP_SNAPSHOT_ID;
        if (!Snapshots.snapshotPath(directory, first).toFile().exists()) return;
        log.quorum.putAll(load(Snapshots.parse(Snapshots.snapshotPath(directory, first)).get()).quorum);
    }

    public static void main(String[] args) throws Exception {
        List<SnapshotPath> wanted = new ArrayList<>();
        for (String directory : Arrays.asList(args).subList(1, args.length)) wanted.addAll(snapshots(directory));
        wanted.sort(Comparator.comparingLong(snapshot -> snapshot.snapshotId().offset()));
        Iterator<SnapshotPath> rest = wanted.iterator();
        SnapshotPath next = rest.next();
        Replay log = new Replay();
        takeBootstrap(Path.of(args[0]), log);
        FileRecords records = FileRecords.open(new File(args[0], "00000000000000000000.log"), false);
        try (RecordsIterator<ApiMessageAndVersion> batches = new RecordsIterator<>(records, MetadataRecordSerde.INSTANCE, BufferSupplier.NO_CACHING, MAX_BATCH, true, CONTEXT)) {
            while (next != null && batches.hasNext()) {
                log.take(batches.next());
                log.imageAt(log.last.lastOffset(), log.last.epoch(), log.last.appendTimestamp());  // after each batch, as brokers do
                while (next != null && next.snapshotId().offset() <= log.last.lastOffset() + 1) {
                    compare(next, log);
                    next = rest.hasNext() ? rest.next() : null;
                }
            }
        }
        if (next != null) throw new IllegalStateException(next.path() + " is beyond the log");
        System.out.println(held(log.image));
        System.out.println(wanted.size() + " snapshots, " + differences + " differences");
        System.exit(differences == 0 ? 0 : 1);
    }
}
