import java.io.File;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metadata.BrokerRegistrationChangeRecord;
import org.apache.kafka.common.metadata.PartitionChangeRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.metadata.MetadataRecordSerde;
import org.apache.kafka.raft.Batch;
import org.apache.kafka.raft.internals.RecordsIterator;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/**
 * What a metadata log says of a broker and of partition 0 of a topic, one line a record, in its order:
 *
 *   PartitionHistory LOG_FILE TOPIC BROKER
 *
 *   OFFSET register | fence | unfence | shutdown
 *   OFFSET partition [isr A,B] [elr A,B] [leader A]        what a change names, lists sorted; an empty one is "-"
 */
public class PartitionHistory {
    static String topic;
    static int broker;
    static Uuid id = Uuid.ZERO_UUID;

    static String list(String name, List<Integer> values) {
        if (values == null) return "";
        return " " + name + " " + (values.isEmpty() ? "-" : values.stream().sorted().map(String::valueOf).collect(Collectors.joining(",")));
    }

    static String told(ApiMessage record) {
        if (record instanceof TopicRecord created && created.name().equals(topic)) id = created.topicId();
        if (record instanceof RegisterBrokerRecord registered && registered.brokerId() == broker) return "register";
        if (record instanceof BrokerRegistrationChangeRecord change && change.brokerId() == broker) {
            if (change.fenced() != 0) return change.fenced() > 0 ? "fence" : "unfence";
            if (change.inControlledShutdown() > 0) return "shutdown";
        }
        if (record instanceof PartitionChangeRecord change && change.topicId().equals(id) && change.partitionId() == 0) {
            return "partition" + list("isr", change.isr()) + list("elr", change.eligibleLeaderReplicas())
                + (change.leader() == -2 ? "" : " leader " + change.leader());
        }
        return null;
    }

    public static void main(String[] args) throws Exception {
        topic = args[1];
        broker = Integer.parseInt(args[2]);
        try (RecordsIterator<ApiMessageAndVersion> batches = new RecordsIterator<>(FileRecords.open(new File(args[0]), false),
                 MetadataRecordSerde.INSTANCE, BufferSupplier.NO_CACHING, 8 << 20, true, new LogContext())) {
            while (batches.hasNext()) {
                Batch<ApiMessageAndVersion> batch = batches.next();
                long offset = batch.baseOffset();
                for (ApiMessageAndVersion record : batch) {
                    String line = told(record.message());
                    if (line != null) System.out.println(offset + " " + line);
                    ++offset;
                }
            }
        }
    }
}
