import java.util.HexFormat;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.share.ShareCoordinatorRecordHelpers;
import org.apache.kafka.coordinator.share.ShareCoordinatorRecordSerde;
import org.apache.kafka.coordinator.share.ShareGroupOffset;
import org.apache.kafka.server.share.SharePartitionKey;
import org.apache.kafka.server.share.persister.PersisterStateBatch;

/** Prints the bytes in tests/unit/share/coordinator_records_test.cc. It needs the jars of `tests/interop/apache-kafka jars`. */
public class ShareStateRecords {
    static void print(CoordinatorRecord record) {
        ShareCoordinatorRecordSerde serde = new ShareCoordinatorRecordSerde();
        byte[] value = serde.serializeValue(record);
        System.out.println(HexFormat.of().formatHex(serde.serializeKey(record)) + " " + (value == null ? "null" : HexFormat.of().formatHex(value)));
    }

    public static void main(String[] args) {
        Uuid topic = new Uuid(1, 2);
        ShareGroupOffset.Builder state = new ShareGroupOffset.Builder().setSnapshotEpoch(1).setStateEpoch(2).setLeaderEpoch(3).setStartOffset(4)
            .setDeliveryCompleteCount(5).setCreateTimestamp(6).setWriteTimestamp(7).setStateBatches(List.of(new PersisterStateBatch(8, 12, (byte) 2, (short) 1)));
        print(ShareCoordinatorRecordHelpers.newShareSnapshotRecord("jobs", topic, 9, state.build()));
        print(ShareCoordinatorRecordHelpers.newShareUpdateRecord("jobs", topic, 9, state.build()));
        print(ShareCoordinatorRecordHelpers.newShareUpdateRecord("jobs", topic, 9, state.setDeliveryCompleteCount(-1).build()));
        print(ShareCoordinatorRecordHelpers.newShareStateTombstoneRecord("jobs", topic, 9));
        String key = SharePartitionKey.asCoordinatorKey("jobs", topic, 9);
        System.out.println(key + " " + key.hashCode());
    }
}
